package io.ibid.peer.runtime.thread;

import static io.ibid.runtime.threshold.SdkThreshold.BORROWED_LOOP_TASKS;

import io.ibid.core.env.Logs;
import io.ibid.core.env.LoopGuard;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.peer.platform.DaemonThread;
import io.ibid.peer.platform.Headroom;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.Uninterruptibly;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The serial executor that confines the state of one database. Its tasks run one after another, and see each other's
 * writes.
 *
 * <p>The loop has a thread of its own, which starts with {@link #start} or with its first task. But
 * a caller may also borrow an idle loop. {@link #execute} always queues for the thread, while {@link #runSoon} runs the
 * task on the caller if nothing is queued or running. For a lone writer this saves every thread switch between the
 * statement and the disk, which would cost as much as the fsync of a fast disk.
 *
 * <p>{@code pending} counts the tasks that have not ended, and the thread that raises it from 0 owns the loop. A
 * borrower that leaves it above 0 also runs a few tasks that other calls of {@code runSoon} have queued, since waking
 * the thread costs more than most tasks. It then hands the loop over to the thread.
 *
 * <p>The thread that opens a database owns the loop from {@link #beginOpening} to {@link #endOpening}, so no task sees
 * a half-built engine.
 *
 * <p>Without {@link Headroom} no task begins, because a full heap would abort it halfway.
 */
public final class Loop implements Executor, LoopGuard, AutoCloseable {

    private static final Logger LOG = Logs.of(Loop.class);
    private static final int SPINS = 100;

    @SuppressWarnings("UnnecessaryLambda") // it is used when the heap has no memory to link one
    private static final Runnable NOTHING = () -> {};

    /** A task that any thread may run. */
    private record Soon(Runnable task) implements Runnable {
        @Override
        public void run() {
            task.run();
        }
    }

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pending = new AtomicInteger();
    /** The tasks that were counted, but that the queue had no memory for. */
    private final AtomicInteger missing = new AtomicInteger();

    private final DaemonThread thread;
    private final Consumer<Throwable> failed;
    private final CountDownLatch ended = new CountDownLatch(1);
    /** Whether the thread has started. Only the owner of the loop uses this field. */
    private boolean started;

    /** The thread that runs a task or the opening. It sets and clears this field itself, so it needs no fence. */
    private @Nullable Thread holder;

    /** The results that the callers of {@link #call} wait for. */
    private final Set<CompletableFuture<?>> awaited = ConcurrentHashMap.newKeySet();

    private volatile boolean isOpening;
    private volatile boolean granted;
    private volatile boolean closed;

    /** @param failed receives the exception of a task, which means that an invariant is broken */
    public Loop(String name, Consumer<Throwable> failed) {
        Headroom.install();
        this.failed = failed;
        this.thread = new DaemonThread(name, this::serve);
    }

    /**
     * Starts the thread before the first task, so that no later task waits for the system to grant it.
     *
     * @throws io.ibid.core.error.IbidException {@code store/backend} if the system refuses it
     */
    void start() {
        thread.startOrThrow();
        started = true;
    }

    /** Gives a new loop to the calling thread. Tasks are only queued until it ends or abandons the opening. */
    public void beginOpening() {
        if (!pending.compareAndSet(0, 1)) {
            throw new AssertionError("the loop had a task before the opening");
        }
        holder = Thread.currentThread();
        isOpening = true;
    }

    /** Lets the queued tasks run, in their order. */
    public void endOpening() {
        isOpening = false;
        holder = null;
        if (pending.decrementAndGet() > 0) {
            handOver();
        }
    }

    /** Ends the loop without running a task, because the opening has failed. */
    public void abandonOpening() {
        holder = null;
        closed = true;
        thread.unpark();
    }

    boolean isOpening() {
        return isOpening;
    }

    /** After the loop's end, its state belongs to the thread that closes the database. */
    @Override
    public void assertOnLoop() {
        assert holder == Thread.currentThread() || hasEnded()
                : "the thread " + Thread.currentThread().getName() + " has used the state of the loop";
    }

    private boolean hasEnded() {
        return ended.getCount() == 0;
    }

    /**
     * Queues a task, and waits until the future that it receives is completed, by that task or a later one. A task of
     * this loop must not call this method.
     *
     * @param closedError supplies the exception to throw if the loop ends first
     * @throws IbidException if the future fails with one, or the task throws one. Any other failure is the cause of a
     *     {@link CompletionException}
     */
    @SuppressWarnings("CollectionUndefinedEquality") // the futures are compared by identity
    public <T> T call(Consumer<CompletableFuture<T>> task, Supplier<IbidException> closedError) {
        if (holder == Thread.currentThread()) {
            throw new AssertionError("the loop would wait for itself");
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        awaited.add(result);
        try {
            if (hasEnded()) {
                throw closedError.get();
            }
            execute(() -> {
                try {
                    task.accept(result);
                } catch (RuntimeException | Error failure) {
                    result.completeExceptionally(failure);
                    throw failure; // the owner of the loop recovers from it, or stops the database
                }
            });
            return result.join();
        } catch (CancellationException loopEnded) {
            throw closedError.get();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IbidException known ? known : e;
        } finally {
            awaited.remove(result);
        }
    }

    /** Queues the task for the loop's thread. Tasks that arrive after {@link #close} has finished are dropped. */
    @Override
    public void execute(Runnable task) {
        // The task is counted before it is added. So an idle loop has an empty queue, and a borrower cannot overtake
        // its own earlier task.
        boolean isIdle = pending.getAndIncrement() == 0;
        try {
            tasks.add(task);
        } catch (OutOfMemoryError e) {
            missing.incrementAndGet();
            throw e;
        } finally {
            if (isIdle) {
                handOver();
            }
        }
    }

    /**
     * Runs the task on the calling thread if the loop is idle, and otherwise queues it. Android's main thread always
     * queues it. A task of this loop must not call this method.
     */
    public void runSoon(Runnable task) {
        if (Host.current().isMainThread() || !Headroom.isIntact() || !pending.compareAndSet(0, 1)) {
            execute(new Soon(task));
            return;
        }
        run(task);
        for (int borrowed = 0; pending.decrementAndGet() > 0; borrowed++) {
            if (BORROWED_LOOP_TASKS.isReachedBy(borrowed)
                    || !Headroom.isIntact()
                    || !(tasks.peek() instanceof Soon next)) {
                handOver();
                return;
            }
            tasks.remove();
            run(next);
        }
    }

    /** As {@link #runSoon}, for threads that outlive the loop. A task that arrives after {@link #close} is dropped. */
    public void runSoonWhileOpen(Runnable task) {
        runSoon(() -> {
            if (!closed) {
                task.run();
            }
        });
    }

    /** Returns the number of tasks that are queued or running. Any thread. */
    public int backlog() {
        return pending.get();
    }

    private void handOver() {
        granted = true;
        if (started) {
            thread.unpark();
        } else {
            started = true;
            thread.start();
        }
    }

    private void serve() {
        try {
            drainUntilClosed();
        } finally {
            ended.countDown();
            cancelCalls();
        }
    }

    @RetriedOnFullHeap
    private void cancelCalls() {
        awaited.forEach(result -> result.cancel(false));
    }

    private void drainUntilClosed() {
        while (true) {
            while (!granted) {
                if (closed) {
                    return;
                }
                LockSupport.park(this);
            }
            granted = false;
            do {
                Headroom.await();
                run(next());
            } while (pending.decrementAndGet() > 0);
        }
    }

    /** Returns the next task. It has been counted, so it is in the queue or is just being added. */
    private Runnable next() {
        Runnable task = tasks.poll();
        for (int i = 0; task == null; i++) {
            if (missing.get() > 0) {
                missing.decrementAndGet();
                return NOTHING;
            }
            if (i < SPINS) {
                Thread.onSpinWait();
            } else {
                // The thread that adds the task was descheduled after counting it.
                LockSupport.parkNanos(this, 1_000);
            }
            task = tasks.poll();
        }
        return task;
    }

    private void run(Runnable task) {
        holder = Thread.currentThread();
        try {
            task.run();
        } catch (Throwable e) { // the boundary of the loop: nothing above could name it better
            report(e);
        } finally {
            holder = null;
        }
    }

    /** No failure ends the loop, not even one of its owner, because the callers of the queued tasks would wait for ever. */
    private void report(Throwable failure) {
        try {
            notifyOwner(failure);
        } catch (Throwable failedRecovery) {
            try {
                notifyOwner(failedRecovery);
            } catch (Throwable unhandled) {
                logUnhandled(failure, unhandled);
            }
        }
    }

    @RetriedOnFullHeap
    private static void logUnhandled(Throwable failure, Throwable unhandled) {
        LOG.error("A task of the loop has failed, and handling that has thrown {}", unhandled.toString(), failure);
    }

    @RetriedOnFullHeap
    private void notifyOwner(Throwable failure) {
        failed.accept(failure);
    }

    /** Ends the thread once all tasks queued so far have run. Waits for that, unless the loop itself is the caller. */
    @Override
    public void close() {
        execute(() -> {
            closed = true;
            thread.unpark();
        });
        if (!thread.isCurrent()) {
            Uninterruptibly.await(ended::await);
        }
    }
}
