package io.ibid.peer.sdk;

import static io.ibid.runtime.threshold.SdkThreshold.IDLE_THREAD_MS;
import static io.ibid.runtime.threshold.SdkThreshold.PIPELINED_WRITES;

import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.peer.platform.ThreadPool;
import io.ibid.peer.platform.Uninterruptibly;
import io.ibid.peer.runtime.thread.StatementThread;
import io.ibid.runtime.statement.StatementOrder;
import io.ibid.runtime.statement.StatementOrder.Access;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Starts the asynchronous statements of one database in their {@link StatementOrder}, on a single thread. That thread
 * ends after a few idle seconds, and at close. Thread-safe.
 */
public final class StatementQueue {
    /** Guarded by this. */
    private final StatementOrder order = new StatementOrder(Runnable::run, idle -> {});

    private final ThreadPool thread;

    /** Has a permit for each further statement that may start while earlier writes are becoming durable. */
    private final Semaphore pipeline = new Semaphore(PIPELINED_WRITES.intValue());

    StatementQueue(String name) {
        thread = ThreadPool.urgent(StatementThread.factory(name + "-statements-"), 1, IDLE_THREAD_MS.value());
    }

    /** Returns work that starts the given one in its turn. The turn lasts until that work ends. */
    public <T> Work<T> inTurn(Access access, Work<T> work) {
        return inTurnUntil(access, endTurn -> work);
    }

    /** As {@link #inTurn}, but the work gets an action that ends its turn early. */
    public <T> Work<T> inTurnUntil(Access access, Function<Runnable, Work<T>> work) {
        return outcome -> submit(access, finished -> enqueueTurn(work, outcome, finished));
    }

    /** Allocates all that the turn needs, so that a full heap cannot keep it from ending. */
    @RetriedOnFullHeap
    private <T> void enqueueTurn(
            Function<Runnable, Work<T>> work,
            BiConsumer<? super @Nullable T, ? super @Nullable Throwable> outcome,
            Runnable finished) {
        Runnable endTurn = endOfTurn(finished);
        Work<T> turn = work.apply(endTurn);
        BiConsumer<@Nullable T, @Nullable Throwable> ended = (result, failure) -> {
            outcome.accept(result, failure);
            endTurn.run();
        };
        thread.execute(() -> {
            enterPipeline();
            Work.start(turn, ended);
        });
    }

    @RetriedOnFullHeap
    private void enterPipeline() {
        if (PIPELINED_WRITES.observe(!pipeline.tryAcquire())) {
            pipeline.acquireUninterruptibly();
        }
    }

    /** Returns the action that ends the turn, which may run several times and on any thread. */
    private Runnable endOfTurn(Runnable finished) {
        AtomicBoolean hasEnded = new AtomicBoolean();
        return () -> {
            if (hasEnded.compareAndSet(false, true)) {
                pipeline.release();
                synchronized (this) {
                    finished.run();
                }
            }
        };
    }

    /** Waits until the turns of all earlier work have ended. */
    public void awaitEarlier() {
        CountDownLatch reached = new CountDownLatch(1);
        afterEarlier(reached::countDown);
        Uninterruptibly.await(reached::await);
    }

    void close() {
        afterEarlier(thread::retire); // a statement that was submitted meanwhile must still fail its stage
    }

    private void afterEarlier(Runnable action) {
        submit(Access.EXCLUSIVE, finished -> {
            action.run();
            finished.run();
        });
    }

    private synchronized void submit(Access access, StatementOrder.Work work) {
        order.submit(access, work);
    }
}
