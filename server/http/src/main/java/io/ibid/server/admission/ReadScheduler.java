package io.ibid.server.admission;

import static io.ibid.server.threshold.ServerThreshold.CONTENDED_TIME_SLICE_MS;
import static io.ibid.server.threshold.ServerThreshold.TIME_SLICE_MS;

import io.ibid.runtime.statement.ResourceShare;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Shares the processors among long reads. A read runs freely for one time slice, which is enough for most reads. For
 * each further slice it waits in a {@link FairQueue}, so a database with thirty slow reads gets no more time than a
 * database with one.
 *
 * <p>While several credentials are active, slices are short, and one processor is reserved for short statements, writes
 * and sync. That alone does not keep such work fast, because the operating system often wakes its thread on the busy
 * processor, where it would wait for the rest of a slice. So while other credentials run short statements, a long read
 * also pauses briefly after each <em>burst</em>. Thread-safe.
 */
final class ReadScheduler {
    /** The server counts as contended for this long after statements of two different credentials. */
    private static final long CONTENTION_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A read that has not returned from its slice for this long is considered blocked, and no longer counts as running.
     */
    private static final long BLOCKED_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long BURST_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(20);

    /**
     * The longer pause for a credential with more long reads than processors, which would otherwise never leave a
     * processor idle.
     */
    private static final long CROWDED_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(300);

    /** For this long after a short statement, the long reads of other credentials run in bursts. */
    private static final long BURSTS_AFTER_SHORT_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private record Activity(Client client, long atNs) {
        boolean isOfOtherThan(Client other, long sinceNs) {
            return atNs - sinceNs > 0 && !client.equals(other);
        }
    }

    private final int processors;
    private final StartQueue starts;
    private final FairQueue<Read> waiting = new FairQueue<>();
    private final List<Read> running = new ArrayList<>();

    // These fields need no lock: a race only makes the estimate of contention wrong for a moment.
    private volatile @Nullable Activity lastActivity;
    private volatile @Nullable Activity lastShortStatement;
    private volatile long contendedUntilNs = System.nanoTime();

    ReadScheduler(int processors) {
        this.processors = processors;
        this.starts = new StartQueue(Math.max(1, processors - 1));
    }

    /** Waits in the {@link StartQueue} if the server is contended. */
    Lease awaitStart(Client client) throws InterruptedException {
        return isContendedWith(client) ? starts.await(client) : () -> {};
    }

    /** Returns whether the server is contended, now that this client is active. */
    boolean isContendedWith(Client client) {
        return isContended(onActivity(client));
    }

    void onWrite(Client client) {
        lastShortStatement = new Activity(client, onActivity(client));
    }

    ResourceShare.Permit beginRead(Client client) {
        return new Read(client, onActivity(client));
    }

    /** Begins work that is known to be long, and therefore gets no free slice. */
    ResourceShare.Permit beginLongRead(Client client) {
        Read read = new Read(client, System.nanoTime());
        read.yieldProcessor();
        return read;
    }

    /** Records a client's activity, and returns the current {@link System#nanoTime}. */
    private long onActivity(Client client) {
        long now = System.nanoTime();
        Activity last = lastActivity;
        if (last != null && last.isOfOtherThan(client, now - CONTENTION_NS)) {
            contendedUntilNs = now + CONTENTION_NS;
        }
        lastActivity = new Activity(client, now);
        return now;
    }

    private boolean isContended(long now) {
        return now - contendedUntilNs < 0;
    }

    private void dispatch() {
        long now = System.nanoTime();
        running.removeIf(read -> now - read.grantedNs > BLOCKED_NS);
        int runningMax = isContended(now) ? Math.max(1, processors - 1) : processors;
        while (running.size() < runningMax) {
            Read next = waiting.poll(read -> true);
            if (next == null) {
                return;
            }
            running.add(next);
            next.grantedNs = now;
            next.pauseNs = waiting.hasWaiter(next.client) ? CROWDED_PAUSE_NS : PAUSE_NS;
            next.phase = Phase.GRANTED;
            LockSupport.unpark(next.thread);
        }
    }

    private enum Phase {
        /** The read has seen only a few rows. */
        BEGUN,
        FIRST_SLICE,
        WAITING,
        /** The read has been granted a slice, and its thread has yet to wake up. */
        GRANTED,
        LATER_SLICE,
        ENDED
    }

    private final class Read implements ResourceShare.Permit {
        private final Client client;
        private volatile Phase phase = Phase.BEGUN;
        private long sliceBeganNs;
        private long burstEndsNs;
        private volatile long pauseNs = PAUSE_NS;

        // Guarded by the enclosing instance.
        private @Nullable Thread thread;
        private long grantedNs;

        Read(Client client, long beganNs) {
            this.client = client;
            this.sliceBeganNs = beganNs;
        }

        @Override
        public boolean tryProceed() {
            if (phase == Phase.ENDED) {
                return true;
            }
            if (phase == Phase.BEGUN) {
                beginFirstSlice();
            }
            if (phase == Phase.FIRST_SLICE || phase == Phase.LATER_SLICE) {
                long now = System.nanoTime();
                if (!isSliceOver(now)) {
                    pauseAfterBurst(now);
                    return true;
                }
                yieldProcessor();
            }
            if (phase == Phase.WAITING) {
                LockSupport.parkNanos(this, BLOCKED_NS);
            }
            if (phase == Phase.WAITING) {
                synchronized (ReadScheduler.this) {
                    dispatch();
                }
                return false;
            }
            phase = Phase.LATER_SLICE;
            sliceBeganNs = System.nanoTime();
            burstEndsNs = sliceBeganNs + BURST_NS;
            return true;
        }

        /**
         * Begins the free slice, unless other reads of the credential are waiting. Otherwise a flood of reads of one
         * slice each would occupy all processors.
         */
        private void beginFirstSlice() {
            phase = Phase.FIRST_SLICE;
            if (isContended(sliceBeganNs)) {
                synchronized (ReadScheduler.this) {
                    if (waiting.hasWaiter(client)) {
                        yieldProcessor();
                    }
                }
            }
        }

        /**
         * Pauses if a burst has ended. The next burst is at least as long as the pause overslept, so that a read still
         * advances where timers are coarse.
         */
        private void pauseAfterBurst(long now) {
            if (phase != Phase.LATER_SLICE || now - burstEndsNs < 0) {
                return;
            }
            Activity last = lastShortStatement;
            if (last != null && last.isOfOtherThan(client, now - BURSTS_AFTER_SHORT_NS)) {
                LockSupport.parkNanos(this, pauseNs);
                long pausedNs = System.nanoTime() - now;
                burstEndsNs = now + pausedNs + Math.max(BURST_NS, pausedNs - pauseNs);
                sliceBeganNs += pausedNs;
            }
        }

        private boolean isSliceOver(long now) {
            return (isContended(now) ? CONTENDED_TIME_SLICE_MS : TIME_SLICE_MS)
                    .isReachedBy(TimeUnit.NANOSECONDS.toMillis(now - sliceBeganNs));
        }

        private void yieldProcessor() {
            onActivity(client);
            synchronized (ReadScheduler.this) {
                running.remove(this);
                thread = Thread.currentThread();
                phase = Phase.WAITING;
                waiting.add(client, this);
                dispatch();
            }
        }

        @Override
        public void close() {
            if (phase == Phase.BEGUN || phase == Phase.FIRST_SLICE) {
                lastShortStatement = new Activity(client, sliceBeganNs);
                phase = Phase.ENDED;
                return;
            }
            synchronized (ReadScheduler.this) {
                phase = Phase.ENDED;
                running.remove(this);
                waiting.remove(client, this);
                dispatch();
            }
        }
    }
}
