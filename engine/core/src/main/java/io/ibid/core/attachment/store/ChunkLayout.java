package io.ibid.core.attachment.store;

/**
 * Divides a blob into chunks of 64 KiB, of which the last may be shorter, and their hashes into pages of 1,024.
 *
 * @param length in bytes, from 0 to {@link io.ibid.core.threshold.ChannelThreshold#ATTACHMENT_BYTES}
 */
public record ChunkLayout(long length) {
    public static final int CHUNK_BYTES = 64 << 10;
    public static final int PAGE_LEAVES = 1 << 10;

    public int chunks() {
        return (int) ((length + CHUNK_BYTES - 1) / CHUNK_BYTES);
    }

    public int pages() {
        return (chunks() + PAGE_LEAVES - 1) / PAGE_LEAVES;
    }

    public static long offset(int chunk) {
        return (long) chunk * CHUNK_BYTES;
    }

    public int chunkBytes(int chunk) {
        return (int) Math.min(CHUNK_BYTES, length - offset(chunk));
    }

    public static int page(int chunk) {
        return chunk / PAGE_LEAVES;
    }

    /** Returns the number of hashes on a page. */
    public int leaves(int page) {
        return Math.min(PAGE_LEAVES, chunks() - page * PAGE_LEAVES);
    }
}
