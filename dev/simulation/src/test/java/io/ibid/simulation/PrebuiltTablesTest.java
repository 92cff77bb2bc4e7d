package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.check.Check;
import io.ibid.core.store.read.Published;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device on sorted files builds the tables of its first backfill while that arrives. */
@Tag("slow")
class PrebuiltTablesTest extends SessionFixture {
    private static final int CARS_SENT = 600;
    private static final int SPARE_COMMITS = 10;
    private static final String FIRST = "id-100000";

    private final Tuning.Scope scope = smallSteps().install();

    PrebuiltTablesTest() {
        lab = Lab.slow(50_000);
    }

    private static Tuning smallSteps() {
        return Tuning.production()
                .with(SyncThreshold.PREBUILD_BYTES, 400)
                .with(SyncThreshold.PREBUILD_STEP_BYTES, 8_000)
                .with(SyncThreshold.PREBUILD_SPARE_COMMITS, SPARE_COMMITS)
                .with(DiskThreshold.BULK_SORT_BYTES, 16 << 10);
    }

    @AfterEach
    void check() {
        try (scope;
                Published state = Lab.process(device).database().published()) {
            assertThat(Check.run(state.image().snapshot())).isEmpty();
            assertThat(Lab.process(device).stagedBytes()).isZero();
        }
    }

    /** Runs until the first step has stored the name of the collection. */
    private void beginBuild() {
        server = lab.peer(true);
        device = lab.peer(false);
        device.useFiles(new Inspection());
        lab.start(server, List.of());
        insertCars(server, CARS_SENT);
        lab.start(device, List.of(server), CARS);
        for (int ms = 0; ms < 10_000 && !hasBegun(); ms++) {
            lab.run(1);
        }
        assertThat(hasBegun()).isTrue();
        assertThat(cars()).isZero();
    }

    private boolean hasBegun() {
        try (Published state = Lab.process(device).database().published()) {
            return state.image().names().collections.find("cars") > 0;
        }
    }

    private long cars() {
        try (Published state = Lab.process(device).database().published()) {
            return state.image().count("cars").existing();
        }
    }

    /** Only the commit of prebuilt tables skips numbers. */
    private long skippedCommits() {
        return Lab.head(device)
                - lab.commits.stream()
                        .filter(line -> line.startsWith(device.address()))
                        .count();
    }

    private void assertCompletesWithTables() {
        lab.run(30_000);
        assertThat(cars()).isEqualTo(CARS_SENT);
        assertThat(skippedCommits()).isPositive();
    }

    @Test
    void changes_of_both_sides_during_the_backfill_are_merged() {
        beginBuild();
        lab.write(device, t -> Lab.insert(t, "cars", FIRST, "mine", 1));
        lab.write(server, t -> Lab.set(t, "cars", "id-100001", "field0", "later"));
        assertThat(cars()).isOne();

        assertCompletesWithTables();
        for (SimulatedPeer peer : List.of(device, server)) {
            assertThat(Lab.field(peer, "cars", FIRST, "mine")).isEqualTo("1");
            assertThat(Lab.field(peer, "cars", FIRST, "field0")).isEqualTo("value0");
            assertThat(Lab.field(peer, "cars", "id-100001", "field0")).isEqualTo("later");
        }
    }

    @Test
    void the_tables_are_built_again_when_local_commits_reach_their_number() {
        beginBuild();
        IntStream.rangeClosed(0, SPARE_COMMITS)
                .forEach(i -> lab.write(device, t -> Lab.insert(t, "notes", "n", "i", i)));
        assertThat(cars()).isZero();

        assertCompletesWithTables();
    }

    @Test
    void the_steps_do_not_wait_for_the_fsyncs_of_an_app_that_keeps_writing() {
        server = lab.peer(true);
        device = lab.deviceWithSlowDisk();
        device.useFiles(new Inspection());
        lab.start(server, List.of());
        insertCars(server, CARS_SENT);
        lab.start(device, List.of(server), CARS);

        int notes = 0;
        while (cars() < CARS_SENT && notes < 100) {
            String id = "note-" + notes++;
            lab.write(device, t -> Lab.insert(t, "notes", id));
        }

        assertThat(notes).isLessThan(SPARE_COMMITS);
        assertCompletesWithTables();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_restart_during_the_build_keeps_local_writes(boolean isPowerCut) {
        beginBuild();
        lab.write(device, t -> Lab.insert(t, "cars", FIRST, "mine", 1));
        lab.run(100);
        device.die(isPowerCut);
        lab.start(device, List.of(server), CARS);
        assertThat(cars()).isOne();

        assertCompletesWithTables();
        assertThat(Lab.field(device, "cars", FIRST, "mine")).isEqualTo("1");
    }

    @Test
    void documents_of_a_cancelled_query_do_not_appear() {
        beginBuild();
        lab.subscribe(device, CARS + " WHERE `_id` = 'id-100000'");
        lab.unsubscribe(device, CARS);
        lab.run(30_000);

        assertThat(cars()).isOne();
    }

    /** Either the store or the size of the message limits each NEED to one document. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_unit_that_takes_several_requests_for_missing_bases_is_built_again_only_after_the_last(
            boolean isLimitedByStore) {
        Tuning tuning = isLimitedByStore
                ? smallSteps().with(StoreThreshold.UNIT_NEEDED_DOCUMENTS, 1)
                : smallSteps().with(SyncThreshold.LIST_BYTES, 50);
        try (Tuning.Scope limited =
                tuning.with(SyncThreshold.SEGMENT_BYTES, 100).install()) {
            server = lab.peer(true);
            device = lab.peer(false);
            device.useFiles(new Inspection());
            lab.start(server, List.of());
            List<String> ids = List.of("a".repeat(30), "b".repeat(30), "c".repeat(30));
            lab.write(server, t -> ids.forEach(id -> Lab.insert(t, "cars", id, "x", 1, "y", 1)));
            lab.start(device, List.of(server), CARS + " WHERE `cars`.`y` = 2");
            lab.run(2_000);
            Lab.process(device).database().sync().stop();
            lab.write(server, t -> {
                ids.forEach(id -> Lab.set(t, "cars", id, "y", 2));
                IntStream.range(0, CARS_SENT)
                        .forEach(i -> Lab.insert(t, "cars", "id-" + i, "y", 2, "z", "z".repeat(100) + i));
            });
            Lab.process(device).database().sync().start();

            SortedSet<Integer> needsBeforeSteps = new TreeSet<>();
            for (int ms = 0; ms < 30_000 && cars() == 0; ms++) {
                long lastStepUs = Lab.process(device).lastBuildStepUs();
                int needs = Collections.frequency(lab.labels(), "NEED");
                lab.run(1);
                if (Lab.process(device).lastBuildStepUs() > lastStepUs) {
                    needsBeforeSteps.add(needs);
                }
            }
            lab.run(1_000);

            assertThat(needsBeforeSteps).containsExactly(0, ids.size());
            assertThat(cars()).isEqualTo(CARS_SENT + ids.size());
            assertThat(skippedCommits()).isPositive();
        }
    }

    @Test
    void progressive_batches_are_built_too() {
        lab = Lab.showing(50_000);
        beginBuild();
        lab.run(100);
        assertThat(cars()).isBetween(1L, CARS_SENT - 1L);
        assertThat(skippedCommits()).isPositive();

        assertCompletesWithTables();
    }
}
