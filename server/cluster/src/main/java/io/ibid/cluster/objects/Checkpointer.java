package io.ibid.cluster.objects;

import static io.ibid.cluster.objects.store.ObjectThreshold.UNCHANGED_LOG_RECORDS;

import io.ibid.cluster.replica.ConfirmedSnapshot;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.replication.LogPosition;
import io.ibid.core.store.image.Grace;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's housekeeping for one database: when a checkpoint is due, it writes one, prunes the older ones, trims the
 * log and collects attachments. Each step is safe if this server was deposed meanwhile. One run at a time.
 */
final class Checkpointer implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    /**
     * A margin for clock skew between servers. A checkpoint that is dated this long after an erasure certainly lacks
     * the erased blob.
     */
    private static final long CLOCK_MARGIN_MS = 60_000;

    private final String databaseId;
    private final Replica replica;
    private final Checkpoints checkpoints;
    private final SharedAttachments attachments;
    private final Duration interval;
    private final LongConsumer trimBefore;
    private final LongSupplier neededByArchive;

    /** The offset up to which the log is trimmed as soon as the archive allows it; 0 if no trimming waits. */
    private long deferredTrim;

    /** The term for which the fields below are valid. */
    private long term = -1;
    /** The end of the log at the newest checkpoint, or -1. */
    private long coveredOffset;

    private long dueNanos;

    /** The {@link Grace#lastErasureMs} of the newest checkpoint. */
    private long coveredErasureMs;

    /** How many of the kept checkpoints may still hold an erased blob. */
    private int uncleanCheckpoints;

    /**
     * @param trimBefore deletes the log's records below an offset
     * @param neededByArchive returns the first offset that a successor may need to continue the archive
     */
    Checkpointer(
            String databaseId,
            Replica replica,
            Checkpoints checkpoints,
            SharedAttachments attachments,
            Duration interval,
            LongConsumer trimBefore,
            LongSupplier neededByArchive) {
        this.databaseId = databaseId;
        this.replica = replica;
        this.checkpoints = checkpoints;
        this.attachments = attachments;
        this.interval = interval;
        this.trimBefore = trimBefore;
        this.neededByArchive = neededByArchive;
    }

    @Override
    public void run() {
        ReplicaStatus status = replica.status();
        if (status.state() != ReplicaStatus.State.LEADING) {
            return;
        }
        if (status.term() != term) {
            resumeSchedule();
            term = status.term();
        }
        if (System.nanoTime() - dueNanos >= 0 && isNeeded()) {
            SharedAttachments.Releases releases = attachments.releases();
            try (ConfirmedSnapshot state = replica.confirmedSnapshot(SNAPSHOT_TIMEOUT)) {
                if (state.term() != ConfirmedSnapshot.NOT_LEADING) {
                    checkpoint(state, releases);
                    covered(state);
                }
            }
        }
        if (deferredTrim > 0 && neededByArchive.getAsLong() >= deferredTrim) {
            trim(deferredTrim);
        }
    }

    private void trim(long offset) {
        long allowed = Math.min(offset, neededByArchive.getAsLong());
        trimBefore.accept(allowed);
        deferredTrim = allowed < offset ? offset : 0;
    }

    /**
     * Returns whether a new checkpoint is needed. Reads add records to the log too, so growth without writes needs a
     * checkpoint only when it is large. An erased blob leaves the log and the older checkpoint only with the second
     * checkpoint after the erasure.
     */
    private boolean isNeeded() {
        try (ConfirmedSnapshot now = replica.localSnapshot()) {
            return now != null
                    && (LogPosition.of(now.snapshot()).version() >= coveredOffset
                            || uncleanCheckpoints > 0
                            || UNCHANGED_LOG_RECORDS.isReachedBy(now.offset() - coveredOffset));
        }
    }

    private void covered(ConfirmedSnapshot state) {
        long erasureMs = Grace.lastErasureMs(state.snapshot());
        uncleanCheckpoints = Math.max(0, (erasureMs == coveredErasureMs ? uncleanCheckpoints : Checkpoints.KEPT) - 1);
        coveredErasureMs = erasureMs;
        coveredOffset = state.offset();
    }

    /**
     * Continues the previous leader's schedule, so that frequent restarts neither prevent checkpoints nor multiply
     * them.
     */
    private void resumeSchedule() {
        List<CheckpointName> existing = checkpoints.list();
        coveredOffset = -1;
        dueNanos = System.nanoTime();
        if (!existing.isEmpty()) {
            long ageMs = System.currentTimeMillis() - existing.getFirst().createdAtMs();
            coveredOffset = existing.getFirst().offset();
            dueNanos += interval.minusMillis(Math.clamp(ageMs, 0, interval.toMillis()))
                    .toNanos();
        }
        try (ConfirmedSnapshot now = replica.localSnapshot()) {
            coveredErasureMs = now == null ? 0 : Grace.lastErasureMs(now.snapshot());
        }
        long clean = existing.stream()
                .limit(Checkpoints.KEPT)
                .filter(name -> name.createdAtMs() > coveredErasureMs + CLOCK_MARGIN_MS)
                .count();
        uncleanCheckpoints = coveredErasureMs == 0 ? 0 : Checkpoints.KEPT - (int) clean;
    }

    private void checkpoint(ConfirmedSnapshot state, SharedAttachments.Releases releases) {
        long start = System.nanoTime();
        long bytes = checkpoints.write(CheckpointName.create(state.offset()), state.snapshot());
        LOG.info("Wrote a checkpoint of the database {} at offset {}: {} bytes", databaseId, state.offset(), bytes);
        try {
            // A replica that restarts reads its last record again, to detect a log that was replaced.
            checkpoints.prune().ifPresent(needed -> trim(Math.max(0, needed - 1)));
            attachments.collectGarbage(state.snapshot(), state.term(), releases);
        } finally {
            long end = System.nanoTime();
            // However short the interval, a large database spends at most half its time on checkpoints.
            dueNanos = end + Math.max(interval.toNanos(), end - start);
        }
    }
}
