package io.ibid.bridge;

import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.platform.Uninterruptibly;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;

/**
 * Detects a lock that will never be released. In a native image, a failed allocation skips the {@code finally} blocks and
 * monitor exits of its method. So once the heap has overflowed, a long wait for a lock stops the library: its calls then
 * fail instead of hanging. Waits are counted in samples, so a process that is suspended trips nothing. Thread-safe.
 */
final class LostLocks {
    /** No healthy thread holds a lock for so many samples. */
    private static final int SAMPLES_MAX = 60;

    private static final Logger LOG = Logs.of(LostLocks.class);

    private final long sampleMs;
    private final Runnable failCalls;
    private final AtomicBoolean isWatching = new AtomicBoolean();

    private volatile boolean hasOverflowed;
    private volatile boolean isStopped;
    private volatile boolean haveCallsFailed;

    /** @param failCalls fails the calls in flight without taking a lock of the library. It may run repeatedly */
    LostLocks(long sampleMs, Runnable failCalls) {
        this.sampleMs = sampleMs;
        this.failCalls = failCalls;
    }

    /** Begins to watch the library's threads. If that needs more memory than there is, {@link #check} tries again. */
    void onOverflow() {
        hasOverflowed = true;
        if (isWatching.compareAndSet(false, true)) {
            try {
                isWatching.set(Threads.tryStart(Threads.daemons("ibid-lock-watch"), this::watch) != null);
            } catch (OutOfMemoryError stillFull) {
                isWatching.set(false);
            }
        }
    }

    /** Begins a call, or throws if the library has stopped. */
    void check() {
        if (isStopped) {
            throw Errors.lostLock();
        }
        if (hasOverflowed) {
            onOverflow();
        }
    }

    /** Whether an application's thread may run the engine's code. Nothing could free it from a lost monitor there. */
    boolean isSafeForCallers() {
        return !hasOverflowed;
    }

    boolean isStopped() {
        return isStopped;
    }

    private void watch() {
        Map<Thread, Integer> blocked = new HashMap<>();
        while (!haveCallsFailed) {
            try {
                blocked = sample(blocked);
            } catch (OutOfMemoryError stillFull) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(sampleMs)); // the next sample tries again
            }
        }
    }

    /** Takes and returns the library's threads that wait for a monitor, each with its number of samples in a row. */
    private Map<Thread, Integer> sample(Map<Thread, Integer> before) {
        Uninterruptibly.await(() -> Thread.sleep(sampleMs));
        Map<Thread, Integer> blocked = new HashMap<>();
        for (Thread thread : liveThreads()) {
            if (thread != null
                    && thread.getState() == Thread.State.BLOCKED
                    && thread.getName().startsWith("ibid-")) {
                blocked.put(thread, before.getOrDefault(thread, 0) + 1);
            }
        }
        if (isStopped || blocked.containsValue(SAMPLES_MAX)) {
            stop();
        }
        return blocked;
    }

    /** The array may end with nulls. */
    private static Thread[] liveThreads() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] threads = new Thread[2 * root.activeCount()];
        root.enumerate(threads);
        return threads;
    }

    /** The log comes last, since the lost lock may be its own. */
    private void stop() {
        isStopped = true;
        failCalls.run();
        haveCallsFailed = true;
        LOG.error("{}", Errors.lostLock().getMessage());
    }

    TimedLock newLock() {
        return new TimedLock();
    }

    /** A reentrant lock for the application's threads, which a monitor would block for ever. It allocates no guard. */
    final class TimedLock implements AutoCloseable {
        private final ReentrantLock lock = new ReentrantLock();

        /** Acquires the lock, which {@link #close} releases. Throws if the lock is lost, or the library has stopped. */
        TimedLock acquire() {
            if (!lock.tryLock()) {
                await();
            }
            if (isStopped) { // a call that began now would miss its failure
                lock.unlock();
                throw Errors.lostLock();
            }
            return this;
        }

        private void await() {
            boolean isInterrupted = false;
            try {
                for (int samples = 0; !isStopped; samples += hasOverflowed ? 1 : 0) {
                    try {
                        if (samples >= SAMPLES_MAX) {
                            stop();
                        } else if (lock.tryLock(sampleMs, TimeUnit.MILLISECONDS)) {
                            return;
                        }
                    } catch (InterruptedException e) {
                        isInterrupted = true;
                    }
                }
                throw Errors.lostLock();
            } finally {
                if (isInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        @Override
        public void close() {
            lock.unlock();
        }
    }
}
