package io.ibid.peer.sdk;

import static io.ibid.runtime.threshold.SdkThreshold.SLOW_CONTINUATION_NS;

import io.ibid.core.error.RetriedOnFullHeap;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's continuations. Most take microseconds, which is less than waking a thread, so one thread runs
 * them in sequence. When one takes long, another thread takes over the rest, and the delayed thread ends once its
 * continuation returns. So a continuation that blocks forever delays the others by a millisecond, as long as threads
 * are available. Thread-safe.
 */
final class Completions {

    private final Executor threads;
    private final Executor soon;
    private final Queue<Runnable> parts = new LinkedBlockingQueue<>();
    /** The run that currently takes continuations from the queue; null if there is none. */
    private @Nullable Run current;

    private boolean isWatched;

    /** @param threads runs every task even if earlier ones block */
    Completions(Executor threads) {
        this.threads = threads;
        this.soon = CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, threads);
    }

    /** Runs the continuation soon. It must not throw. If this method throws, the continuation does not run. */
    void add(Runnable part) {
        Run starting = null;
        boolean watches;
        synchronized (this) {
            if (current == null || current.isHeldUp()) {
                starting = new Run();
            }
            parts.add(part);
            current = starting == null ? current : starting;
            watches = watches(starting != null);
        }
        if (watches) {
            checkSoon();
        }
        if (starting != null) {
            start(starting);
        }
    }

    @RetriedOnFullHeap
    private void start(Run run) {
        threads.execute(run);
    }

    /**
     * Returns whether the caller must schedule a check, because continuations wait behind another one and no check is
     * scheduled. Requires the lock.
     */
    private boolean watches(boolean isStarting) {
        boolean begins = !isWatched && parts.size() > (isStarting ? 1 : 0);
        isWatched |= begins;
        return begins;
    }

    /** Takes over from a delayed thread, unless another thread has already done so. */
    private void check() {
        Run next = takeOver();
        if (next != null) {
            next.run();
        }
    }

    @RetriedOnFullHeap
    private @Nullable Run takeOver() {
        Run next = null;
        boolean watches = false;
        synchronized (this) {
            isWatched = false;
            if (current != null && !parts.isEmpty()) {
                if (current.isHeldUp()) {
                    next = current = new Run();
                }
                watches = watches(next != null);
            }
        }
        if (watches) {
            checkSoon();
        }
        return next;
    }

    @RetriedOnFullHeap
    private void checkSoon() {
        soon.execute(this::check);
    }

    private synchronized @Nullable Runnable next(Run asking) {
        if (current != asking) {
            return null;
        }
        Runnable part = parts.poll();
        if (part == null) {
            current = null;
        }
        return part;
    }

    /** The continuations that one thread runs in sequence. */
    private final class Run implements Runnable {
        private volatile long sinceNs = System.nanoTime();

        boolean isHeldUp() {
            return SLOW_CONTINUATION_NS.isExceededBy(System.nanoTime() - sinceNs);
        }

        @Override
        public void run() {
            for (Runnable part = next(this); part != null; part = next(this)) {
                sinceNs = System.nanoTime();
                part.run();
            }
        }
    }
}
