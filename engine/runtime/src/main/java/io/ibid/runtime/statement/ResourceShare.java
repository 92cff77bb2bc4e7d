package io.ibid.runtime.statement;

import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The share of the processors, the write lock and the memory that the statements of one client get. A server's
 * admission control implements it.
 */
public interface ResourceShare {
    /** The share of a caller that has the process to itself. */
    ResourceShare ALL = new ResourceShare() {};

    /** Returns the permit of a read that begins now. */
    default Permit beginRead() {
        return Permit.FREE;
    }

    /** Returns the permit of a write. The write queues for the write lock once the permit lets it proceed. */
    default Permit beginWrite() {
        return Permit.FREE;
    }

    /**
     * Records that a single mutation has done its work, and only waits for its fsync. The holder of the write lock
     * calls it.
     */
    default void onAwaitingDurability() {}

    /** Returns the writes by which a mutation on this state records its request, so that a repetition can be rejected. */
    default List<SidePut> requestRecord(Published state) {
        return List.of();
    }

    /** Returns the client's memory, or null if its statements draw directly on the budget of the process. */
    default @Nullable Memory memory() {
        return null;
    }

    /** Returns whether the client may set {@code dql_total_memory_mb} above the budget that all databases share. */
    default boolean mayRaiseMemory() {
        return true;
    }

    /** A scheduler's permit for one statement or transaction to run. One thread at a time may use it. */
    interface Permit extends AutoCloseable {
        Permit FREE = new Permit() {
            @Override
            public boolean tryProceed() {
                return true;
            }
        };

        /**
         * Returns whether the statement may run now. The statement asks before its work, and after every few rows.
         * While other statements run, this method blocks briefly and returns false, so that the caller can check its
         * deadline and ask again. It throws {@code WriteLockTimeout} if the statement must give up the write lock.
         */
        boolean tryProceed();

        default void onWriteLockAcquired() {}

        /** Idempotent. */
        @Override
        default void close() {}
    }

    /** The memory of the client's running statements and their results. Any thread. */
    interface Memory {
        /** Returns the most memory that the client gets while no other client needs any. */
        long limitBytes();

        /** Returns how much {@link #tryReserve} would grant now. */
        long availableBytes();

        boolean tryReserve(long bytes);

        /** Works like {@link #tryReserve}, for a caller that will try again. It pauses briefly if it fails. */
        boolean reserveOrPause(long bytes);

        /** Reserves bytes even beyond the share. */
        void reserve(long bytes);

        void release(long bytes);
    }
}
