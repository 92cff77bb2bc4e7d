package io.ibid.peer.sdk;

import static io.ibid.runtime.threshold.SdkThreshold.STAGE_THREADS;

import io.ibid.core.error.HeapWait;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the threads that run the application's callbacks, and queues further callbacks. A callback may wait for a
 * queued one, so a fixed limit could deadlock. The limit therefore rises by one whenever the queue has made no progress
 * for {@link #STALL_MS}. Thread-safe.
 */
final class StageThreads implements Executor {
    private static final long STALL_MS = 20;

    private final Executor threads;
    private final Executor later;
    private final Queue<Runnable> waiting = new LinkedBlockingQueue<>();
    private int running;

    /** By how much the limit has risen. */
    private int extra;

    private boolean isWatched;
    private boolean hasMoved;

    /** @param threads queues no task while the system grants threads */
    StageThreads(Executor threads) {
        this(threads, CompletableFuture.delayedExecutor(STALL_MS, TimeUnit.MILLISECONDS, threads));
    }

    StageThreads(Executor threads, Executor later) {
        this.threads = threads;
        this.later = later;
    }

    @Override
    public void execute(Runnable part) {
        if (admit(part)) {
            while (true) {
                try {
                    threads.execute(() -> runFrom(part));
                    break;
                } catch (OutOfMemoryError full) {
                    HeapWait.after(full);
                }
            }
        }
    }

    private synchronized boolean admit(Runnable part) {
        if (!STAGE_THREADS.isReachedBy(running - extra)) {
            running++;
            return true;
        }
        waiting.add(part);
        if (!isWatched) {
            watch();
        }
        return false;
    }

    private void watch() {
        isWatched = true;
        hasMoved = false;
        while (true) {
            try {
                later.execute(() -> runFrom(takeIfStalled()));
                break;
            } catch (OutOfMemoryError full) {
                HeapWait.after(full);
            }
        }
    }

    private synchronized @Nullable Runnable takeIfStalled() {
        Runnable part = hasMoved ? null : waiting.poll();
        if (part != null) {
            running++;
            extra++;
        }
        isWatched = false;
        if (!waiting.isEmpty()) {
            watch();
        }
        return part;
    }

    private void runFrom(@Nullable Runnable first) {
        for (Runnable part = first; part != null; part = next()) {
            try {
                part.run();
            } catch (RuntimeException | Error e) {
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
            }
            Thread.interrupted(); // an interrupt is not meant for the next part
        }
    }

    private synchronized @Nullable Runnable next() {
        hasMoved = true;
        if (waiting.isEmpty()) {
            running--;
            if (!STAGE_THREADS.isReachedBy(running)) {
                extra = 0;
            }
        }
        return waiting.poll();
    }
}
