package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.MeshOracle;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** EVICT hides a document at once, and its unsynced changes still reach a remote peer. */
class UnsyncedEvictionTest extends SessionFixture {
    private static final String ORDERS = "SELECT * FROM `orders`";
    private static final String OPEN_ORDERS = "SELECT * FROM `orders` WHERE `status` != 'COMPLETE'";

    private SimulatedPeer remote;

    /** The device has got the open order "a" from the remote peer, and is offline now. */
    private void offlineWithAnOpenOrder(boolean ofServer, String... remoteQueries) {
        remote = lab.peer(ofServer);
        device = lab.peer(false);
        lab.start(remote, List.of(), remoteQueries);
        lab.start(device, List.of(remote), OPEN_ORDERS);
        lab.write(remote, t -> Lab.insert(t, "orders", "a", "status", "OPEN"));
        lab.run(2_000);
        goOffline();
    }

    /** Without a resume token, RESUME names no evictions. */
    private void beforeTheFirstContact(boolean ofServer) {
        remote = lab.peer(ofServer);
        device = lab.peer(false);
        lab.start(remote, List.of(), ORDERS);
        lab.start(device, List.of(), ORDERS);
    }

    private void goOffline() {
        Lab.process(device).database().sync().disconnect(remote.address());
        lab.run(100);
    }

    private void goOnline() {
        Lab.process(device).database().sync().connect(remote.address());
        lab.run(5_000);
    }

    private void completeAndEvict(String id) {
        lab.write(device, t -> Lab.insert(t, "orders", id, "status", "COMPLETE"));
        lab.write(device, t -> Lab.evict(t, "orders", id));
    }

    private static long retained(SimulatedPeer peer) {
        try (Published state = Lab.process(peer).database().published()) {
            return state.retained().count();
        }
    }

    @Test
    void a_retained_copy_is_delivered_after_a_power_cut() {
        offlineWithAnOpenOrder(true);
        completeAndEvict("a");
        assertThat(Lab.row(device, "unsynced_evictions", "orders").get("documents"))
                .isEqualTo(Value.of(1));
        device.die(true);
        lab.commits.clear();

        lab.start(device, List.of(remote), OPEN_ORDERS);
        lab.run(5_000);

        assertThat(Lab.field(remote, "orders", "a", "status")).isEqualTo("COMPLETE");
        assertThat(lab.commits).noneMatch(commit -> commit.startsWith(device.address() + " unit"));
        assertThat(retained(device)).isZero();
        assertThat(MeshOracle.acknowledged(Lab.process(device), remote)).isEqualTo(Lab.head(device));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_document_that_was_inserted_again_comes_back_merged_with_its_evicted_copy(boolean isServer) {
        beforeTheFirstContact(isServer);
        lab.write(device, t -> Lab.insert(t, "orders", "b", "status", "OPEN", "note", "no sugar"));
        lab.write(device, t -> Lab.evict(t, "orders", "b"));
        lab.write(device, t -> Lab.insert(t, "orders", "b", "status", "PAID"));

        goOnline();

        for (SimulatedPeer peer : List.of(remote, device)) {
            assertThat(Lab.field(peer, "orders", "b", "status")).isEqualTo("PAID");
            assertThat(Lab.field(peer, "orders", "b", "note")).isEqualTo("no sugar");
        }
        assertThat(retained(device)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_initial_document_that_was_inserted_again_gets_its_evicted_changes_back(boolean isServer) {
        beforeTheFirstContact(isServer);
        Value.Struct seed = Value.Struct.builder()
                .put("_id", Value.of("b"))
                .put("status", Value.of("OPEN"))
                .build();
        lab.write(device, t -> t.insert("orders", seed, Typing.FLEXIBLE, Target.Conflict.FAIL, true));
        lab.write(device, t -> Lab.set(t, "orders", "b", "status", "PAID"));
        lab.write(device, t -> Lab.evict(t, "orders", "b"));
        lab.write(device, t -> t.insert("orders", seed, Typing.FLEXIBLE, Target.Conflict.FAIL, true));
        assertThat(Lab.field(device, "orders", "b", "status")).isEqualTo("OPEN");

        goOnline();

        assertThat(Lab.field(remote, "orders", "b", "status")).isEqualTo("PAID");
        assertThat(Lab.field(device, "orders", "b", "status")).isEqualTo("PAID");
        assertThat(retained(device)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_change_that_the_remote_peer_has_is_not_retained(boolean isServer) {
        offlineWithAnOpenOrder(isServer, ORDERS);
        goOnline();
        lab.write(device, t -> Lab.insert(t, "orders", "own", "status", "COMPLETE"));
        lab.run(2_000);
        goOffline();

        lab.write(device, t -> List.of("a", "own").forEach(id -> Lab.evict(t, "orders", id)));

        assertThat(retained(device)).isZero();
    }

    @Test
    void a_peer_that_holds_the_order_gets_the_change_that_takes_it_out_of_its_subscription() {
        offlineWithAnOpenOrder(false, OPEN_ORDERS);
        completeAndEvict("a");
        goOnline();

        assertThat(Lab.field(remote, "orders", "a", "status")).isEqualTo("COMPLETE");
        assertThat(retained(device)).isZero();
        assertThat(Lab.knows(device, "orders", "a")).isFalse();
    }

    @Test
    void a_device_relays_the_deletion_of_an_order_that_left_its_subscription() {
        offlineWithAnOpenOrder(false);
        SimulatedPeer behind = lab.peer(false);
        lab.start(behind, List.of(device), OPEN_ORDERS);
        lab.run(2_000);
        Lab.process(behind).database().sync().disconnect(device.address());
        lab.run(100);
        lab.write(device, t -> Lab.set(t, "orders", "a", "status", "COMPLETE"));
        lab.write(device, t -> Lab.evict(t, "orders", "a"));
        lab.write(remote, t -> Lab.delete(t, "orders", "a"));

        goOnline();
        goOffline();
        Lab.process(behind).database().sync().connect(device.address());
        lab.run(5_000);

        for (SimulatedPeer peer : List.of(device, behind)) {
            try (Published state = Lab.process(peer).database().published()) {
                Record husk = state.record(new DocumentKey("orders", DocumentId.of(Value.of("a"))));
                assertThat(husk.isVisible(/* hideHusks= */ true)).isFalse();
            }
        }
        lab.subscribe(remote, ORDERS);
        goOnline();
        assertThat(Lab.field(remote, "orders", "a", "status")).isEqualTo("COMPLETE");
    }

    @Test
    void an_evicted_husk_stays_hidden_until_a_subscription_selects_it() {
        offlineWithAnOpenOrder(false);
        lab.write(device, t -> Lab.set(t, "orders", "a", "note", "no ice"));
        lab.write(remote, t -> Lab.delete(t, "orders", "a"));
        goOnline();
        assertThat(Lab.field(device, "orders", "a", "status")).isEqualTo("nothing");
        assertThat(Lab.field(device, "orders", "a", "note")).isEqualTo("no ice");

        lab.write(device, t -> Lab.evict(t, "orders", "a"));
        lab.run(5_000);

        assertThat(Lab.knows(device, "orders", "a")).isFalse();
        assertThat(retained(device)).isOne();

        lab.subscribe(device, ORDERS);
        lab.run(5_000);
        assertThat(Lab.field(device, "orders", "a", "status")).isEqualTo("nothing");
        assertThat(Lab.field(device, "orders", "a", "note")).isEqualTo("no ice");
    }

    @Test
    void a_device_relays_the_deletion_of_an_evicted_order_that_its_subscription_still_selects() {
        offlineWithAnOpenOrder(false);
        SimulatedPeer behind = lab.peer(false);
        lab.start(behind, List.of(device), ORDERS);
        lab.run(2_000);
        assertThat(Lab.field(behind, "orders", "a", "status")).isEqualTo("OPEN");
        Lab.process(behind).database().sync().disconnect(device.address());
        lab.run(100);

        lab.write(device, t -> Lab.set(t, "orders", "a", "note", "no ice"));
        lab.write(device, t -> Lab.evict(t, "orders", "a"));
        lab.write(remote, t -> Lab.delete(t, "orders", "a"));
        goOnline();
        goOffline();
        Lab.process(behind).database().sync().connect(device.address());
        lab.run(5_000);

        assertThat(Lab.field(behind, "orders", "a", "note")).isEqualTo("no ice");
        assertThat(Lab.field(behind, "orders", "a", "status")).isEqualTo("nothing");
    }

    static IntStream delaysMs() {
        return IntStream.range(0, 40).map(step -> 25 * step);
    }

    @ParameterizedTest
    @MethodSource("delaysMs")
    @Tag("slow")
    void a_peer_gets_the_changes_of_a_second_eviction_at_any_step_of_the_first_delivery(int delayMs) {
        lab = Lab.distant();
        offlineWithAnOpenOrder(false, ORDERS);
        completeAndEvict("a");
        Lab.process(device).database().sync().connect(remote.address());
        lab.run(delayMs);

        lab.write(device, t -> Lab.insert(t, "orders", "a", "status", "COMPLETE", "note", "again"));
        lab.write(device, t -> Lab.evict(t, "orders", "a"));
        lab.run(5_000);

        assertThat(Lab.field(remote, "orders", "a", "note")).isEqualTo("again");
        assertThat(retained(device)).isZero();
    }

    @Test
    void an_acknowledgement_of_a_peer_that_does_not_want_the_order_releases_nothing() {
        offlineWithAnOpenOrder(false, OPEN_ORDERS);
        goOnline();
        lab.write(device, t -> Lab.insert(t, "orders", "b", "status", "COMPLETE"));
        lab.run(5_000);
        assertThat(MeshOracle.acknowledged(Lab.process(device), remote)).isEqualTo(Lab.head(device));
        lab.write(device, t -> Lab.evict(t, "orders", "b"));
        lab.run(5_000);
        assertThat(retained(device)).isOne();

        lab.subscribe(remote, ORDERS);
        lab.run(5_000);

        assertThat(Lab.field(remote, "orders", "b", "status")).isEqualTo("COMPLETE");
        assertThat(retained(device)).isZero();
    }

    @Test
    void a_copy_passed_to_a_neighbour_is_retained_for_the_server() {
        offlineWithAnOpenOrder(true);
        SimulatedPeer neighbour = lab.peer(false);
        completeAndEvict("a");
        lab.start(neighbour, List.of(device), ORDERS);
        lab.run(5_000);
        assertThat(Lab.field(neighbour, "orders", "a", "status")).isEqualTo("COMPLETE");
        assertThat(retained(device)).isOne();

        goOnline();

        assertThat(Lab.field(remote, "orders", "a", "status")).isEqualTo("COMPLETE");
        assertThat(retained(device)).isZero();
    }

    @Test
    void a_subscribed_order_comes_back_with_the_changes_of_both_sides() {
        offlineWithAnOpenOrder(true);
        lab.write(device, t -> {
            Lab.set(t, "orders", "a", "note", "from the till");
            Lab.insert(t, "orders", "new", "status", "OPEN");
            List.of("a", "new").forEach(id -> Lab.evict(t, "orders", id));
        });
        lab.write(remote, t -> Lab.set(t, "orders", "a", "table", 7));
        goOnline();

        for (SimulatedPeer peer : List.of(device, remote)) {
            assertThat(Lab.field(peer, "orders", "a", "note")).isEqualTo("from the till");
            assertThat(Lab.field(peer, "orders", "a", "table")).isEqualTo("7");
            assertThat(Lab.field(peer, "orders", "new", "status")).isEqualTo("OPEN");
        }
        assertThat(retained(device)).isZero();
    }

    @Test
    void an_unsynced_deletion_survives_the_eviction_of_the_next_document_with_that_id() {
        offlineWithAnOpenOrder(true);
        goOnline();
        lab.write(remote, t -> Lab.set(t, "orders", "a", "table", 7));
        lab.run(2_000);
        goOffline();
        lab.write(device, t -> Lab.delete(t, "orders", "a"));
        completeAndEvict("a");
        lab.write(device, t -> Lab.insert(t, "orders", "a", "note", "second life"));
        goOnline();

        assertThat(Lab.field(remote, "orders", "a", "table")).isEqualTo("nothing");
        assertThat(Lab.field(remote, "orders", "a", "status")).isEqualTo("COMPLETE");
        assertThat(Lab.field(remote, "orders", "a", "note")).isEqualTo("second life");
    }

    @Test
    void a_server_and_a_local_collection_retain_nothing() {
        offlineWithAnOpenOrder(true);
        set(
                device,
                "user_collection_sync_scopes",
                Value.Struct.builder().put("orders", Value.of("LocalPeerOnly")).build());
        completeAndEvict("a");
        lab.write(remote, t -> Lab.insert(t, "orders", "b", "status", "OPEN"));
        lab.write(remote, t -> Lab.evict(t, "orders", "b"));

        assertThat(retained(device)).isZero();
        assertThat(retained(remote)).isZero();
    }

    @Test
    void refused_copies_do_not_hold_up_the_release_of_the_others() {
        remote = lab.peer(true);
        device = lab.peer(false);
        remote.guard(SimulatedAuthority.permit("orders", "true", "!contains(_id, 'forbidden')"));
        lab.start(remote, List.of());
        lab.start(device, List.of(remote));
        lab.write(device, t -> Lab.insert(t, "orders", "forbidden before", "status", "OPEN"));
        lab.run(2_000);
        goOffline();
        lab.write(device, t -> Lab.evict(t, "orders", "forbidden before"));
        assertThat(retained(device)).isOne();
        completeAndEvict("forbidden afterwards");
        completeAndEvict("allowed");
        goOnline();

        assertThat(Lab.field(remote, "orders", "allowed", "status")).isEqualTo("COMPLETE");
        assertThat(retained(device)).isEqualTo(2);
        assertThat(MeshOracle.acknowledged(Lab.process(device), remote)).isZero();

        lab.write(
                device,
                t -> List.of("forbidden before", "forbidden afterwards").forEach(id -> Lab.giveUp(t, "orders", id)));
        lab.run(5_000);

        assertThat(retained(device)).isZero();
        assertThat(MeshOracle.acknowledged(Lab.process(device), remote)).isEqualTo(Lab.head(device));
    }

    @Test
    void a_copy_that_the_server_refuses_for_its_own_wrong_clock_is_delivered_later() {
        offlineWithAnOpenOrder(true);
        completeAndEvict("a");
        remote.jumpClock(-86_400_000);
        goOnline();
        assertThat(retained(device)).isOne();

        remote.jumpClock(86_400_000);
        goOffline();
        goOnline();

        assertThat(Lab.field(remote, "orders", "a", "status")).isEqualTo("COMPLETE");
        assertThat(retained(device)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void more_documents_than_one_batch_arrive_in_one_unit(boolean isServer) {
        List<String> ids = IntStream.range(0, 40).mapToObj(i -> "order-" + i).toList();
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.CHANGE_SCAN_ENTRIES, 7).install()) {
            offlineWithAnOpenOrder(isServer, ORDERS);
            lab.write(
                    device,
                    t -> ids.forEach(
                            id -> Lab.insert(t, "orders", id, "status", "COMPLETE", "text", "x".repeat(2_000))));
            lab.write(device, t -> ids.forEach(id -> Lab.evict(t, "orders", id)));
            lab.commits.clear();
            goOnline();
        }

        assertThat(ids).allMatch(id -> Lab.knows(remote, "orders", id));
        assertThat(lab.commits)
                .filteredOn(commit -> commit.startsWith(remote.address()))
                .hasSize(1);
        assertThat(retained(device)).isZero();
    }

    /**
     * The eviction was confirmed before the neighbour accepted the copies, and the link breaks before the device learns
     * that it has.
     */
    @Test
    void subscribed_documents_return_from_a_neighbour_that_unsubscribed() {
        List<String> ids = IntStream.range(0, 30).mapToObj(i -> "order-" + i).toList();
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.EVICTION_PAGE_BYTES, 100).install()) {
            remote = lab.peer(false);
            device = lab.peer(false);
            lab.start(remote, List.of());
            lab.start(device, List.of(remote), ORDERS);
            lab.write(remote, t -> Lab.insert(t, "orders", "first"));
            lab.write(device, t -> ids.forEach(id -> Lab.insert(t, "orders", id, "status", "OPEN")));
            lab.write(device, t -> ids.forEach(id -> Lab.evict(t, "orders", id)));
            lab.run(2_000);
            goOffline();
            goOnline();
            lab.run(10_000);
            lab.subscribe(remote, ORDERS);
            while (!Lab.knows(remote, "orders", ids.getLast())) {
                lab.time.runUntil(lab.time.nowUs() + 10);
            }
            lab.network.resetOne();
            lab.unsubscribe(remote, ORDERS);

            lab.run(15_000);

            assertThat(ids)
                    .allMatch(id -> Lab.field(device, "orders", id, "status").equals("OPEN"));
        }
    }
}
