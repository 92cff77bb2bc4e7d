package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sync recovers once a clock that is wrong by years is corrected, on either side and in either direction. */
class WrongClockTest extends DegradationFixture {
    private void assertAllSynced() {
        assertThat(degradations(device)).isEmpty();
        assertThat(degradations(server)).isEmpty();
        assertThat(synced()).isEqualTo(Lab.head(device));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void offline_writes_of_a_device_with_its_date_ahead_arrive_after_the_correction(boolean restartsFirst) {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        device.jumpClock(YEARS_MS);
        lab.start(device, List.of(), CARS);
        insert(device, "misdated");
        device.jumpClock(-YEARS_MS);
        if (restartsFirst) {
            restartDevice(false);
        }
        insert(device, "new");
        Lab.process(device).database().sync().connect(server.address());
        lab.run(2_000);

        assertThat(Lab.field(server, "cars", "new", "x")).isEqualTo("1");
        assertThat(Lab.field(server, "cars", "misdated", "x")).isEqualTo("1");
        assertAllSynced();
    }

    @Test
    @Tag("slow")
    void redated_changes_merge_as_if_written_on_time() {
        connect();
        lab.write(device, t -> Lab.insert(t, "cars", "a", "x", 1, "y", 1));
        insert(device, "deleted");
        lab.write(device, t -> increment(t, 1));
        lab.run(1_000);
        long before = synced();

        device.jumpClock(YEARS_MS);
        lab.write(device, t -> increment(t, 10));
        lab.write(device, t -> Lab.set(t, "cars", "a", "x", 2));
        lab.write(device, t -> Lab.set(t, "cars", "a", "y", 2));
        lab.write(device, t -> Lab.delete(t, "cars", "deleted"));
        lab.run(10_000);
        assertThat(degradations(device))
                .containsExactly("outgoing a timestampTooFarAhead", "outgoing deleted timestampTooFarAhead");
        assertThat(synced()).isEqualTo(before);

        Tuning tuning = Tuning.production().with(StoreThreshold.REDATING_COMMIT_BYTES, 1);
        try (Tuning.Scope scope = tuning.install()) {
            device.jumpClock(-YEARS_MS);
            lab.write(device, t -> increment(t, 100));
            lab.run(5_000);
        }
        assertThat(tuning.coverage().gaps(StoreThreshold.REDATING_COMMIT_BYTES, StoreThreshold.CLOCK_MISDATED_AHEAD_MS))
                .isEmpty();
        assertThat(Lab.field(server, "cars", "a", "n")).isEqualTo("111");
        assertThat(Lab.field(server, "cars", "a", "x")).isEqualTo("2");
        assertThat(Lab.field(server, "cars", "deleted", "x")).isEqualTo("nothing");
        assertAllSynced();

        restartDevice(false);
        lab.write(device, t -> increment(t, 1_000));
        lab.write(device, t -> Lab.set(t, "cars", "a", "y", 3));
        lab.run(60_000);
        lab.write(server, t -> Lab.set(t, "cars", "a", "y", 4));
        restartDevice(true);
        lab.run(2_000);
        assertThat(Lab.field(server, "cars", "a", "n")).isEqualTo("1111");
        assertThat(Lab.field(device, "cars", "a", "y")).isEqualTo("4");
    }

    @Test
    void a_rewrite_after_an_eviction_beats_the_own_write_from_before_a_correction() {
        connect();
        lab.unsubscribe(device, CARS);
        device.jumpClock(HOUR_MS / 2);
        insert(device, "a");
        lab.run(1_000);
        lab.write(device, t -> Lab.evict(t, "cars", "a"));
        device.jumpClock(-HOUR_MS / 2);
        lab.write(device, t -> Lab.insert(t, "cars", "a", "x", 2));
        lab.run(1_000);
        assertThat(Lab.field(server, "cars", "a", "x")).isEqualTo("2");
    }

    @Test
    void a_clock_that_is_years_ahead_purges_nothing() {
        connect();
        insert(device, "a");
        lab.run(1_000);
        device.die(false);
        lab.write(server, t -> Lab.delete(t, "cars", "a"));
        lab.run(70_000);
        server.die(false);
        server.jumpClock(YEARS_MS);
        lab.start(server, List.of());
        lab.run(70_000);
        assertThat(Lab.knows(server, "cars", "a")).isTrue();
        assertThat(Lab.row(server, "sync_peers", device.peerKey().toString())).isNotNull();

        server.jumpClock(-YEARS_MS);
        lab.run(32 * 24 * HOUR_MS);
        insert(server, "b"); // readers see a purge with the next commit
        assertThat(Lab.knows(server, "cars", "a")).isFalse();
    }

    @Test
    void a_peer_seen_under_a_slow_clock_outlasts_the_correction() {
        connect();
        server.jumpClock(-YEARS_MS);
        insert(server, "a");
        lab.run(1_000);
        device.die(false);
        lab.run(1_000);
        server.jumpClock(YEARS_MS);
        lab.run(70_000);
        assertThat(Lab.row(server, "sync_peers", device.peerKey().toString())).isNotNull();
    }

    @Test
    void a_refused_deletion_outlives_its_lifetime_while_others_are_purged() {
        connect();
        insert(device, "refused");
        insert(device, "other");
        lab.write(device, t -> Lab.delete(t, "cars", "other"));
        lab.run(1_000);
        server.jumpClock(-YEARS_MS);
        lab.write(device, t -> Lab.delete(t, "cars", "refused"));
        lab.run(1_000);
        device.jumpClock(9 * 24 * HOUR_MS);
        lab.run(70_000);
        insert(device, "new");
        assertThat(Lab.knows(device, "cars", "other")).isFalse();
        assertThat(Lab.knows(device, "cars", "refused")).isTrue();
    }

    private static void increment(Transaction transaction, long by) {
        transaction.update(
                "cars",
                DocumentId.of(Value.of("a")),
                List.of(new Modification.Increment(Path.of("n"), by)),
                Typing.FLEXIBLE);
    }

    @Test
    void a_document_that_another_device_has_accepted_is_not_redated() {
        connect();
        SimulatedPeer other = lab.peer(false);
        lab.start(other, List.of(device), CARS);
        lab.run(1_000);
        device.jumpClock(70 * 60_000);
        insert(device, "far");
        lab.run(1_000);
        other.die(false);
        device.jumpClock(-70 * 60_000);
        insert(device, "new");
        lab.run(10_000);
        assertThat(Lab.knows(server, "cars", "new")).isTrue();
        assertThat(degradations(device)).containsExactly("outgoing far timestampTooFarAhead");

        lab.run(10 * 60_000);
        assertThat(Lab.knows(server, "cars", "far")).isTrue();
        assertAllSynced();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_server_whose_clock_was_behind_gets_what_it_refused(boolean restarts) {
        connect();
        server.jumpClock(-YEARS_MS);
        insert(device, "a");
        lab.run(10_000);
        assertThat(degradations(server)).containsExactly("incoming a timestampTooFarAhead");
        assertThat(synced()).isZero();
        long head = Lab.head(device);

        server.jumpClock(YEARS_MS);
        if (restarts) {
            server.die(false);
            lab.start(server, List.of());
        }
        lab.run(10_000);
        assertThat(Lab.knows(server, "cars", "a")).isTrue();
        assertThat(Lab.head(device)).as("nothing was redated").isEqualTo(head);
        assertAllSynced();
    }

    @Test
    void a_device_whose_clock_is_behind_converges_after_its_correction() {
        connect();
        insert(server, "old");
        lab.run(1_000);
        device.jumpClock(-YEARS_MS);
        lab.write(device, t -> Lab.set(t, "cars", "old", "x", 2));
        insert(server, "new");
        lab.run(10_000);
        assertThat(Lab.field(server, "cars", "old", "x")).isEqualTo("2");
        assertThat(degradations(device)).containsExactly("incoming new timestampTooFarAhead");

        device.jumpClock(YEARS_MS);
        lab.run(10_000);
        assertThat(Lab.knows(device, "cars", "new")).isTrue();
        assertAllSynced();
    }

    @Test
    @Tag("slow")
    void writes_of_a_server_with_its_date_ahead_reach_the_device_after_the_correction() {
        connect();
        lab.start(lab.peer(false), List.of(server)); // acknowledges everything, and wants nothing
        lab.run(1_000);
        server.jumpClock(YEARS_MS);
        insert(server, "misdated");
        lab.run(1_000);
        server.jumpClock(-YEARS_MS);
        lab.run(5_000);
        assertThat(Lab.knows(device, "cars", "misdated")).isTrue();
        assertAllSynced();
    }

    @Test
    void a_document_from_two_fast_clocks_stays_writable() {
        connect();
        server.jumpClock(YEARS_MS);
        device.jumpClock(YEARS_MS);
        insert(device, "a");
        lab.run(1_000);
        server.jumpClock(-YEARS_MS);
        device.jumpClock(-YEARS_MS);

        lab.write(device, t -> Lab.set(t, "cars", "a", "x", 2));
        lab.run(1_000);
        assertThat(Lab.field(server, "cars", "a", "x")).isEqualTo("2");
        lab.write(device, t -> Lab.delete(t, "cars", "a"));
        lab.run(1_000);
        assertThat(Lab.field(server, "cars", "a", "x")).isEqualTo("nothing");
        assertAllSynced();
    }
}
