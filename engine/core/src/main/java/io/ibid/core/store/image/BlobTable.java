package io.ibid.core.store.image;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored blobs of attachments. Each has a header, the hashes of its chunks and, if it is small, its bytes. The rows
 * are written as {@link SidePut}s. Reads see the newest state, durable or not, because blobs are independent of the
 * snapshots that documents are read from. Thread-safe.
 */
public final class BlobTable {
    /** A blob up to this size is kept in this table, and a larger one in a file. */
    public static final int CONTENT_BYTES_MAX = 256 << 10;

    private static final int ROOT_BYTES = 32;

    private final Storage storage;

    public BlobTable(Storage storage) {
        this.storage = storage;
    }

    /**
     * The header of one blob. Owns its array.
     *
     * @param root the root of the hash tree over the blob's chunks
     * @param isWhole whether the whole blob is here; otherwise only a part was fetched
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Head(long length, byte[] root, boolean isWhole) {

        /** Whether the bytes are in a file, and not in this table. */
        public boolean isFile() {
            return length > CONTENT_BYTES_MAX;
        }

        byte[] encode() {
            return new ByteWriter(48)
                    .u8(isWhole ? 1 : 0)
                    .varint(length)
                    .bytes(root)
                    .toByteArray();
        }

        public static Head decode(ByteReader in) {
            boolean isWhole = in.varint(1) == 1;
            long length = in.varint();
            Head head = new Head(length, in.bytes(ROOT_BYTES), isWhole);
            in.expectEnd();
            return head;
        }
    }

    /** A blob's id and header. */
    public record Entry(AttachmentId id, Head head) {}

    public @Nullable Head head(AttachmentId id) {
        byte[] key = Keys.attachment(Keys.BLOB_HEAD, id);
        byte[] value = value(key);
        return value == null ? null : Corruption.read(key, () -> Head.decode(new ByteReader(value)));
    }

    /** Whether a snapshot has the whole blob. */
    public static boolean isWhole(Snapshot snapshot, AttachmentId id) {
        Head head = head(snapshot, id);
        return head != null && head.isWhole();
    }

    public static @Nullable Head head(Snapshot snapshot, AttachmentId id) {
        byte[] key = Keys.attachment(Keys.BLOB_HEAD, id);
        byte[] value = snapshot.get(key);
        return value == null ? null : Corruption.read(key, () -> Head.decode(afterCommit(value)));
    }

    /**
     * Returns up to {@code max} blobs after the given one, in the order of their ids. A null id starts at the first
     * blob.
     */
    public List<Entry> heads(@Nullable AttachmentId after, int max) {
        try (Snapshot snapshot = storage.snapshot()) {
            return heads(snapshot, after, max);
        }
    }

    /** As {@link #heads(AttachmentId, int)}, in a given state. */
    public static List<Entry> heads(Snapshot snapshot, @Nullable AttachmentId after, int max) {
        List<Entry> entries = new ArrayList<>();
        byte[] prefix = Keys.attachments(Keys.BLOB_HEAD);
        byte[] from = after == null
                ? prefix
                : new ByteWriter(AttachmentId.LENGTH + 8)
                        .bytes(Keys.attachment(Keys.BLOB_HEAD, after))
                        .u8(0)
                        .toByteArray();
        try (Cursor cursor = snapshot.scan(from, Keys.after(prefix), false)) {
            while (entries.size() < max && cursor.next()) {
                byte[] key = cursor.key();
                byte[] value = cursor.value();
                entries.add(Corruption.read(key, () -> new Entry(idOf(key), Head.decode(afterCommit(value)))));
            }
        }
        return entries;
    }

    /** Returns the concatenated hashes of a page of chunks, or null. */
    public byte @Nullable [] leaves(AttachmentId id, int page) {
        return value(Keys.leaves(id, page));
    }

    /** Returns the bytes of a small blob, or null. */
    public byte @Nullable [] content(AttachmentId id) {
        return value(Keys.attachment(Keys.BLOB_CONTENT, id));
    }

    /** As {@link #content(AttachmentId)}, in a given state. */
    public static byte @Nullable [] content(Snapshot snapshot, AttachmentId id) {
        return value(snapshot, Keys.attachment(Keys.BLOB_CONTENT, id));
    }

    /** Returns the bitmap of the chunks that a partial blob's file has, or null. */
    public byte @Nullable [] present(AttachmentId id) {
        return value(Keys.attachment(Keys.BLOB_PRESENT, id));
    }

    /** Returns the store's last commit when it wrote the blob's header, or 0 if there is none. */
    public long commit(AttachmentId id) {
        byte[] key = Keys.attachment(Keys.BLOB_HEAD, id);
        try (Snapshot snapshot = storage.snapshot()) {
            byte[] value = snapshot.get(key);
            return value == null ? 0 : Corruption.read(key, () -> new ByteReader(value).varint());
        }
    }

    public Grace grace(AttachmentId id) {
        try (Snapshot snapshot = storage.snapshot()) {
            return Grace.of(snapshot, id);
        }
    }

    /** Erases the bytes of removed small blobs from the storage's files. */
    public void eraseRemovedBlobs() {
        storage.erase(List.of(Keys.attachments(Keys.BLOB_CONTENT)));
    }

    private byte @Nullable [] value(byte[] key) {
        try (Snapshot snapshot = storage.snapshot()) {
            return value(snapshot, key);
        }
    }

    private static byte @Nullable [] value(Snapshot snapshot, byte[] key) {
        byte[] value = snapshot.get(key);
        return value == null
                ? null
                : Corruption.read(key, () -> {
                    ByteReader in = afterCommit(value);
                    return in.bytes(in.remaining());
                });
    }

    private static ByteReader afterCommit(byte[] value) {
        ByteReader in = new ByteReader(value);
        in.varint();
        return in;
    }

    public static AttachmentId idOf(byte[] key) {
        return AttachmentId.of(Keys.reader(key).skip(1).bytes(AttachmentId.LENGTH));
    }

    public static SidePut head(AttachmentId id, Head head) {
        return new SidePut(Keys.attachment(Keys.BLOB_HEAD, id), head.encode());
    }

    public static SidePut leaves(AttachmentId id, int page, byte[] hashes) {
        return new SidePut(Keys.leaves(id, page), hashes);
    }

    public static SidePut content(AttachmentId id, byte[] bytes) {
        return new SidePut(Keys.attachment(Keys.BLOB_CONTENT, id), bytes);
    }

    /** Returns the side put that stores the bitmap of a partial blob. Null removes it, once the blob is whole. */
    public static SidePut present(AttachmentId id, byte @Nullable [] bits) {
        return new SidePut(Keys.attachment(Keys.BLOB_PRESENT, id), bits);
    }

    /**
     * Removes the rows of a blob whose bytes are lost, so that it can be fetched or uploaded again. The documents keep
     * their tokens.
     */
    public static void removeBlob(Snapshot snapshot, AttachmentId id, Batch batch) {
        for (byte kind :
                new byte[] {Keys.BLOB_HEAD, Keys.BLOB_LEAVES, Keys.BLOB_CONTENT, Keys.BLOB_PRESENT, Keys.UPLOAD}) {
            byte[] prefix = Keys.attachment(kind, id);
            try (Cursor rows = snapshot.scan(prefix, Keys.after(prefix), false)) {
                while (rows.next()) {
                    batch.remove(rows.key());
                }
            }
        }
    }

    /** Returns the side puts that remove a blob with the given number of pages of hashes. */
    public static List<SidePut> removal(AttachmentId id, int pages) {
        List<SidePut> puts = new ArrayList<>();
        puts.add(new SidePut(Keys.attachment(Keys.BLOB_HEAD, id), null));
        puts.add(new SidePut(Keys.attachment(Keys.BLOB_CONTENT, id), null));
        puts.add(present(id, null));
        for (int page = 0; page < pages; page++) {
            puts.add(new SidePut(Keys.leaves(id, page), null));
        }
        return puts;
    }
}
