package io.ibid.peer.sdk;

import static io.ibid.runtime.threshold.SdkThreshold.SLOW_CONTINUATION_NS;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs parts of the application, which mostly take microseconds: less than to wake a thread. So one thread runs them
 * one after another, and as soon as one takes long, another thread continues with the rest; the one that is held up
 * ends when it comes back. A part that blocks for ever delays others by a millisecond, while there are threads to
 * spare. Any thread.
 */
final class Completions {

    private final Executor threads;
    private final Executor soon;
    private final Queue<Runnable> parts = new ArrayDeque<>();
    /** Who takes the parts; null when there are none. */
    private @Nullable Run current;

    private boolean isWatched;

    /** @param threads runs every task even if earlier ones block */
    Completions(Executor threads) {
        this.threads = threads;
        this.soon = CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, threads);
    }

    /** Runs the part soon; it must not throw. */
    void add(Runnable part) {
        Run starting = null;
        boolean watches;
        synchronized (this) {
            parts.add(part);
            if (current == null || current.isHeldUp()) {
                starting = current = new Run();
            }
            watches = watches(starting != null);
        }
        if (watches) {
            soon.execute(this::look);
        }
        if (starting != null) {
            threads.execute(starting);
        }
    }

    /**
     * Holder of the lock. Whether a caller has to look soon, because parts wait behind another one and nobody looks
     * yet.
     */
    private boolean watches(boolean isStarting) {
        boolean begins = !isWatched && parts.size() > (isStarting ? 1 : 0);
        isWatched |= begins;
        return begins;
    }

    /** Takes over from a thread that is held up, if nobody has noticed since. */
    private void look() {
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
            soon.execute(this::look);
        }
        if (next != null) {
            next.run();
        }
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

    /** One thread's. */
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
