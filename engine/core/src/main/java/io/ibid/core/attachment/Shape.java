package io.ibid.core.attachment;

/**
 * Divides a blob into chunks of 64 KiB, of which the last may be shorter, and their hashes into pages of 1,024.
 *
 * @param length in bytes, from 0 to {@link io.ibid.core.threshold.ChannelThreshold#ATTACHMENT_BYTES}
 */
record Shape(long length) {
    static final int CHUNK_BYTES = 64 << 10;
    static final int PAGE_LEAVES = 1 << 10;

    int chunks() {
        return (int) ((length + CHUNK_BYTES - 1) / CHUNK_BYTES);
    }

    int pages() {
        return (chunks() + PAGE_LEAVES - 1) / PAGE_LEAVES;
    }

    static long offset(int chunk) {
        return (long) chunk * CHUNK_BYTES;
    }

    int chunkBytes(int chunk) {
        return (int) Math.min(CHUNK_BYTES, length - offset(chunk));
    }

    static int page(int chunk) {
        return chunk / PAGE_LEAVES;
    }

    /** Returns the number of hashes on a page. */
    int leaves(int page) {
        return Math.min(PAGE_LEAVES, chunks() - page * PAGE_LEAVES);
    }
}
