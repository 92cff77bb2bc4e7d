package io.ibid.peer.runtime.thread;

import io.ibid.peer.platform.Uninterruptibly;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Counts the calls in flight, so that closing can wait for them and reject new ones. Any thread. */
public final class InFlight {
    private static final int CLOSED = 1;
    private static final int CALL = 2;

    /** {@link #CALL} for each call, plus {@link #CLOSED} once it is closed. */
    private final AtomicInteger state = new AtomicInteger();

    private final CountDownLatch drained = new CountDownLatch(1);

    /** Begins a call. After {@link #close}, throws the supplied exception instead. */
    public void enter(Supplier<? extends RuntimeException> refusal) {
        if (!tryEnter()) {
            throw refusal.get();
        }
    }

    /** Begins a call, or returns false after {@link #close}. */
    public boolean tryEnter() {
        for (int now = state.get(); (now & CLOSED) == 0; now = state.get()) {
            if (state.compareAndSet(now, now + CALL)) {
                return true;
            }
        }
        return false;
    }

    /** Ends a call that {@link #enter} began. It needs no memory. */
    public void exit() {
        if (state.addAndGet(-CALL) == CLOSED) {
            drained.countDown();
        }
    }

    /**
     * Rejects new calls, and waits for the running ones.
     *
     * @return false if it was already closed
     */
    public boolean close(long timeoutMs) {
        int before = state.getAndUpdate(now -> now | CLOSED);
        if ((before & CLOSED) != 0) {
            return false;
        }
        if (before > 0) {
            long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
            Uninterruptibly.get(() -> drained.await(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS));
        }
        return true;
    }

    public boolean isClosed() {
        return (state.get() & CLOSED) != 0;
    }
}
