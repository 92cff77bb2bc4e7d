package io.ibid.cluster.objects;

import static io.ibid.cluster.objects.store.ObjectThreshold.UNCHANGED_LOG_RECORDS;

import io.ibid.cluster.replica.ConfirmedSnapshot;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.cluster.replica.ReplicationLog;
import io.ibid.core.replication.LogPosition;
import io.ibid.core.store.image.Grace;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's housekeeping for one database: when a checkpoint is due, it writes one, prunes the older ones, and trims
 * the log. Each step is safe if this server was deposed meanwhile. One run at a time.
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
    private final ClusterCheckpoints checkpoints;
    private final CheckpointSchedule schedule;
    private final Supplier<ReplicationLog> openLog;
    private final LongConsumer trimBefore;
    private final LongSupplier neededByArchive;

    /** The offset up to which the log is trimmed as soon as the archive allows it; 0 if no trimming waits. */
    private long deferredTrim;

    /** The term for which the fields below are valid. */
    private long term = -1;
    /** The end of the log at the newest checkpoint, or -1. */
    private long coveredOffset;

    /** The wall time of the newest checkpoint. */
    private long coveredAtMs;

    /** How many checkpoints a replica can start from, up to {@link ClusterCheckpoints#KEPT}. */
    private int keptCheckpoints;

    private LogGrowth growth;

    /** When the schedule decides next. */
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
            ClusterCheckpoints checkpoints,
            CheckpointSchedule schedule,
            Supplier<ReplicationLog> openLog,
            LongConsumer trimBefore,
            LongSupplier neededByArchive) {
        this.databaseId = databaseId;
        this.replica = replica;
        this.checkpoints = checkpoints;
        this.schedule = schedule;
        this.openLog = openLog;
        this.growth = new LogGrowth(openLog, 0);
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
        if (System.nanoTime() - dueNanos >= 0) {
            checkpointIfDue();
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

    private void checkpointIfDue() {
        CheckpointSchedule.Coverage coverage = coverage();
        if (coverage == null) {
            return;
        }
        CheckpointSchedule.Reason reason = schedule.decide(
                coverage,
                replica::storeBytes,
                bytes -> growth.reaches(bytes, replica.status().offset()));
        if (reason == CheckpointSchedule.Reason.NOT_DUE) {
            if (coverage.isOutdated()) {
                // The log's growth is measured once in each interval.
                dueNanos = System.nanoTime() + schedule.interval().toNanos();
            }
            return;
        }
        try (ConfirmedSnapshot state = replica.confirmedSnapshot(SNAPSHOT_TIMEOUT)) {
            if (state.term() != ConfirmedSnapshot.NOT_LEADING) {
                checkpoint(state, reason);
                covered(state);
            }
        }
    }

    /** Returns what the checkpoints cover, or null while the replica has no store. */
    private CheckpointSchedule.@Nullable Coverage coverage() {
        try (ConfirmedSnapshot now = replica.localSnapshot()) {
            if (now == null) {
                return null;
            }
            // Reads add records to the log too, which count only when they are many.
            boolean isOutdated = LogPosition.of(now.snapshot()).version() >= coveredOffset
                    || UNCHANGED_LOG_RECORDS.isReachedBy(now.offset() - coveredOffset);
            boolean holdsErasedBlob = uncleanCheckpoints > 0 || Grace.lastErasureMs(now.snapshot()) != coveredErasureMs;
            Duration age = Duration.ofMillis(System.currentTimeMillis() - coveredAtMs);
            return new CheckpointSchedule.Coverage(keptCheckpoints, age, isOutdated, holdsErasedBlob);
        }
    }

    private void covered(ConfirmedSnapshot state) {
        long erasureMs = Grace.lastErasureMs(state.snapshot());
        uncleanCheckpoints =
                Math.max(0, (erasureMs == coveredErasureMs ? uncleanCheckpoints : ClusterCheckpoints.KEPT) - 1);
        coveredErasureMs = erasureMs;
        coveredOffset = state.offset();
        coveredAtMs = System.currentTimeMillis();
        growth = new LogGrowth(openLog, coveredOffset);
    }

    /**
     * Continues the previous leader's schedule, so that frequent restarts neither prevent checkpoints nor multiply
     * them.
     */
    private void resumeSchedule() {
        List<CheckpointName> existing = checkpoints.list();
        keptCheckpoints = Math.min(existing.size(), ClusterCheckpoints.KEPT);
        coveredOffset = -1;
        dueNanos = System.nanoTime();
        if (!existing.isEmpty()) {
            coveredAtMs = existing.getFirst().createdAtMs();
            coveredOffset = existing.getFirst().offset();
            growth = new LogGrowth(openLog, coveredOffset);
            long ageMs = System.currentTimeMillis() - coveredAtMs;
            Duration interval = schedule.interval();
            dueNanos += interval.minusMillis(Math.clamp(ageMs, 0, interval.toMillis()))
                    .toNanos();
        }
        try (ConfirmedSnapshot now = replica.localSnapshot()) {
            coveredErasureMs = now == null ? 0 : Grace.lastErasureMs(now.snapshot());
        }
        long clean = existing.stream()
                .limit(ClusterCheckpoints.KEPT)
                .filter(name -> name.createdAtMs() > coveredErasureMs + CLOCK_MARGIN_MS)
                .count();
        uncleanCheckpoints = coveredErasureMs == 0 ? 0 : ClusterCheckpoints.KEPT - (int) clean;
    }

    private void checkpoint(ConfirmedSnapshot state, CheckpointSchedule.Reason reason) {
        long start = System.nanoTime();
        long bytes = checkpoints.write(CheckpointName.create(state.offset()), state.snapshot());
        LOG.info(
                "Wrote a checkpoint of the database {} at offset {}: {} bytes (reason: {})",
                databaseId,
                state.offset(),
                bytes,
                reason);
        try {
            OptionalLong neededOffset = checkpoints.prune();
            keptCheckpoints = neededOffset.isPresent() ? ClusterCheckpoints.KEPT : 1;
            // A replica that restarts reads its last record again, to detect a log that was replaced.
            neededOffset.ifPresent(needed -> trim(Math.max(0, needed - 1)));
        } finally {
            long end = System.nanoTime();
            // However short the interval, a large database spends at most half its time on checkpoints.
            dueNanos = end + Math.max(schedule.interval().toNanos(), end - start);
        }
    }
}
