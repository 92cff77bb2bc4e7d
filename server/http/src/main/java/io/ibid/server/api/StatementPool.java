package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_SHUTDOWN_CANCEL_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_SHUTDOWN_DRAIN_MS;

import io.ibid.core.threshold.Threshold;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The platform threads that run statements. Admission control decides which statements run and which wait, and so
 * bounds the number of threads. Threads are created as needed, and end after a minute without work.
 */
public final class StatementPool implements AutoCloseable {
    /**
     * Set on a thread of the pool while its task is ending. It receives the thread's next task, which saves waking
     * another thread.
     */
    private static final ThreadLocal<@Nullable Queue<Task>> NEXT = new ThreadLocal<>();

    private final ExecutorService threads;
    private volatile boolean closing;

    public StatementPool(String name) {
        threads = Executors.newCachedThreadPool(StatementThread.factory(name + "-statement-"));
    }

    /** A task's view of its request. */
    public interface Interest {
        /** Returns whether the response is no longer wanted. */
        boolean isGone();

        ClientShare share();
    }

    /**
     * Runs the work on a thread of the pool, and waits for it. Once the work has begun, this method waits until it
     * ends, because only the work knows whether something was written. A broken connection cancels it.
     *
     * @throws Rejection 429 or 503 if too many statements are waiting, 408 if the deadline passes before the work
     *     begins, 401 if the credential becomes invalid before the work begins
     * @throws ClientGoneException if the client has disconnected
     */
    public ApiResponse run(Exchange exchange, Deadline deadline, Function<Interest, ApiResponse> work)
            throws InterruptedException {
        Task task = new Task(exchange.share().newWorker(), work);
        task.worker.request(() -> start(task));
        try {
            return await(task, exchange, deadline);
        } catch (InterruptedException e) { // the server stops, or the connection was idle for too long
            task.isAbandoned = true;
            task.worker.withdraw();
            var unused = task.response.thenAccept(ApiResponse::close);
            throw e;
        }
    }

    private void start(Task task) {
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
        }
    }

    private static void runFrom(Task first) {
        Queue<Task> next = new ArrayDeque<>(1);
        for (Task task = first; task != null; task = next.poll()) {
            task.run(next);
        }
    }

    private static ApiResponse await(Task task, Exchange exchange, Deadline deadline) throws InterruptedException {
        ClientWatch client = exchange.client();
        long sinceNs = System.nanoTime();
        while (true) {
            try {
                ApiResponse response = task.response.get(ClientWatch.CHECK_EVERY_MS, TimeUnit.MILLISECONDS);
                if (task.isAbandoned) {
                    response.close();
                    throw new ClientGoneException();
                }
                return response;
            } catch (TimeoutException e) {
                client.beginIfSlow(sinceNs);
                if (client.isGone()) {
                    task.isAbandoned = true;
                }
                boolean isPointless = task.isAbandoned
                        || deadline.hasPassed()
                        || !exchange.principal().isValid();
                if (isPointless && task.worker.withdraw()) {
                    exchange.principal().requireValid();
                    throw Failure.timeout(deadline).rejection();
                }
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Rejection rejection) {
                    throw rejection;
                }
                throw new AssertionError("a statement task threw", e);
            }
        }
    }

    private final class Task implements Interest {
        final ClientShare.Worker worker;
        final CompletableFuture<ApiResponse> response = new CompletableFuture<>();
        volatile boolean isAbandoned;

        private final Function<Interest, ApiResponse> work;

        Task(ClientShare.Worker worker, Function<Interest, ApiResponse> work) {
            this.worker = worker;
            this.work = work;
        }

        /** Runs the work, and frees the worker before the client gets its response and can send the next request. */
        void run(Queue<Task> next) {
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
        }

        /**
         * Frees the worker, and lets this thread take over the task that starts as a result. It must not accept a task
         * earlier, because that task would wait for the current work's fsync.
         */
        private void closeWorker(Queue<Task> next) {
            NEXT.set(next);
            try {
                worker.close();
            } finally {
                NEXT.remove();
            }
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
        return timeoutMs.observe(!threads.awaitTermination(timeoutMs.value(), TimeUnit.MILLISECONDS));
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
