package io.ibid.core.attachment.store;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.check.DamagedTables;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a salvage that repairs the table of attachments. A blob's id is its hash, so the rows of an intact blob
 * can be computed again. The rows of a lost blob are removed, so that it can be fetched again. One use; blocks.
 */
public final class BlobSalvage {
    private final DamagedTables tables;
    private final BlobTable table;
    private final Blobs blobs;
    private final BlobCheck check;
    private final TreeHash hash = new TreeHash();
    private final long commit;

    /** Avoids repeated work for the consecutive rows of one blob. */
    private @Nullable AttachmentId lastVisited;

    /** @param readsFiles whether to read also the files whose rows are intact, which takes long */
    public BlobSalvage(DamagedTables tables, Blobs blobs, boolean readsFiles) {
        this.tables = tables;
        this.table = new BlobTable(tables.storage());
        this.blobs = blobs;
        this.check = new BlobCheck(table, blobs, readsFiles);
        this.commit = Metadata.head(tables.snapshot()).commit();
    }

    public void run() {
        // Each undelivered blob has three entries, of which any one restores the others.
        for (byte kind :
                List.of(Keys.UNDELIVERED_BY_CONTENT, Keys.UNDELIVERED_BY_DOCUMENT, Keys.UNDELIVERED_BY_COMMIT)) {
            tables.forEach(
                    Keys.attachments(kind),
                    (key, value) -> entry(value).puts().stream()
                            .filter(put -> tables.snapshot().get(put.key()) == null)
                            .forEach(put -> put.writeTo(tables.batch(), commit)));
            tables.endStep();
        }
        tables.forEach(Keys.attachments(Keys.BLOB_HEAD), this::verify);
        tables.endStep();
        for (byte[] prefix : List.of(
                Keys.attachments(Keys.BLOB_CONTENT),
                Keys.attachments(Keys.REFERENCE),
                Keys.attachments(Keys.UNDELIVERED_BY_CONTENT),
                HiddenKeys.prefix(HiddenKeys.REFERENCE))) {
            tables.forEach(prefix, (key, value) -> adoptIfHeadless(BlobTable.idOf(key)));
            tables.endStep();
        }
        tables.forEach(Keys.attachments(Keys.UNDELIVERED_BY_CONTENT), (key, value) -> giveUpIfGone(entry(value)));
        if (tables.mayHaveLost(Keys.ATTACHMENTS)) {
            // The next session with a server then offers it every blob, including those whose three entries are all
            // lost.
            tables.forEach(Keys.attachments(Keys.UNDELIVERED_AUDIT), (key, value) -> {
                if (key.length > Keys.attachments(Keys.UNDELIVERED_AUDIT).length) {
                    tables.batch().remove(key);
                }
            });
        }
        tables.endStep();
    }

    private static UndeliveredBlobTable.Entry entry(byte[] value) {
        ByteReader in = new ByteReader(value);
        in.varint();
        return UndeliveredBlobTable.Entry.read(in);
    }

    private void verify(byte[] key, byte[] value) {
        AttachmentId id = BlobTable.idOf(key);
        BlobTable.Head head = table.head(id);
        String problem = head != null && head.isWhole() ? check.problem(id, head) : null;
        if (problem != null && !adopt(id)) {
            BlobTable.removeBlob(tables.snapshot(), id, tables.batch());
            String detail = "dropped the attachment " + id + ": " + problem;
            List<UndeliveredBlobTable.Entry> waiting = new ArrayList<>();
            tables.forEach(
                    Keys.attachment(Keys.UNDELIVERED_BY_CONTENT, id), (entryKey, entry) -> waiting.add(entry(entry)));
            waiting.forEach(entry -> giveUp(entry, detail));
            if (waiting.isEmpty()) {
                tables.lose(new Loss(Loss.DAMAGED, detail).withBlob(id).withUndelivered(false));
            }
        }
    }

    private void adoptIfHeadless(AttachmentId id) {
        if (!id.equals(lastVisited) && !BlobTable.isWhole(tables.snapshot(), id)) {
            adopt(id);
        }
        lastVisited = id;
    }

    /** Writes the rows of a blob whose bytes are here and match its id. Returns false if they do not. */
    private boolean adopt(AttachmentId id) {
        byte[] small = table.content(id);
        long length = small != null ? small.length : blobs.length(id.toString());
        List<byte[]> pages = length < 0 ? null : hashPages(id, small, new ChunkLayout(length));
        if (pages == null) {
            return false;
        }
        ByteWriter nodes = new ByteWriter();
        pages.forEach(page -> nodes.bytes(hash.root(page)));
        byte[] root = hash.root(nodes.toByteArray());
        if (!AttachmentId.ofContent(root, length).equals(id)) {
            return false;
        }
        BlobTable.head(id, new BlobTable.Head(length, root, true)).writeTo(tables.batch(), commit);
        BlobTable.present(id, null).writeTo(tables.batch(), commit);
        for (int page = 0; page < pages.size(); page++) {
            BlobTable.leaves(id, page, pages.get(page)).writeTo(tables.batch(), commit);
        }
        return true;
    }

    /** Returns null if the blob's file is gone, or fails its own authentication. */
    private @Nullable List<byte[]> hashPages(AttachmentId id, byte @Nullable [] small, ChunkLayout layout) {
        List<byte[]> pages = new ArrayList<>();
        byte[] buffer = new byte[ChunkLayout.CHUNK_BYTES];
        try (Blobs.Reading file = small == null ? blobs.open(id.toString()) : null) {
            for (int page = 0, chunk = 0; page < layout.pages(); page++) {
                ByteWriter leaves = new ByteWriter();
                for (int leaf = 0; leaf < layout.leaves(page); leaf++, chunk++) {
                    int bytes = layout.chunkBytes(chunk);
                    if (small != null) {
                        leaves.bytes(hash.leaf(small, (int) ChunkLayout.offset(chunk), bytes));
                    } else if (file != null && file.read(ChunkLayout.offset(chunk), buffer, 0, bytes) == bytes) {
                        leaves.bytes(hash.leaf(buffer, 0, bytes));
                    } else {
                        return null;
                    }
                }
                pages.add(leaves.toByteArray());
            }
            return pages;
        } catch (IbidException failure) {
            if (failure.code() != ErrorCode.STORE_CORRUPT) {
                throw failure;
            }
            return null;
        }
    }

    private void giveUpIfGone(UndeliveredBlobTable.Entry entry) {
        if (!BlobTable.isWhole(tables.snapshot(), entry.id())) {
            giveUp(entry, "lost the undelivered attachment " + entry.id());
        }
    }

    /** Removes the entry and lists its loss, because its commit would otherwise never count as synced. */
    private void giveUp(UndeliveredBlobTable.Entry entry, String detail) {
        entry.removals().forEach(removal -> removal.writeTo(tables.batch(), commit));
        tables.lose(entry.loss(detail));
    }
}
