package io.ibid.core.sync.receive;

import io.ibid.core.sync.subscription.Priority;
import org.jspecify.annotations.Nullable;

/** What {@link BackfillScheduler} has decided for one lane, and the credit that follows from it. Loop only. */
final class LanePriority {
    private static final long WINDOW_BYTES_MIN = 32 << 10;

    /** A lane below the normal priority has a window of its received bytes divided by this number. */
    private static final int WINDOW_DIVISOR = 4;

    private enum State {
        NEW,
        /** The lane has been held back since it opened, so its reconciliation has not begun. */
        WAITING,
        RUNNING,
        /** The lane is held back after it has run. The sender may still use its remaining credit. */
        PAUSED
    }

    private State state = State.NEW;

    /** The most urgent priority of the lane's queries; null while priorities have no effect. */
    private @Nullable Priority priority;

    private long receivedBytes;

    void assign(@Nullable Priority priority, boolean isHeld) {
        this.priority = priority;
        state = !isHeld ? State.RUNNING : state == State.NEW || state == State.WAITING ? State.WAITING : State.PAUSED;
    }

    @Nullable
    Priority priority() {
        return priority;
    }

    boolean isWaiting() {
        return state == State.WAITING;
    }

    boolean isHeld() {
        return state == State.WAITING || state == State.PAUSED;
    }

    void countReceived(long bytes) {
        receivedBytes += bytes;
    }

    /**
     * Returns the largest credit window that the sender may get. Credit cannot be revoked, so a lane that expects to be
     * overtaken starts with a small window.
     */
    long windowBytesMax() {
        if (isHeld()) {
            return 0;
        }
        return priority != null && Priority.NORMAL.isMoreUrgentThan(priority)
                ? Math.max(WINDOW_BYTES_MIN, receivedBytes / WINDOW_DIVISOR)
                : Long.MAX_VALUE;
    }
}
