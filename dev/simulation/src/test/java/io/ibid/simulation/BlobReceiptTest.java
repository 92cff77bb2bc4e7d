package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.BlobDeliveryTest.undelivered;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Permissions;
import io.ibid.core.store.Undelivered;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.BlobDeliveryTest.Fixture;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import org.junit.jupiter.api.Test;

/** How a device handles a server that does not store an offered blob, and which blobs it discards. */
class BlobReceiptTest {
    private static final DocumentId ID = DocumentId.of(Value.of("p"));
    private static final Permissions READ_ONLY = SimulatedAuthority.permit(PHOTOS, "true", "false");

    private final Fixture fixture = new Fixture(Lab.slow(100_000));
    private final SimulatedPeer till = fixture.device(Permissions.ALL);

    /** The server has the document, and not yet its photo. */
    private Blob startUpload(int length) {
        Blob photo = fixture.photos.share(till, bytes(length));
        fixture.connect(till, fixture.server);
        fixture.lab.run(1_000);
        assertThat(Lab.knows(fixture.server, PHOTOS, "p")).isTrue();
        assertThat(undelivered(till)).hasSize(1);
        return photo;
    }

    @Test
    void a_blob_whose_fsync_has_failed_is_not_confirmed() {
        Blob photo = startUpload(200_000);
        fixture.server.disk().inject(PowerCutStorage.Fault.SYNC_ERROR);
        fixture.lab.run(20_000);
        assertThat(fixture.server.disk().isRefusing()).isTrue();
        assertThat(undelivered(till)).hasSize(1);
        fixture.server.disk().repair();
        fixture.awaitDelivery(till, photo);
    }

    @Test
    void a_blob_that_is_declined_for_now_holds_back_its_commit_under_a_login_that_may_not_write() {
        Blob photo = startUpload(400_000);
        long commit = Lab.head(till);
        fixture.server.blobs().fill(true);
        fixture.disconnect(till, fixture.server);
        fixture.logIn(till, "a", READ_ONLY);
        fixture.connect(till, fixture.server);
        fixture.lab.run(10_000);
        assertThat(fixture.synced(till)).isLessThan(commit);
        fixture.server.blobs().fill(false);
        fixture.awaitDelivery(till, photo);
    }

    @Test
    void a_blob_stays_undelivered_until_the_server_can_keep_it() {
        fixture.server.blobs().keepFiles(false);
        Blob photo = startUpload(300_000);
        assertThat(undelivered(till)).extracting(Undelivered::reason).containsExactly("attachmentTooBig");
        assertThat(fixture.synced(till)).isLessThan(Lab.head(till));
        fixture.server.blobs().keepFiles(true);
        fixture.awaitDelivery(till, photo);
        assertThat(AttachmentLab.attachments(till).tooLargeForServer()).isEmpty();
    }

    @Test
    void a_blob_can_be_discarded_while_its_evicted_document_waits() {
        fixture.server.blobs().keepFiles(false);
        Blob photo = startUpload(300_000);
        fixture.disconnect(till, fixture.server);
        fixture.lab.write(till, t -> Lab.set(t, PHOTOS, "p", "note", "kept"));
        fixture.lab.write(till, t -> Lab.evict(t, PHOTOS, "p"));
        fixture.lab.write(till, t -> t.giveUpContent(PHOTOS, ID, "a", photo.id().toString()));
        assertThat(undelivered(till)).isEmpty();
        fixture.connect(till, fixture.server);
        fixture.runUntil(() -> fixture.synced(till) == Lab.head(till), 20_000);
        assertThat(Lab.field(fixture.server, PHOTOS, "p", "note")).isEqualTo("kept");
    }

    @Test
    void discarding_a_blob_keeps_the_documents_changes() {
        fixture.server.blobs().keepFiles(false);
        Blob photo = startUpload(300_000);
        fixture.disconnect(till, fixture.server);
        fixture.lab.write(till, t -> Lab.set(t, PHOTOS, "p", "note", "kept"));
        fixture.lab.write(till, t -> t.giveUpContent(PHOTOS, ID, "a", photo.id().toString()));
        fixture.connect(till, fixture.server);
        fixture.runUntil(() -> fixture.synced(till) == Lab.head(till), 20_000);
        assertThat(Lab.field(fixture.server, PHOTOS, "p", "note")).isEqualTo("kept");
    }

    @Test
    void giving_up_what_is_listed_as_refused_keeps_a_photo_whose_token_the_server_has() {
        Blob photo = startUpload(1_500_000);
        fixture.disconnect(till, fixture.server);
        fixture.logIn(till, "a", READ_ONLY);
        fixture.lab.write(till, t -> Lab.set(t, PHOTOS, "p", "note", "refused"));
        fixture.connect(till, fixture.server);
        fixture.runUntil(() -> !Shops.notSynced(till).isEmpty(), 5_000);
        assertThat(undelivered(till)).extracting(Undelivered::reason).containsExactly(Undelivered.WAITING);
        fixture.lab.write(till, t -> t.giveUp(PHOTOS, ID, "a"));
        assertThat(undelivered(till)).hasSize(1);
        fixture.awaitDelivery(till, photo);
    }
}
