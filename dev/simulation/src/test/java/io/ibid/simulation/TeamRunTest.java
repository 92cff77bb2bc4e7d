package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Memberships change at random under faults, and planted faults test the oracles. */
@Tag("slow")
class TeamRunTest {
    @BeforeAll
    static void silenceLogs() {
        SimulationRunTest.silenceLogs();
    }

    private static TeamRun run(long seed, Ablation ablation) {
        return TeamRun.run(seed, ablation, line -> {});
    }

    private static SortedMap<String, Long> countsOfIntactRuns(long first, long last) {
        SortedMap<String, Long> counts = new TreeMap<>();
        SimulationRuns.inOrder(first, last, seed -> run(seed, Ablation.NONE), run -> {
            if (run.violation() != null) {
                String replay = "./ibid simulate --teams --trace --seed " + run.seed();
                throw new AssertionError(String.join("\n", run.trace()) + "\n" + replay, run.violation());
            }
            run.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
            return true;
        });
        return counts;
    }

    @Test
    void the_invariants_hold() {
        assertThat(countsOfIntactRuns(1, 2))
                .containsKeys(
                        "M1 versions",
                        "versions after a removal",
                        "M2 changes",
                        "M3 edits",
                        "M4 readable",
                        "M4 forbidden",
                        "M6 units",
                        "M7 evictions",
                        "M8 older memberships");
    }

    @Test
    @Tag("long")
    void the_invariants_hold_for_many_seeds_which_reach_every_case() {
        SortedMap<String, Long> counts = countsOfIntactRuns(3, 200);
        assertThat(counts)
                .containsKeys("M1 signed versions", "M1 pieces of blobs", "M2 changes of late members", "M3 photos")
                .containsKeys("terms of leaders", "restores of the server", "restores of devices", "evictions")
                .containsKeys("mutual dismissals", "relayed signed versions", "exchanges")
                .containsKey("M1 resumed runs")
                .containsKeys("M5 undone changes", "M5 writes after a logout", "documents beyond a credential")
                .containsKeys("refusals", "changes of subscriptions", "offline switches")
                .containsKeys("logins of ALL", "logins of CREDENTIAL_ONLY", "logins of CERTIFICATE_ONLY");
    }

    @Test
    void a_version_that_follows_a_removal_is_caught() {
        assertThat(run(2, Ablation.SEND_WITH_STALE_SETS).violation()).hasMessageStartingWith("M1");
    }

    @Test
    void a_server_that_drops_acknowledged_edits_is_caught() {
        TeamRun run = TeamRun.play(2, TeamRunTest::withoutWork, line -> {});
        assertThat(run.violation()).hasMessageContainingAll("M3", "the server lacks", "work/");
    }

    private static Message withoutWork(Message message) {
        if (!(message instanceof Message.Chunk chunk)) {
            return message;
        }
        List<Message.Entry> kept = new ArrayList<>(chunk.entries());
        kept.removeIf(entry -> entry.key().collection().equals("work"));
        return new Message.Chunk(chunk.lane(), chunk.sequence(), chunk.readAt(), chunk.tags(), chunk.length(), kept);
    }

    @ParameterizedTest
    @CsvSource({
        "WRITE_WITH_STALE_SETS, M2",
        "KEEP_AFTER_RIGHT_ENDS, M4",
        "KEEP_SELF_GRANTS, M5",
        "WRITE_LOGGED_OUT, M5",
        "CREDENTIAL_ONLY, M6"
    })
    @Tag("long")
    void further_planted_faults_are_caught(Ablation fault, String invariant) {
        requireCaught(fault, invariant);
    }

    /** The same seed must pass without the fault. */
    private static void requireCaught(Ablation fault, String invariant) {
        TeamRun caught = LongStream.rangeClosed(1, 200)
                .mapToObj(seed -> run(seed, fault))
                .filter(run ->
                        run.violation() != null && run.violation().invariant().equals(invariant))
                .findFirst()
                .orElseThrow(() -> new AssertionError(invariant + " does not catch " + fault));
        assertThat(run(caught.seed(), Ablation.NONE).violation()).isNull();
    }

    @Test
    @Tag("long")
    void a_seed_repeats_its_run() {
        assertThat(run(3, Ablation.NONE)).isEqualTo(run(3, Ablation.NONE));
    }
}
