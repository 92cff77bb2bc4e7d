package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.check.Check;
import io.ibid.core.store.read.Published;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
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

    private final Tuning.Scope scope = Tuning.production()
            .with(SyncThreshold.PREBUILD_BYTES, 400)
            .with(SyncThreshold.PREBUILD_STEP_BYTES, 8_000)
            .with(SyncThreshold.PREBUILD_SPARE_COMMITS, SPARE_COMMITS)
            .with(DiskThreshold.BULK_SORT_BYTES, 16 << 10)
            .install();

    PrebuiltTablesTest() {
        lab = Lab.slow(50_000);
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
    void a_restart_during_the_build_keeps_local_writes_and_shows_nothing_early(boolean isPowerCut) {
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
