package io.ibid.server.admission;

import static io.ibid.server.threshold.ServerThreshold.CONTENDED_TIME_SLICE_MS;
import static io.ibid.server.threshold.ServerThreshold.TIME_SLICE_MS;

import io.ibid.peer.runtime.statement.ResourceShare;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Shares the processors among long reads. A read runs freely for one time slice, which is enough for most. For each
 * further slice it waits in a {@link FairQueue}, so a database with thirty slow reads gets no more than its neighbour
 * with one.
 *
 * <p>While several credentials are active, slices are short, and one processor is left to short statements, writes and
 * sync. That alone does not keep those fast: the operating system often wakes one of their threads on the busy
 * processor, where it would wait for the rest of a slice. So beside the short statements of other credentials, a long
 * read also pauses briefly after each <em>burst</em>. Thread-safe.
 */
final class ProcessorTurns {
    /** For so long after the statements of two credentials, the server counts as contended. */
    private static final long CONTENTION_NS = TimeUnit.SECONDS.toNanos(1);

    /** A read that has not come back from its slice for so long is blocked, and no longer counts as running. */
    private static final long BLOCKED_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long BURST_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(20);

    /** The pause of a credential that has more long reads than processors, so that they would never leave one idle. */
    private static final long CROWDED_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(300);

    /** For so long after a short statement, the long reads of other credentials run in bursts. */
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

    // A race between these only misjudges the contention for a moment.
    private volatile @Nullable Activity lastActivity;
    private volatile @Nullable Activity lastShortStatement;
    private volatile long contendedUntilNs = System.nanoTime();

    ProcessorTurns(int processors) {
        this.processors = processors;
        this.starts = new StartQueue(Math.max(1, processors - 1));
    }

    /** See {@link StartQueue}. A lone credential does not wait. */
    Lease awaitStart(Client client) throws InterruptedException {
        return isContended(onActivity(client)) ? starts.await(client) : () -> {};
    }

    void onWrite(Client client) {
        lastShortStatement = new Activity(client, onActivity(client));
    }

    ResourceShare.Turn beginRead(Client client) {
        return new Read(client, onActivity(client));
    }

    /** For work that is known to be long, and so gets no free slice. */
    ResourceShare.Turn beginLongRead(Client client) {
        Read read = new Read(client, System.nanoTime());
        read.yieldProcessor();
        return read;
    }

    /** Returns the time. */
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
        /** Has seen only a few rows. */
        BEGUN,
        FIRST_SLICE,
        WAITING,
        /** Its thread has yet to wake up. */
        GRANTED,
        LATER_SLICE,
        ENDED
    }

    private final class Read implements ResourceShare.Turn {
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
                synchronized (ProcessorTurns.this) {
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
         * A credential whose reads wait gets no free slice, or a flood of reads of one slice each would take all
         * processors.
         */
        private void beginFirstSlice() {
            phase = Phase.FIRST_SLICE;
            if (isContended(sliceBeganNs)) {
                synchronized (ProcessorTurns.this) {
                    if (waiting.hasWaiter(client)) {
                        yieldProcessor();
                    }
                }
            }
        }

        /**
         * A burst is no shorter than the oversleeping before it, so that a read still advances where timers are coarse.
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
            synchronized (ProcessorTurns.this) {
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
            synchronized (ProcessorTurns.this) {
                phase = Phase.ENDED;
                running.remove(this);
                waiting.remove(client, this);
                dispatch();
            }
        }
    }
}
