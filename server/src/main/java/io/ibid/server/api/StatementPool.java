package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_CLIENT_WATCH_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_QUEUED_STATEMENTS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_RUNNING_STATEMENTS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_SHUTDOWN_CANCEL_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_SHUTDOWN_DRAIN_MS;

import io.ibid.core.threshold.Threshold;
import io.ibid.peer.runtime.thread.StatementThread;
import io.ibid.server.http.Answer;
import io.ibid.server.http.ClientGoneException;
import io.ibid.server.http.ClientWatch;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * The platform threads that run statements. Bounded twice: so many run, so many wait, the next one is told to come back. Threads
 * are made as needed and end after a minute without work.
 */
public final class StatementPool implements AutoCloseable {

    private static final long WATCH_EVERY_MS = 100;

    private final ThreadPoolExecutor threads;
    private volatile boolean closing;

    public StatementPool(String name) {
        threads = new ThreadPoolExecutor(
                HTTP_RUNNING_STATEMENTS.intValue(),
                HTTP_RUNNING_STATEMENTS.intValue(),
                60,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(HTTP_QUEUED_STATEMENTS.intValue()),
                StatementThread.factory(name + "-statement-"));
        threads.allowCoreThreadTimeOut(true);
    }

    /** What a task asks to learn that nobody wants its answer any more. */
    public interface Interest {
        boolean isGone();
    }

    /**
     * Runs the task on a thread of the pool and waits for it. A task that has begun is waited for until it ends, as only it knows
     * whether something was written; it is asked to end when the connection breaks.
     *
     * @throws Refusal 503 when there is no capacity, 408 when the deadline passes before the task begins
     * @throws ClientGoneException when the client left
     */
    public Answer run(Function<Interest, Answer> task, Deadline deadline, ClientWatch client)
            throws InterruptedException {
        AtomicBoolean gone = new AtomicBoolean();
        AtomicBoolean begun = new AtomicBoolean();
        FutureTask<Answer> work = new FutureTask<>(() -> {
            begun.set(true);
            return task.apply(() -> gone.get() || closing);
        });
        try {
            threads.execute(work);
            HTTP_RUNNING_STATEMENTS.observe(!threads.getQueue().isEmpty());
            HTTP_QUEUED_STATEMENTS.observe(false);
        } catch (RejectedExecutionException e) {
            HTTP_QUEUED_STATEMENTS.observe(true);
            throw new Failure(503, "http/unavailable", "too many statements are waiting; try again in a moment")
                    .with("Retry-After", "1")
                    .refusal();
        }
        try {
            return await(work, begun, gone, deadline, client);
        } catch (InterruptedException e) { // the server stops, or the connection was idle for too long
            gone.set(true);
            discard(work);
            throw e;
        }
    }

    private Answer await(
            FutureTask<Answer> work, AtomicBoolean begun, AtomicBoolean gone, Deadline deadline, ClientWatch client)
            throws InterruptedException {
        long waitMs = HTTP_CLIENT_WATCH_MS.startTimer();
        while (true) {
            try {
                Answer answer = work.get(waitMs, TimeUnit.MILLISECONDS);
                if (gone.get()) {
                    answer.close();
                    throw new ClientGoneException();
                }
                return answer;
            } catch (TimeoutException e) {
                HTTP_CLIENT_WATCH_MS.expired();
                waitMs = WATCH_EVERY_MS;
                client.begin();
                if (client.isGone()) {
                    gone.set(true);
                }
                if (!begun.get() && (gone.get() || deadline.hasPassed())) {
                    abandon(work, begun, deadline);
                }
            } catch (ExecutionException e) {
                throw new AssertionError("a statement task threw", e.getCause());
            }
        }
    }

    /** Takes a task that has not begun out of the queue. */
    private void abandon(FutureTask<Answer> work, AtomicBoolean begun, Deadline deadline) {
        if (threads.remove(work) && !begun.get()) {
            work.cancel(false);
            throw Failure.timeout(deadline).refusal();
        }
    }

    /** Nobody will take the answer: close it when it comes. */
    private void discard(FutureTask<Answer> work) {
        if (threads.remove(work)) {
            work.cancel(false);
            return;
        }
        Thread.ofVirtual().start(() -> {
            try {
                work.get().close();
            } catch (InterruptedException | ExecutionException e) {
                throw new AssertionError("a statement task threw", e);
            }
        });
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
