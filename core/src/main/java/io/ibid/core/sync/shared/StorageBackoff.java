package io.ibid.core.sync.shared;

import io.ibid.core.env.Clock;
import io.ibid.core.threshold.SyncThreshold;

/**
 * How long suppliers are asked to stay away when this database could not keep what they sent, since its disk is full or broken: all of them as
 * long, and longer each time until something was kept. Loop only.
 */
public final class StorageBackoff {
    private static final long WAIT_MS_MIN = 2_000;

    private final Clock clock;
    private long waitMs = WAIT_MS_MIN;
    private long untilMs = Long.MIN_VALUE;

    StorageBackoff(Clock clock) {
        this.clock = clock;
    }

    /** It has happened, to one more of them or again. */
    public long nextWaitMs() {
        long nowMs = clock.monotonicMs();
        if (nowMs >= untilMs) {
            untilMs = nowMs + waitMs;
            waitMs = SyncThreshold.STORAGE_BACKOFF_MS.cap(2 * waitMs);
        }
        return Math.max(1, untilMs - nowMs);
    }

    /** Something was kept. */
    public void isOver() {
        waitMs = WAIT_MS_MIN;
    }
}
