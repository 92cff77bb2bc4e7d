package io.ibid.core.sync.receive;

import io.ibid.core.threshold.SyncThreshold;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that all sessions of a database have staged, in memory and in the scratch storage, against
 * {@code staging_bytes_max}. Above half of that limit only one session's backfills continue: if all continued until the
 * quota is full, none could end. Loop only.
 */
final class StagingQuota {
    private final long bytesMax;
    private long bytes;

    /** The session whose backfills continue above half of the limit. */
    private @Nullable Object priority;

    /** When a session last had to end to free the quota, on the monotonic clock. */
    private long gaveWayMs = Long.MIN_VALUE;

    StagingQuota(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void add(long staged) {
        bytes += staged;
    }

    void remove(long discarded) {
        bytes -= discarded;
        if (bytes < 0) {
            throw new AssertionError("staged changes were discarded twice: " + bytes + " bytes are left");
        }
    }

    boolean isFull() {
        return bytes > bytesMax;
    }

    /**
     * Returns whether the session's backfills may continue. The first session that asks above the half gets the
     * priority.
     */
    boolean tryAdmitBackfill(Object session) {
        if (bytes <= bytesMax / 2) {
            return true;
        }
        priority = priority == null ? session : priority;
        return priority.equals(session) && !isFull();
    }

    /**
     * Returns whether a session that has kept the quota full since this time must end. The wait then begins again for
     * all others: the space is freed a moment later, and if they all ended together, none would ever finish its unit.
     */
    boolean mustGiveWay(long sinceMs, long nowMs) {
        boolean isDue = SyncThreshold.STAGING_FULL_MS.isReachedBy(nowMs - Math.max(sinceMs, gaveWayMs));
        gaveWayMs = isDue ? nowMs : gaveWayMs;
        return isDue;
    }

    /** Called when the session has no backfill any more. */
    void releasePriority(Object session) {
        priority = session.equals(priority) ? null : priority;
    }
}
