package io.ibid.transfer.client;

import org.jspecify.annotations.Nullable;

/** Tells one running statement to stop. Thread-safe. */
public final class Cancellation {
    private boolean requested;
    private @Nullable Runnable action;

    /** Asks the statement to stop. It fails soon afterwards, unless it has already finished. Idempotent. */
    public void request() {
        Runnable wanted;
        synchronized (this) {
            requested = true;
            wanted = action;
            action = null;
        }
        if (wanted != null) {
            wanted.run();
        }
    }

    public synchronized boolean isRequested() {
        return requested;
    }

    /**
     * Runs the action when cancellation is requested, or immediately if it already was. A later action replaces an
     * earlier one.
     */
    public void whenRequested(Runnable wanted) {
        synchronized (this) {
            if (!requested) {
                action = wanted;
                return;
            }
        }
        wanted.run();
    }
}
