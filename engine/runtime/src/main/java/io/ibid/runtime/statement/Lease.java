package io.ibid.runtime.statement;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * The time for which a transaction may hold the write lock. The lease never expires while a statement of the
 * transaction runs. Between two statements it expires after {@code transaction_idle_timeout_seconds}. Another thread
 * then releases the lock, and the callback gets the error at its next statement or at its end. Any thread.
 */
public final class Lease {
    private static final int EXPIRED = -1;
    private static final int OVER = -2;

    /**
     * The number of running statements, or one of the two constants for an ended lease. The wait for the lock counts as
     * a statement, until {@link #start}.
     */
    private final AtomicInteger running = new AtomicInteger(1);

    private final LongSupplier nanoTime;
    private volatile long idleSinceNs;

    public Lease(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Starts counting the idle time, just before the callback is called. */
    public void start() {
        end();
    }

    /** Records the start of a statement. */
    void begin() {
        int now = running.updateAndGet(count -> count >= 0 ? count + 1 : count);
        if (now == OVER) {
            throw ended();
        }
        if (now < 0) {
            throw expired();
        }
    }

    /** Returns the error for the use of a transaction after its commit or rollback. */
    public static IbidException ended() {
        return new IbidException(
                ErrorCode.QUERY_EXECUTION, "The transaction has ended. Finish its statements inside its callback");
    }

    /** Throws if the lease has expired. */
    void requireAlive() {
        if (running.get() == EXPIRED) {
            throw expired();
        }
    }

    /** Records that a statement has ended, and that its rows have been read. */
    void end() {
        idleSinceNs = nanoTime.getAsLong();
        running.updateAndGet(count -> count > 0 ? count - 1 : count);
    }

    /** Records that the callback has returned, after which the lease cannot expire. Idempotent. */
    public void finish() {
        if (running.getAndUpdate(count -> count == EXPIRED ? EXPIRED : OVER) == EXPIRED) {
            throw expired();
        }
    }

    /**
     * Ends the lease if no statement has run for the given time. Returns true in that case, and the caller must release
     * the lock.
     */
    public boolean expire(long idleMs) {
        return running.get() == 0
                && nanoTime.getAsLong() - idleSinceNs >= idleMs * 1_000_000
                && running.compareAndSet(0, EXPIRED);
    }

    public static IbidException expired() {
        return new IbidException(
                ErrorCode.STORE_TRANSACTION_TIMEOUT,
                "The transaction was rolled back because it was idle for longer than transaction_idle_timeout_seconds");
    }
}
