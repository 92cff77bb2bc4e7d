package io.ibid.peer.runtime.thread;

import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.peer.platform.Uninterruptibly;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** Counts the calls in flight, so that closing can wait for them and reject new ones. Any thread. */
public final class InFlight {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();
    private int calls;
    private boolean closed;

    /** Begins a call. After {@link #close}, throws the supplied exception instead. */
    public void enter(Supplier<? extends RuntimeException> refusal) {
        if (!tryEnter()) {
            throw refusal.get();
        }
    }

    /** Begins a call, or returns false after {@link #close}. */
    public boolean tryEnter() {
        lock.lock();
        try {
            if (closed) {
                return false;
            }
            calls++;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Ends a call that {@link #enter} began. */
    @RetriedOnFullHeap
    public void exit() {
        lock.lock();
        try {
            calls--;
            ended.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Rejects new calls, and waits for the running ones.
     *
     * @return false if it was already closed
     */
    public boolean close(long timeoutMs) {
        lock.lock();
        try {
            if (closed) {
                return false;
            }
            closed = true;
            long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
            Uninterruptibly.await(() -> {
                long leftNs = deadlineNs - System.nanoTime();
                while (calls > 0 && leftNs > 0) {
                    leftNs = ended.awaitNanos(leftNs);
                }
            });
            return true;
        } finally {
            lock.unlock();
        }
    }

    public boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }
}
