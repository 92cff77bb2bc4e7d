package io.ibid.peer.platform;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A thread that starts as soon as the system grants it, and that may be interrupted, unparked and joined before that.
 * Thread-safe.
 */
public final class DaemonThread {
    private final ThreadFactory factory;
    private final Runnable task;
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Null until the task runs. */
    private volatile @Nullable Thread thread;

    private volatile boolean isInterrupted;

    public DaemonThread(String name, Runnable task) {
        this.factory = Threads.daemons(name);
        this.task = task;
    }

    public void start() {
        Threads.start(factory, this::run);
    }

    /** See {@link Threads#startOrThrow}. */
    public void startOrThrow() {
        Threads.startOrThrow(factory.newThread(this::run));
    }

    private void run() {
        thread = Thread.currentThread();
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        try {
            task.run();
        } finally {
            ended.countDown();
        }
    }

    public boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }

    public void interrupt() {
        isInterrupted = true;
        Thread running = thread;
        if (running != null) {
            running.interrupt();
        }
    }

    /** Does nothing before the task runs, so the task must check its condition before it parks. */
    public void unpark() {
        LockSupport.unpark(thread);
    }

    /** Waits for the end of the task, or until the timeout or an interrupt, which it leaves set. */
    public void join(long timeoutMs) {
        try {
            boolean unused = ended.await(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
