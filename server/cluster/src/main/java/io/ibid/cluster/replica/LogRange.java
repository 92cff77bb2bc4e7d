package io.ibid.cluster.replica;

import static io.ibid.core.threshold.StoreThreshold.LOG_TIMEOUT_MS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.LogPosition;
import io.ibid.core.replication.Replication;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Storage;
import io.ibid.peer.runtime.thread.SecureRandomness;
import io.ibid.peer.runtime.thread.SystemClock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a part of a log again, beside the replicas that follow it. Confined to one thread.
 */
public final class LogRange {
    private final ReplicationLog log;
    private final long end;
    private final SystemClock clock = new SystemClock();
    private final Replication protocol;
    private long next;
    private long progressAtMs = clock.monotonicMs();

    /** Begins at the position of a store, which must lie within the bounds. */
    LogRange(ReplicationLog log, Storage store, ReplicationLog.Bounds bounds) {
        this.log = log;
        this.end = bounds.end();
        this.protocol = new Replication("", log, clock, new SecureRandomness());
        this.next = protocol.attach(store, bounds.start(), end);
        log.seek(next);
    }

    /** Returns the records from a position up to at least an offset, or null if the log was trimmed beyond it. */
    public static @Nullable LogRange open(ReplicationLog log, LogPosition from, long end) {
        long start = log.bounds().start();
        if (from.offset() < start) {
            return null;
        }
        Batch position = new Batch();
        from.markReplica(position);
        Storage empty = new MemoryStorage();
        empty.write(position);
        return new LogRange(log, empty, new ReplicationLog.Bounds(start, end));
    }

    public boolean hasNext() {
        return next < end;
    }

    /**
     * Returns the operations of the entries that arrive within a moment, as a replica would store them.
     *
     * @throws IbidException {@code cluster/unavailable} if the log does not deliver the next record
     */
    public Batch next() {
        for (ReplicationLog.Entry entry : poll()) {
            protocol.read(entry.offset(), entry.bytes());
            next = entry.offset() + 1;
            progressAtMs = clock.monotonicMs();
        }
        if (hasNext() && LOG_TIMEOUT_MS.isReachedBy(clock.monotonicMs() - progressAtMs)) {
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE, "the log " + log.name() + " does not deliver offset " + next);
        }
        return protocol.takeWrites();
    }

    private List<ReplicationLog.Entry> poll() {
        try {
            return log.poll(Duration.ofMillis(Monitor.TICK_MS));
        } catch (ReplicationLog.OutOfRangeException e) {
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE, "cannot read " + log.name() + ": " + e.getMessage(), e);
        }
    }
}
