package io.ibid.core.sync.send;

import io.ibid.core.threshold.SyncThreshold;

/**
 * How much of backfills may wait on a link: what it sends in some ten milliseconds, so that a change that just happened never waits longer behind
 * them. Loop only.
 */
final class Pacer {
    private static final long BYTES_MIN = 16 << 10;

    private final long bytesMax;
    private long bytes = 64 << 10;
    private long filledAtMs;

    Pacer(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Whether more may be queued behind what waits already. */
    boolean hasRoom(long queuedBytes, long nowMs) {
        if (queuedBytes == 0) {
            filledAtMs = nowMs;
        }
        return queuedBytes < bytes;
    }

    /** Nothing waits any more. */
    void drained(long nowMs) {
        long tookMs = nowMs - filledAtMs;
        if (!SyncThreshold.LINK_FAST_DRAIN_MS.isExceededBy(tookMs)) {
            bytes = Math.min(2 * bytes, bytesMax);
        } else if (SyncThreshold.LINK_SLOW_DRAIN_MS.isReachedBy(tookMs)) {
            bytes = Math.max(bytes / 2, BYTES_MIN);
        }
    }
}
