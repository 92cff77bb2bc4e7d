package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.database.WritePath;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.Decided;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage.Fault;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A disk fails for a while. Afterwards writes and sync resume without a restart, and nothing that was shown or
 * acknowledged is lost.
 */
class FullDiskTest {
    private static final String ORDERS = "SELECT * FROM orders";

    private final Lab lab = new Lab();
    private final SimulatedPeer server = lab.peer(true);
    private final SimulatedPeer device = lab.peer(false);

    private void start() {
        lab.start(server, List.of());
        lab.start(device, List.of(server), ORDERS);
        lab.write(device, transaction -> Lab.insert(transaction, "orders", "first", "n", 1));
        lab.run(5_000);
        lab.sent.clear();
    }

    private static boolean isReadOnly(SimulatedPeer peer) {
        return Lab.process(peer).database().writer().isReadOnly();
    }

    private String failureOf(List<Decided> outcome) {
        lab.run(100);
        return ((Decided.Failed) outcome.getFirst()).cause().getMessage();
    }

    @ParameterizedTest
    @EnumSource(names = {"DISK_FULL", "WRITE_ERROR"})
    void a_rejected_write_has_no_effect(Fault fault) {
        start();
        device.disk().inject(fault);
        // The failed write is the first to name its collection.
        assertThat(failureOf(lab.begin(device, transaction -> Lab.insert(transaction, "bills", "lost"))))
                .doesNotContain("unconfirmed");
        assertThat(isReadOnly(device)).isTrue();

        device.disk().repair();
        lab.write(device, transaction -> Lab.insert(transaction, "bills", "kept", "n", 2));
        lab.run(1_000);
        assertThat(Lab.field(server, "bills", "kept", "n")).isEqualTo("2");
        restartAfterPowerCut(device);
        assertThat(Lab.field(device, "bills", "kept", "n")).isEqualTo("2");
        assertThat(Lab.knows(device, "bills", "lost")).isFalse();
    }

    @Test
    void a_copy_that_is_delivered_meanwhile_is_dropped_afterwards_in_the_same_session() {
        start();
        SyncEngine sync = Lab.process(device).database().sync();
        sync.disconnect(server.address());
        lab.write(device, transaction -> Lab.insert(transaction, "orders", "evicted", "n", 2));
        lab.write(device, transaction -> Lab.evict(transaction, "orders", "evicted"));
        // The subscription would bring the order back by itself, and that drops the copy too.
        lab.unsubscribe(device, ORDERS);
        sync.connect(server.address());
        device.disk().inject(Fault.DISK_FULL);
        lab.run(5_000);
        assertThat(Lab.field(server, "orders", "evicted", "n")).isEqualTo("2");
        assertThat(retained(device)).isOne();

        lab.sent.clear();
        device.disk().repair();
        lab.run(3_000);
        assertThat(retained(device)).isZero();
        assertThat(lab.labels()).contains("FORGET").doesNotContain("HELLO");
    }

    private static long retained(SimulatedPeer peer) {
        try (Published state = Lab.process(peer).database().published()) {
            return state.retained().count();
        }
    }

    @Test
    void a_write_whose_fsync_fails_stays_hidden_until_it_is_durable() {
        start();
        device.disk().inject(Fault.SYNC_ERROR);
        assertThat(failureOf(lab.begin(device, transaction -> Lab.insert(transaction, "orders", "unsure", "n", 2))))
                .contains("the write is unconfirmed");
        assertThat(failureOf(lab.begin(device, transaction -> Lab.insert(transaction, "orders", "rejected"))))
                .contains("read-only")
                .doesNotContain("unconfirmed");
        lab.run(10_000);
        assertThat(Lab.knows(device, "orders", "unsure")).isFalse();
        assertThat(Lab.knows(server, "orders", "unsure")).isFalse();

        device.disk().repair();
        lab.run(1_500);
        assertThat(isReadOnly(device)).isFalse();
        assertThat(lab.commits).filteredOn(line -> line.contains("unsure")).hasSize(2);
        restartAfterPowerCut(device);
        assertThat(Lab.field(device, "orders", "unsure", "n")).isEqualTo("2");
        assertThat(Lab.knows(device, "orders", "rejected")).isFalse();
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void a_commit_in_parts_is_whole_or_absent(Fault fault) {
        try (Tuning.Scope scope = Tuning.production()
                .with(StoreThreshold.WHOLE_COMMIT_BYTES, 2_000)
                .install()) {
            start();
            device.disk().inject(fault);
            String failure = failureOf(lab.begin(device, transaction -> {
                for (int i = 0; i < 100; i++) {
                    Lab.insert(transaction, "orders", "part" + i, "n", i);
                }
            }));
            assertThat(Lab.knows(device, "orders", "part0")).isFalse();
            device.disk().repair();
            lab.run(2_000);
            lab.write(device, transaction -> Lab.set(transaction, "orders", "first", "n", 2));
            lab.run(1_000);
            restartAfterPowerCut(device);

            assertThat(failure.contains("unconfirmed")).isEqualTo(fault == Fault.SYNC_ERROR);
            for (SimulatedPeer peer : lab.peers) {
                assertThat(Lab.field(peer, "orders", "first", "n")).isEqualTo("2");
                for (int i = 0; i < 100; i++) {
                    assertThat(Lab.knows(peer, "orders", "part" + i)).isEqualTo(fault == Fault.SYNC_ERROR);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void a_short_disk_failure_causes_no_retransmission(Fault fault) {
        start();
        server.disk().inject(fault);
        lab.write(device, transaction -> Lab.insert(transaction, "orders", "second", "n", 2));
        lab.run(SyncThreshold.STORAGE_BACKOFF_MS.value() - 5_000);
        assertThat(Lab.knows(server, "orders", "second")).isFalse();
        assertThat(syncedUpTo()).isLessThan(Lab.head(device));

        server.disk().repair();
        lab.run(3_000);
        assertThat(Lab.field(server, "orders", "second", "n")).isEqualTo("2");
        assertThat(syncedUpTo()).isEqualTo(Lab.head(device));
        assertThat(lab.labels()).doesNotContain("HELLO").containsOnlyOnce("CHUNK");
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    @Tag("slow")
    void sync_resumes_within_seconds_after_a_long_disk_failure(Fault fault) {
        start();
        server.disk().inject(fault);
        lab.write(device, transaction -> Lab.insert(transaction, "orders", "second", "n", 2));
        lab.run(600_000);
        assertThat(serverRow("sync_peers").toString()).contains("cannot be applied", "simulated disk");
        assertThat(lab.labels()).filteredOn("CHUNK"::equals).hasSizeLessThan(25);

        server.disk().repair();
        lab.run(5_000);
        assertThat(Lab.field(server, "orders", "second", "n")).isEqualTo("2");
        assertThat(syncedUpTo()).isEqualTo(Lab.head(device));
    }

    @Test
    void a_rejected_unit_waits_for_the_progressive_batch_that_has_overtaken_it() {
        Lab showing = Lab.showing(20_000);
        SimulatedPeer sender = showing.peer(true);
        SimulatedPeer receiver = showing.peer(false);
        showing.start(sender, List.of());
        showing.start(receiver, List.of(sender), ORDERS);
        showing.write(sender, transaction -> {
            for (int i = 0; i < 300; i++) {
                Lab.insert(transaction, "menu", "m" + i, "text", "x".repeat(200));
            }
        });
        showing.run(1_000);
        showing.subscribe(receiver, "SELECT * FROM menu");
        showing.run(1_000);
        assertThat(Lab.knows(receiver, "menu", "m0")).isTrue();

        Lab.process(receiver).database().sync().intercept(new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                if (message instanceof Message.Cut) {
                    receiver.disk().inject(Fault.DISK_FULL);
                }
                return message;
            }
        });
        showing.write(sender, transaction -> Lab.insert(transaction, "orders", "second", "n", 2));
        for (int waitedMs = 0; !isReadOnly(receiver); waitedMs++) {
            assertThat(waitedMs).isLessThan(1_000);
            showing.run(1);
        }
        Lab.process(receiver).database().sync().intercept(new Interceptor() {});
        receiver.disk().repair();

        // The next batch still waits for the write lock when the unit is due again.
        WritePath writer = Lab.process(receiver).database().writer();
        writer.request(new IdleWrite());
        showing.run(3_000);
        writer.release();
        showing.run(10_000);
        assertThat(Lab.knows(receiver, "orders", "second")).isTrue();
        assertThat(Lab.knows(receiver, "menu", "m99")).isTrue();
    }

    private Value.Struct serverRow(String collection) {
        return Lab.row(device, collection, server.peerKey().toString());
    }

    private long syncedUpTo() {
        Value.Struct documents = (Value.Struct) serverRow("data_sync_info").get("documents");
        return ((Value.Int) documents.get("synced_up_to_local_commit_id")).value();
    }

    private void restartAfterPowerCut(SimulatedPeer peer) {
        peer.die(true);
        lab.start(peer, List.of());
        try (Snapshot snapshot = peer.disk().snapshot()) {
            assertThat(Check.run(snapshot)).isEmpty();
        }
    }
}
