package io.ibid.peer.sdk;

import static io.ibid.runtime.threshold.SdkThreshold.IDLE_THREAD_MS;
import static io.ibid.runtime.threshold.SdkThreshold.PIPELINED_WRITES;

import io.ibid.peer.platform.Threads;
import io.ibid.peer.platform.Uninterruptibly;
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
 * Runs the work behind the API's completion stages. All work of one database begins in the order of its submission, on
 * the single thread of the statement queue. The stages complete on the {@link StageThreads}, so an application's
 * callback may block, and even wait for the next stage, without blocking the database. Threads end after a few idle
 * seconds, and at close.
 *
 * <p>Writes are pipelined: {@link #submitAhead} begins one while earlier ones are still becoming durable, so that one
 * fsync covers many. All other work begins after those writes have ended, and so sees them.
 */
public final class Stages implements AutoCloseable {

    private final Supplier<? extends Exception> closedError;
    private final ThreadPoolExecutor statementThread;
    private final ThreadPoolExecutor pool;
    private final StageThreads callbacks;
    private final Completions completions;
    private final int aheadMax = PIPELINED_WRITES.intValue();
    private final Semaphore ahead = new Semaphore(aheadMax);
    private int pending;
    private boolean closing;

    /**
     * @param name the prefix of the threads' names
     * @param closedError supplies the failure of work that is submitted after {@link #refuseNew}
     */
    public Stages(String name, Supplier<? extends Exception> closedError) {
        this.closedError = closedError;
        statementThread = new ThreadPoolExecutor(
                1,
                1,
                IDLE_THREAD_MS.value(),
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(),
                StatementThread.factory(name + "-statements-"));
        statementThread.allowCoreThreadTimeOut(true);
        pool = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_THREAD_MS.value(),
                TimeUnit.MILLISECONDS,
                new SynchronousQueue<>(),
                StatementThread.factory(name + "-stage-"),
                // The pool rejects tasks after close, but pending stages must still complete.
                (task, closed) -> Threads.daemon(name + "-stage-late", task).start());
        callbacks = new StageThreads(pool);
        completions = new Completions(callbacks);
    }

    /** The application's function that transforms a result. */
    public interface Continuation<T, R> {
        R apply(T result) throws Exception;
    }

    /** A task that blocks the statement queue only until it calls {@code begun}. */
    public interface Aside<T> {
        T run(Runnable begun) throws Exception;
    }

    /** An asynchronous task, which continues on its own once it has begun. */
    public interface Ahead<T> {

        /**
         * @param ended receives the result or the failure, and null for the other argument. Call it once, on any
         *     thread, unless this method throws
         */
        void begin(BiConsumer<? super @Nullable T, ? super @Nullable Throwable> ended) throws Exception;
    }

    /** Runs the work after all earlier work, and then runs the continuation on a callback thread. */
    public <T, R> CompletableFuture<R> submit(Callable<T> work, Continuation<? super T, ? extends R> then) {
        CompletableFuture<R> stage = new CompletableFuture<>();
        if (enter(stage)) {
            statementThread.execute(() -> {
                awaitAhead();
                run(work, then, stage);
            });
        }
        return stage;
    }

    /**
     * Like {@link #submit}, but the statement queue only begins the work, and does not wait for earlier pipelined work
     * to end.
     */
    public <T, R> CompletableFuture<R> submitAhead(Ahead<T> work, Continuation<? super T, ? extends R> then) {
        CompletableFuture<R> stage = new CompletableFuture<>();
        if (enter(stage)) {
            statementThread.execute(() -> {
                if (PIPELINED_WRITES.observe(!ahead.tryAcquire())) {
                    ahead.acquireUninterruptibly();
                }
                try {
                    work.begin((result, failure) -> endAhead(result, failure, then, stage));
                } catch (Throwable e) { // the failure completes the stage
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

    /** Waits until the pipelined writes have ended. Runs on the statement queue. */
    private void awaitAhead() {
        ahead.acquireUninterruptibly(aheadMax);
        ahead.release(aheadMax);
    }

    /** Like {@link #submit}, but bypasses the statement queue. For work that must not wait for earlier work. */
    public <T, R> CompletableFuture<R> submitBeside(Callable<T> work, Continuation<? super T, ? extends R> then) {
        CompletableFuture<R> stage = new CompletableFuture<>();
        if (enter(stage)) {
            callbacks.execute(() -> run(work, then, stage));
        }
        return stage;
    }

    /** Runs the work on the calling thread. A failure is reported through the stage. */
    public <T, R> CompletableFuture<R> submitHere(Callable<T> work, Continuation<? super T, ? extends R> then) {
        CompletableFuture<R> stage = new CompletableFuture<>();
        if (enter(stage)) {
            run(work, then, stage);
        }
        return stage;
    }

    /** Begins the work on a separate thread, after all earlier work. Later work waits only until it has begun. */
    public <T> CompletableFuture<T> submitAside(Aside<T> work) {
        CompletableFuture<T> stage = new CompletableFuture<>();
        if (enter(stage)) {
            statementThread.execute(() -> {
                awaitAhead();
                CountDownLatch begun = new CountDownLatch(1);
                callbacks.execute(() -> {
                    try {
                        run(() -> work.run(begun::countDown), result -> result, stage);
                    } finally {
                        begun.countDown();
                    }
                });
                Uninterruptibly.await(begun::await);
            });
        }
        return stage;
    }

    /** Runs the application's code on a callback thread. */
    public void callback(Runnable part) {
        callbacks.execute(part);
    }

    /** Waits until all earlier work has ended, or in the case of {@link #submitAside} has begun. */
    public void awaitSubmitted() {
        CountDownLatch reached = new CountDownLatch(1);
        statementThread.execute(() -> {
            awaitAhead();
            reached.countDown();
        });
        Uninterruptibly.await(reached::await);
    }

    /** Runs long work on a separate thread, independently of all other work. */
    public <T> CompletableFuture<T> beside(Callable<T> work) {
        CompletableFuture<T> stage = new CompletableFuture<>();
        callbacks.execute(() -> {
            try {
                stage.complete(work.call());
            } catch (Throwable e) { // the failure completes the stage
                stage.completeExceptionally(e);
            }
        });
        return stage;
    }

    private <T, R> void run(Callable<T> work, Continuation<? super T, ? extends R> then, CompletableFuture<R> stage) {
        try {
            T result = work.call();
            completions.add(() -> complete(result, then, stage));
        } catch (Throwable e) { // the failure completes the stage
            completions.add(() -> stage.completeExceptionally(e));
        } finally {
            exit();
        }
    }

    private static <T, R> void complete(
            T result, Continuation<? super T, ? extends R> then, CompletableFuture<R> stage) {
        try {
            stage.complete(then.apply(result));
        } catch (Throwable e) { // the failure completes the stage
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

    /** Makes all work fail that is submitted from now on. */
    public synchronized void refuseNew() {
        closing = true;
    }

    /** Waits until no work is left. Returns false on a timeout. */
    public synchronized boolean awaitIdle(long timeoutMs) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        Uninterruptibly.await(() -> {
            while (pending > 0 && deadlineNs - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
            }
        });
        return pending == 0;
    }

    /** Ends the threads once they have finished their queued work. */
    @Override
    public void close() {
        refuseNew();
        statementThread.shutdown();
        pool.shutdown();
    }
}
