package io.ibid.cluster.objects;

import static io.ibid.cluster.objects.store.ObjectThreshold.RELEASED_ATTACHMENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.core.attachment.store.BlobDigest;
import io.ibid.core.env.Blobs;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.ByteWriter;
import io.ibid.peer.rocksdb.RocksStorage;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileBlobs;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.testkit.WindowsRules;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(WindowsRules.class)
class SharedAttachmentsTest {
    private static final byte[] CONTENT = new byte[128 << 10];
    private static final AttachmentId ID;

    static {
        new Random(1).nextBytes(CONTENT);
        BlobDigest digest = new BlobDigest();
        digest.update(CONTENT);
        ID = digest.finish();
    }

    private static final String NAME = ID.toString();

    @TempDir
    Path folder;

    private SharedStore store;

    @BeforeEach
    void connect() {
        store = SharedStore.connect(
                new FolderStore(folder.resolve("objects")), ClusterKey.random(), new MemoryAgreement(), false);
    }

    /** A server in one term, with the state that the log has confirmed to it. */
    private final class Leader {
        final SharedAttachments attachments = new SharedAttachments(store, "topic");
        final Storage confirmed = new MemoryStorage();
        final long term;
        final Blobs blobs;

        Leader(long term) {
            this.term = term;
            this.blobs = new SharedBlobs(
                    attachments,
                    new LocalFiles(FileBlobs.inDatabase(folder.resolve("server" + term), DataCipher.NONE)),
                    term);
        }

        void upload() {
            try (Blobs.Writing file = blobs.append()) {
                file.write(CONTENT, 0, CONTENT.length);
                file.finish(NAME);
            }
        }

        void confirmRow() {
            SidePut row = BlobTable.head(ID, new BlobTable.Head(CONTENT.length, new byte[32], true));
            Batch batch = new Batch();
            batch.put(row.key(), new ByteWriter().varint(0).bytes(row.value()).toByteArray());
            confirmed.write(batch);
        }

        void collectGarbage() {
            SharedAttachments.Releases releases = attachments.releases();
            try (Snapshot snapshot = confirmed.snapshot()) {
                attachments.collectGarbage(snapshot, term, releases);
            }
        }

        byte[] read() {
            byte[] read = new byte[CONTENT.length];
            try (Blobs.Reading file = blobs.open(NAME)) {
                file.read(0, read, 0, read.length);
            }
            return read;
        }
    }

    private List<String> uploads() {
        String prefix = store.prefix("topic") + "attachments/" + NAME + "/";
        return store.files().list(prefix).stream()
                .map(upload -> upload.substring(prefix.length()))
                .toList();
    }

    @Test
    void aSuccessorReadsWhatWasUploadedOrFetched() {
        assertThat(new Leader(1).blobs.open(NAME)).isNull();
        try (Blobs.Partial fetched = new Leader(1).blobs.partial(NAME)) {
            fetched.write(0, CONTENT, 0, CONTENT.length);
            fetched.finish();
        }

        assertThat(new Leader(2).read()).isEqualTo(CONTENT);
        assertThat(new Leader(3).blobs.length(NAME)).isEqualTo(CONTENT.length);
    }

    @Test
    void aFileWithHolesIsNotFinishedAndNoPartialFileOutlivesItsTerm() {
        Blobs blobs = new Leader(1).blobs;
        try (Blobs.Partial fetched = blobs.partial(NAME)) {
            fetched.write(1000, CONTENT, 1000, CONTENT.length - 1000);
            assertThatThrownBy(fetched::finish).hasMessageContaining(NAME + " is damaged");
        }
        assertThat(uploads()).isEmpty();

        try (Blobs.Partial fetched = blobs.partial(NAME)) {
            fetched.write(0, CONTENT, 0, 10);
        }
        blobs.retain(name -> true, name -> true);
        try (Blobs.Partial resumed = blobs.partial(NAME)) {
            assertThat(resumed.length()).isZero();
        }
    }

    @Test
    @Tag("slow")
    void aRecoveryTakesAnyIntactCopyAndForgetsAContentThatHasNone() throws IOException {
        byte[] content = new byte[300_000];
        DatabaseOptions options = DatabaseOptions.server(folder.resolve("shop"), "shop");
        AttachmentId id;
        try (OpenDatabase database = OpenDatabase.open(options);
                HeldBlob held = database.attachments().add(new ByteArrayInputStream(content))) {
            id = held.id();
        }
        Path file = folder.resolve("shop/ditto_attachments/" + id);
        Blobs local = FileBlobs.inDatabase(folder.resolve("shop"), DataCipher.NONE);
        SharedAttachments old = new SharedAttachments(store, "old");
        SharedAttachments empty = new SharedAttachments(store, "empty");
        SharedAttachments next = new SharedAttachments(store, "next");
        old.upload(local, id.toString(), 1);

        try (Storage storage = new RocksStorage(folder.resolve("shop/ditto_store"), options.profile());
                Snapshot state = storage.snapshot()) {
            Files.write(file, "x".repeat(content.length).getBytes(StandardCharsets.US_ASCII));
            assertThat(next.inherit(state, local, old).isEmpty()).isTrue();
            Files.delete(file);
            assertThat(next.download(local, id.toString())).isTrue();
            assertThat(file).hasBinaryContent(content);

            Files.delete(file);
            storage.write(new SharedAttachments(store, "last").inherit(state, local, empty));
            try (Snapshot recovered = storage.snapshot()) {
                assertThat(BlobTable.isWhole(recovered, id)).isFalse();
                assertThat(Check.run(recovered)).isEmpty();
            }
        }
    }

    @Test
    void aDamagedUploadGivesWayToAnIntactOne() throws IOException {
        new Leader(1).upload();
        Files.write(
                folder.resolve("objects/" + store.prefix("topic") + "attachments/" + NAME + "/1-1/end"), new byte[99]);
        assertThatThrownBy(new Leader(2)::read).hasMessageContaining("damaged or missing");

        new Leader(3).upload();

        assertThat(new Leader(2).read()).isEqualTo(CONTENT);
    }

    @Test
    void aDeposedLeaderCannotCollectWhatItsSuccessorUploaded() {
        Leader deposed = new Leader(1);
        deposed.upload();
        deposed.blobs.delete(NAME);
        new Leader(2).upload();

        deposed.collectGarbage();

        assertThat(uploads()).containsExactly("2-1");
    }

    @Test
    void aRemovalThatTheLogRefusedDeletesNothing() {
        Leader leader = new Leader(1);
        leader.upload();
        leader.confirmRow();
        leader.blobs.delete(NAME);

        leader.collectGarbage();

        assertThat(leader.read()).isEqualTo(CONTENT);
    }

    @Test
    void anUploadWithoutItsRowStaysUntilALaterTerm() {
        Leader leader = new Leader(1);
        leader.upload();
        leader.blobs.delete(NAME);
        leader.upload();

        leader.collectGarbage();
        assertThat(uploads()).containsExactly("1-2");
        new Leader(2).collectGarbage();
        assertThat(uploads()).isEmpty();
    }

    @Test
    void aLeaderRemembersABoundedNumberOfDeletions() {
        try (Tuning.Scope scope =
                Tuning.production().with(RELEASED_ATTACHMENTS, 1).install()) {
            Leader leader = new Leader(1);
            leader.upload();
            leader.blobs.delete("another");
            leader.blobs.delete(NAME);
            leader.collectGarbage();
            assertThat(uploads()).hasSize(1);

            leader.blobs.delete(NAME);
            leader.collectGarbage();
            assertThat(uploads()).isEmpty();
        }
    }
}
