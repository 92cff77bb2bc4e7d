package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.CHUNK;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.attachments;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.AttachmentLab.read;
import static io.ibid.simulation.BlobDeliveryTest.undelivered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.Blobs;
import io.ibid.core.store.Undelivered;
import io.ibid.core.sync.status.CommitOutcomes;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.BlobDeliveryTest.Fixture;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A damaged blob file is never returned or sent, blocks nothing else, and is replaced by an intact copy. */
class BlobDamageTest {
    private static final int LENGTH = 300_000;
    private static final int DAMAGE_AT = 3 * CHUNK + 100;

    private final Fixture fixture = new Fixture();
    private final SimulatedPeer till = fixture.device(Permissions.ALL);
    private final Blob photo = fixture.photos.share(till, bytes(LENGTH));
    private final long commit = Lab.head(till);

    enum Damage {
        FLIPPED,
        TRUNCATED,
        DELETED;

        void apply(SimulatedPeer peer, Blob content) {
            byte[] bytes = bytes((int) content.length());
            bytes[DAMAGE_AT] ^= 1;
            peer.blobs().delete(content.id().toString());
            if (this != DELETED) {
                try (Blobs.Writing file = peer.blobs().append()) {
                    file.write(bytes, 0, this == FLIPPED ? bytes.length : DAMAGE_AT);
                    file.finish(content.id().toString());
                }
            }
        }
    }

    private void damageAndRead(SimulatedPeer peer) {
        Damage.FLIPPED.apply(peer, photo);
        assertThatThrownBy(() -> read(peer, photo.id())).hasMessageContaining("is damaged");
        fixture.lab.run(100);
    }

    private void deliver() {
        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, photo);
    }

    private boolean isDelivered(long commit) {
        return fixture.synced(till) >= commit
                && Lab.process(till).database().sync().status().isDelivered(commit);
    }

    @Test
    void a_read_fails_exactly_if_it_touches_the_damaged_chunk() {
        Damage.FLIPPED.apply(till, photo);
        byte[] intact = bytes(LENGTH);
        int[] edges = {
            0, 1, CHUNK, 3 * CHUNK - 1, 3 * CHUNK, 3 * CHUNK + 1, 4 * CHUNK - 1, 4 * CHUNK, LENGTH - 1, LENGTH
        };
        for (int from : edges) {
            for (int to : edges) {
                if (from < to && from < 4 * CHUNK && to > 3 * CHUNK) {
                    assertThatThrownBy(() -> photo.read(from, to - from)).hasMessageContaining("is damaged");
                } else if (from <= to) {
                    assertThat(photo.read(from, to - from)).isEqualTo(Arrays.copyOfRange(intact, from, to));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Damage.class)
    void damaged_blobs_hold_back_only_their_own_commits(Damage damage) {
        damage.apply(till, photo);
        for (int i = 1; i < 6; i++) {
            damage.apply(till, fixture.photos.share(till, "p" + i, bytes(LENGTH + i)));
        }
        fixture.photos.share(till, "intact", bytes(LENGTH - 1));
        long later = Lab.head(till);
        fixture.connect(till, fixture.server);
        fixture.lab.run(10_000);
        assertThat(read(fixture.server, photo.id())).isNull();
        assertThat(undelivered(till))
                .extracting(Undelivered::reason)
                .containsOnly("attachmentDamaged")
                .hasSize(6);
        assertThat(isDelivered(later)).isTrue();
        assertThat(isDelivered(commit)).isFalse();
        CommitOutcomes outcomes = Lab.process(till).database().sync().status().outcomes();
        assertThat(outcomes.of(commit, null).toString()).contains("Failed", "attachmentDamaged");
        assertThat(outcomes.of(later, null)).isEqualTo(new CommitOutcomes.Outcome.Arrived());

        fixture.photos.add(till, bytes(LENGTH));
        fixture.runUntil(() -> isDelivered(commit), 60_000);
        assertThat(read(fixture.server, photo.id())).isEqualTo(bytes(LENGTH));
    }

    @Test
    void adding_the_bytes_again_replaces_a_file_whose_damage_is_unknown() {
        Damage.FLIPPED.apply(till, photo);
        fixture.photos.add(till, bytes(LENGTH));
        deliver();
    }

    @Test
    void a_damaged_blob_is_delivered_if_the_server_has_it_from_elsewhere() {
        damageAndRead(till);
        fixture.photos.add(fixture.server, bytes(LENGTH));
        deliver();
    }

    @Test
    void a_damaged_blob_can_be_discarded() {
        damageAndRead(till);
        fixture.connect(till, fixture.server);
        fixture.lab.run(1_000);
        fixture.lab.write(
                till,
                t -> t.giveUpContent(
                        PHOTOS, DocumentId.of(Value.of("p")), "a", photo.id().toString()));
        fixture.runUntil(() -> isDelivered(commit), 60_000);
    }

    @Test
    void the_next_fetch_replaces_a_damaged_file() {
        deliver();
        damageAndRead(till);
        AttachmentLab.Watched fetch = fixture.photos.fetch(till, photo);
        fixture.runUntil(() -> fetch.completed != null, 60_000);
        assertThat(read(till, photo.id())).isEqualTo(bytes(LENGTH));
    }

    @Test
    void the_stamp_of_the_missing_blobs_changes_with_their_rows() {
        deliver();
        fixture.lab.run(60_000);
        StampedRows missing =
                new StampedRows(fixture.server, attachments(fixture.server).missing());
        fixture.lab.run(1_000);
        missing.assertSameStamp();

        damageAndRead(fixture.server);
        assertThat(missing.checkedRows()).hasSize(1);
        fixture.runUntil(() -> missing.checkedRows().isEmpty(), 60_000);
    }

    @Test
    void a_server_fetches_a_damaged_blob_again() {
        deliver();
        fixture.lab.run(60_000);
        damageAndRead(fixture.server);
        assertThat(attachments(fixture.server).missing().count()).isEqualTo(1);
        fixture.runUntil(() -> attachments(fixture.server).missing().count() == 0, 60_000);
        assertThat(read(fixture.server, photo.id())).isEqualTo(bytes(LENGTH));
    }
}
