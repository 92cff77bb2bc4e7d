package io.ibid.core.attachment.store;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.record.AttachmentId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a complete blob, and checks each chunk of a file against its hash. Any thread may read while it holds a pin.
 */
public final class Blob {
    private final BlobTable table;
    private final Blobs blobs;
    private final AttachmentId id;
    private final BlobTable.Head head;
    private final ChunkLayout layout;
    private final @Nullable DamagedBlobs damaged;

    /** @param damaged null if the database is not running */
    Blob(BlobTable table, Blobs blobs, AttachmentId id, BlobTable.Head head, @Nullable DamagedBlobs damaged) {
        this.table = table;
        this.blobs = blobs;
        this.id = id;
        this.head = head;
        this.layout = new ChunkLayout(head.length());
        this.damaged = damaged;
    }

    public AttachmentId id() {
        return id;
    }

    public long length() {
        return head.length();
    }

    public byte[] root() {
        return head.root();
    }

    /**
     * Returns {@code count} bytes, or fewer at the end of the blob.
     *
     * @throws IbidException {@code store/attachment-not-found} if the bytes are gone, {@code store/corrupt} if they are
     *     damaged, {@code store/backend} if they cannot be read
     */
    public byte[] read(long offset, int count) {
        byte[] bytes = new byte[(int) Math.clamp(head.length() - offset, 0L, (long) count)];
        try (Opened opened = open()) {
            for (int at = 0; at < bytes.length; ) {
                int chunk = (int) ((offset + at) / ChunkLayout.CHUNK_BYTES);
                int skipped = (int) ((offset + at) % ChunkLayout.CHUNK_BYTES);
                int wanted = Math.min(layout.chunkBytes(chunk) - skipped, bytes.length - at);
                if (wanted == layout.chunkBytes(chunk)) {
                    opened.readChunk(chunk, bytes, at);
                } else {
                    byte[] whole = new byte[layout.chunkBytes(chunk)];
                    opened.readChunk(chunk, whole, 0);
                    System.arraycopy(whole, skipped, bytes, at, wanted);
                }
                at += wanted;
            }
        }
        return bytes;
    }

    /** Returns whether a read needs no download from an object store. Blocks only for the local disk. */
    public boolean isLocal() {
        return !head.isFile() || blobs.isLocal(id.toString());
    }

    /** Opens the blob for several reads by one thread. Throws like {@link #read}. */
    public Opened open() {
        if (head.isFile()) {
            return new OpenedFile();
        }
        byte[] all = require(table.content(id)); // the store has checksums
        if (all.length < head.length()) {
            throw lost("cut short");
        }
        return (chunk, into, at) ->
                System.arraycopy(all, (int) ChunkLayout.offset(chunk), into, at, layout.chunkBytes(chunk));
    }

    private <T> T require(@Nullable T part) {
        if (part == null) {
            throw lost("gone");
        }
        return part;
    }

    private IbidException lost(String how) {
        return new IbidException(
                ErrorCode.STORE_ATTACHMENT_NOT_FOUND, "The content of the attachment " + id + " is " + how);
    }

    /** An open blob, whose bytes are in a file or in an array. */
    public interface Opened extends AutoCloseable {
        void readChunk(int chunk, byte[] into, int at);

        @Override
        default void close() {}
    }

    private final class OpenedFile implements Opened {
        private final Consumer<IbidException> onDamage = damaged == null ? damage -> {} : damaged.reporter(id);
        private final Leaves leaves = new Leaves(layout);
        private final TreeHash hash = new TreeHash();
        private final Blobs.Reading file;

        OpenedFile() {
            try {
                file = require(blobs.open(id.toString()));
            } catch (IbidException failure) {
                throw reported(failure);
            }
        }

        @Override
        public void readChunk(int chunk, byte[] into, int at) {
            int page = ChunkLayout.page(chunk);
            if (!leaves.has(page)) {
                leaves.put(page, require(table.leaves(id, page)));
            }
            int length = layout.chunkBytes(chunk);
            try {
                if (file.read(ChunkLayout.offset(chunk), into, at, length) < length) {
                    throw lost("cut short");
                }
                if (!leaves.isChunk(hash, chunk, into, at, length)) {
                    throw new IbidException(
                            ErrorCode.STORE_CORRUPT,
                            "The content of the attachment " + id + " is damaged: the chunk at offset "
                                    + ChunkLayout.offset(chunk) + " does not match its hash");
                }
            } catch (IbidException failure) {
                throw reported(failure);
            }
        }

        /**
         * Reports a failure that means damage. An I/O error or a failed download may be transient, so the next read
         * tries again.
         */
        private IbidException reported(IbidException failure) {
            ErrorCode code = failure.code();
            if ((code == ErrorCode.STORE_CORRUPT || code == ErrorCode.STORE_ATTACHMENT_NOT_FOUND) && isLocal()) {
                onDamage.accept(failure);
            }
            return failure;
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
