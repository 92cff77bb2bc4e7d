package io.ibid.bridge;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.ParseBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The memory that all queues may hold for one purpose. A call that needs more fails alone, whereas a full heap may hit
 * any thread, and stop the database. Thread-safe.
 */
final class Budget {
    private final long limitBytes;
    private final long freeBytes;
    private final Supplier<IbidException> exhausted;
    private final AtomicLong usedBytes = new AtomicLong();

    /** @param freeBytes the part of each charge that is not counted, so that large work cannot fail small calls */
    Budget(long limitBytes, long freeBytes, Supplier<IbidException> exhausted) {
        this.limitBytes = limitBytes;
        this.freeBytes = freeBytes;
        this.exhausted = exhausted;
    }

    Charge newCharge() {
        return new Charge();
    }

    /** The part of the budget that one call holds. A closed charge counts no bytes. */
    final class Charge implements AutoCloseable, ParseBudget.Pool {
        private long countedBytes;
        private boolean isClosed;

        /**
         * Sets the total bytes that the call holds. If the budget is too small for them, this method throws and changes
         * nothing.
         */
        synchronized void set(long bytes) {
            long change = Math.max(0, bytes - freeBytes) - countedBytes;
            if (change == 0 || isClosed) {
                return;
            }
            if (usedBytes.addAndGet(change) > limitBytes && change > 0) {
                usedBytes.addAndGet(-change);
                throw exhausted.get();
            }
            countedBytes += change;
        }

        /** Returns a budget for decoding, whose values count in this charge. */
        ParseBudget forParsing(String subject) {
            return new ParseBudget(subject, limitBytes, freeBytes, this);
        }

        /** Reserves the bytes, or throws. It never returns false, because the budget's own error names the remedy. */
        @Override
        public synchronized boolean tryReserve(long bytes) {
            set(freeBytes + countedBytes + bytes);
            return true;
        }

        @Override
        public synchronized void release(long bytes) {
            set(freeBytes + countedBytes - bytes);
        }

        @Override
        public synchronized void close() {
            set(0);
            isClosed = true;
        }
    }
}
