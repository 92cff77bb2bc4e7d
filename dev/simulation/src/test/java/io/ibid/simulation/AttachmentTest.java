package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.CHUNK;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.attachments;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.AttachmentLab.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.attachment.store.Blob;
import io.ibid.core.attachment.store.Upload;
import io.ibid.core.error.IbidException;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.simulation.machine.PowerCutStorage.Fault;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transfers of attachment data between peers, and their failures. */
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AttachmentTest {
    /** Sixteen chunks, the last one short. */
    private static final byte[] PHOTO = bytes(15 * CHUNK + 123);

    private final AttachmentLab scenario = new AttachmentLab();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, CHUNK, CHUNK + 1, 4 * CHUNK, 4 * CHUNK + 1, 20 * CHUNK})
    void a_blob_of_any_length_comes_over_one_link_byte_for_byte(int length) {
        SimulatedPeer has = scenario.peer();
        SimulatedPeer wants = scenario.peer(has);
        byte[] photo = bytes(length);
        Blob content = scenario.share(has, photo);
        scenario.lab.run(1_000);
        AttachmentLab.Watched fetch = scenario.fetch(wants, content);
        scenario.lab.run(3_000);
        assertThat(fetch.completed).isNotNull();
        assertThat(read(wants, content.id())).isEqualTo(photo);
        assertThat(fetch.progress).isSorted();
    }

    @Test
    void a_local_attachment_is_fetched_at_once() {
        SimulatedPeer peer = scenario.peer();
        Blob content = scenario.share(peer, PHOTO);
        AttachmentLab.Watched fetch = scenario.fetch(peer, content);
        assertThat(fetch.completed).isNotNull();
        assertThat(fetch.progress).isEmpty();
    }

    @Test
    void the_same_blob_is_kept_once() {
        SimulatedPeer peer = scenario.peer();
        Blob first = scenario.add(peer, PHOTO);
        Blob second = scenario.add(peer, PHOTO);
        assertThat(second.id()).isEqualTo(first.id());
        assertThat(peer.blobs().names()).containsExactly(first.id().toString());
    }

    @Test
    void a_fetch_waits_until_a_peer_has_the_blob() {
        SimulatedPeer has = scenario.peer();
        SimulatedPeer wants = scenario.peer(has);
        Blob content = AttachmentLab.elsewhere(PHOTO);
        scenario.refer(wants, "p", content);
        scenario.lab.run(1_000);
        AttachmentLab.Watched fetch = scenario.fetch(wants, content);
        scenario.lab.run(20_000);
        assertThat(fetch.completed).isNull();
        assertThat(fetch.failed).isNull();
        scenario.add(has, PHOTO);
        scenario.lab.run(10_000);
        assertThat(fetch.completed).isNotNull();
        assertThat(read(wants, content.id())).isEqualTo(PHOTO);
    }

    @Test
    void each_relay_of_an_attachment_keeps_a_copy() {
        List<SimulatedPeer> chain = new ArrayList<>();
        chain.add(scenario.peer());
        for (int i = 0; i < 4; i++) {
            chain.add(scenario.peer(chain.getLast()));
        }
        Blob content = scenario.share(chain.getFirst(), PHOTO);
        scenario.lab.run(3_000);
        AttachmentLab.Watched fetch = scenario.fetch(chain.getLast(), content);
        scenario.lab.run(10_000);
        assertThat(fetch.completed).isNotNull();
        for (SimulatedPeer peer : chain) {
            assertThat(read(peer, content.id())).isEqualTo(PHOTO);
        }
        assertThat(scenario.flowedBytes()).isLessThan(4 * (PHOTO.length + 100 * 64L));
    }

    @Test
    void two_sources_share_the_work() {
        SimulatedPeer first = scenario.peer();
        SimulatedPeer second = scenario.peer(first);
        byte[] video = bytes(60 * CHUNK);
        Blob content = scenario.share(first, video);
        scenario.add(second, video);
        SimulatedPeer wants = scenario.peer(first, second);
        scenario.lab.run(2_000);
        AttachmentLab.Watched fetch = scenario.fetch(wants, content);
        scenario.lab.run(5_000);
        assertThat(fetch.completed).isNotNull();
        assertThat(scenario.flowedBytes(first, wants)).isGreaterThan(10 * CHUNK);
        assertThat(scenario.flowedBytes(second, wants)).isGreaterThan(10 * CHUNK);
        assertThat(scenario.flowedBytes()).isLessThan(video.length + 6 * CHUNK);
    }

    /** The idle second source is asked for the only chunk too, and some of the responses arrive together. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_chunk_that_two_sources_send_at_once_has_one_writer(boolean isOneWrong) {
        SimulatedPeer one = scenario.peer();
        SimulatedPeer other = scenario.peer(one);
        SimulatedPeer wants = scenario.peer(one, other);
        if (isOneWrong) {
            scenario.lies(one);
        }
        for (int length = 100; length < 130; length++) {
            Blob blob = scenario.share(one, "p" + length, bytes(length));
            scenario.add(other, bytes(length));
            scenario.lab.run(1_000);
            AttachmentLab.Watched fetch = scenario.fetch(wants, blob);
            scenario.lab.run(500);
            assertThat(fetch.progress).containsExactly((long) length);
            assertThat(read(wants, blob.id())).isEqualTo(bytes(length));
        }
    }

    @Test
    void a_source_is_not_asked_again_for_a_chunk_when_another_source_of_it_dies() {
        SimulatedPeer one = scenario.peer();
        SimulatedPeer other = scenario.peer(one);
        byte[] photo = bytes(3 * CHUNK);
        Blob blob = scenario.share(one, photo);
        scenario.add(other, photo);
        SimulatedPeer wants = scenario.peer(one, other);
        scenario.lab.run(2_000);
        // The first source is asked for all chunks, and the idle second one for one of them. Neither response arrives.
        List<SimulatedPeer> asked = new ArrayList<>();
        scenario.lab.network.addTap((from, to, frame) -> {
            if (AttachmentLab.isAsk(frame) && asked.size() < 2) {
                asked.add(to.equals(one.address()) ? one : other);
                scenario.lab.network.cut(to, from);
            }
        });
        AttachmentLab.Watched fetch = scenario.fetch(wants, blob);
        scenario.lab.run(500);
        assertThat(asked).containsExactlyInAnyOrder(one, other);
        asked.getFirst().die(false);
        scenario.lab.network.heal(asked.getFirst().address(), wants.address());
        scenario.lab.run(500);
        scenario.lab.network.healAll();
        scenario.lab.run(5_000);
        assertThat(fetch.completed).isNotNull();
        assertThat(scenario.flowedBytes(asked.getLast(), wants)).isLessThan(4 * CHUNK);
    }

    @Test
    void a_lying_source_is_detected_within_two_windows() {
        SimulatedPeer honest = scenario.peer();
        SimulatedPeer liar = scenario.peer(honest);
        scenario.lies(liar);
        byte[] video = bytes(60 * CHUNK);
        Blob content = scenario.share(honest, video);
        scenario.add(liar, video);
        SimulatedPeer wants = scenario.peer(honest, liar);
        scenario.lab.run(2_000);
        AttachmentLab.Watched fetch = scenario.fetch(wants, content);
        scenario.lab.run(10_000);
        assertThat(fetch.completed).isNotNull();
        assertThat(read(wants, content.id())).isEqualTo(video);
        // Two windows of four chunks were in flight when the first corrupt chunk was detected.
        assertThat(scenario.flowedBytes(liar, wants)).isLessThan(8 * CHUNK);
        assertThat(Lab.row(wants, "sync_peers", liar.peerKey().toString()).get("last_error"))
                .asString()
                .contains("wrong chunk", content.id().toString());
    }

    @Test
    @Tag("slow")
    void a_transfer_resumes_cheaply_after_cut_links() {
        SimulatedPeer has = scenario.peer();
        SimulatedPeer wants = scenario.peer(has);
        byte[] video = bytes(200 * CHUNK);
        Blob content = scenario.share(has, video);
        scenario.lab.run(1_000);
        AttachmentLab.Watched fetch = scenario.fetch(wants, content);
        int cuts = 0;
        long cutAt = 20L * CHUNK;
        for (int ms = 0; ms < 60_000 && fetch.completed == null; ms++) {
            scenario.lab.run(1);
            if (scenario.flowedBytes() > cutAt) {
                scenario.lab.network.resetOne();
                cuts++;
                cutAt = scenario.flowedBytes() + 40L * CHUNK;
            }
        }
        assertThat(cuts).isBetween(2, 12);
        assertThat(read(wants, content.id())).isEqualTo(video);
        assertThat(scenario.flowedBytes()).isLessThan(video.length + cuts * 33L * CHUNK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void a_fetch_resumes_from_its_saved_progress_after_a_crash(boolean isPowerCut) {
        SimulatedPeer has = scenario.peer();
        SimulatedPeer wants = scenario.peer(has);
        byte[] video = bytes(200 * CHUNK);
        Blob content = scenario.share(has, video);
        scenario.lab.run(1_000);
        scenario.fetch(wants, content);
        while (scenario.flowedBytes() < 100L * CHUNK) {
            scenario.lab.run(1);
        }
        scenario.lab.network.cut(has.address(), wants.address());
        scenario.lab.run(20_000);
        wants.die(isPowerCut);
        scenario.lab.network.healAll();
        scenario.lab.start(wants, List.of(has), AttachmentLab.ALL_PHOTOS);
        scenario.lab.run(1_000);
        AttachmentLab.Watched again = scenario.fetch(wants, content);
        scenario.lab.run(10_000);
        assertThat(again.completed).isNotNull();
        assertThat(again.progress.getFirst()).isGreaterThan(50L * CHUNK);
        assertThat(read(wants, content.id())).isEqualTo(video);
        assertThat(scenario.flowedBytes()).isLessThan(video.length + 40L * CHUNK);
    }

    @Test
    void a_blob_that_no_document_refers_to_is_served_to_no_peer() {
        SimulatedPeer has = scenario.peer();
        SimulatedPeer wants = scenario.peer(has);
        Blob content = scenario.add(has, PHOTO);
        scenario.lab.run(500);
        AttachmentLab.Watched fetch = scenario.fetch(wants, content);
        scenario.lab.run(20_000);
        assertThat(fetch.completed).isNull();
        assertThat(scenario.flowedBytes()).isZero();
        scenario.refer(has, "p", content);
        scenario.lab.run(10_000);
        assertThat(fetch.completed).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"keep", "delete", "evict", "overwrite"})
    void a_server_serves_a_blob_only_while_its_document_has_the_token(String change) {
        SimulatedPeer server = scenario.lab.peer(true);
        scenario.lab.start(server, List.of());
        Blob content = scenario.share(server, PHOTO);
        switch (change) {
            case "delete" -> scenario.lab.write(server, tx -> Lab.delete(tx, PHOTOS, "p"));
            case "evict" -> scenario.lab.write(server, tx -> Lab.evict(tx, PHOTOS, "p"));
            case "overwrite" -> scenario.share(server, bytes(10));
            default -> {}
        }
        SimulatedPeer wants = scenario.peer(server);
        scenario.lab.run(500);
        AttachmentLab.Watched fetch = scenario.fetch(wants, content);
        scenario.lab.run(20_000);
        assertThat(read(server, content.id())).isEqualTo(PHOTO);
        assertThat(fetch.completed != null).isEqualTo(change.equals("keep"));
    }

    @Test
    void a_blob_stays_local_as_long_as_its_documents_do() {
        SimulatedPeer has = scenario.peer();
        SimulatedPeer wants = scenario.peer(has);
        TreeMap<String, SyncScope> scopes = new TreeMap<>();
        scopes.put(PHOTOS, SyncScope.LOCAL_PEER_ONLY);
        Lab.process(has).database().sync().restrictTo(new SyncScopes(scopes));
        Blob content = scenario.share(has, PHOTO);
        scenario.lab.run(500);
        AttachmentLab.Watched fetch = scenario.fetch(wants, content);
        scenario.lab.run(20_000);
        assertThat(fetch.completed).isNull();
        assertThat(scenario.flowedBytes()).isZero();

        Lab.process(has).database().sync().restrictTo(new SyncScopes(new TreeMap<>()));
        scenario.lab.run(20_000);
        assertThat(fetch.completed).isNotNull();
    }

    @Test
    void a_fetch_ends_when_the_last_document_with_the_token_is_deleted() {
        SimulatedPeer has = scenario.peer();
        SimulatedPeer wants = scenario.peer(has);
        Blob content = AttachmentLab.elsewhere(PHOTO);
        scenario.refer(has, "p", content);
        scenario.lab.run(1_000);
        AttachmentLab.Watched fetch = scenario.fetch(wants, content);
        scenario.lab.run(2_000);
        scenario.lab.write(has, tx -> Lab.delete(tx, PHOTOS, "p"));
        scenario.lab.run(3_000);
        assertThat(fetch.deleted).isTrue();
        assertThat(fetch.completed).isNull();
    }

    @Test
    void a_token_with_another_length_is_refused() {
        SimulatedPeer has = scenario.peer();
        SimulatedPeer wants = scenario.peer(has);
        Blob content = scenario.share(has, PHOTO);
        scenario.lab.run(1_000);
        AttachmentLab.Watched fetch = new AttachmentLab.Watched();
        attachments(wants).fetch(content.id(), PHOTO.length + 1, fetch);
        scenario.lab.run(2_000);
        assertThat(fetch.failed)
                .isInstanceOf(IbidException.class)
                .hasMessageContaining(content.id().toString());
    }

    @Test
    void an_unneeded_blob_is_deleted_after_ten_minutes_of_grace_unless_it_is_held() {
        SimulatedPeer peer = scenario.peer();
        Blob referred = scenario.share(peer, bytes(300_000));
        Blob held = scenario.add(peer, bytes(300_001));
        Blob loose = scenario.add(peer, bytes(300_002));
        Blob small = scenario.add(peer, bytes(10));
        attachments(peer).unpin(loose.id());
        attachments(peer).unpin(small.id());
        scenario.lab.run(15 * 60_000);
        assertThat(peer.blobs().names()).hasSize(3);
        scenario.lab.run(10 * 60_000);
        assertThat(peer.blobs().names())
                .containsExactlyInAnyOrder(referred.id().toString(), held.id().toString());
        assertThat(read(peer, small.id())).isNull();
        attachments(peer).unpin(held.id());
        scenario.lab.write(peer, tx -> Lab.delete(tx, PHOTOS, "p"));
        scenario.lab.run(25 * 60_000);
        assertThat(peer.blobs().names()).isEmpty();
    }

    @Test
    void nothing_is_collected_while_a_backup_runs() {
        SimulatedPeer peer = scenario.peer();
        attachments(peer).unpin(scenario.add(peer, bytes(300_000)).id());
        attachments(peer).pauseCollection(() -> {});
        attachments(peer).pauseCollection(() -> {});
        attachments(peer).resumeCollection();
        scenario.lab.run(45 * 60_000);
        assertThat(peer.blobs().names()).hasSize(1);
        attachments(peer).resumeCollection();
        scenario.lab.run(11 * 60_000);
        assertThat(peer.blobs().names()).isEmpty();
    }

    @Test
    void an_upload_to_a_full_disk_leaves_nothing_behind() {
        SimulatedPeer peer = scenario.peer();
        peer.blobs().fill(true);
        try (Upload upload = attachments(peer).upload()) {
            assertThatThrownBy(() -> upload.write(PHOTO, 0, PHOTO.length))
                    .isInstanceOf(IbidException.class)
                    .hasMessageContaining("No space left");
        }
        assertThat(peer.blobs().names()).isEmpty();
        peer.blobs().fill(false);
        assertThat(scenario.add(peer, PHOTO).length()).isEqualTo(PHOTO.length);
    }

    @Test
    void a_full_disk_fails_a_fetch_which_can_be_tried_again() {
        SimulatedPeer has = scenario.peer();
        SimulatedPeer wants = scenario.peer(has);
        Blob content = scenario.share(has, PHOTO);
        scenario.lab.run(1_000);
        wants.blobs().fill(true);
        AttachmentLab.Watched fetch = scenario.fetch(wants, content);
        scenario.lab.run(2_000);
        assertThat(fetch.failed).hasMessageContaining("No space left");
        wants.blobs().fill(false);
        AttachmentLab.Watched again = scenario.fetch(wants, content);
        scenario.lab.run(2_000);
        assertThat(again.completed).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_blob_keeps_its_hashes_although_a_full_disk_has_rejected_a_checkpoint(boolean restarts) {
        SimulatedPeer has = scenario.peer();
        SimulatedPeer wants = scenario.peer(has);
        byte[] video = bytes(100 * CHUNK);
        Blob blob = scenario.share(has, video);
        scenario.lab.run(1_000);
        AttachmentLab.Watched fetch = scenario.fetch(wants, blob);
        wants.disk().inject(Fault.DISK_FULL);
        pauseAfterNextChunk(fetch, has, wants);
        wants.disk().repair();
        if (restarts) {
            pauseAfterNextChunk(fetch, has, wants);
            wants.die(false);
            scenario.lab.start(wants, List.of(has), AttachmentLab.ALL_PHOTOS);
            fetch = scenario.fetch(wants, blob);
        }
        scenario.lab.run(10_000);

        assertThat(fetch.completed).isNotNull();
        assertThat(fetch.progress.getFirst() > CHUNK)
                .as("resumes from the second checkpoint")
                .isEqualTo(restarts);
        assertThat(read(wants, blob.id())).isEqualTo(video);
    }

    /** The pause is long enough for a checkpoint. */
    private void pauseAfterNextChunk(AttachmentLab.Watched fetch, SimulatedPeer from, SimulatedPeer to) {
        int chunks = fetch.progress.size();
        while (fetch.progress.size() == chunks && fetch.failed == null) {
            scenario.lab.run(1);
        }
        scenario.lab.network.cut(from.address(), to.address());
        scenario.lab.run(4_000);
        assertThat(fetch.completed).isNull();
        scenario.lab.network.healAll();
    }

    @Test
    void a_death_between_file_and_row_leaves_nothing_behind() {
        SimulatedPeer peer = scenario.peer();
        List<Attachments.Added> outcome = new ArrayList<>();
        try (Upload upload = attachments(peer).upload()) {
            upload.write(PHOTO, 0, PHOTO.length);
            upload.finish();
            attachments(peer).add(upload, outcome::add);
            while (peer.blobs().names().isEmpty()) {
                scenario.lab.time.runUntil(scenario.lab.time.nowUs() + 10);
            }
        }
        assertThat(outcome).isEmpty();
        peer.die(true);
        scenario.lab.start(peer, List.of(), AttachmentLab.ALL_PHOTOS);
        assertThat(peer.blobs().names()).isEmpty();
    }
}
