package io.ibid.peer.runtime.thread;

import io.ibid.core.env.Offload;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.platform.Uninterruptibly;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the fsyncs of one database, one at a time, either on its own thread or on the writer that has caused the fsync.
 *
 * <p>A writer that releases the write lock is about to wait for the disk anyway. If the core asks for an fsync while
 * that writer has borrowed the loop, the job is left for the writer, which runs it in {@link #help} before it parks.
 * The writer thus leads the group commit, and two thread switches are saved.
 *
 * <p>Every other fsync runs on the executor's thread, which starts with the first of them. No writer takes such a job,
 * because the thread goes from one fsync to the next without sleeping, while a writer would have to wake it again. The
 * core asks for an fsync only after the previous one has finished, so there is at most one job. While the system
 * refuses the thread, the loop runs the fsyncs itself.
 */
public final class FsyncExecutor implements Offload, AutoCloseable {
    private final Loop loop;
    private final AtomicReference<@Nullable Job> job = new AtomicReference<>();
    private final ThreadFactory factory;
    /** Null until the thread has started. Loop only. */
    private @Nullable Thread thread;

    private volatile @Nullable Thread helper;
    private volatile boolean closed;

    /** Set when {@link #close} returns. The core then fails the writes of an fsync that a writer is still running. */
    private volatile boolean hasEnded;

    /** An fsync, and the writer that is to run it, if any. */
    private record Job(Runnable work, @Nullable Thread runner) {}

    public FsyncExecutor(String name, Loop loop) {
        this.loop = loop;
        this.factory = Threads.daemons(name);
    }

    @Override
    public void run(Runnable work, Consumer<@Nullable Throwable> done) {
        Host.current().onSyncWork();
        Runnable next = () -> {
            Throwable failure = null;
            try {
                work.run();
            } catch (Throwable e) { // handed to the core, which makes the database read-only
                failure = e;
            }
            report(done, failure);
        };
        Thread current = Thread.currentThread();
        Thread runner = helper == current ? current : null;
        if (!job.compareAndSet(null, new Job(next, runner))) {
            throw new AssertionError("an fsync was asked for while another one waits");
        }
        if (runner == null) {
            wake();
        }
    }

    @RetriedOnFullHeap
    private void report(Consumer<@Nullable Throwable> done, @Nullable Throwable outcome) {
        loop.runSoon(() -> {
            if (!hasEnded) {
                done.accept(outcome);
            }
        });
    }

    private void wake() {
        if (thread != null) {
            LockSupport.unpark(thread);
            return;
        }
        thread = tryStartThread();
        if (thread == null) {
            runWaiting();
        }
    }

    @RetriedOnFullHeap
    private @Nullable Thread tryStartThread() {
        return Threads.tryStart(factory, this::serve);
    }

    /**
     * Runs {@code settle} on the loop. If it runs on this thread and asks for an fsync, this thread must run that fsync
     * with {@link #help}.
     */
    public void settleAndLead(Runnable settle) {
        Thread me = Thread.currentThread();
        loop.runSoon(() -> {
            helper = Thread.currentThread() == me ? me : null;
            try {
                settle.run();
            } finally {
                helper = null;
            }
        });
    }

    /** Runs the fsync that was left for this thread, if there is one. */
    public boolean help() {
        Job next = job.get();
        return next != null && next.runner == Thread.currentThread() && runWaiting();
    }

    private boolean runWaiting() {
        Job next = job.getAndSet(null);
        if (next == null) {
            return false;
        }
        next.work.run();
        return true;
    }

    private void serve() {
        while (!closed) {
            if (!runWaiting()) {
                LockSupport.park(this);
            }
        }
        runWaiting();
    }

    @Override
    public void close() {
        closed = true;
        Thread started = thread;
        if (started == null) {
            runWaiting();
        } else {
            LockSupport.unpark(started);
            Uninterruptibly.await(started::join);
        }
        hasEnded = true;
    }
}
