package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Path;
import io.ibid.simulation.BlobDeliveryTest.Fixture;
import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.machine.FileDisk;
import io.ibid.simulation.machine.SimulatedPeer;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Reads that fail for a while abort tasks of the loop. The database must neither stop nor lose the pending work of
 * those tasks.
 */
@Tag("slow")
class ReadFailureTest extends SessionFixture {
    private static final Tuning READS_REACH_FILES =
            Tuning.production().with(DiskThreshold.BLOCK_CACHE_BYTES, 1 << 10).with(QueryThreshold.PAGE_CACHE_PAGES, 1);

    private static FileDisk files(SimulatedPeer peer) {
        return Objects.requireNonNull(peer.files());
    }

    @Test
    void a_server_fetches_the_photos_that_were_attached_while_its_reads_failed() {
        try (Tuning.Scope scope = READS_REACH_FILES.install()) {
            Fixture fixture = new Fixture();
            server = fixture.lab.peer(true);
            server.useFiles(new Inspection());
            server.logIn(Grant.SERVER);
            fixture.startServer(server, true);
            device = fixture.device(Permissions.ALL);
            fixture.connect(device, server);
            List<Blob> photos = new ArrayList<>();

            for (int i = 0; i < 20; i++) {
                photos.add(fixture.photos.share(device, "photo-" + i, bytes(3_000 + i)));
                fixture.lab.run(1 + i % 4);
                files(server).begin(FileDisk.TransientFault.READ_ERRORS);
                fixture.lab.run(1_000);
                files(server).repair();
                fixture.lab.run(15_000);
            }

            fixture.runUntil(() -> BlobDeliveryTest.undelivered(device).isEmpty(), 60_000);
            assertThat(photos)
                    .allSatisfy(photo ->
                            assertThat(AttachmentLab.read(server, photo.id())).isEqualTo(bytes((int) photo.length())));
            assertThat(Lab.process(server).database().writer().isReadOnly()).isFalse();
        }
    }

    /** A receiver with priorities reads each of its commits, to find the subscriptions that have got changes. */
    @Test
    void a_committed_unit_is_freed_although_it_cannot_be_read_back() {
        try (Tuning.Scope scope =
                READS_REACH_FILES.with(SyncThreshold.PREBUILD_BYTES, 400).install()) {
            for (int cars = 100; cars < 110; cars++) {
                lab = new Lab(0, 1 << 20, 256 << 20);
                server = lab.peer(true);
                device = lab.peer(false);
                device.useFiles(new Inspection());
                device.priorities = query -> Priority.HIGH;
                lab.start(server, List.of());
                insertCars(server, cars);
                lab.start(device, List.of(server), CARS + " WHERE `field0` != 'none'");

                Lab.process(device)
                        .database()
                        .listen(commit -> files(device).begin(FileDisk.TransientFault.READ_ERRORS));
                lab.run(1_000);
                files(device).repair();
                lab.run(30_000);

                assertThat(Lab.field(device, "cars", "id-100000", "field0")).isEqualTo("value0");
                assertThat(Lab.process(device).stagedBytes()).isZero();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1000, 10000", "2100000, 610000"})
    void the_build_of_an_index_continues_after_its_reads_have_failed(long faultMs, long recoveryMs) {
        try (Tuning.Scope scope =
                READS_REACH_FILES.with(DiskThreshold.MEMTABLE_BYTES, 16 << 10).install()) {
            device = lab.peer(false);
            device.useFiles(new Inspection());
            lab.start(device, List.of());
            insertCars(device, 500);
            lab.run(5_000);
            List<Throwable> outcomes = new ArrayList<>();
            IndexShape index =
                    new IndexShape("cars", "first", List.of(new IndexShape.Key(Path.of("field0"), false)), true);
            Lab.process(device).database().indexing().setStepMax(20);
            Lab.process(device).database().indexing().create(index, false, outcomes::add);
            lab.run(3);

            files(device).begin(FileDisk.TransientFault.READ_ERRORS);
            lab.run(faultMs);
            files(device).repair();
            assertThat(outcomes).singleElement().asString().contains("input/output error");
            assertThat(isBuilt(index)).isFalse();
            lab.run(recoveryMs);

            assertThat(isBuilt(index)).isTrue();
        }
    }

    private boolean isBuilt(IndexShape index) {
        try (Published state = Lab.process(device).database().published()) {
            return state.image()
                    .indexes()
                    .find(index.collection(), index.name())
                    .isReady();
        }
    }

    @Test
    void a_link_whose_opening_has_failed_is_no_longer_used() {
        Fixture fixture = new Fixture();
        device = fixture.device(Permissions.ALL);
        List<byte[]> sent = new ArrayList<>();
        ChannelLink aborted = (ChannelLink) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ChannelLink.class},
                (link, method, arguments) -> switch (method.getName()) {
                    case "storeId" -> throw new IbidException(ErrorCode.STORE_BACKEND, "input/output error");
                    case "send" -> sent.add((byte[]) arguments[0]);
                    case "peerKey" -> fixture.server.peerKey();
                    case "grant" -> Grant.SERVER;
                    default -> true;
                });
        assertThatThrownBy(() -> Lab.process(device).database().attachments().open(aborted))
                .hasMessage("input/output error");

        Blob missing = AttachmentLab.elsewhere(bytes(2_000));
        fixture.photos.refer(device, "photo", missing);
        fixture.photos.fetch(device, missing);
        fixture.lab.run(1_000);

        assertThat(sent).isEmpty();
    }

    @Test
    void failed_reads_only_delay_a_change_of_user() {
        try (Tuning.Scope scope = READS_REACH_FILES.install()) {
            Fixture fixture = new Fixture();
            device = fixture.lab.peer(false);
            device.useFiles(new Inspection());
            fixture.logIn(device, "user-0", Permissions.ALL);
            fixture.start(device);
            fixture.connect(device, fixture.server);

            for (int i = 1; i <= 10; i++) {
                Blob photo = fixture.photos.share(device, "photo-" + i, bytes(2_000 + i));
                files(device).begin(FileDisk.TransientFault.READ_ERRORS);
                fixture.logIn(device, "user-" + i % 2, Permissions.ALL);
                fixture.lab.run(5_000);
                files(device).repair();

                fixture.runUntil(Lab.process(device)::hasAppliedLogin, 10_000);
                fixture.awaitDelivery(device, photo);
            }
        }
    }
}
