package io.ibid.core.attachment;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.record.AttachmentId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads a content that is whole here. Any thread; who reads has it pinned. */
public final class Content {
    private final BlobTable table;
    private final Blobs blobs;
    private final AttachmentId id;
    private final BlobTable.Head head;

    Content(BlobTable table, Blobs blobs, AttachmentId id, BlobTable.Head head) {
        this.table = table;
        this.blobs = blobs;
        this.id = id;
        this.head = head;
    }

    public AttachmentId id() {
        return id;
    }

    public long length() {
        return head.length();
    }

    byte[] root() {
        return head.root();
    }

    /**
     * Bytes of the content.
     *
     * @return {@code count} of them, fewer at the end of the content
     * @throws IbidException {@code store/attachment-not-found} when they are gone, {@code store/backend} when they cannot be read
     */
    public byte[] read(long offset, int count) {
        byte[] bytes = new byte[(int) Math.clamp(head.length() - offset, 0L, (long) count)];
        try (Opened opened = open()) {
            opened.read(offset, bytes, 0);
        }
        return bytes;
    }

    /**
     * As {@link #read}, for a range of whole chunks.
     *
     * @throws IbidException {@code store/corrupt} if a chunk does not match its hash
     */
    public byte[] readVerified(long offset, int count) {
        if (offset % Shape.CHUNK_BYTES != 0 || count % Shape.CHUNK_BYTES != 0) {
            throw new IllegalArgumentException(count + " bytes at " + offset + " are not whole chunks");
        }
        byte[] bytes = read(offset, count);
        if (!head.isFile()) {
            return bytes; // the store has checksums
        }
        Shape shape = new Shape(head.length());
        Leaves leaves = new Leaves(shape);
        TreeHash hash = new TreeHash();
        for (int at = 0; at < bytes.length; at += Shape.CHUNK_BYTES) {
            int chunk = (int) ((offset + at) / Shape.CHUNK_BYTES);
            int page = Shape.page(chunk);
            leaves.put(page, Objects.requireNonNull(table.leaves(id, page), "a whole content has its hashes"));
            if (!leaves.isChunk(hash, chunk, bytes, at, shape.chunkBytes(chunk))) {
                throw new IbidException(
                        ErrorCode.STORE_CORRUPT,
                        "The content of the attachment " + id + " is damaged in the chunk at byte " + (offset + at));
            }
        }
        return bytes;
    }

    /** Whether a read needs no download from an object store. Blocks for the local disk only. */
    boolean isLocal() {
        return !head.isFile() || blobs.isLocal(id.toString());
    }

    /** For several reads one after the other. Throws like {@link #read(long, int)}. */
    Opened open() {
        return new Opened(head.isFile() ? blobs.open(id.toString()) : null, head.isFile() ? null : table.content(id));
    }

    /** The bytes at hand: in a file or in an array. */
    final class Opened implements AutoCloseable {
        private final Blobs.@Nullable Reading file;
        private final byte @Nullable [] all;

        private Opened(Blobs.@Nullable Reading file, byte @Nullable [] all) {
            if (file == null && all == null) {
                throw lost("gone");
            }
            this.file = file;
            this.all = all;
        }

        /** Fills the array from an index on with the bytes from the offset on. */
        void read(long offset, byte[] into, int at) {
            int wanted = into.length - at;
            int read = 0;
            if (file != null) {
                read = file.read(offset, into, at, wanted);
            } else if (all != null) {
                read = (int) Math.clamp(all.length - offset, 0L, (long) wanted);
                System.arraycopy(all, (int) Math.min(offset, all.length), into, at, read);
            }
            if (read < wanted) {
                throw lost("cut short");
            }
        }

        private IbidException lost(String how) {
            return new IbidException(
                    ErrorCode.STORE_ATTACHMENT_NOT_FOUND, "The content of the attachment " + id + " is " + how);
        }

        @Override
        public void close() {
            if (file != null) {
                file.close();
            }
        }
    }
}
