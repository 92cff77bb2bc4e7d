package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.ObjectStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Where a server archives, and for how long.
 *
 * @param opener opens the store; the caller closes it
 * @param retention how far back a restore can go
 * @param spoolBytes how much of one database's writes may wait on the local disk. Beyond that, a new base replaces them
 * @param segmentsPerBase after how many segments a new base is due at the latest, since a restore requests each of them
 * @param syncTimeout how long an fsync waits for an archive that fails; null if no write waits for the archive
 * @param abandoned the ids of the branches without whose changes the operator has chosen to continue
 * @param clock the wall clock
 */
public record ArchiveSettings(
        Supplier<ObjectStore> opener,
        Duration retention,
        long spoolBytes,
        long segmentsPerBase,
        @Nullable Duration syncTimeout,
        Set<String> abandoned,
        InstantSource clock) {
    public static final Duration STANDARD_RETENTION = Duration.ofDays(7);

    public static final Duration STANDARD_SYNC_TIMEOUT = Duration.ofSeconds(10);

    static final long STANDARD_SPOOL_BYTES = 1L << 30;

    /** Only a synchronous archive gets this many in a day. */
    private static final long STANDARD_SEGMENTS_PER_BASE = 200_000;

    public ArchiveSettings(Supplier<ObjectStore> opener, Duration retention) {
        this(opener, retention, STANDARD_SPOOL_BYTES);
    }

    public ArchiveSettings(Supplier<ObjectStore> opener, Duration retention, long spoolBytes) {
        this(opener, retention, spoolBytes, STANDARD_SEGMENTS_PER_BASE, null, Set.of(), InstantSource.system());
    }

    /** Returns a copy with which a write is durable only once it is archived. */
    public ArchiveSettings synchronous(Duration timeout) {
        return new ArchiveSettings(opener, retention, spoolBytes, segmentsPerBase, timeout, abandoned, clock);
    }

    public ArchiveSettings abandoning(Set<String> branches) {
        return new ArchiveSettings(
                opener, retention, spoolBytes, segmentsPerBase, syncTimeout, Set.copyOf(branches), clock);
    }

    public ArchiveSettings withClock(InstantSource wall) {
        return new ArchiveSettings(opener, retention, spoolBytes, segmentsPerBase, syncTimeout, abandoned, wall);
    }

    ArchiveSettings withSegmentsPerBase(long segments) {
        return new ArchiveSettings(opener, retention, spoolBytes, segments, syncTimeout, abandoned, clock);
    }

    /** Returns the time between two bases of a database that changes, and between two requests for an idle one. */
    long baseIntervalUs() {
        return baseIntervalUs(retentionUs());
    }

    static long baseIntervalUs(long retentionUs) {
        return Math.min(TimeUnit.DAYS.toMicros(1), retentionUs / 2);
    }

    /** Returns the time between two runs of the retention, and between two checks of the chain of a busy database. */
    long upkeepIntervalUs() {
        return upkeepIntervalUs(retentionUs());
    }

    static long upkeepIntervalUs(long retentionUs) {
        return Math.min(TimeUnit.HOURS.toMicros(1), retentionUs / 4);
    }

    long retentionUs() {
        return TimeUnit.MICROSECONDS.convert(retention);
    }
}
