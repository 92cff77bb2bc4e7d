package io.ibid.core.live;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Tracks whether a listener is ready for a notification. A listener has one notification at a time. All changes that
 * happen meanwhile are coalesced into one further notification when it is ready again. Thread-safe and lock-free, so
 * that a listener which becomes ready costs the loop nothing.
 */
final class Delivery {
    private enum State {
        /** The listener is ready for a notification. */
        WAITING,
        /** The listener has been notified, and is not ready again. */
        NOTIFIED,
        /** The listener has been notified and is not ready again, and a newer result exists. */
        STALE
    }

    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);

    /** Records a new result. Returns true if the caller must notify the listener now. */
    boolean offer() {
        while (true) {
            if (state.compareAndSet(State.WAITING, State.NOTIFIED)) {
                return true;
            }
            if (state.compareAndSet(State.NOTIFIED, State.STALE) || state.get() == State.STALE) {
                return false;
            }
        }
    }

    /** Records that the listener is about to fetch the result, so it will see all results offered so far. */
    void begin() {
        state.compareAndSet(State.STALE, State.NOTIFIED);
    }

    /**
     * Records that the listener is ready. Returns true if a newer result exists, so that the caller must notify the
     * listener again now. Has no effect if the listener is already ready.
     */
    boolean ready() {
        while (true) {
            if (state.compareAndSet(State.STALE, State.NOTIFIED)) {
                return true;
            }
            if (state.compareAndSet(State.NOTIFIED, State.WAITING) || state.get() == State.WAITING) {
                return false;
            }
        }
    }

    boolean isWaiting() {
        return state.get() == State.WAITING;
    }
}
