package io.ibid.core.database;

import io.ibid.core.env.Clock;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.threshold.StoreThreshold;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The write lock, granted first come, first served. The holder decides, applies and writes on whatever thread it runs,
 * and then releases the lock without waiting for the disk.
 *
 * <p>Handing the lock to a sleeping thread costs more than most writes. So the holder may also run the
 * {@linkplain Write#isShared shared} writes queued directly after it, in their order (Hendler, Incze, Shavit and
 * Tzafrir, "Flat combining", 2010). Their number and time are bounded, because the holder's own caller is waiting too.
 *
 * <p>No method blocks. A write enters the queue before it is counted, and the thread that raises the count from 0
 * grants the lock to the head of the queue. So a count above 0 means that the queue is not empty. A combined write is
 * subtracted from the count when its holder releases the lock. That may happen before the write was counted, and the
 * count is below 0 for that moment.
 */
final class WriteLock {

    /** A request for the lock. */
    static final class Claim {
        private final Write write;
        private final long sinceMs;
        /** When {@link TransactionWatch} last logged that this claim waits; 0: never. Loop only. */
        long loggedWaitingMs;
        /** When {@link TransactionWatch} last logged that this claim holds the lock; 0: never. Loop only. */
        long loggedHoldingMs;

        private Claim(Write write, long sinceMs) {
            this.write = write;
            this.sinceMs = sinceMs;
        }

        /** See {@link Write#expire}. Loop only. */
        boolean expire(long idleMs) {
            return write.expire(idleMs);
        }

        /** Returns the writer's name in the log. */
        String who() {
            return write.who();
        }

        /** Returns when the lock was requested, on the monotonic clock. */
        long sinceMs() {
            return sinceMs;
        }
    }

    private final Clock clock;
    private final ConcurrentLinkedQueue<Claim> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger counted = new AtomicInteger();
    private volatile @Nullable Claim holder;
    private volatile long heldSinceMs;
    private volatile boolean closed;
    /** How many writes the holder has combined with its own. Lock holder only. */
    private int combined;

    WriteLock(Clock clock) {
        this.clock = clock;
    }

    /**
     * Queues a write. {@link Write#granted} is called now or later, on this thread or another, unless an earlier holder
     * combines the write with its own. Thread-safe.
     */
    void request(Write write) {
        waiting.add(new Claim(write, clock.monotonicMs()));
        if (counted.getAndIncrement() == 0) {
            grant();
        }
    }

    /**
     * Removes the next write for the holder to perform. Returns null if there is none, or if that write must acquire
     * the lock itself. Requires the write lock.
     */
    @RetriedOnFullHeap
    @Nullable
    Write take() {
        Claim next = waiting.peek();
        if (next == null
                || !next.write.isShared()
                || StoreThreshold.COMBINED_WRITES.isReachedBy(combined)
                || StoreThreshold.COMBINED_WRITES_MS.isExceededBy(clock.monotonicMs() - heldSinceMs)
                || !waiting.remove(next)) {
            return null;
        }
        combined++;
        return next.write;
    }

    /** Releases the lock, and grants it to the head of the queue. Only the holder may call this. */
    void release() {
        if (holder == null) {
            throw new AssertionError("the write lock was released while nobody held it");
        }
        holder = null;
        if (counted.addAndGet(-1 - combined) > 0) {
            grant();
        }
    }

    private void grant() {
        Claim next = pollWaiting();
        if (next != null) {
            combined = 0;
            heldSinceMs = clock.monotonicMs();
            holder = next;
            notifyHolder(next.write);
        } else if (!closed) {
            throw new AssertionError("a write was counted that is not in the queue");
        }
    }

    @RetriedOnFullHeap
    private @Nullable Claim pollWaiting() {
        return waiting.poll();
    }

    @RetriedOnFullHeap
    private static void notifyHolder(Write write) {
        write.granted();
    }

    /** Removes the waiting writes. The lock is never granted again. Thread-safe. */
    void close(Consumer<Write> refused) {
        closed = true;
        for (Claim claim = waiting.poll(); claim != null; claim = waiting.poll()) {
            refused.accept(claim.write);
        }
    }

    // ---- Diagnostics: any thread, and possibly stale

    /** Returns the holder, or null while the lock is free. */
    @Nullable
    Claim holder() {
        return holder;
    }

    /** Returns when the lock was last granted, on the monotonic clock. */
    long heldSinceMs() {
        return heldSinceMs;
    }

    /** Returns the head of the queue; null when it is empty. */
    @Nullable
    Claim next() {
        return waiting.peek();
    }

    int queueLength() {
        return waiting.size();
    }
}
