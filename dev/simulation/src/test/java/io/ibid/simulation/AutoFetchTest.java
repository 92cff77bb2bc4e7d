package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.CHUNK;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.AttachmentLab.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.database.Database;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A server fetches the attachments that its documents refer to. */
class AutoFetchTest {

    /** A server, which fetches nothing by itself at first. */
    private static final class Fixture {
        final AttachmentLab photos;
        final Lab lab;
        final SimulatedPeer server;

        Fixture(Lab lab) {
            this.lab = lab;
            this.photos = new AttachmentLab(lab);
            this.server = lab.peer(true);
            lab.start(server, List.of());
        }

        Fixture fetching() {
            Database database = Lab.process(server).database();
            database.listen(database.attachments().fetchAutomatically());
            return this;
        }

        SimulatedPeer device() {
            SimulatedPeer device = photos.peer(server);
            lab.run(3_000);
            return device;
        }

        /** Gives the server documents whose blobs no peer has. */
        void loseContents(int count) {
            for (int i = 0; i < count; i++) {
                AttachmentId id = AttachmentId.ofContent(bytes(32), i);
                photos.refer(server, AttachmentLab.PHOTOS, "lost" + i, AttachmentToken.of(id, i, Value.Struct.EMPTY));
            }
        }

        void assertServerHas(Blob content) {
            assertThat(read(server, content.id())).isEqualTo(bytes((int) content.length()));
        }
    }

    @Test
    void only_the_device_that_sent_the_document_is_asked() {
        Fixture fixture = new Fixture(new Lab()).fetching();
        SimulatedPeer camera = fixture.device();
        SimulatedPeer viewer = fixture.device();

        Blob photo = fixture.photos.share(camera, bytes(5 * CHUNK));
        fixture.lab.run(1_000);
        fixture.assertServerHas(photo);
        fixture.lab.run(60_000);
        assertThat(fixture.photos.frames).noneMatch(link -> link.endsWith(">" + viewer.address()));

        fixture.lab.network.cut(camera.address(), fixture.server.address());
        AttachmentLab.Watched fetch = fixture.photos.fetch(viewer, photo);
        fixture.lab.run(1_000);
        assertThat(fetch.completed).isNotNull();
    }

    @Test
    void a_blob_arrives_from_behind_a_relay() {
        Fixture fixture = new Fixture(new Lab()).fetching();
        SimulatedPeer camera = fixture.photos.peer(fixture.device());
        fixture.lab.run(3_000);

        Blob photo = fixture.photos.share(camera, bytes(5 * CHUNK));
        fixture.lab.run(3_000);
        fixture.assertServerHas(photo);
    }

    @Test
    void the_server_fetches_a_blob_that_was_missing_at_the_start() {
        Fixture fixture = new Fixture(new Lab());
        SimulatedPeer camera = fixture.device();
        SimulatedPeer viewer = fixture.device();
        Blob photo = fixture.photos.share(camera, bytes(5 * CHUNK));
        fixture.lab.run(3_000);

        fixture.fetching().lab.run(2_000);
        fixture.assertServerHas(photo);
        assertThat(fixture.photos.flowedBytes(fixture.server, viewer)).isZero();
    }

    @Test
    void a_fetch_resumes_when_the_device_returns() {
        Fixture fixture = new Fixture(Lab.slow(500_000)).fetching();
        SimulatedPeer camera = fixture.device();
        Blob video = fixture.photos.share(camera, bytes(60 * CHUNK));
        fixture.lab.run(5_000);
        fixture.lab.network.cut(camera.address(), fixture.server.address());
        fixture.lab.run(3_600_000);
        assertThat(read(fixture.server, video.id())).isNull();

        fixture.lab.network.healAll();
        fixture.lab.run(20_000);
        fixture.assertServerHas(video);
        assertThat(fixture.photos.flowedBytes()).isLessThan(70L * CHUNK);
    }

    @Test
    void the_queued_blobs_of_a_session_that_has_ended_do_not_delay_other_fetches() {
        Fixture fixture = new Fixture(Lab.slow(500_000)).fetching();
        SimulatedPeer camera = fixture.lab.peer(false);
        fixture.lab.start(camera, List.of(fixture.server));
        int running = ChannelThreshold.AUTO_FETCH_RUNNING.intValue();
        fixture.lab.network.cut(camera.address(), fixture.server.address());
        List<Blob> photos = IntStream.range(0, 4 * running)
                .mapToObj(i -> fixture.photos.share(camera, "p" + i, bytes(20_000 + i)))
                .toList();
        fixture.lab.network.healAll();
        for (int step = 0; !Lab.knows(fixture.server, AttachmentLab.PHOTOS, "p0"); step++) {
            assertThat(step).isLessThan(6_000);
            fixture.lab.run(10);
        }
        camera.die(/* isPowerCut= */ false);
        fixture.lab.run(10_000);

        // Only the server refers to this blob, so its device does not offer it.
        Blob logo = fixture.photos.add(fixture.device(), bytes(100));
        fixture.photos.refer(
                fixture.server,
                AttachmentLab.PHOTOS,
                "logo",
                AttachmentToken.of(logo.id(), logo.length(), Value.Struct.EMPTY));
        fixture.lab.run(60_000);
        fixture.assertServerHas(logo);

        fixture.lab.start(camera, List.of(fixture.server));
        fixture.lab.run(30_000);
        photos.forEach(fixture::assertServerHas);
    }

    @Test
    void missing_blobs_do_not_delay_the_others() {
        Fixture fixture = new Fixture(new Lab()).fetching();
        fixture.loseContents(300);
        SimulatedPeer camera = fixture.lab.peer(false);
        fixture.lab.start(camera, List.of(fixture.server), ALL_PHOTOS);

        Blob photo = fixture.photos.share(camera, bytes(100));
        fixture.lab.run(5_000);
        fixture.assertServerHas(photo);
    }

    @Test
    void missing_blobs_are_asked_for_less_and_less_often() {
        Fixture fixture = new Fixture(new Lab()).fetching();
        fixture.device();
        fixture.loseContents(1);
        fixture.lab.run(1_800_000);
        fixture.photos.frames.clear();

        fixture.lab.run(1_800_000);
        // Three rounds, in each of which the request runs out of hops.
        assertThat(fixture.photos.frames.size()).isBetween(3, 3 * 25);
    }

    @Test
    void a_slow_link_delivers_everything() {
        Fixture fixture = new Fixture(Lab.slow(20_000)).fetching();
        SimulatedPeer camera = fixture.device();
        List<Blob> photos = IntStream.range(0, 3)
                .mapToObj(i -> fixture.photos.share(camera, "p" + i, bytes(CHUNK - i)))
                .toList();

        fixture.lab.run(60_000);
        photos.forEach(fixture::assertServerHas);
    }
}
