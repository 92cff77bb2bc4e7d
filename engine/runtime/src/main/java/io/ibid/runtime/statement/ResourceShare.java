package io.ibid.runtime.statement;

import org.jspecify.annotations.Nullable;

/**
 * The part of the processors, the write lock and the memory that one client's statements get. A server's admission
 * control implements it.
 */
public interface ResourceShare {
    /** For a caller that shares the process with nobody. */
    ResourceShare ALL = new ResourceShare() {};

    /** The turn of a read that begins now. */
    default Turn beginRead() {
        return Turn.FREE;
    }

    /** The turn of a write, which queues for the write lock once the turn lets it proceed. */
    default Turn beginWrite() {
        return Turn.FREE;
    }

    /**
     * A single mutation has done its work, and now only waits until it is durable. Called by the holder of the write
     * lock.
     */
    default void onAwaitingDurability() {}

    /** Null if the statements draw directly on the budget of the process. */
    default @Nullable Memory memory() {
        return null;
    }

    /** Whether the client may set {@code dql_total_memory_mb} above the budget that all databases share. */
    default boolean mayRaiseMemory() {
        return true;
    }

    /** Lets one statement or transaction run. Used by one thread at a time. */
    interface Turn extends AutoCloseable {
        Turn FREE = () -> true;

        /**
         * Asked before the work and every few rows. Blocks briefly and returns false while others have their turn, so
         * that the caller can check its deadline and ask again.
         *
         * @throws WriteLockTimeout if the statement must give up the write lock
         */
        boolean tryProceed();

        default void onWriteLockAcquired() {}

        /** Idempotent. */
        @Override
        default void close() {}
    }

    /** The memory of the client's running statements and their results. Any thread. */
    interface Memory {
        /** The most that the client gets while nobody else needs any. */
        long limitBytes();

        /** How much {@link #tryReserve} would grant now. */
        long availableBytes();

        boolean tryReserve(long bytes);

        /** Reserves bytes even beyond the share. */
        void reserve(long bytes);

        void release(long bytes);
    }
}
