package io.ibid.runtime.statement;

/** Where a statement gets its memory. A reservation that fails throws an error that names the limit. */
interface MemoryPool {
    /**
     * Reserves working memory, for sorts and the like.
     *
     * @param heldBytes what the statement has reserved so far
     */
    void reserve(long bytes, long heldBytes);

    void release(long bytes);

    long availableBytes();

    /** @param heldBytes what the result has reserved so far */
    void reserveResult(long bytes, long heldBytes);

    void releaseResult(long bytes);
}
