package io.ibid.web.engine;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Randomness;
import io.ibid.core.env.Timers;
import io.ibid.core.value.ByteReader;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The task queue, timers, clock and randomness of a worker. Offloaded work is a task too, because there is no second
 * thread. The loop runs in short turns, between which the host delivers messages.
 */
public final class Loop implements Clock, Timers, Offload, Randomness, Executor {
    /** A turn starts no task after this time, and an fsync waits this long at most for further writes. */
    private static final long TURN_MS = 10;

    private static final long NEVER = Long.MAX_VALUE;

    /** The platform's event loop. */
    public interface Host {
        long wallMs();

        long nanoTime();

        /** Fills the array with cryptographically strong random bytes. */
        void fill(byte[] bytes);

        /** Asks for a call of {@link #turn} after the delay, in place of the call that was asked for before. */
        void wakeAfter(long delayMs);
    }

    private final Host host;
    private final Queue<Runnable> ready = new ArrayDeque<>();
    private final Queue<Runnable> fsyncs = new ArrayDeque<>();
    private final TreeSet<Scheduled> timers = new TreeSet<>();
    private Consumer<Throwable> onFailure = failure -> {
        throw new IllegalStateException("A task of the loop failed", failure);
    };
    private long timersCreated;
    private long fsyncDueMs;
    private long wakeAtMs = NEVER;
    private boolean isClosed;

    public Loop(Host host) {
        this.host = host;
    }

    /** Sets the handler for the exceptions of tasks. */
    public void onFailure(Consumer<Throwable> handler) {
        onFailure = handler;
    }

    /** Runs the task later, after those that were posted before it. */
    @Override
    public void execute(Runnable task) {
        if (!isClosed) {
            ready.add(task);
            wakeAt(Long.MIN_VALUE);
        }
    }

    @Override
    public Timer after(long delayMs, Runnable task) {
        if (delayMs <= 0) {
            Scheduled soon = new Scheduled(0, task);
            execute(soon);
            return soon;
        }
        Scheduled timer = new Scheduled(monotonicMs() + Math.min(delayMs, NEVER / 2), task);
        if (!isClosed) {
            timers.add(timer);
            wakeAt(timer.dueMs);
        }
        return timer;
    }

    @Override
    public void run(Runnable work, Consumer<@Nullable Throwable> done) {
        execute(() -> done.accept(failureOf(work)));
    }

    /**
     * Returns the executor for fsyncs. It runs one when a turn finds no other task, so that the writes whose messages
     * are queued share it.
     *
     * @param check starts before each fsync, so that the two overlap. It must call back before the outcome is reported
     */
    public Offload fsyncs(Consumer<Runnable> check) {
        return (work, done) -> execute(() -> {
            if (fsyncs.isEmpty()) {
                fsyncDueMs = monotonicMs() + TURN_MS;
            }
            fsyncs.add(() -> {
                @Nullable Throwable[] failure = new Throwable[1];
                check.accept(() -> execute(() -> done.accept(failure[0])));
                failure[0] = failureOf(work);
            });
        });
    }

    /** Runs the tasks that are due. Only the host calls it. */
    public void turn() {
        wakeAtMs = Long.MIN_VALUE;
        try {
            long startMs = monotonicMs();
            enqueueDue(startMs);
            while (!ready.isEmpty() && monotonicMs() - startMs < TURN_MS) {
                Throwable failure = failureOf(ready.remove());
                if (failure != null) {
                    onFailure.accept(failure);
                }
            }
        } finally {
            wakeAtMs = NEVER;
            if (!isIdle()) {
                wakeAt(Long.MIN_VALUE);
            } else if (!timers.isEmpty()) {
                wakeAt(timers.first().dueMs);
            }
        }
    }

    private void enqueueDue(long nowMs) {
        if (!fsyncs.isEmpty() && (ready.isEmpty() || nowMs >= fsyncDueMs)) {
            ready.add(fsyncs.remove());
        }
        while (!timers.isEmpty() && timers.first().dueMs <= nowMs) {
            ready.add(timers.pollFirst());
        }
    }

    /** Returns whether only timers are left. */
    public boolean isIdle() {
        return ready.isEmpty() && fsyncs.isEmpty();
    }

    /** Drops all tasks and timers, and those that are posted later. */
    public void close() {
        isClosed = true;
        ready.clear();
        fsyncs.clear();
        timers.clear();
    }

    private void wakeAt(long dueMs) {
        if (dueMs < wakeAtMs) {
            wakeAtMs = dueMs;
            host.wakeAfter(dueMs == Long.MIN_VALUE ? 0 : Math.max(0, dueMs - monotonicMs()));
        }
    }

    private static @Nullable Throwable failureOf(Runnable work) {
        try {
            work.run();
            return null;
        } catch (Throwable e) {
            return e;
        }
    }

    @Override
    public long wallMs() {
        return host.wallMs();
    }

    @Override
    public long monotonicMs() {
        return host.nanoTime() / 1_000_000;
    }

    @Override
    public long nanoTime() {
        return host.nanoTime();
    }

    @Override
    public void fill(byte[] bytes) {
        host.fill(bytes);
    }

    @Override
    public long below(long bound) {
        byte[] bytes = new byte[Long.BYTES];
        long unbiased = Long.MAX_VALUE - Long.MAX_VALUE % bound;
        long drawn;
        do {
            fill(bytes);
            drawn = new ByteReader(bytes).fixed64() >>> 1;
        } while (drawn >= unbiased);
        return drawn % bound;
    }

    private final class Scheduled implements Timer, Runnable, Comparable<Scheduled> {
        private final long dueMs;
        private final long sequence = timersCreated++;
        private @Nullable Runnable task;

        Scheduled(long dueMs, Runnable task) {
            this.dueMs = dueMs;
            this.task = task;
        }

        @Override
        public void run() {
            if (task != null) {
                task.run();
            }
        }

        @Override
        public void cancel() {
            task = null;
            timers.remove(this);
        }

        @Override
        public int compareTo(Scheduled other) {
            return dueMs != other.dueMs ? Long.compare(dueMs, other.dueMs) : Long.compare(sequence, other.sequence);
        }
    }
}
