package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Remote peers that stay offline for a month. Their state is purged, and nothing is lost when they return. */
class RetentionTest extends SessionFixture {
    private static final long DAY_MS = 24 * 3_600_000L;

    /** Lets days pass. A change that makes no commit is published with the next commit. */
    private void passDays(int days, SimulatedPeer... writers) {
        lab.run(days * DAY_MS);
        for (SimulatedPeer writer : writers) {
            lab.write(writer, t -> Lab.insert(t, "dogs", "at-" + writer.address(), "day", days));
        }
        lab.run(2_000);
    }

    private static List<Value> remotePeers(SimulatedPeer peer, String collection) {
        for (SystemCollection system : Lab.process(peer).database().sync().systemCollections()) {
            if (system.name().equals(collection)) {
                return system.rows().stream()
                        .filter(row -> !row.get("_id").equals(row.get("address"))) // a configured address, not a peer
                        .map(row -> row.get("_id"))
                        .toList();
            }
        }
        throw new AssertionError(collection);
    }

    private static int tokens(SimulatedPeer peer) {
        try (Published state = Lab.process(peer).database().published()) {
            return state.tokens().size();
        }
    }

    private static void assertKnows(SimulatedPeer peer, int remotePeers) {
        assertThat(remotePeers(peer, "data_sync_info")).hasSize(remotePeers);
        assertThat(remotePeers(peer, "sync_peers")).hasSize(remotePeers);
        assertThat(tokens(peer)).isEqualTo(remotePeers);
    }

    /** Two peers have purged their state about each other, and each has changed and deleted documents meanwhile. */
    @Test
    void peers_that_forgot_each_other_reconcile_cheaply() {
        connect();
        int first = lab.bytesWhile(() -> {
            insertCars(device, 300);
            lab.run(60_000);
        });
        Lab.process(device).database().sync().stop();
        passDays(25, device, server);
        assertKnows(device, 1);
        assertKnows(server, 1);
        lab.write(server, t -> Lab.delete(t, "cars", "id-100001"));
        lab.write(device, t -> Lab.delete(t, "cars", "id-100002"));
        lab.write(server, t -> Lab.set(t, "cars", "id-100003", "field0", "new"));
        lab.write(device, t -> Lab.set(t, "cars", "id-100004", "field0", "new"));
        passDays(7, device, server);
        assertKnows(device, 0);
        assertKnows(server, 0);
        int bytes = lab.bytesWhile(() -> {
            Lab.process(device).database().sync().start();
            lab.run(60_000);
        });
        assertThat(lab.labels()).contains("RECON");
        for (SimulatedPeer peer : List.of(device, server)) {
            assertThat(Lab.field(peer, "cars", "id-100001", "field0")).isEqualTo("nothing");
            assertThat(Lab.field(peer, "cars", "id-100002", "field0")).isEqualTo("nothing");
            assertThat(Lab.field(peer, "cars", "id-100003", "field0")).isEqualTo("new");
            assertThat(Lab.field(peer, "cars", "id-100004", "field0")).isEqualTo("new");
            assertThat(Lab.field(peer, "cars", "id-100005", "field0")).isNotEqualTo("nothing");
        }
        assertThat(bytes).isLessThan(first / 5);
    }

    /** The device's folder still has the resume token, but the server no longer knows it. */
    @Test
    @Tag("slow")
    void a_device_that_was_off_for_a_month_does_not_bring_back_what_was_deleted_meanwhile() {
        connect();
        insertCars(device, 10);
        lab.run(70_000);
        device.die(false);
        passDays(10, server);
        lab.write(server, t -> Lab.delete(t, "cars", "id-100001"));
        passDays(22, server);
        assertKnows(server, 0);
        lab.start(device, List.of(server), CARS);
        lab.run(60_000);
        for (SimulatedPeer peer : List.of(device, server)) {
            assertThat(Lab.field(peer, "cars", "id-100001", "field0")).isEqualTo("nothing");
            assertThat(Lab.field(peer, "cars", "id-100002", "field0")).isNotEqualTo("nothing");
        }
        passDays(1, server);
        assertKnows(server, 1);
    }

    @Test
    @Tag("long")
    void a_remote_peer_that_is_connected_all_the_time_is_not_forgotten() {
        connect();
        set(device, "peer_state_retention_days", Value.of(2));
        set(server, "peer_state_retention_days", Value.of(2));
        insertCars(device, 1);
        passDays(5, device, server);
        assertKnows(device, 1);
        assertKnows(server, 1);
    }

    @Test
    @Tag("long")
    void a_sender_that_never_comes_back_holds_back_no_evictions() {
        connect();
        set(device, "peer_state_retention_days", Value.of(4));
        SimulatedPeer friend = lab.peer(false);
        lab.start(friend, List.of(device), CARS);
        insertCars(server, 2);
        lab.run(70_000);
        friend.die(false);
        lab.unsubscribe(device, CARS);
        lab.write(device, t -> Lab.evict(t, "cars", "id-100001"));
        passDays(3, device);
        assertKnows(device, 2);
        assertThat(evictions()).isEqualTo(1);
        passDays(3, device);
        assertThat(evictions()).isZero();
    }

    /** The link breaks at different moments of a transfer in both directions. */
    @ParameterizedTest
    @ValueSource(ints = {300, 1_500, 30_000})
    void a_peer_that_is_expired_at_once_loses_nothing_when_it_returns(int linkLifeMs) {
        lab = Lab.slow(4_000);
        connect();
        lab.run(2_000);
        SyncEngine engine = Lab.process(server).database().sync();
        PeerKey key = engine.peers().all().iterator().next().key();
        assertThat(engine.tryExpirePeer(key)).as("while it is connected").isFalse();
        insertCars(device, 200);
        lab.write(server, t -> Lab.insert(t, "cars", "from-server", "field0", "old"));
        lab.run(linkLifeMs);
        Lab.process(device).database().sync().stop();
        lab.run(60_000);

        assertThat(engine.tryExpirePeer(key)).isTrue();
        lab.write(server, t -> Lab.set(t, "cars", "from-server", "field0", "new"));
        lab.write(device, t -> Lab.delete(t, "cars", "id-100002"));
        assertKnows(server, 0);
        Lab.process(device).database().sync().start();
        lab.run(120_000);

        assertKnows(server, 1);
        assertThat(Lab.field(device, "cars", "from-server", "field0")).contains("new");
        assertThat(Lab.field(server, "cars", "id-100002", "field0")).isEqualTo("nothing");
        for (int id = 100_000; id < 100_200; id++) {
            assertThat(Lab.field(server, "cars", "id-" + id, "field19"))
                    .isEqualTo(Lab.field(device, "cars", "id-" + id, "field19"));
        }
    }

    private int evictions() {
        try (Published state = Lab.process(device).database().published()) {
            return state.evictedAfter(0, 10).size();
        }
    }

    @Test
    @Tag("long")
    void a_deletion_waits_for_a_server_although_the_server_itself_is_forgotten() {
        connect();
        set(device, "peer_state_retention_days", Value.of(10));
        insertCars(device, 1);
        lab.run(70_000);
        server.die(false);
        lab.write(device, t -> Lab.delete(t, "cars", "id-100000"));
        passDays(12, device);
        assertKnows(device, 0);
        assertThat(Lab.knows(device, "cars", "id-100000")).isTrue();
        device.die(false);
        lab.start(device, List.of(server), CARS);
        passDays(10, device);
        assertKnows(device, 0);
        assertThat(Lab.knows(device, "cars", "id-100000")).isTrue();
        lab.start(server, List.of());
        lab.run(60_000);
        assertThat(Lab.field(server, "cars", "id-100000", "field0")).isEqualTo("nothing");
        passDays(2, device);
        assertThat(Lab.knows(device, "cars", "id-100000")).isFalse();
    }
}
