package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Permissions;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Attachments and redelivery follow the rights that change within a session. */
@Tag("slow")
class FollowedAttachmentsTest {
    private static final byte[] PHOTO = AttachmentLab.bytes(8 * AttachmentLab.CHUNK);
    private static final long TRANSFER_MS = 9_000;

    private final Shops shops = new Shops(Lab.slow(100_000));
    private final Lab lab = shops.lab;
    private final SimulatedPeer server = shops.server;
    private final SimulatedPeer device = lab.peer(false);
    private final AttachmentLab photos = new AttachmentLab(lab);

    FollowedAttachmentsTest() {
        lab.recordFrames();
        device.install(new FollowingApp(lab, server, device, "ann", FollowedSetsTest.membershipAt(server)));
        lab.start(device, List.of(server), AttachmentLab.ALL_PHOTOS);
        lab.run(2_000);
    }

    private void share() {
        lab.write(server, t -> FollowedSetsTest.share(t, "p"));
    }

    private void unshare() {
        lab.write(server, t -> Lab.delete(t, "members", "p"));
    }

    @AfterEach
    void the_session_has_lasted() {
        assertThat(lab.errors()).allMatch(error -> error.startsWith("STOPPING"));
    }

    @Test
    void access_to_an_attachment_follows_its_share() {
        Blob blob = photos.share(server, AttachmentLab.bytes(1_000));
        AttachmentLab.Watched fetch = photos.fetch(device, blob);
        lab.run(500);
        assertThat(fetch.completed).isNull();
        share();
        lab.run(1_000);
        assertThat(fetch.completed).isNotNull();

        AttachmentLab.attachments(device).unpin(blob.id());
        unshare();
        lab.run(500);
        assertThat(AttachmentLab.attachments(device).totals().count()).isZero();
    }

    @Test
    void the_data_of_a_lost_document_goes_at_once_while_the_cleanup_pauses() {
        Blob blob = photos.share(server, AttachmentLab.bytes(1_000));
        for (int round = 0; round < 2; round++) {
            share();
            lab.run(300);
            photos.fetch(device, blob);
            lab.run(300);
            AttachmentLab.attachments(device).unpin(blob.id());
            unshare();
            lab.run(300);
            assertThat(AttachmentLab.read(device, blob.id())).isNull();
        }
    }

    @Test
    void a_transfer_runs_only_while_its_document_is_shared() {
        Blob blob = photos.share(server, PHOTO);
        share();
        lab.run(500);
        AttachmentLab.Watched first = photos.fetch(device, blob);
        lab.run(1_500);
        unshare();
        long sent = photos.flowedBytes();
        lab.run(TRANSFER_MS);
        assertThat(photos.flowedBytes()).isEqualTo(sent).isPositive();
        assertThat(first.deleted).isTrue();

        share();
        photos.fetch(device, blob);
        lab.run(TRANSFER_MS);
        assertThat(AttachmentLab.read(device, blob.id())).isEqualTo(PHOTO);
    }

    @Test
    void a_transfer_outlasts_other_changes_and_a_right_that_flaps() {
        Blob blob = photos.share(server, PHOTO);
        for (int i = 0; i < 30; i++) {
            share();
            photos.fetch(device, blob);
            lab.run(29L * i);
            unshare();
            lab.run(i % 4 * 20L);
        }
        share();
        lab.run(500);
        AttachmentLab.Watched fetch = photos.fetch(device, blob);
        for (int ms = 0; ms < TRANSFER_MS; ms += 100) {
            String other = "other" + ms;
            lab.write(server, t -> FollowedSetsTest.share(t, other));
            lab.run(100);
        }
        assertThat(fetch.completed).isNotNull();
    }

    @Test
    void the_photo_of_refused_work_follows_once_the_work_is_permitted() {
        Blob blob = photos.share(device, PHOTO);
        lab.run(60_000);
        assertThat(photos.flowedBytes()).isZero();
        share();
        lab.run(TRANSFER_MS);
        assertThat(AttachmentLab.read(server, blob.id())).isEqualTo(PHOTO);
        assertThat(Lab.process(device).database().sync().status().undeliveredWork())
                .isEmpty();
        try (Published now = Lab.process(server).database().published()) {
            assertThat(ReferenceTrust.isUnconfirmed(
                            now.image(), blob.id(), new DocumentKey(PHOTOS, DocumentId.of(Value.of("p")))))
                    .isFalse();
        }
    }

    @Test
    void the_photo_of_accepted_work_arrives_despite_a_loss_of_rights() {
        share();
        lab.run(500);
        Blob blob = photos.share(device, PHOTO);
        lab.run(1_500);
        unshare();
        lab.run(TRANSFER_MS);
        assertThat(AttachmentLab.read(server, blob.id())).isEqualTo(PHOTO);
        assertThat(AttachmentLab.attachments(device).totals().count()).isZero();
    }

    @Test
    void an_evicted_change_that_the_server_has_lost_is_sent_again_after_a_gain() {
        lab.write(server, t -> Lab.insert(t, "members", "guest", "photo", "p", "role", "guest"));
        PowerCutStorage backup = server.disk().copy(1);
        share();
        lab.run(500);
        shops.put(device, "p", "mine");
        lab.unsubscribe(device, AttachmentLab.ALL_PHOTOS);
        lab.run(2_000);
        lab.write(device, t -> Lab.evict(t, PHOTOS, "p"));
        unshare();
        lab.run(500);
        server.die(/* isPowerCut= */ false);
        server.restore(backup, /* isNoticed= */ true);
        lab.start(server, List.of());
        FollowedSetsTest.membershipAt(server);
        lab.run(60_000);
        assertThat(Shops.text(server, "p")).isEqualTo("nothing");

        share();
        lab.run(3_000);
        assertThat(Shops.text(server, "p")).isEqualTo("mine");
    }

    @Test
    void a_photo_beyond_the_credential_is_offered_only_to_the_server() {
        List<String> ids =
                IntStream.range(0, 400).mapToObj(i -> i + "-".repeat(100)).toList();
        lab.write(server, t -> ids.forEach(id -> FollowedSetsTest.share(t, id)));
        lab.run(5_000);
        Permissions credential =
                Lab.process(device).database().sync().access().login().grant().permissions();
        String beyond = ids.stream()
                .filter(id -> !credential.mayWrite(PHOTOS, DocumentId.of(Value.of(id))))
                .findFirst()
                .orElseThrow();
        shops.device(Permissions.ALL, device);
        server.die(/* isPowerCut= */ false);
        lab.run(60_000);
        Blob blob = photos.share(device, beyond, PHOTO);
        lab.run(5_000);
        assertThat(photos.frames).isEmpty();

        lab.start(server, List.of());
        FollowedSetsTest.membershipAt(server);
        lab.run(90_000);
        assertThat(AttachmentLab.read(server, blob.id())).isEqualTo(PHOTO);
    }
}
