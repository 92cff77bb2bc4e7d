package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.CHUNK;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.AttachmentLab.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.Content;
import io.ibid.core.database.Database;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A server fetches the attachments that its documents refer to. */
class AutoFetchTest {

    /** A server, which fetches nothing by itself at first. */
    private static final class Scene {
        final AttachmentLab photos;
        final Lab lab;
        final SimulatedPeer server;

        Scene(Lab lab) {
            this.lab = lab;
            this.photos = new AttachmentLab(lab);
            this.server = lab.peer(true);
            lab.start(server, List.of());
        }

        Scene fetching() {
            Database database = Lab.process(server).database();
            database.listen(database.attachments().fetchAutomatically());
            return this;
        }

        SimulatedPeer device() {
            SimulatedPeer device = photos.peer(server);
            lab.run(3_000);
            return device;
        }

        /** Gives the server documents whose contents nobody has. */
        void loseContents(int count) {
            for (int i = 0; i < count; i++) {
                AttachmentId id = AttachmentId.ofContent(bytes(32), i);
                photos.refer(server, AttachmentLab.PHOTOS, "lost" + i, AttachmentToken.of(id, i, Value.Struct.EMPTY));
            }
        }

        void assertServerHas(Content content) {
            assertThat(read(server, content.id())).isEqualTo(bytes((int) content.length()));
        }
    }

    @Test
    void only_the_device_that_sent_the_document_is_asked() {
        Scene scene = new Scene(new Lab()).fetching();
        SimulatedPeer camera = scene.device();
        SimulatedPeer viewer = scene.device();

        Content photo = scene.photos.share(camera, bytes(5 * CHUNK));
        scene.lab.run(1_000);
        scene.assertServerHas(photo);
        scene.lab.run(60_000);
        assertThat(scene.photos.frames).noneMatch(link -> link.endsWith(">" + viewer.address()));

        scene.lab.network.cut(camera.address(), scene.server.address());
        AttachmentLab.Watched fetch = scene.photos.fetch(viewer, photo);
        scene.lab.run(1_000);
        assertThat(fetch.completed).isNotNull();
    }

    @Test
    void a_content_arrives_from_behind_a_relay() {
        Scene scene = new Scene(new Lab()).fetching();
        SimulatedPeer camera = scene.photos.peer(scene.device());
        scene.lab.run(3_000);

        Content photo = scene.photos.share(camera, bytes(5 * CHUNK));
        scene.lab.run(3_000);
        scene.assertServerHas(photo);
    }

    @Test
    void what_was_missing_at_the_start_is_fetched_and_reaches_no_other_device() {
        Scene scene = new Scene(new Lab());
        SimulatedPeer camera = scene.device();
        SimulatedPeer viewer = scene.device();
        Content photo = scene.photos.share(camera, bytes(5 * CHUNK));
        scene.lab.run(3_000);

        scene.fetching().lab.run(2_000);
        scene.assertServerHas(photo);
        assertThat(scene.photos.flowedBytes(scene.server, viewer)).isZero();
    }

    @Test
    void a_fetch_resumes_when_the_device_returns() {
        Scene scene = new Scene(Lab.slow(500_000)).fetching();
        SimulatedPeer camera = scene.device();
        Content video = scene.photos.share(camera, bytes(60 * CHUNK));
        scene.lab.run(5_000);
        scene.lab.network.cut(camera.address(), scene.server.address());
        scene.lab.run(3_600_000);
        assertThat(read(scene.server, video.id())).isNull();

        scene.lab.network.healAll();
        scene.lab.run(20_000);
        scene.assertServerHas(video);
        assertThat(scene.photos.flowedBytes()).isLessThan(70L * CHUNK);
    }

    @Test
    void missing_contents_do_not_delay_the_others() {
        Scene scene = new Scene(new Lab()).fetching();
        scene.loseContents(300);
        SimulatedPeer camera = scene.lab.peer(false);
        scene.lab.start(camera, List.of(scene.server), ALL_PHOTOS);

        Content photo = scene.photos.share(camera, bytes(100));
        scene.lab.run(5_000);
        scene.assertServerHas(photo);
    }

    @Test
    void missing_contents_are_asked_for_less_and_less_often() {
        Scene scene = new Scene(new Lab()).fetching();
        scene.device();
        scene.loseContents(1);
        scene.lab.run(1_800_000);
        scene.photos.frames.clear();

        scene.lab.run(1_800_000);
        // Three rounds, in each of which the request runs out of hops.
        assertThat(scene.photos.frames.size()).isBetween(3, 3 * 25);
    }

    @Test
    void a_slow_link_delivers_everything() {
        Scene scene = new Scene(Lab.slow(20_000)).fetching();
        SimulatedPeer camera = scene.device();
        List<Content> photos = IntStream.range(0, 3)
                .mapToObj(i -> scene.photos.share(camera, "p" + i, bytes(CHUNK - i)))
                .toList();

        scene.lab.run(60_000);
        photos.forEach(scene::assertServerHas);
    }
}
