package io.ibid.core.sync.receive;

import io.ibid.core.env.Clock;
import io.ibid.core.threshold.SyncThreshold;

/**
 * The delay for which senders are asked to stay away after this database failed to store their changes, because its disk is full or
 * broken. All senders wait for the same moment, and the delay doubles until a commit succeeds. Loop only.
 */
final class StorageBackoff {
    private static final long DELAY_MS_MIN = 2_000;

    private final Clock clock;
    private long delayMs = DELAY_MS_MIN;
    private long untilMs = Long.MIN_VALUE;

    StorageBackoff(Clock clock) {
        this.clock = clock;
    }

    /** Records a failure and returns the time until the next attempt. Failures during a running delay do not extend it. */
    long nextDelayMs() {
        long nowMs = clock.monotonicMs();
        if (nowMs >= untilMs) {
            untilMs = nowMs + delayMs;
            delayMs = SyncThreshold.STORAGE_BACKOFF_MS.cap(2 * delayMs);
        }
        return Math.max(1, untilMs - nowMs);
    }

    /** Resets the delay after a successful commit. */
    void reset() {
        delayMs = DELAY_MS_MIN;
    }
}
