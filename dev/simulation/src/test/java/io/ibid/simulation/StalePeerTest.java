package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Cursor;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Keys;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A device returns with a copy of a document whose tombstone the others have purged. */
@Tag("slow")
class StalePeerTest extends SessionFixture {
    private static final long DAY_MS = 24 * 3_600_000L;

    /** The device leaves with the cars "deleted" and "kept", and writes "own" before the server deletes anything. */
    private void leaveForFortyDays(boolean deviceIsAuthor) {
        connect();
        lab.write(deviceIsAuthor ? device : server, t -> {
            Lab.insert(t, "cars", "deleted", "color", "red", "seats", 4);
            Lab.insert(t, "cars", "kept", "color", "red");
        });
        lab.run(70_000);
        Lab.process(device).database().sync().stop();
        lab.write(device, t -> Lab.insert(t, "cars", "own", "color", "green"));
        lab.write(device, t -> Lab.set(t, "cars", "kept", "color", "blue"));
        lab.run(1_000);
        device.die(false);
        lab.run(DAY_MS);
        lab.write(server, t -> Lab.delete(t, "cars", "deleted"));
        lab.run(39 * DAY_MS);
        lab.write(server, t -> Lab.insert(t, "cars", "later", "color", "black"));
        assertThat(Lab.knows(server, "cars", "deleted")).isFalse();
    }

    private static void assertRepaired(SimulatedPeer... peers) {
        for (SimulatedPeer peer : peers) {
            assertThat(List.of("deleted", "kept", "own", "later"))
                    .as(peer.address())
                    .map(id -> Lab.field(peer, "cars", id, "color"))
                    .containsExactly("nothing", "blue", "green", "black");
            try (Published state = Lab.process(peer).database().published()) {
                assertThat(Check.run(state.image().snapshot())).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_stale_peer_converges_without_undoing_a_deletion(boolean deviceIsAuthor) {
        leaveForFortyDays(deviceIsAuthor);
        lab.start(device, List.of(server), CARS);
        lab.run(10_000);

        assertRepaired(server, device);
    }

    @Test
    void the_server_never_shows_the_document_wherever_the_device_crashes() {
        for (int ms = 0; ms < 21; ms += 3) {
            lab = new Lab();
            try (Tuning.Scope scope = (ms % 2 == 0 ? Tuning.production() : Tuning.tiny(ms)).install()) {
                leaveForFortyDays(true);
                lab.start(device, List.of(server), CARS);
                lab.run(ms);
                device.die(true);
                lab.run(3 * DAY_MS);
                assertThat(Lab.field(server, "cars", "deleted", "color")).isEqualTo("nothing");

                lab.start(device, List.of(server), CARS);
                lab.run(10_000);
                assertRepaired(server, device);
            }
        }
    }

    /**
     * The server's changes are too many to name, or the documents too many to compare, or the stale ones fill several
     * pages.
     */
    @ParameterizedTest
    @CsvSource({
        "RECONCILIATION_WANTED, 0",
        "RECONCILED_DOCUMENTS, 1",
        "RECONCILED_DOCUMENTS, 3",
        "OFFERED_PAGE_DOCUMENTS, 1"
    })
    void the_device_loses_its_stale_copy_beyond_the_limits_of_reconciliation(SyncThreshold limit, long value) {
        try (Tuning.Scope scope = Tuning.production().with(limit, value).install()) {
            leaveForFortyDays(false);
            lab.write(server, t -> {
                Lab.insert(t, "cars", "more1", "color", "black");
                Lab.insert(t, "cars", "more2", "color", "black");
            });
            lab.start(device, List.of(server), CARS);
            lab.run(10_000);

            assertRepaired(server, device);
        }
    }

    @Test
    void a_new_relay_that_took_the_copy_loses_it_at_the_server() {
        leaveForFortyDays(false);
        SimulatedPeer relay = lab.peer(false);
        lab.start(device, List.of(), CARS);
        lab.start(relay, List.of(device), CARS);
        lab.run(10_000);
        assertThat(Lab.field(relay, "cars", "deleted", "color")).isEqualTo("red");
        relay.die(false);

        lab.start(relay, List.of(device, server), CARS);
        lab.run(10_000);

        assertRepaired(server, relay, device);
    }

    @Test
    void an_offline_update_survives_the_deletion_as_it_would_have_on_the_first_day() {
        leaveForFortyDays(false);
        lab.start(device, List.of(server), CARS);
        Lab.process(device).database().sync().stop();
        lab.write(device, t -> Lab.set(t, "cars", "deleted", "seats", 5));
        Lab.process(device).database().sync().start();
        lab.run(10_000);

        assertRepaired(server, device);
        assertThat(Lab.field(server, "cars", "deleted", "seats")).isEqualTo("5");
    }

    @Test
    void a_new_document_under_the_purged_id_gets_no_old_fields() {
        leaveForFortyDays(false);
        lab.write(server, t -> Lab.insert(t, "cars", "deleted", "doors", 2));
        lab.start(device, List.of(server), CARS);
        lab.run(10_000);

        assertRepaired(server, device);
        assertThat(Lab.field(device, "cars", "deleted", "doors")).isEqualTo("2");
    }

    @Test
    void a_new_server_gets_everything_that_only_the_device_has() {
        leaveForFortyDays(false);
        SimulatedPeer replacement = lab.peer(true);
        lab.start(replacement, List.of());
        lab.start(device, List.of(replacement), CARS);
        lab.run(10_000);

        assertThat(List.of("deleted", "kept", "own"))
                .map(id -> Lab.field(replacement, "cars", id, "color"))
                .containsExactly("red", "blue", "green");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_server_that_is_restored_from_a_backup_gets_back_what_only_the_device_has(boolean isNoticedAtOpen) {
        leaveForFortyDays(false);
        PowerCutStorage backup = server.disk().copy(7);
        lab.start(device, List.of(server), CARS);
        lab.run(10_000);
        server.die(false);
        lab.run(1_000);

        server.restore(backup, isNoticedAtOpen);
        lab.start(server, List.of());
        lab.run(30_000);

        assertRepaired(server, device);
    }

    @Test
    void a_document_that_the_server_has_evicted_is_not_taken_for_deleted() {
        leaveForFortyDays(false);
        lab.write(server, t -> Lab.evict(t, "cars", "kept"));
        lab.start(device, List.of(server), CARS);
        lab.run(10_000);

        assertRepaired(server, device);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_policy_resurrect_on_either_side_brings_the_document_back(boolean isSetOnDevice) {
        leaveForFortyDays(false);
        lab.start(device, List.of(server), CARS);
        Lab.process(device).database().sync().stop();
        set(isSetOnDevice ? device : server, "stale_peer_policy", Value.of("RESURRECT"));
        Lab.process(device).database().sync().start();
        lab.run(10_000);

        assertThat(Lab.field(server, "cars", "deleted", "color")).isEqualTo("red");
        assertThat(Lab.field(server, "cars", "own", "color")).isEqualTo("green");
    }

    @Test
    void a_device_that_returns_after_three_years_brings_no_deleted_document_back() {
        leaveForFortyDays(false);
        SimulatedPeer other = lab.peer(false); // its clock confirms the server's
        lab.run(3 * 365 * DAY_MS);
        lab.start(other, List.of(server), CARS);
        lab.run(2 * DAY_MS);
        lab.start(device, List.of(server), CARS);
        lab.run(10_000);

        assertThat(Lab.field(server, "cars", "deleted", "color")).isEqualTo("nothing");
        assertThat(Lab.field(server, "cars", "own", "color")).isEqualTo("green");
    }

    @Test
    void a_purge_record_expires() {
        leaveForFortyDays(false);
        set(server, "purge_record_retention_days", Value.of(730));
        assertThat(purgeRecords(server)).isEqualTo(1);

        lab.run(730 * DAY_MS);
        lab.write(server, t -> Lab.insert(t, "dogs", "published"));

        assertThat(purgeRecords(server)).isZero();
    }

    private static int purgeRecords(SimulatedPeer peer) {
        int count = 0;
        try (Published state = Lab.process(peer).database().published();
                Cursor cursor =
                        state.image().snapshot().scan(Keys.purgeRecords(), Keys.after(Keys.purgeRecords()), false)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }
}
