package io.ibid.core.storage;

import io.ibid.core.error.IbidException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An ordered key-value store: atomic batches, snapshot reads, explicit durability.
 *
 * <p>Confinement: {@link #write} by one thread at a time (the holder of the write lock); {@link #sync} may run beside
 * writes and reads; snapshots are taken anywhere. All calls may block and may throw {@link IbidException} with
 * {@code store/backend}.
 *
 * <p>A storage may recover from such a failure, as from a full disk. If it does, the batch of a failed write has had no
 * effect. The batches of a failed sync stay visible, and a later sync returns only once they are durable: it must not
 * rely on repeating the fsync.
 */
public interface Storage extends AutoCloseable {

    /** A view of everything written so far, durable or not. Cheap; must be closed. */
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
     * Tells whether more bulk writes are about to follow, so that merging their files should wait. Any thread; does not
     * block.
     */
    default void deferMerges(boolean isDeferred) {}

    /** Returns once every batch whose {@link #write} returned before this call is on disk. */
    void sync();

    /**
     * Checks what each {@link #sync} checks, for a storage that nobody writes. Any thread but the loop's.
     *
     * @throws PermanentStorageException if its files were removed, moved or replaced
     */
    default void verifyFiles() {}

    /**
     * Makes the removed and overwritten values of keys with these prefixes leave the storage's files soon. Waits until
     * the request is durable, so that the next process finishes it after a crash. Any thread but the loop's.
     */
    default void erase(List<byte[]> keyPrefixes) {}

    /**
     * Reads every block of the files, also those whose values are dead.
     *
     * @throws IbidException {@code store/corrupt}, naming the first damaged file
     */
    default void verifyBlocks() {}

    /** Sets who is told, on any thread, whenever a read, a write or background work meets damage. */
    default void watchDamage(Consumer<IbidException> listener) {}

    /**
     * A sentence for each place at which opening the storage may have dropped acknowledged writes, such as a torn end
     * of the journal.
     */
    default List<String> doubts() {
        return List.of();
    }

    /** Forgets what it has cached, because a salvage has changed the storage below it. Holder of the write lock. */
    default void dropCache() {}

    /** The part of a scratch storage into which transactions spill. */
    default Storage forSpill() {
        return this;
    }

    /** Removes all keys without needing space, or returns false. Only a storage that serves spills alone does that. */
    default boolean tryClear() {
        return false;
    }

    /**
     * Roughly the bytes that the data takes on disk, or will once it is flushed, without logs; 0 for a storage without
     * files. Any thread.
     */
    default long sizeBytes() {
        return 0;
    }

    /** How many times {@link #sync} has made a log durable since open, as the backend itself counts it. */
    long syncs();

    /**
     * Closes the snapshots that others still hold, whose reads then fail with {@code store/closed}. Not every wrapper
     * offers this.
     */
    default void closeSnapshots() {
        throw new UnsupportedOperationException(getClass().getName() + " does not track its snapshots");
    }

    /** Flushes and releases. Snapshots must be closed before. Idempotent. */
    @Override
    void close();
}
