package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.database.WritePath;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A store is rolled back unnoticed, and writes before a remote peer can report the rollback. Both of its histories must
 * survive.
 */
class RollbackTest extends SessionFixture {
    private static final DocumentId ID = DocumentId.of(Value.of("order"));
    private static final long SETTLE_MS = 20_000;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void a_device_that_wrote_in_several_openings_gets_both_histories(int offlineOpenings) {
        connect();
        rollBackPaidOrder(device);
        for (int opening = 0; opening < offlineOpenings; opening++) {
            restart(device);
            note(device);
        }
        restart(device, server);

        assertBothHistories(11 + 100 * offlineOpenings, device, server);
    }

    /** The server's cached token ends before the unconfirmed unit, so it is valid in both histories. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_unit_that_a_failed_fsync_has_left_unconfirmed_returns_to_its_sender(boolean recoversFirst) {
        connect();
        open(device);
        PowerCutStorage backup = device.disk().copy(7);
        server.disk().inject(PowerCutStorage.Fault.SYNC_ERROR);
        pay(device);
        rollBack(device, backup);
        lab.run(100);
        if (recoversFirst) {
            server.disk().repair();
            lab.run(2_000);
        }
        restart(device, server);
        server.disk().repair();
        lab.run(SETTLE_MS);

        assertThat(field(device, "state")).isEqualTo("paid");
        note(device);
        assertBothHistories(111, device, server);
    }

    /** The server's token ends before the unit until that unit is committed, so it is valid in both histories. */
    @Test
    void a_unit_that_is_committed_during_the_next_session_returns_to_its_sender() {
        connect();
        open(device);
        PowerCutStorage backup = device.disk().copy(7);
        WritePath writer = Lab.process(server).database().writer();
        writer.request(new IdleWrite());
        pay(device);
        rollBack(device, backup);
        restart(device, server);
        lab.run(1_000);
        writer.release();
        lab.run(SETTLE_MS);

        assertThat(field(device, "state")).isEqualTo("paid");
        note(device);
        assertBothHistories(111, device, server);
    }

    /** A unit under the old store id would replace the server's token, which is the only proof of the rollback. */
    @Test
    void the_lost_history_returns_although_a_kill_has_come_before_the_new_store_id() {
        connect();
        rollBackPaidOrder(device);
        lab.start(device, List.of(server), CARS);
        Lab.process(device).database().writer().request(new IdleWrite());
        lab.run(5_000);
        assertThat(lab.resets()).contains(Message.Reset.Reason.AHEAD);

        restart(device, server);
        lab.run(SETTLE_MS);

        assertThat(field(device, "state")).isEqualTo("paid");
    }

    @Test
    void the_lost_history_returns_although_the_disk_has_rejected_the_new_store_id() {
        connect();
        rollBackPaidOrder(device);
        lab.start(device, List.of(server), CARS);
        device.disk().inject(PowerCutStorage.Fault.DISK_FULL);
        lab.run(5_000);
        assertThat(lab.resets()).contains(Message.Reset.Reason.AHEAD);

        device.disk().repair();
        lab.run(3 * SETTLE_MS);

        assertThat(field(device, "state")).isEqualTo("paid");
    }

    /** The backup holds an increment that the lost history has delivered, so it must not count twice. */
    @Test
    void a_write_that_was_undelivered_at_the_backup_counts_once() {
        connect();
        restart(device);
        open(device);
        PowerCutStorage backup = device.disk().copy(7);
        restart(device, server);
        pay(device);
        rollBack(device, backup);
        restart(device);
        note(device);
        restart(device, server);

        assertBothHistories(111, device, server);
    }

    /**
     * The bystander's resume token is valid in both histories, so it accepts the server's write before the rollback is
     * detected.
     */
    @Test
    void a_server_has_passed_its_write_on_before_the_device_returns() {
        connect();
        SimulatedPeer bystander = lab.peer(false);
        rollBackPaidOrder(server);
        device.die(false);
        lab.start(server, List.of());
        note(server);
        lab.start(bystander, List.of(server), CARS);
        lab.run(1_000);
        assertThat(field(bystander, "count")).isEqualTo("101");
        lab.start(device, List.of(server, bystander), CARS);

        assertBothHistories(111, device, server, bystander);
    }

    @Test
    void the_lost_history_has_reached_only_a_neighbour_that_never_reconnects() {
        connect();
        open(device);
        PowerCutStorage backup = device.disk().copy(7);
        SimulatedPeer neighbour = lab.peer(false);
        lab.start(neighbour, List.of(), CARS);
        restart(device, neighbour);
        pay(device);
        rollBack(device, backup);
        restart(device, server);
        note(device);
        restart(neighbour, server);

        assertBothHistories(111, device, server, neighbour);
    }

    /**
     * With so many evictions, the device resumes without its token, and the server never learns that it was rolled
     * back.
     */
    @Test
    void the_lost_history_returns_from_a_device_that_shows_no_token() {
        try (Tuning.Scope few =
                Tuning.inForce().with(SyncThreshold.RESUME_EVICTIONS, 2).install()) {
            connect();
            insertCars(device, 3);
            rollBackPaidOrder(server);
            lab.write(device, t -> IntStream.range(100_000, 100_003).forEach(i -> Lab.evict(t, "cars", "id-" + i)));
            lab.start(server, List.of());
            lab.run(SETTLE_MS);

            assertThat(List.of(field(server, "state"), field(server, "count"))).containsExactly("paid", "11");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "ONE_ACTOR_PER_STORE"})
    void a_deletion_of_the_lost_history_stands(Ablation olderRelease) {
        try (Tuning.Scope scope = olderRelease.install()) {
            deleteInLostHistory();
        }
        for (SimulatedPeer peer : List.of(device, server)) {
            assertThat(List.of(field(peer, "state"), field(peer, "note"))).containsExactly("nothing", "x");
        }
    }

    private void deleteInLostHistory() {
        connect();
        open(device);
        PowerCutStorage backup = device.disk().copy(7);
        lab.write(device, t -> Lab.delete(t, "cars", "order"));
        lab.run(1_000);
        rollBack(device, backup);
        restart(device);
        note(device);
        restart(device, server);
        lab.run(SETTLE_MS);
    }

    /** Here all openings write under one actor, as those of release 0.3.0 did. */
    @Test
    void two_histories_of_one_actor_merge_with_a_reported_loss() {
        try (Tuning.Scope oneActor = Ablation.ONE_ACTOR_PER_STORE.install()) {
            connect();

            rollBackPaidOrder(device);
            restart(device);
            note(device);
            restart(device, server);
            lab.run(SETTLE_MS);

            for (SimulatedPeer peer : List.of(device, server)) {
                assertThat(List.of(field(peer, "state"), field(peer, "note"), field(peer, "count")))
                        .containsExactly("paid", "x", "101");
            }
            assertThat(losses(server))
                    .extracting(row -> List.of(row.get("reason"), row.get("document_id")))
                    .containsExactlyInAnyOrder(List.of(Value.of("rollback"), ID.value()));
        }
    }

    /**
     * The document comes back from an eviction in between, and counts every increment under whichever actor an opening
     * draws.
     */
    @Test
    void restarts_add_no_more_than_a_share_of_actors_to_a_document() {
        try (Tuning.Scope small = Tuning.inForce()
                .with(StoreThreshold.OWN_ACTORS_TIMES_ALL, 4 * 4)
                .install()) {
            connect();
            for (int opening = 1; opening <= 12; opening++) {
                restart(device, server);
                open(device);
                if (opening % 5 == 0) {
                    lab.write(device, t -> Lab.evict(t, "cars", "order"));
                    lab.run(2_000);
                }
                assertThat(version(server).size()).isEqualTo(Math.min(opening, 4));
                assertThat(field(server, "count")).isEqualTo(Integer.toString(opening));
            }
        }
    }

    /** A snapshot of a machine's memory keeps the opening, and its only sign is the jump of the wall clock. */
    @Test
    void a_server_that_was_suspended_takes_a_new_actor() {
        connect();
        open(server);
        server.jumpClock(StoreThreshold.SUSPENSION_MS.value() - 100);
        pay(server);
        assertThat(version(server).size()).isEqualTo(1);
        server.jumpClock(StoreThreshold.SUSPENSION_MS.value() + 100);
        note(server);
        note(server);
        assertThat(version(server).size()).isEqualTo(2);
    }

    @Test
    void two_histories_conflict_but_two_openings_do_not() {
        connect();
        open(device);
        restart(device, server);
        lab.write(device, t -> Lab.set(t, "cars", "order", "count", Value.FALSE));
        assertThat(conflicts(device)).isEqualTo(Value.MISSING);

        PowerCutStorage backup = device.disk().copy(7);
        lab.write(device, t -> Lab.set(t, "cars", "order", "state", "paid"));
        lab.run(1_000);
        rollBack(device, backup);
        restart(device);
        lab.write(device, t -> Lab.set(t, "cars", "order", "state", "void"));
        restart(device, server);
        lab.run(SETTLE_MS);
        assertThat(Json.write(conflicts(server))).contains("paid", "void").doesNotContain("count");
    }

    private static Value conflicts(SimulatedPeer peer) {
        try (Published state = Lab.process(peer).database().published()) {
            return state.record(new DocumentKey("cars", ID)).row().conflicts();
        }
    }

    private void rollBackPaidOrder(SimulatedPeer peer) {
        open(peer);
        PowerCutStorage backup = peer.disk().copy(7);
        pay(peer);
        rollBack(peer, backup);
    }

    private void open(SimulatedPeer peer) {
        write(peer, "state", "open", 1);
    }

    private void pay(SimulatedPeer peer) {
        write(peer, "state", "paid", 10);
    }

    private void note(SimulatedPeer peer) {
        write(peer, "note", "x", 100);
    }

    private void write(SimulatedPeer peer, String field, String value, long increment) {
        boolean isNew = !Lab.knows(peer, "cars", "order");
        lab.write(peer, t -> {
            if (isNew) {
                Lab.insert(t, "cars", "order");
            }
            Lab.set(t, "cars", "order", field, value);
            t.update("cars", ID, List.of(new Modification.Increment(Path.of("count"), increment)), Typing.FLEXIBLE);
        });
        lab.run(1_000);
    }

    private static void rollBack(SimulatedPeer peer, PowerCutStorage backup) {
        peer.die(false);
        peer.restore(backup, false);
    }

    private void restart(SimulatedPeer peer, SimulatedPeer... dials) {
        if (peer.process() != null) {
            peer.die(false);
        }
        lab.start(peer, List.of(dials), CARS);
        lab.run(1_000);
    }

    private void assertBothHistories(int count, SimulatedPeer... peers) {
        lab.run(SETTLE_MS);
        for (SimulatedPeer peer : peers) {
            assertThat(List.of(field(peer, "state"), field(peer, "note"), field(peer, "count")))
                    .as(peer.address())
                    .containsExactly("paid", "x", Integer.toString(count));
            assertThat(version(peer)).isEqualTo(version(peers[0]));
            assertThat(losses(peer)).isEmpty();
        }
    }

    private static String field(SimulatedPeer peer, String field) {
        return Lab.field(peer, "cars", "order", field);
    }

    private static VersionVector version(SimulatedPeer peer) {
        try (Published state = Lab.process(peer).database().published()) {
            return state.record(new DocumentKey("cars", ID)).vv();
        }
    }

    private static List<Value.Struct> losses(SimulatedPeer peer) {
        return Lab.process(peer).database().losses().rows();
    }
}
