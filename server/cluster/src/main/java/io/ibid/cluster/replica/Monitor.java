package io.ibid.cluster.replica;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.Replication;
import io.ibid.peer.platform.Uninterruptibly;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lock under which the threads of a replica use its {@link Replication}, and on which they wait for the log. No I/O
 * happens under it.
 */
final class Monitor {
    /**
     * How often a waiting thread drives the protocol's timers, which must run even while the reading thread is stuck.
     */
    static final long TICK_MS = 100;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Replication protocol;

    Monitor(Replication protocol) {
        this.protocol = protocol;
    }

    /** Returns the protocol, which must be used only under the lock. */
    Replication protocol() {
        return protocol;
    }

    <T extends @Nullable Object> T get(Supplier<T> query) {
        lock.lock();
        try {
            return query.get();
        } finally {
            lock.unlock();
        }
    }

    void run(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /** Runs an action under the lock, and then wakes the waiting threads. */
    void update(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            changed.signalAll();
            lock.unlock();
        }
    }

    /**
     * Waits until a condition holds or throws. An interrupt is deferred, because it would leave the outcome of a write
     * unknown.
     */
    void awaitUninterruptibly(BooleanSupplier condition) {
        lock.lock();
        try {
            Uninterruptibly.await(() -> {
                while (!condition.getAsBoolean()) {
                    awaitChange();
                }
            });
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until a condition holds or throws.
     *
     * @throws IbidException {@code cluster/unavailable} if the thread is interrupted
     */
    void await(BooleanSupplier condition) {
        lock.lock();
        try {
            while (!condition.getAsBoolean()) {
                awaitChange();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IbidException(ErrorCode.CLUSTER_UNAVAILABLE, "interrupted while waiting for the log", e);
        } finally {
            lock.unlock();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // the callers loop
    private void awaitChange() throws InterruptedException {
        if (!changed.await(TICK_MS, TimeUnit.MILLISECONDS)) {
            protocol.tick();
        }
    }
}
