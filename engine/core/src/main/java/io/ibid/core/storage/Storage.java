package io.ibid.core.storage;

import io.ibid.core.error.IbidException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An ordered key-value store: atomic batches, snapshot reads, explicit durability.
 *
 * <p>Threads: only the holder of the write lock calls {@link #write}. {@link #sync} may run concurrently with writes
 * and reads, and any thread may take a snapshot. All calls may block and may throw {@link IbidException} with
 * {@code store/backend}.
 *
 * <p>A storage may recover from such a failure, as from a full disk. If it does, the batch of a failed write has had no
 * effect. The batches of a failed sync stay visible, and a later sync returns only once they are durable: it must not
 * rely on repeating the fsync.
 */
public interface Storage extends AutoCloseable {

    /** Returns a view of all writes so far, durable or not. It is cheap, and must be closed. */
    Snapshot snapshot();

    /**
     * Applies the batch atomically, in order. Visible to later snapshots at once, durable after a later {@link #sync}.
     */
    void write(Batch batch);

    /**
     * Starts a write that bypasses the journal.
     *
     * @param bytes the size of its keys and values; {@link Long#MAX_VALUE} if it exceeds the memory of a batch
     * @return null if this storage has no bulk writes, or if {@link #write} serves this size better
     */
    default @Nullable BulkWrite startBulkWrite(long bytes) {
        return null;
    }

    /**
     * Sets whether more bulk writes are about to follow, so that merging their files should wait. Any thread; does not
     * block.
     */
    default void deferMerges(boolean isDeferred) {}

    /** Returns once every batch whose {@link #write} returned before this call is on disk. */
    void sync();

    /**
     * Checks what each {@link #sync} checks, for a storage that is not being written. Any thread but the loop.
     *
     * @throws PermanentStorageException if its files were removed, moved or replaced
     */
    default void verifyFiles() {}

    /**
     * Requests that the removed and overwritten values of keys with these prefixes soon be erased from the storage's
     * files. Waits until the request is durable, so that the next process finishes it after a crash. Any thread but the
     * loop.
     */
    default void erase(List<byte[]> keyPrefixes) {}

    /**
     * Reads every block of the files, also those whose values are dead.
     *
     * @throws IbidException {@code store/corrupt}, naming the first damaged file
     */
    default void verifyBlocks() {}

    /** Sets the listener that is called, on any thread, whenever a read, a write or background work finds damage. */
    default void watchDamage(Consumer<IbidException> listener) {}

    /**
     * Returns a sentence for each place at which opening the storage may have dropped acknowledged writes, such as a
     * torn end of the journal.
     */
    default List<String> doubts() {
        return List.of();
    }

    /** Drops all cached data, because a salvage has changed the underlying storage. Requires the write lock. */
    default void dropCache() {}

    /** Returns the part of a scratch storage into which transactions spill. */
    default Storage forSpill() {
        return this;
    }

    /** Removes all keys without needing space, or returns false. Only a storage that serves spills alone does that. */
    default boolean tryClear() {
        return false;
    }

    /**
     * Estimates the bytes that the data takes on disk, or will take once it is flushed, without logs. Returns 0 for a
     * storage without files. Thread-safe.
     */
    default long sizeBytes() {
        return 0;
    }

    /** Returns how often {@link #sync} has made a log durable since the opening, as the backend itself counts it. */
    long syncs();

    /**
     * Closes the snapshots that others still hold, whose reads then fail with {@code store/closed}. Not every wrapper
     * offers this.
     */
    default void closeSnapshots() {
        throw new UnsupportedOperationException(getClass().getName() + " does not track its snapshots");
    }

    /** Flushes the storage and releases its resources. All snapshots must be closed first. Idempotent. */
    @Override
    void close();
}
