package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.AttachmentLab.read;
import static io.ibid.simulation.BlobDeliveryTest.undelivered;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Permissions;
import io.ibid.simulation.BlobDeliveryTest.Fixture;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Only the large blobs that need the object store wait for it. */
class SilentObjectStoreTest {
    private final Fixture fixture = new Fixture();

    @Test
    void a_photo_is_sent_once_however_long_the_store_takes() {
        fixture.server.blobs().silenceObjectStore(true);
        SimulatedPeer till = fixture.device(Permissions.ALL);
        fixture.connect(till, fixture.server);
        Blob large = fixture.photos.share(till, "large", bytes(300_000));
        Blob small = fixture.photos.share(till, "small", bytes(100));
        fixture.lab.run(1_000);
        assertThat(read(fixture.server, small.id())).isNotNull();

        fixture.lab.run(600_000);
        assertThat(undelivered(till)).hasSize(1);
        fixture.server.blobs().silenceObjectStore(false);
        fixture.awaitDelivery(till, large);
        assertThat(fixture.photos.flowedBytes()).isLessThan(310_000);
    }

    @Test
    void a_file_that_a_new_leader_lacks_does_not_delay_the_others() {
        Blob remote = fixture.photos.share(fixture.server, "remote", bytes(300_000));
        Blob local = fixture.photos.share(fixture.server, "local", bytes(300_001));
        fixture.server.blobs().dropLocalCopy(remote.id().toString());
        fixture.server.blobs().silenceObjectStore(true);
        SimulatedPeer viewer = fixture.lab.peer(false);
        fixture.logIn(viewer, "a", Permissions.ALL);
        fixture.lab.start(viewer, List.of(fixture.server), AttachmentLab.ALL_PHOTOS);
        fixture.runUntil(() -> Lab.knows(viewer, PHOTOS, "remote"), 5_000);

        AttachmentLab.Watched waiting = fixture.photos.fetch(viewer, remote);
        AttachmentLab.Watched served = fixture.photos.fetch(viewer, local);
        fixture.runUntil(() -> served.completed != null, 1_000);
        assertThat(waiting.completed).isNull();

        fixture.server.blobs().silenceObjectStore(false);
        fixture.runUntil(() -> waiting.completed != null, 15_000);
    }
}
