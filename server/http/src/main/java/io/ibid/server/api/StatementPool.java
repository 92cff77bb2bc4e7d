package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_SHUTDOWN_CANCEL_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_SHUTDOWN_DRAIN_MS;

import io.ibid.core.threshold.Threshold;
import io.ibid.peer.platform.ThreadPool;
import io.ibid.peer.runtime.statement.WriteDelegate;
import io.ibid.peer.runtime.thread.StatementThread;
import io.ibid.server.admission.ClientShare;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.ClientGoneException;
import io.ibid.server.http.ClientWatch;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import io.ibid.server.routing.Exchange;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The platform threads that run statements. Admission control decides which statements run and which wait, and so
 * bounds the number of threads. Threads are created as needed, and end after a minute without work. A short
 * statement runs <em>inline</em> instead, on the connection's virtual thread: see {@link Placement}.
 */
public final class StatementPool implements AutoCloseable {
    /**
     * Set on a thread of the pool while its task is ending. It receives the thread's next task, which saves waking
     * another thread.
     */
    private static final ThreadLocal<@Nullable Queue<Task>> NEXT = new ThreadLocal<>();

    /**
     * Virtual threads are not preempted, and a read may turn out long or wait for the disk. So inline reads leave one of
     * the carrier threads, which the whole process shares, to the other connections.
     */
    private static final int INLINE_READS_MAX = Integer.getInteger(
                    "jdk.virtualThreadScheduler.parallelism",
                    Runtime.getRuntime().availableProcessors())
            - 1;

    private static final Semaphore INLINE_READS = new Semaphore(INLINE_READS_MAX);
    private static final int INLINE_READ_RETRIES = 2;

    private final ThreadPool threads;
    private final PeriodicChecks checks = new PeriodicChecks();

    /** Each inline task holds one permit, so that {@link #close} can wait for them all. */
    private final Semaphore inlineTasks = new Semaphore(Integer.MAX_VALUE);

    private volatile boolean closing;

    public StatementPool(String name) {
        threads = ThreadPool.urgent(
                StatementThread.factory(name + "-statement-"), Integer.MAX_VALUE, TimeUnit.MINUTES.toMillis(1));
    }

    /** A task's view of its request. */
    public interface Interest {
        /** Returns whether the response is no longer wanted. */
        boolean isGone();

        ClientShare share();

        /** Returns the threads that run the task's writes, or null if the task runs on one of them. */
        @Nullable
        WriteDelegate delegate();
    }

    /**
     * Runs the work once it is admitted, and waits for it. Once the work has begun, this method waits until it
     * ends, because only the work knows whether something was written. A broken connection cancels it.
     *
     * @throws Rejection 429 or 503 if too many statements are waiting, 408 if the deadline passes before the work
     *     begins, 401 if the credential becomes invalid before the work begins
     * @throws ClientGoneException if the client has disconnected
     */
    ApiResponse run(Exchange exchange, Deadline deadline, Placement placement, Function<Interest, ApiResponse> work)
            throws InterruptedException {
        Task task = new Task(exchange.share().newWorker(), exchange.client(), placement, work);
        Runnable check = task::check;
        try {
            checks.add(check);
            task.worker.request(() -> start(task));
            if (task.isInline) {
                runInline(task);
            }
            return await(task, exchange, deadline);
        } catch (InterruptedException e) { // the server stops, or the connection was idle for too long
            task.isAbandoned = true;
            task.worker.withdraw();
            var unused = task.response.thenAccept(ApiResponse::close);
            throw e;
        } finally {
            task.endChecks();
            checks.remove(check);
        }
    }

    /** Reserves what an inline task needs. A task that had to wait for admission runs on the pool. */
    private boolean tryReserveInline(Task task) {
        if (task.placement == Placement.POOL || Thread.currentThread() != task.waiter || !inlineTasks.tryAcquire()) {
            return false;
        }
        if (threads.isShutdown() || (task.placement == Placement.INLINE_READ && !tryBeginInlineRead())) {
            inlineTasks.release();
            return false;
        }
        return true;
    }

    /**
     * The reads that hold the permits usually end within microseconds. So this one lets other connections run and tries
     * again, which costs less than the two handoffs of the pool.
     */
    @SuppressWarnings("ThreadPriorityCheck") // a virtual thread's yield frees its carrier
    private static boolean tryBeginInlineRead() {
        for (int retries = 0; !INLINE_READS.tryAcquire(); retries++) {
            if (INLINE_READS_MAX == 0 || retries == INLINE_READ_RETRIES) {
                return false;
            }
            Thread.yield();
        }
        return true;
    }

    private void runInline(Task task) {
        try {
            task.run(null);
        } finally {
            if (task.placement == Placement.INLINE_READ) {
                INLINE_READS.release();
            }
            inlineTasks.release();
        }
    }

    private void start(Task task) {
        if (tryReserveInline(task)) {
            task.isInline = true;
            return;
        }
        Queue<Task> next = NEXT.get();
        if (next != null && next.isEmpty()) {
            next.add(task);
            return;
        }
        try {
            threads.execute(() -> runFrom(task));
        } catch (RejectedExecutionException e) {
            task.response.completeExceptionally(new Failure(503, "http/unavailable", "the server is stopping")
                    .with("Retry-After", "1")
                    .rejection());
            task.worker.close();
            task.wake();
        }
    }

    private static void runFrom(Task first) {
        Queue<Task> next = new ArrayDeque<>(1);
        for (Task task = first; task != null; task = next.poll()) {
            task.run(next);
        }
    }

    private static ApiResponse await(Task task, Exchange exchange, Deadline deadline) throws InterruptedException {
        while (!task.response.isDone()) {
            LockSupport.park(task);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            boolean isPointless = task.isAbandoned
                    || deadline.hasPassed()
                    || !exchange.principal().isValid();
            if (isPointless && task.worker.withdraw()) {
                exchange.principal().requireValid();
                throw Failure.timeout(deadline).rejection();
            }
        }
        try {
            ApiResponse response = task.response.get();
            if (task.isAbandoned) {
                response.close();
                throw new ClientGoneException();
            }
            return response;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Rejection rejection) {
                throw rejection;
            }
            throw new AssertionError("a statement task threw", e);
        }
    }

    private final class Task implements Interest, WriteDelegate {
        final ClientShare.Worker worker;
        final Placement placement;
        final Thread waiter = Thread.currentThread();
        final CompletableFuture<ApiResponse> response = new CompletableFuture<>();
        volatile boolean isAbandoned;

        /** Only the waiter sets it, and before the task runs. */
        boolean isInline;

        private final ClientWatch client;
        private final Function<Interest, ApiResponse> work;
        private final long sinceNs = System.nanoTime();

        /** Guarded by this. */
        private boolean isChecked = true;

        Task(ClientShare.Worker worker, ClientWatch client, Placement placement, Function<Interest, ApiResponse> work) {
            this.worker = worker;
            this.client = client;
            this.placement = placement;
            this.work = work;
        }

        /**
         * Runs the work, and frees the worker before the client gets its response and can send the next request.
         *
         * @param next receives the thread's next task; null on the connection's thread
         */
        void run(@Nullable Queue<Task> next) {
            try {
                ApiResponse result;
                try {
                    worker.onStarted();
                    result = work.apply(this);
                } finally {
                    closeWorker(next);
                }
                response.complete(result);
            } catch (Throwable e) { // the waiting thread reports it
                response.completeExceptionally(e);
            }
            wake();
        }

        /**
         * Frees the worker, and lets this thread take over the task that starts as a result. It must not accept a task
         * earlier, because that task would wait for the current work's fsync.
         */
        private void closeWorker(@Nullable Queue<Task> next) {
            if (next == null) {
                worker.close();
                return;
            }
            NEXT.set(next);
            try {
                worker.close();
            } finally {
                NEXT.remove();
            }
        }

        void wake() {
            if (Thread.currentThread() != waiter) {
                LockSupport.unpark(waiter);
            }
        }

        /** Looks whether the client has disconnected, and wakes the waiter, whose waits have no timeout. */
        synchronized void check() {
            if (isChecked) {
                client.beginIfSlow(sinceNs);
                if (client.isGone()) {
                    isAbandoned = true;
                }
                wake();
            }
        }

        /** After this, no watch of the client begins, so the response can tell whether the connection must close. */
        synchronized void endChecks() {
            isChecked = false;
        }

        @Override
        public @Nullable WriteDelegate delegate() {
            return isInline ? this : null;
        }

        @Override
        public void execute(Runnable write) {
            threads.execute(write);
        }

        @Override
        public void park() {
            LockSupport.park(this);
        }

        @Override
        public ClientShare share() {
            return worker.share();
        }

        @Override
        public boolean isGone() {
            return isAbandoned || closing;
        }
    }

    private boolean outlasts(Threshold timeoutMs) throws InterruptedException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs.value());
        boolean hasEnded = threads.awaitTermination(timeoutMs.value())
                && inlineTasks.tryAcquire(Integer.MAX_VALUE, endNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (hasEnded) {
            inlineTasks.release(Integer.MAX_VALUE);
        }
        return timeoutMs.observe(!hasEnded);
    }

    /**
     * Stops accepting statements. Running statements get some time to finish, are then cancelled, and finally
     * interrupted.
     */
    @Override
    public void close() {
        threads.shutdown();
        try {
            if (outlasts(HTTP_SHUTDOWN_DRAIN_MS)) {
                closing = true;
                if (outlasts(HTTP_SHUTDOWN_CANCEL_MS)) {
                    threads.shutdownNow();
                }
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
