package io.ibid.cluster.objects;

import java.time.Duration;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Decides when a database gets its next checkpoint. Immutable.
 *
 * @param interval the minimum time between two checkpoints
 * @param waitsForGrowth whether a checkpoint also waits until the log has grown by a quarter of the store. That bounds
 *     both the upload for each written byte and a new replica's replay
 */
public record CheckpointSchedule(Duration interval, boolean waitsForGrowth) {
    public static final CheckpointSchedule STANDARD = new CheckpointSchedule(Duration.ofMinutes(10), true);

    /** A database that changes little gets a checkpoint this often, so that its deleted documents leave the log. */
    static final Duration MAX_AGE = Duration.ofDays(7);

    private static final int STORE_BYTES_PER_LOG_BYTE = 4;

    /** Why a checkpoint is due, or that none is. */
    enum Reason {
        NOT_DUE,
        /** An erased blob leaves the log and the older checkpoint only with the second checkpoint after the erasure. */
        ERASURE,
        /** The log is not trimmed until a second checkpoint exists. */
        TOO_FEW,
        INTERVAL,
        AGE,
        GROWTH
    }

    /**
     * What the leader knows of a database's checkpoints.
     *
     * @param count how many checkpoints there are, up to {@link ClusterCheckpoints#KEPT}
     * @param age the age of the newest one
     * @param isOutdated whether a write or very many reads have followed the newest one
     * @param holdsErasedBlob whether a checkpoint or the log may still hold an erased blob
     */
    record Coverage(int count, Duration age, boolean isOutdated, boolean holdsErasedBlob) {}

    /** Returns the schedule that copies a changed database in each interval, however little has changed. */
    public static CheckpointSchedule every(Duration interval) {
        return new CheckpointSchedule(interval, false);
    }

    /**
     * Decides about a database whose interval has passed.
     *
     * @param hasLogGrownBy tests whether the log has that many bytes after the newest checkpoint. It is costly
     */
    Reason decide(Coverage coverage, LongSupplier storeBytes, LongPredicate hasLogGrownBy) {
        if (coverage.holdsErasedBlob()) {
            return Reason.ERASURE;
        }
        if (!coverage.isOutdated()) {
            return Reason.NOT_DUE;
        }
        if (!waitsForGrowth) {
            return Reason.INTERVAL;
        }
        if (coverage.count() < ClusterCheckpoints.KEPT) {
            return Reason.TOO_FEW;
        }
        if (coverage.age().compareTo(MAX_AGE) >= 0) {
            return Reason.AGE;
        }
        return hasLogGrownBy.test(storeBytes.getAsLong() / STORE_BYTES_PER_LOG_BYTE) ? Reason.GROWTH : Reason.NOT_DUE;
    }
}
