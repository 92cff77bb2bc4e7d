package io.ibid.peer.platform;

import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.platform.StaticOf;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Newer methods of threads, executors and futures. See {@link io.ibid.core.platform}. */
public final class ConcurrentBackports {
    private static final @Nullable OptionalMethod SPIN_WAIT = OptionalMethod.find("java.lang.Thread", "onSpinWait");

    private ConcurrentBackports() {}

    @StaticOf(Thread.class)
    public static void onSpinWait() {
        if (SPIN_WAIT != null) {
            SPIN_WAIT.call(null);
        }
    }

    @StaticOf(CompletableFuture.class)
    public static <T> CompletableFuture<T> failedFuture(Throwable failure) {
        CompletableFuture<T> future = new CompletableFuture<>();
        future.completeExceptionally(failure);
        return future;
    }

    @StaticOf(CompletableFuture.class)
    public static Executor delayedExecutor(long delay, TimeUnit unit, Executor executor) {
        return task -> {
            var unused = SharedTimer.schedule(delay, unit, () -> handOver(executor, task));
        };
    }

    @RetriedOnFullHeap
    private static void handOver(Executor executor, Runnable task) {
        executor.execute(task);
    }

    public static <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long timeout, TimeUnit unit) {
        if (!future.isDone()) {
            Future<?> timer = SharedTimer.schedule(timeout, unit, () -> future.complete(value));
            var unused = future.whenComplete((result, failure) -> timer.cancel(false));
        }
        return future;
    }

    public static void close(ExecutorService executor) {
        executor.shutdown();
        boolean wasInterrupted = false;
        while (!executor.isTerminated()) {
            try {
                executor.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                wasInterrupted = true;
                executor.shutdownNow();
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
