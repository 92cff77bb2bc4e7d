package io.ibid.peer.sdk;

import static io.ibid.runtime.threshold.SdkThreshold.STAGE_THREADS;

import io.ibid.core.error.RetriedOnFullHeap;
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
            start(part);
        }
    }

    @RetriedOnFullHeap
    private void start(Runnable part) {
        threads.execute(() -> runFrom(part));
    }

    private synchronized boolean admit(Runnable part) {
        if (!STAGE_THREADS.isReachedBy(running - extra)) {
            running++;
            return true;
        }
        if (!isWatched) {
            watch();
        }
        waiting.add(part);
        return false;
    }

    private void watch() {
        later.execute(() -> runFrom(takeIfStalled()));
        isWatched = true;
        hasMoved = false;
    }

    @RetriedOnFullHeap
    private @Nullable Runnable takeIfStalled() {
        synchronized (this) {
            boolean isStalled = !hasMoved;
            if (waiting.size() > (isStalled ? 1 : 0)) {
                watch();
            } else {
                isWatched = false;
            }
            Runnable part = isStalled ? waiting.poll() : null;
            if (part != null) {
                running++;
                extra++;
            }
            return part;
        }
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
