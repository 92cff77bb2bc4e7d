package io.ibid.peer.rocksdb;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Guards a native object against use after it is freed. Any number of callers may be inside the gate, and the thread
 * that shuts it waits until all have left. The object may then be freed, because later callers get an exception.
 *
 * <p>A read-write lock would do the same at ten times the cost: this needs one atomic addition to enter and one to
 * leave. Thread-safe.
 */
final class Gate {

    /** The sign bit of {@link #state}; the other bits count the callers inside. */
    private static final long CLOSED = Long.MIN_VALUE;

    private static final long WAIT_NS = 20_000;

    private final String name;
    private final AtomicLong state = new AtomicLong();

    /** @param name what the gate guards, for messages: "the snapshot" */
    Gate(String name) {
        this.name = name;
    }

    /**
     * Enters the gate, or throws if it is shut. The caller must call {@link #leave} afterwards, even after an
     * exception.
     */
    void enter() {
        if (state.getAndIncrement() < 0) {
            state.getAndDecrement();
            throw new IbidException(ErrorCode.STORE_CLOSED, name + " is closed");
        }
    }

    void leave() {
        state.getAndDecrement();
    }

    /**
     * Rejects all further callers, and waits until those inside have left. Returns false if the gate was already shut.
     */
    boolean close() {
        long before = state.getAndUpdate(inside -> inside | CLOSED);
        if (before < 0) {
            return false;
        }
        while (state.get() != CLOSED) {
            LockSupport.parkNanos(this, WAIT_NS);
        }
        return true;
    }

    /** Undoes {@link #close}. Only the thread that shut the gate may call this. */
    void reopen() {
        state.getAndUpdate(inside -> inside & ~CLOSED);
    }
}
