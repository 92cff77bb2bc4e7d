package io.ibid.cluster.archive;

import static io.ibid.cluster.archive.ArchiveScenario.Option.ROLLBACK;
import static io.ibid.cluster.archive.ArchiveScenario.Option.SYNC;
import static io.ibid.cluster.archive.ArchivedServer.MAIN;
import static io.ibid.cluster.archive.ModelChange.Kind.CREATION;
import static io.ibid.cluster.archive.ModelChange.Kind.DELETION;
import static io.ibid.cluster.archive.ModelChange.Kind.ORDER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.archive.ArchiveScenario.Folder;
import io.ibid.cluster.archive.ArchiveScenario.Node;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares real servers and their archive with the {@link ArchiveModel}, in random and in directed scenarios. Every step
 * is checked, so a script asserts only what the model leaves open. {@code -Dibid.long=true} runs more seeds, and
 * {@code -Dibid.archive.seeds=7} or {@code =100..199} chooses them.
 */
@Tag("slow")
final class ArchiveModelTest {
    private static final String NORTH = "north";

    @TempDir
    private Path root;

    static LongStream seeds() {
        return seeds("2..3");
    }

    private static LongStream seeds(String standard) {
        String chosen = System.getProperty("ibid.archive.seeds", Boolean.getBoolean("ibid.long") ? "1..40" : standard);
        String[] ends = chosen.split("\\.\\.", -1);
        return LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void a_restore_gives_an_acknowledged_state_or_refuses(long seed) {
        RandomScript.run(seed, root);
    }

    static LongStream failoverSeeds() {
        return seeds("2");
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("failoverSeeds")
    void failovers_continue_the_branch(long seed) {
        FailoverScenario.run(seed, root);
    }

    @Test
    void a_successor_archives_what_two_leaders_have_left_in_a_trimmed_log_during_an_outage() throws IOException {
        try (FailoverScenario cluster = new FailoverScenario(root, null)) {
            cluster.flush();
            cluster.trimAll();
            cluster.beginOutage();
            for (int term = 0; term < 2; term++) {
                cluster.failOver(FailoverScenario.Ending.KILL);
                cluster.write();
                cluster.trim();
            }
            cluster.failOver(FailoverScenario.Ending.KILL);
            cluster.flush();
            cluster.checkNewest();
            assertThat(cluster.checkState(1, true)).isTrue();
        }
    }

    @Test
    @Tag("long")
    void a_term_without_the_archive_stays_a_gap_if_the_next_leader_dies_before_its_base() throws IOException {
        try (FailoverScenario cluster = new FailoverScenario(root, null)) {
            cluster.flush();
            cluster.beginOutage();
            cluster.leadWithoutArchive(false);
            cluster.write();
            cluster.failOver(FailoverScenario.Ending.KILL);
            cluster.flush();
            cluster.checkNewest();
            assertThat(cluster.checkState(1, true)).isFalse();
        }
    }

    private void run(ArchiveScenario.Script script) {
        ArchiveScenario.run("the script", root, ArchiveSettings.STANDARD_RETENTION, script);
    }

    @Test
    void a_clone_of_the_volume_does_not_hide_the_writes_of_the_real_server() {
        run(scenario -> {
            Node real = scenario.serve(scenario.newFolder(), SYNC);
            scenario.write(real, ORDER, MAIN);
            Node clone = scenario.serve(scenario.copy(real, DataFolders.Copy.VOLUME), SYNC);
            scenario.write(clone, DELETION, MAIN);
            scenario.stop(clone);
            scenario.write(real, ORDER, MAIN);
            scenario.kill(real, 0);
            assertThat(scenario.restoreNewest().folders()).hasSize(2);
        });
    }

    @Test
    void a_test_restore_does_not_hide_an_idle_server() {
        run(scenario -> {
            Node real = scenario.serve(scenario.newFolder(), SYNC);
            scenario.write(real, ORDER, MAIN);
            Node drill = scenario.serve(scenario.restoreNewest().folders().getFirst(), SYNC);
            scenario.write(drill, DELETION, MAIN);
            scenario.stop(drill);
            Wait.until(() -> !real.status().otherBranches().isEmpty());
            scenario.flush(real);
            scenario.stop(real);
            assertThat(scenario.restoreNewest().folders()).hasSize(2);
        });
    }

    @Test
    void one_wrong_timestamp_does_not_cut_a_restore_short() {
        run(scenario -> {
            Node server = scenario.serve(scenario.newFolder(), SYNC);
            scenario.write(server, ORDER, MAIN);
            scenario.setClock(server, Duration.ofHours(1));
            scenario.write(server, ORDER, MAIN);
            scenario.setClock(server, Duration.ZERO);
            ModelChange last = scenario.write(server, ORDER, MAIN);
            Instant time = scenario.noteTime();
            scenario.write(server, DELETION, MAIN);
            assertThat(scenario.restore(time).refusal()).isEmpty();
            assertThat(scenario.restore(last).refusal()).isEmpty();
        });
    }

    @Test
    void a_time_or_a_commit_gives_all_databases_of_one_moment_despite_jumps() {
        run(scenario -> {
            Node server = scenario.serve(scenario.newFolder(), SYNC);

            scenario.write(server, CREATION, NORTH);
            writeWithClock(scenario, server, NORTH, Duration.ofHours(1));
            scenario.write(server, ORDER, MAIN);
            Instant time = scenario.noteTime();
            scenario.write(server, ORDER, NORTH);
            ModelChange early = writeWithClock(scenario, server, MAIN, Duration.ofHours(-1));
            scenario.write(server, ORDER, MAIN);
            assertThat(scenario.restore(time).refusal()).isEmpty();
            assertThat(scenario.restore(early).refusal()).isEmpty();
        });
    }

    private static ModelChange writeWithClock(ArchiveScenario scenario, Node server, String id, Duration skew)
            throws InterruptedException {
        scenario.setClock(server, skew);
        ModelChange change = scenario.write(server, ORDER, id);
        scenario.setClock(server, Duration.ZERO);
        return change;
    }

    @Test
    void a_last_write_with_an_early_stamp_does_not_pass_for_an_earlier_time() {
        run(scenario -> {
            Node server = scenario.serve(scenario.newFolder(), SYNC);
            scenario.write(server, ORDER, MAIN);

            writeWithClock(scenario, server, MAIN, Duration.ofHours(1));
            scenario.pause(Duration.ofMillis(300));
            Instant time = scenario.noteTime();
            scenario.write(server, DELETION, MAIN);
            writeWithClock(scenario, server, MAIN, Duration.ofDays(-365));
            assertThat(scenario.restore(time).refusal()).contains("--commit");
        });
    }

    @Test
    void an_early_stamp_does_not_pass_for_a_time_before_the_archive() {
        run(scenario -> {
            Instant time = scenario.noteTime();
            scenario.pause(Duration.ofMillis(300));
            Node server = scenario.start(scenario.newFolder(), Duration.ofDays(365), Set.of(SYNC))
                    .orElseThrow();
            writeWithClock(scenario, server, MAIN, Duration.ZERO);
            writeWithClock(scenario, server, MAIN, Duration.ofDays(-365));
            scenario.write(server, ORDER, MAIN);
            assertThat(scenario.restore(time).refusal()).contains("the archive begins at");
        });
    }

    @Test
    void the_commit_before_the_creation_of_a_database_is_restorable() {
        run(scenario -> {
            Node server = scenario.serve(scenario.newFolder(), SYNC);
            ModelChange order = scenario.write(server, ORDER, MAIN);
            scenario.write(server, CREATION, NORTH);
            assertThat(scenario.restore(order).refusal()).isEmpty();
        });
    }

    @Test
    @Tag("long")
    void a_start_with_the_clock_a_year_ahead_deletes_nothing_early() {
        Duration retention = Duration.ofSeconds(12);
        ArchiveScenario.run("the script", root, retention, scenario -> {
            Node server = scenario.serve(scenario.newFolder(), SYNC);
            scenario.write(server, ORDER, MAIN);
            scenario.flush(server);
            Instant time = scenario.noteTime();
            scenario.write(server, DELETION, MAIN);
            Folder folder = scenario.stop(server);
            scenario.openWithoutArchive(folder, List.of());
            server = scenario.serve(folder, SYNC);
            scenario.flush(server);
            server = scenario.start(scenario.stop(server), Duration.ofDays(365), Set.of(SYNC))
                    .orElseThrow();
            scenario.write(server, ORDER, MAIN);
            scenario.pause(retention.dividedBy(3));
            scenario.restore(time);
        });
    }

    @Test
    @Tag("long")
    void the_retention_of_a_branch_that_a_restore_abandons_begins_when_the_folder_is_served() {
        Duration retention = Duration.ofSeconds(6);
        ArchiveScenario.run("the script", root, retention, scenario -> {
            Node real = scenario.serve(scenario.newFolder(), SYNC);
            ModelChange first = scenario.write(real, ORDER, MAIN);
            Node clone = scenario.serve(scenario.copy(real, DataFolders.Copy.VOLUME), SYNC);
            scenario.write(clone, ORDER, MAIN);
            scenario.write(real, ORDER, MAIN);
            // The first generation stays anyway, as the base of all branches.
            real = scenario.serve(scenario.stop(real), SYNC);
            scenario.write(real, ORDER, MAIN);
            // The clone responds to that run with a change, which must precede the restore that abandons its branch.
            String restarted = real.status().branch();
            Wait.until(() -> clone.status().otherBranches().toString().contains(restarted));
            scenario.stop(real);
            scenario.flush(clone);
            Folder earlier = scenario.restore(first).folders().getFirst();
            scenario.pause(retention.plusSeconds(1));
            scenario.stop(clone);
            scenario.write(scenario.serve(earlier, SYNC), ORDER, MAIN);
            scenario.pause(retention.dividedBy(2));
            scenario.restoreNewest();
        });
    }

    @Test
    @Tag("long")
    void an_abandoned_branch_expires_with_all_its_runs() {
        Duration retention = Duration.ofSeconds(4);
        ArchiveScenario.run("the script", root, retention, scenario -> {
            Node server = scenario.serve(scenario.newFolder(), SYNC);
            scenario.flush(server);
            Folder snapshot = scenario.copy(server, DataFolders.Copy.VOLUME);
            scenario.write(server, ORDER, MAIN);
            server = scenario.serve(scenario.stop(server), SYNC);
            scenario.write(server, ORDER, MAIN);
            scenario.stop(server);
            scenario.write(scenario.serve(snapshot, SYNC, ROLLBACK), ORDER, MAIN);
            scenario.pause(retention.multipliedBy(2));
            Wait.until(() -> scenario.restoreNewest().refusal().isEmpty());
        });
    }

    @Test
    void an_old_folder_starts_only_if_the_operator_abandons_the_newer_writes() {
        run(scenario -> {
            Folder folder = scenario.stop(scenario.serve(scenario.newFolder(), SYNC));
            Folder old = scenario.copy(folder, DataFolders.Copy.FILES);
            Node server = scenario.serve(folder, SYNC);
            scenario.write(server, ORDER, MAIN);
            scenario.kill(server, 0);
            assertThat(scenario.start(old, Duration.ZERO, Set.of(SYNC))).isEmpty();
            scenario.write(scenario.serve(old, SYNC, ROLLBACK), ORDER, MAIN);
            assertThat(scenario.restoreNewest().folders()).hasSize(2);
        });
    }
}
