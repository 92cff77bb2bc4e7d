package io.ibid.core.sync.send;

import io.ibid.core.threshold.SyncThreshold;

/**
 * Paces backfills. They may queue only as many bytes as the link sends in some ten milliseconds, so that a live change never waits longer
 * behind them. The limit doubles when the queue drains fast, and halves when it drains slowly. Loop only.
 */
final class Pacer {
    private static final long MIN_LIMIT_BYTES = 16 << 10;

    private final long maxLimitBytes;
    private long limitBytes = 64 << 10;
    private long lastEmptyAtMs;

    Pacer(long maxLimitBytes) {
        this.maxLimitBytes = maxLimitBytes;
    }

    /** Whether a backfill may add to the link's queue. */
    boolean hasRoom(long queuedBytes, long nowMs) {
        if (queuedBytes == 0) {
            lastEmptyAtMs = nowMs;
        }
        return queuedBytes < limitBytes;
    }

    void onDrained(long nowMs) {
        long tookMs = nowMs - lastEmptyAtMs;
        if (!SyncThreshold.LINK_FAST_DRAIN_MS.isExceededBy(tookMs)) {
            limitBytes = Math.min(2 * limitBytes, maxLimitBytes);
        } else if (SyncThreshold.LINK_SLOW_DRAIN_MS.isReachedBy(tookMs)) {
            limitBytes = Math.max(limitBytes / 2, MIN_LIMIT_BYTES);
        }
    }
}
