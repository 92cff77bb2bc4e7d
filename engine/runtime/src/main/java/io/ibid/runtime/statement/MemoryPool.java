package io.ibid.runtime.statement;

/** The source of a statement's memory. A reservation that fails throws an error that names the limit. */
interface MemoryPool {
    /**
     * Reserves working memory, such as that of a sort.
     *
     * @param heldBytes the bytes that the statement has reserved so far
     */
    void reserve(long bytes, long heldBytes);

    /**
     * Works like {@link #reserve}. But if other statements hold the memory, and this one holds none for which they could
     * wait, it may pause briefly and return false.
     */
    default boolean reserveOrPause(long bytes, long heldBytes) {
        reserve(bytes, heldBytes);
        return true;
    }

    void release(long bytes);

    long availableBytes();

    /** @param heldBytes the bytes that the result has reserved so far */
    void reserveResult(long bytes, long heldBytes);

    void releaseResult(long bytes);
}
