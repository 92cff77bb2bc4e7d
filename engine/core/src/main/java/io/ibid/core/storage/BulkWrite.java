package io.ibid.core.storage;

/**
 * One atomic write that may be larger than memory, and that bypasses the journal: its batches become sorted files,
 * which join the storage together. One thread at a time uses it, and {@link #commit} requires the write lock.
 *
 * <p>On a device, other writes may run until the commit, which takes effect after them. A server holds the write lock
 * throughout, because its archive records one write at a time.
 */
public interface BulkWrite extends AutoCloseable {
    /**
     * Whether {@link #add} accepts this operation. Every bulk write accepts puts and plain removals. It accepts a
     * {@link Batch.RemoveOnce} only if its storage treats that as a plain removal.
     */
    default boolean accepts(Batch.Operation operation) {
        return true;
    }

    /**
     * Adds operations after the earlier ones. No snapshot sees them yet. If this throws, only {@link #close} may
     * follow.
     */
    void add(Batch batch);

    /** Writes out the batches so far, so that the commit has little left to do. Fails as {@link #add} does. */
    default void flush() {}

    /** Applies all batches as one {@link Storage#write}, with the same guarantees. Called at most once. */
    void commit();

    /** Discards the batches unless they were committed. After a crash, opening the storage does. */
    @Override
    void close();
}
