package io.ibid.core.attachment.store;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the bytes of a new blob. It hashes each full chunk and writes it to a file, or keeps it while the blob is
 * small. So it holds at most one chunk or one small blob in memory. The database then stores the finished upload. One
 * thread at a time.
 */
public final class Upload implements AutoCloseable {
    private final Blobs blobs;
    private final TreeHash hash = new TreeHash();
    private final List<byte[]> pages = new ArrayList<>();
    private byte[] page = new byte[0];
    private byte[] pending = new byte[ChunkLayout.CHUNK_BYTES];
    private int pendingBytes;
    private int pageBytes;
    private long length;
    private Blobs.@Nullable Writing file;
    private @Nullable AttachmentId id;
    private byte[] root = new byte[0];

    public Upload(Blobs blobs) {
        this.blobs = blobs;
    }

    /**
     * Adds the next bytes.
     *
     * @throws IbidException {@code store/failed-to-create-attachment} if the blob becomes too long,
     *     {@code store/backend} if the bytes cannot be written
     */
    public void write(byte[] bytes, int offset, int count) {
        if (id != null) {
            throw new AssertionError("the upload " + id + " got bytes after its end");
        }
        if (ChannelThreshold.ATTACHMENT_BYTES.isExceededBy(length + count)) {
            throw new IbidException(
                    ErrorCode.STORE_FAILED_TO_CREATE_ATTACHMENT,
                    "An attachment has at most " + ChannelThreshold.ATTACHMENT_BYTES.value() + " bytes");
        }
        int at = offset;
        int left = count;
        while (left > 0) {
            int capacity = pending.length - pendingBytes;
            if (capacity == 0) {
                grow();
                continue;
            }
            int taken = Math.min(left, Math.min(capacity, chunkLeft()));
            System.arraycopy(bytes, at, pending, pendingBytes, taken);
            pendingBytes += taken;
            length += taken;
            at += taken;
            left -= taken;
            if (length % ChunkLayout.CHUNK_BYTES == 0) {
                chunk(ChunkLayout.CHUNK_BYTES);
            }
        }
    }

    /** Returns the number of bytes that the current chunk still lacks. */
    private int chunkLeft() {
        return ChunkLayout.CHUNK_BYTES - (int) (length % ChunkLayout.CHUNK_BYTES);
    }

    /** Enlarges the full buffer while the blob is small, and otherwise moves the blob to a file. */
    private void grow() {
        if (pending.length < BlobTable.CONTENT_BYTES_MAX) {
            pending = Arrays.copyOf(pending, pending.length * 2);
            return;
        }
        file = blobs.append();
        file.write(pending, 0, pendingBytes);
        pending = new byte[ChunkLayout.CHUNK_BYTES];
        pendingBytes = 0;
    }

    private void chunk(int bytes) {
        if (pageBytes == page.length) {
            page = Arrays.copyOf(
                    page, Math.clamp(page.length * 2L, 8 * TreeHash.BYTES, ChunkLayout.PAGE_LEAVES * TreeHash.BYTES));
        }
        System.arraycopy(hash.leaf(pending, pendingBytes - bytes, bytes), 0, page, pageBytes, TreeHash.BYTES);
        pageBytes += TreeHash.BYTES;
        if (pageBytes == ChunkLayout.PAGE_LEAVES * TreeHash.BYTES) {
            page();
        }
        Blobs.Writing writing = file;
        if (writing != null) {
            writing.write(pending, 0, pendingBytes);
            pendingBytes = 0;
        }
    }

    private void page() {
        pages.add(Arrays.copyOf(page, pageBytes));
        pageBytes = 0;
    }

    /** Ends the blob, and returns its id. */
    public AttachmentId finish() {
        int rest = (int) (length % ChunkLayout.CHUNK_BYTES);
        if (rest > 0) {
            chunk(rest);
        }
        if (pageBytes > 0) {
            page();
        }
        byte[] nodes = new byte[pages.size() * TreeHash.BYTES];
        for (int i = 0; i < pages.size(); i++) {
            System.arraycopy(hash.root(pages.get(i)), 0, nodes, i * TreeHash.BYTES, TreeHash.BYTES);
        }
        root = hash.root(nodes);
        id = AttachmentId.ofContent(root, length);
        return id;
    }

    public AttachmentId id() {
        AttachmentId known = id;
        if (known == null) {
            throw new AssertionError("the content has not ended");
        }
        return known;
    }

    public long length() {
        return length;
    }

    /** Makes the file durable, if there is one. Blocks. */
    public void store() {
        Blobs.Writing writing = file;
        if (writing != null) {
            writing.finish(id().toString());
        }
    }

    /** Returns the blob's rows. */
    public List<SidePut> puts() {
        List<SidePut> puts = new ArrayList<>();
        puts.add(BlobTable.head(id(), new BlobTable.Head(length, root, true)));
        puts.add(BlobTable.present(id(), null));
        for (int i = 0; i < pages.size(); i++) {
            puts.add(BlobTable.leaves(id(), i, pages.get(i)));
        }
        if (file == null) {
            puts.add(BlobTable.content(id(), Arrays.copyOf(pending, pendingBytes)));
        }
        return puts;
    }

    /** Discards the bytes, unless they have become a blob. Idempotent. */
    @Override
    public void close() {
        Blobs.Writing writing = file;
        if (writing != null) {
            writing.close();
        }
    }
}
