package io.ibid.runtime.statement;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * The time for which one transaction has the write lock: as long as a statement of it runs, and between two statements
 * until {@code transaction_idle_timeout_seconds} are over. Then another thread takes the lock away, and the callback
 * hears of it when it next executes something, or at its end. Any thread.
 */
public final class Lease {
    private static final int EXPIRED = -1;
    private static final int OVER = -2;

    /** How many statements run, or one of the above. Waiting for the lock counts as one, until {@link #start}. */
    private final AtomicInteger running = new AtomicInteger(1);

    private final LongSupplier nanoTime;
    private volatile long idleSinceNs;

    public Lease(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** The callback is about to be called: its idle time counts from now. */
    public void start() {
        end();
    }

    /** A statement begins. */
    void begin() {
        int now = running.updateAndGet(count -> count >= 0 ? count + 1 : count);
        if (now == OVER) {
            throw new IbidException(ErrorCode.QUERY_EXECUTION, "The transaction has ended");
        }
        if (now < 0) {
            throw expired();
        }
    }

    /** Throws when the lock was taken away. */
    void requireAlive() {
        if (running.get() == EXPIRED) {
            throw expired();
        }
    }

    /** A statement has ended, the reading of its rows included. */
    void end() {
        idleSinceNs = nanoTime.getAsLong();
        running.updateAndGet(count -> count > 0 ? count - 1 : count);
    }

    /** The callback has returned: the lock stays with its thread from now on. Idempotent. */
    public void finish() {
        if (running.getAndUpdate(count -> count == EXPIRED ? EXPIRED : OVER) == EXPIRED) {
            throw expired();
        }
    }

    /** Ends the lease if nothing has run for so long; true when it did, and the lock is the caller's to release. */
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
