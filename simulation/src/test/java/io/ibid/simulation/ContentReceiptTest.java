package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.ContentDeliveryTest.undelivered;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.Content;
import io.ibid.core.auth.Permissions;
import io.ibid.core.store.Undelivered;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.ContentDeliveryTest.Scene;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.Release;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import org.junit.jupiter.api.Test;

/** What a device makes of a server that does not store an offered content, and which contents it gives up. */
class ContentReceiptTest {
    private static final DocumentId ID = DocumentId.of(Value.of("p"));
    private static final Permissions READ_ONLY = SimulatedAuthority.permit(PHOTOS, "true", "false");

    private final Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
    private final SimulatedPeer till = scene.device(Permissions.ALL);

    /** The server has the document, and not yet its photo. */
    private Content startUpload(int length) {
        Content photo = scene.photos.share(till, bytes(length));
        scene.connect(till, scene.server);
        scene.lab.run(1_000);
        assertThat(Lab.knows(scene.server, PHOTOS, "p")).isTrue();
        assertThat(undelivered(till)).hasSize(1);
        return photo;
    }

    @Test
    void a_content_whose_fsync_has_failed_is_not_confirmed() {
        Content photo = startUpload(200_000);
        scene.server.disk().inject(PowerCutStorage.Fault.SYNC_ERROR);
        scene.lab.run(20_000);
        assertThat(scene.server.disk().isRefusing()).isTrue();
        assertThat(undelivered(till)).hasSize(1);
        scene.server.disk().repair();
        scene.awaitDelivery(till, photo);
    }

    @Test
    void a_content_that_is_declined_for_now_holds_back_its_commit_under_a_login_that_may_not_write() {
        Content photo = startUpload(400_000);
        long commit = Lab.head(till);
        scene.server.blobs().fill(true);
        scene.disconnect(till, scene.server);
        scene.logIn(till, "a", READ_ONLY);
        scene.connect(till, scene.server);
        scene.lab.run(10_000);
        assertThat(scene.synced(till)).isLessThan(commit);
        scene.server.blobs().fill(false);
        scene.awaitDelivery(till, photo);
    }

    @Test
    void a_content_that_the_server_cannot_keep_is_listed_and_arrives_once_it_can() {
        scene.server.blobs().keepFiles(false);
        Content photo = startUpload(300_000);
        assertThat(undelivered(till)).extracting(Undelivered::reason).containsExactly("attachmentTooBig");
        assertThat(scene.synced(till)).isLessThan(Lab.head(till));
        scene.server.blobs().keepFiles(true);
        scene.awaitDelivery(till, photo);
        assertThat(AttachmentLab.attachments(till).tooLargeForServer()).isEmpty();
    }

    @Test
    void giving_up_a_content_keeps_the_documents_changes() {
        scene.server.blobs().keepFiles(false);
        Content photo = startUpload(300_000);
        scene.disconnect(till, scene.server);
        scene.lab.write(till, t -> Lab.set(t, PHOTOS, "p", "note", "kept"));
        scene.lab.write(till, t -> t.giveUpContent(PHOTOS, ID, "a", photo.id().toString()));
        scene.connect(till, scene.server);
        scene.runUntil(() -> scene.synced(till) == Lab.head(till), 20_000);
        assertThat(Lab.field(scene.server, PHOTOS, "p", "note")).isEqualTo("kept");
    }

    @Test
    void giving_up_what_is_listed_as_refused_keeps_a_photo_whose_token_the_server_has() {
        Content photo = startUpload(1_500_000);
        scene.disconnect(till, scene.server);
        scene.logIn(till, "a", READ_ONLY);
        scene.lab.write(till, t -> Lab.set(t, PHOTOS, "p", "note", "refused"));
        scene.connect(till, scene.server);
        scene.runUntil(() -> !Shops.notSynced(till).isEmpty(), 5_000);
        assertThat(undelivered(till)).extracting(Undelivered::reason).containsExactly(Undelivered.WAITING);
        scene.lab.write(till, t -> t.giveUp(PHOTOS, ID, "a"));
        assertThat(undelivered(till)).hasSize(1);
        scene.awaitDelivery(till, photo);
    }
}
