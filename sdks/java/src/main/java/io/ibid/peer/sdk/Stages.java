package io.ibid.peer.sdk;

import static io.ibid.runtime.threshold.SdkThreshold.IDLE_THREAD_MS;
import static io.ibid.runtime.threshold.SdkThreshold.PIPELINED_WRITES;

import io.ibid.peer.platform.Threads;
import io.ibid.peer.runtime.thread.StatementThread;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs what the API promises as a stage. All work of one database begins in the order in which it was submitted, on one
 * thread, the lane. The stages complete on the {@link StageThreads}, so that what an application hangs on a stage may
 * block, and even wait for the next stage, without holding up the database. Threads end by themselves after some
 * seconds without work, and at close.
 *
 * <p>Writes do not wait for each other's disk: {@link #submitAhead} begins one while those before it become durable,
 * many with one sync. Everything else begins when they have ended, and so sees what they wrote.
 */
public final class Stages implements AutoCloseable {

    private final Supplier<? extends Exception> closedError;
    private final ThreadPoolExecutor lane;
    private final ThreadPoolExecutor pool;
    private final StageThreads callbacks;
    private final Completions completions;
    private final int aheadMax = PIPELINED_WRITES.intValue();
    private final Semaphore ahead = new Semaphore(aheadMax);
    private int pending;
    private boolean closing;

    /**
     * @param name begins the names of the threads
     * @param closedError what work fails with that comes after {@link #refuseNew}
     */
    public Stages(String name, Supplier<? extends Exception> closedError) {
        this.closedError = closedError;
        lane = new ThreadPoolExecutor(
                1,
                1,
                IDLE_THREAD_MS.value(),
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(),
                StatementThread.factory(name + "-statements-"));
        lane.allowCoreThreadTimeOut(true);
        pool = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_THREAD_MS.value(),
                TimeUnit.MILLISECONDS,
                new SynchronousQueue<>(),
                StatementThread.factory(name + "-stage-"),
                // After close there is no pool any more, but whoever waits for a stage is still to be told.
                (task, closed) -> Threads.daemon(name + "-stage-late", task).start());
        callbacks = new StageThreads(pool);
        completions = new Completions(callbacks);
    }

    /** What the application makes of a result. */
    public interface Continuation<T, R> {
        R apply(T result) throws Exception;
    }

    /** Work that holds up the lane only until it says that it has begun. */
    public interface Aside<T> {
        T run(Runnable begun) throws Exception;
    }

    /** Work that continues by itself once it has begun. */
    public interface Ahead<T> {

        /**
         * @param ended to be called once, on any thread, when it does not throw; with null for the one that there is
         *     not
         */
        void begin(BiConsumer<? super @Nullable T, ? super @Nullable Throwable> ended) throws Exception;
    }

    /**
     * Does the work after all work that was submitted before, then continues with the application's part on a thread of
     * its own.
     */
    public <T, R> CompletableFuture<R> submit(Callable<T> work, Continuation<? super T, ? extends R> then) {
        CompletableFuture<R> stage = new CompletableFuture<>();
        if (enter(stage)) {
            lane.execute(() -> {
                awaitAhead();
                run(work, then, stage);
            });
        }
        return stage;
    }

    /** As {@link #submit}, but only begins the work in the lane, and not after the end of other work of this kind. */
    public <T, R> CompletableFuture<R> submitAhead(Ahead<T> work, Continuation<? super T, ? extends R> then) {
        CompletableFuture<R> stage = new CompletableFuture<>();
        if (enter(stage)) {
            lane.execute(() -> {
                if (PIPELINED_WRITES.observe(!ahead.tryAcquire())) {
                    ahead.acquireUninterruptibly();
                }
                try {
                    work.begin((result, failure) -> endAhead(result, failure, then, stage));
                } catch (Throwable e) { // the stage carries it
                    endAhead(null, e, then, stage);
                }
            });
        }
        return stage;
    }

    private <T, R> void endAhead(
            @Nullable T result,
            @Nullable Throwable failure,
            Continuation<? super T, ? extends R> then,
            CompletableFuture<R> stage) {
        completions.add(
                result == null
                        ? () -> stage.completeExceptionally(Objects.requireNonNull(failure))
                        : () -> complete(result, then, stage));
        ahead.release();
        exit();
    }

    /** Lane. Until the writes that were begun have ended. */
    private void awaitAhead() {
        ahead.acquireUninterruptibly(aheadMax);
        ahead.release(aheadMax);
    }

    /**
     * As {@link #submit}, but at once and beside everything else: for work that must not wait for what was submitted
     * before.
     */
    public <T, R> CompletableFuture<R> submitBeside(Callable<T> work, Continuation<? super T, ? extends R> then) {
        CompletableFuture<R> stage = new CompletableFuture<>();
        if (enter(stage)) {
            callbacks.execute(() -> run(work, then, stage));
        }
        return stage;
    }

    /** Does the work in the calling thread; a failure is in the stage too. */
    public <T, R> CompletableFuture<R> submitHere(Callable<T> work, Continuation<? super T, ? extends R> then) {
        CompletableFuture<R> stage = new CompletableFuture<>();
        if (enter(stage)) {
            run(work, then, stage);
        }
        return stage;
    }

    /**
     * Begins work after all work that was submitted before, on a thread of its own; what is submitted later waits until
     * it has begun.
     */
    public <T> CompletableFuture<T> submitAside(Aside<T> work) {
        CompletableFuture<T> stage = new CompletableFuture<>();
        if (enter(stage)) {
            lane.execute(() -> {
                awaitAhead();
                CountDownLatch begun = new CountDownLatch(1);
                callbacks.execute(() -> {
                    try {
                        run(() -> work.run(begun::countDown), result -> result, stage);
                    } finally {
                        begun.countDown();
                    }
                });
                awaitUninterruptibly(begun);
            });
        }
        return stage;
    }

    /** Runs a part of the application on a thread of its own. */
    public void callback(Runnable part) {
        callbacks.execute(part);
    }

    /** Waits until all work is done, or has begun, that was submitted before. */
    public void awaitSubmitted() {
        CountDownLatch reached = new CountDownLatch(1);
        lane.execute(() -> {
            awaitAhead();
            reached.countDown();
        });
        awaitUninterruptibly(reached);
    }

    /** Does long work beside all other work, on a thread of its own. */
    public <T> CompletableFuture<T> beside(Callable<T> work) {
        CompletableFuture<T> stage = new CompletableFuture<>();
        callbacks.execute(() -> {
            try {
                stage.complete(work.call());
            } catch (Throwable e) { // the stage carries it
                stage.completeExceptionally(e);
            }
        });
        return stage;
    }

    private <T, R> void run(Callable<T> work, Continuation<? super T, ? extends R> then, CompletableFuture<R> stage) {
        try {
            T result = work.call();
            completions.add(() -> complete(result, then, stage));
        } catch (Throwable e) { // the stage carries it
            completions.add(() -> stage.completeExceptionally(e));
        } finally {
            exit();
        }
    }

    private static <T, R> void complete(
            T result, Continuation<? super T, ? extends R> then, CompletableFuture<R> stage) {
        try {
            stage.complete(then.apply(result));
        } catch (Throwable e) { // the stage carries it
            stage.completeExceptionally(e);
        }
    }

    private synchronized boolean enter(CompletableFuture<?> stage) {
        if (closing) {
            callbacks.execute(() -> stage.completeExceptionally(closedError.get()));
            return false;
        }
        pending++;
        return true;
    }

    private synchronized void exit() {
        pending--;
        notifyAll();
    }

    /** Work that is submitted from now on fails. */
    public synchronized void refuseNew() {
        closing = true;
    }

    /** Waits until no work is left; false when the time is over before. */
    public synchronized boolean awaitIdle(long timeoutMs) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        boolean interrupted = false;
        while (pending > 0) {
            long leftNs = deadlineNs - System.nanoTime();
            if (leftNs <= 0) {
                break;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return pending == 0;
    }

    /** Ends the threads when they are done with what they have. */
    @Override
    public void close() {
        refuseNew();
        lane.shutdown();
        pool.shutdown();
    }

    /** Waits for the latch; an interrupt of the thread shows when that is over. */
    public static void awaitUninterruptibly(CountDownLatch latch) {
        boolean interrupted = false;
        while (latch.getCount() > 0) {
            try {
                latch.await();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
