package io.ibid.peer.runtime.thread;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Lets threads wait until a commit is published. Any thread. */
public final class CommitWatch {
    private record Waiter(long commitId, CountDownLatch woken) {}

    private final LongSupplier newest;
    private final ConcurrentLinkedQueue<Waiter> waiters = new ConcurrentLinkedQueue<>();

    /** @param newest returns the newest published commit, and throws once the database is closed */
    public CommitWatch(LongSupplier newest) {
        this.newest = newest;
    }

    /** Wakes the threads that wait for this commit or an earlier one. */
    public void published(long commitId) {
        for (Waiter waiter : waiters) {
            if (waiter.commitId <= commitId) {
                waiter.woken.countDown();
            }
        }
    }

    /** Wakes all waiting threads, because no further commit will be published. */
    public void close() {
        published(Long.MAX_VALUE);
    }

    /**
     * Waits until a commit is published.
     *
     * @return false after the timeout
     * @throws IbidException {@code query/execution} if the thread is interrupted, {@code store/closed} if the database
     *     is closed
     */
    public boolean await(long commitId, long timeoutMs) {
        if (newest.getAsLong() >= commitId) {
            return true;
        }
        Waiter waiter = new Waiter(commitId, new CountDownLatch(1));
        waiters.add(waiter);
        try {
            // The commit may have been published just before the waiter was added.
            if (newest.getAsLong() < commitId) {
                waiter.woken.await(timeoutMs, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IbidException(ErrorCode.QUERY_EXECUTION, "Interrupted while waiting for a commit", e);
        } finally {
            waiters.remove(waiter);
        }
        return newest.getAsLong() >= commitId;
    }
}
