package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_SHUTDOWN_CANCEL_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_SHUTDOWN_DRAIN_MS;

import io.ibid.core.threshold.Threshold;
import io.ibid.peer.runtime.thread.StatementThread;
import io.ibid.server.admission.ClientShare;
import io.ibid.server.http.Answer;
import io.ibid.server.http.ClientGoneException;
import io.ibid.server.http.ClientWatch;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Refusal;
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
 * bounds the threads. They are made as needed and end after a minute without work.
 */
public final class StatementPool implements AutoCloseable {
    /** In a thread of the pool whose task is ending: the task that it runs next, which spares waking another thread. */
    private static final ThreadLocal<@Nullable Queue<Task>> NEXT = new ThreadLocal<>();

    private final ExecutorService threads;
    private volatile boolean closing;

    public StatementPool(String name) {
        threads = Executors.newCachedThreadPool(StatementThread.factory(name + "-statement-"));
    }

    /** What a task asks about its request. */
    public interface Interest {
        /** Whether nobody wants the answer any more. */
        boolean isGone();

        ClientShare share();
    }

    /**
     * Runs the work on a thread of the pool and waits for it. Work that has begun is waited for until it ends, as only
     * it knows whether something was written; it is asked to end when the connection breaks.
     *
     * @throws Refusal 429 or 503 when too many wait, 408 when the deadline passes before the work begins, 401 when the
     *     credential ends before
     * @throws ClientGoneException when the client left
     */
    public Answer run(Exchange exchange, Deadline deadline, Function<Interest, Answer> work)
            throws InterruptedException {
        Task task = new Task(exchange.share().newWorker(), work);
        task.worker.request(() -> start(task));
        try {
            return await(task, exchange, deadline);
        } catch (InterruptedException e) { // the server stops, or the connection was idle for too long
            task.isAbandoned = true;
            task.worker.withdraw();
            var unused = task.answer.thenAccept(Answer::close);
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
            task.answer.completeExceptionally(new Failure(503, "http/unavailable", "the server is stopping")
                    .with("Retry-After", "1")
                    .refusal());
            task.worker.close();
        }
    }

    private static void runFrom(Task first) {
        Queue<Task> next = new ArrayDeque<>(1);
        for (Task task = first; task != null; task = next.poll()) {
            task.run(next);
        }
    }

    private static Answer await(Task task, Exchange exchange, Deadline deadline) throws InterruptedException {
        ClientWatch client = exchange.client();
        long sinceNs = System.nanoTime();
        while (true) {
            try {
                Answer answer = task.answer.get(ClientWatch.CHECK_EVERY_MS, TimeUnit.MILLISECONDS);
                if (task.isAbandoned) {
                    answer.close();
                    throw new ClientGoneException();
                }
                return answer;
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
                    throw Failure.timeout(deadline).refusal();
                }
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Refusal refusal) {
                    throw refusal;
                }
                throw new AssertionError("a statement task threw", e);
            }
        }
    }

    private final class Task implements Interest {
        final ClientShare.Worker worker;
        final CompletableFuture<Answer> answer = new CompletableFuture<>();
        volatile boolean isAbandoned;

        private final Function<Interest, Answer> work;

        Task(ClientShare.Worker worker, Function<Interest, Answer> work) {
            this.worker = worker;
            this.work = work;
        }

        /** The worker is free before the client has its answer, and can send the next request. */
        void run(Queue<Task> next) {
            try {
                Answer result;
                try {
                    worker.onStarted();
                    result = work.apply(this);
                } finally {
                    closeWorker(next);
                }
                answer.complete(result);
            } catch (Throwable e) { // the waiting thread reports it
                answer.completeExceptionally(e);
            }
        }

        /**
         * Only now may this thread be given a task. One that starts while the work still runs would wait for its fsync.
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

    /** Running statements get some time to finish, are then cancelled, and at last interrupted. Takes no new ones. */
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
