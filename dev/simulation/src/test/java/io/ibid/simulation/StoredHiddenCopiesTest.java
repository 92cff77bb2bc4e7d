package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Store;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.HiddenCopyMigration;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.failover.FailoverContext;
import io.ibid.simulation.failover.SimulatedLog;
import io.ibid.simulation.failover.SimulatedServer;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.PowerCutStorage.Fault;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A till opens the store that {@link HiddenCopyRecorder} has written with release 0.6.0. */
class StoredHiddenCopiesTest {
    private static final DocumentKey CROWDED = new DocumentKey("orders", DocumentId.of(Value.of("crowded")));

    private final BlobDeliveryTest.Fixture fixture = new BlobDeliveryTest.Fixture();
    private final Lab lab = fixture.lab;
    private final SimulatedPeer server = fixture.server;
    private final SimulatedPeer till = lab.peer(false);

    @BeforeEach
    void load() throws IOException {
        SessionFixture.silenceLogs();
        lab.run(120_000); // the time of the recording
        till.restore(recorded(key -> true), /* isNoticed= */ false);
        fixture.logIn(till, "b", Permissions.ALL);
    }

    private static PowerCutStorage recorded(Predicate<byte[]> keys) throws IOException {
        PowerCutStorage disk = new PowerCutStorage(0);
        copy(keys, disk);
        return disk;
    }

    private static void copy(Predicate<byte[]> keys, PowerCutStorage disk) throws IOException {
        Batch entries = new Batch();
        try (InputStream file = StoredHiddenCopiesTest.class.getResourceAsStream("hidden-copies-0.6.0.entries")) {
            PartCodec.read(file.readAllBytes()).stream()
                    .filter(entry -> keys.test(entry.key()))
                    .forEach(entries::add);
        }
        disk.write(entries);
        disk.sync();
    }

    private void assertSound() {
        try (Snapshot snapshot = till.disk().snapshot()) {
            assertThat(Check.run(snapshot)).isEmpty();
        }
    }

    /** The server is new, so the till must give it every copy. */
    private void assertEverythingArrives() {
        assertSound();
        fixture.connect(till, server);
        lab.run(10_000);
        assertThat(List.of(
                        Lab.field(server, "orders", "of both", "a"),
                        Lab.field(server, "orders", "of both", "b"),
                        Lab.field(server, "orders", "hidden by a login", "done"),
                        Lab.field(server, "orders", "crowded", "done"),
                        Lab.field(server, "refunds", "in doubt", "done")))
                .containsOnly("1");
        for (String photo : List.of("delivered", "retained")) {
            try (Published state = Lab.process(server).database().published()) {
                Record record = state.record(new DocumentKey(PHOTOS, DocumentId.of(Value.of(photo))));
                assertThat(AttachmentLab.read(server, References.of(record).first()))
                        .isNotNull();
            }
        }
        assertThat(RestoredServerTest.losses(till)).containsOnly("expired");
        assertSound();
    }

    @Test
    void the_check_accepts_the_store_before_its_first_opening() {
        assertSound();
    }

    @Test
    void every_copy_is_delivered() {
        fixture.start(till);
        assertEverythingArrives();
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITE_ERROR", "DISK_FULL"})
    void the_next_opening_repeats_a_conversion_that_the_disk_has_rejected(Fault fault) {
        till.disk().inject(fault);
        till.open();
        till.die(/* isPowerCut= */ true);
        fixture.start(till);
        assertEverythingArrives();
    }

    /** Release 0.6.0 does not see a converted copy, and records the next eviction of its document beside it. */
    @Test
    void a_copy_that_the_earlier_release_adds_later_replaces_the_converted_one() throws IOException {
        till.open();
        till.die(/* isPowerCut= */ false);
        HiddenCopies.Size converted = deliveredSize();
        HiddenCopies.Size former;
        try (Published stored = Store.peek(recorded(key -> true))) {
            former = stored.retained().deliveredSize();
        }
        copy(key -> key[0] == HiddenKeys.TABLE && (key[1] == 6 || key[1] == 7), till.disk());
        Batch size = new Batch();
        new SidePut(
                        HiddenKeys.prefix(HiddenKeys.DELIVERED_SIZE),
                        converted.plus(former).encode())
                .writeTo(size, 0);
        till.disk().write(size);

        fixture.start(till);

        assertThat(deliveredSize()).isEqualTo(converted);
        assertEverythingArrives();
    }

    @Test
    void followers_get_the_conversion_from_their_leader() throws IOException {
        till.open();
        till.die(/* isPowerCut= */ false);
        VirtualTime time = new VirtualTime();
        SplittableRandom random = new SplittableRandom(1);
        FailoverContext cluster = new FailoverContext(
                time,
                random,
                new SimulatedLog(time, random),
                new SimulatedNetwork(time, random, 1, 1),
                Long.MAX_VALUE,
                (who, what, with) -> {},
                leader -> {});
        SimulatedServer leader = new SimulatedServer(cluster, "leader");
        SimulatedServer follower = new SimulatedServer(cluster, "follower");
        for (SimulatedServer replica : List.of(leader, follower)) {
            copy(key -> true, replica.disk());
            replica.start();
        }

        leader.lead();
        time.runUntil(10_000_000);

        assertThat(deliveredSize(follower.disk())).isEqualTo(deliveredSize());
        try (Snapshot snapshot = follower.disk().snapshot()) {
            assertThat(HiddenCopyMigration.hasFormerRows(snapshot)).isFalse();
            assertThat(Check.run(snapshot)).isEmpty();
        }
    }

    private HiddenCopies.Size deliveredSize() {
        return deliveredSize(till.disk());
    }

    private static HiddenCopies.Size deliveredSize(Storage disk) {
        try (Published stored = Store.peek(disk)) {
            return stored.retained().deliveredSize();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_crowded_document_continues_from_its_copy(boolean isOnlyInStub) throws IOException {
        till.restore(recorded(key -> !(isOnlyInStub && HiddenKeys.isOfDelivered(key))), /* isNoticed= */ false);
        fixture.start(till);
        lab.run(100);

        lab.write(till, t -> Lab.insert(t, "orders", "crowded", "note", "again"));

        assertThat(Lab.field(till, "orders", "crowded", "done")).isEqualTo("1");
        try (Published state = Lab.process(till).database().published()) {
            VersionVector copied = state.retained().deliveredCopy(CROWDED).vv();
            Actor writer = state.record(CROWDED).vv().greatest().actor();
            assertThat(Author.isSame(writer, copied.greatest().actor())).isTrue();
        }
        assertSound();
    }
}
