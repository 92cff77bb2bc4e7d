package io.ibid.peer.runtime.thread;

import static io.ibid.runtime.threshold.SdkThreshold.CLOSE_WORKERS_MS;
import static io.ibid.runtime.threshold.SdkThreshold.IDLE_THREAD_MS;

import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.peer.platform.ThreadPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The bounded pool of platform threads that runs blocking work for the loop. Threads start when they are needed, and
 * end when they are idle.
 *
 * <p>When a worker has written a unit, it borrows the loop to report that, and runs the fsync itself, as a local writer
 * does. Otherwise a change from a remote peer would have to wake two more threads on its way to the observers.
 */
public final class WorkerPool implements Offload, AutoCloseable {
    /** Receives the next work that this thread gives to any pool; see {@link #withhold}. */
    private static final ThreadLocal<Consumer<Runnable>> TAKER = new ThreadLocal<>();

    private final Loop loop;
    private final FsyncExecutor syncs;
    private final ThreadPool threads;

    public WorkerPool(String name, int size, Loop loop, FsyncExecutor syncs) {
        this.loop = loop;
        this.syncs = syncs;
        this.threads = ThreadPool.urgent(StatementThread.factory(name), size, IDLE_THREAD_MS.value());
    }

    /**
     * Runs a task of a borrowed loop, and passes the first work that it gives to a pool to the taker instead. The
     * borrower must run that work once it has returned the loop. A caller that waits for the work anyway thus saves two
     * thread switches.
     */
    public static void withhold(Runnable task, Consumer<Runnable> taker) {
        TAKER.set(taker);
        try {
            task.run();
        } finally {
            TAKER.remove();
        }
    }

    private void execute(Runnable work) {
        Consumer<Runnable> taker = TAKER.get();
        if (taker == null) {
            enqueue(work);
        } else {
            TAKER.remove();
            taker.accept(work);
        }
    }

    @RetriedOnFullHeap
    private void enqueue(Runnable work) {
        threads.execute(work);
    }

    @Override
    public void run(Runnable work, Consumer<@Nullable Throwable> done) {
        run(work, done, () -> {});
    }

    @Override
    public void run(Runnable work, Consumer<@Nullable Throwable> done, Runnable release) {
        if (loop.isOpening()) { // the work must not see a half-built engine either
            loop.execute(() -> run(work, done, release));
            return;
        }
        try {
            execute(() -> {
                Throwable failure = null;
                try {
                    work.run();
                } catch (Throwable e) { // the submitter of the work receives the failure
                    failure = e;
                }
                report(done, failure);
                release.run();
                syncs.help();
            });
        } catch (RejectedExecutionException closing) {
            // A task of the loop that was queued before the close has asked for work after it.
            loop.execute(() -> {
                done.accept(new IbidException(ErrorCode.STORE_CLOSED, "The database is being closed", closing));
                release.run();
            });
        }
    }

    @RetriedOnFullHeap
    private void report(Consumer<@Nullable Throwable> done, @Nullable Throwable outcome) {
        syncs.settleAndLead(() -> done.accept(outcome));
    }

    /** Rejects new work, and waits a limited time for the running work. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            if (CLOSE_WORKERS_MS.observe(!threads.awaitTermination(CLOSE_WORKERS_MS.value()))) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
