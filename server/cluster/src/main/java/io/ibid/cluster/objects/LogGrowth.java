package io.ibid.cluster.objects;

import static io.ibid.core.threshold.StoreThreshold.LOG_TIMEOUT_MS;

import io.ibid.cluster.replica.ReplicationLog;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Counts the bytes that a log holds after a checkpoint, by reading each record once. No server stores the count, so it
 * is right after restarts, failovers and the terms of older releases. Not thread-safe.
 */
final class LogGrowth {
    private static final Duration POLL = Duration.ofMillis(100);

    /** About what the seal and Kafka's headers add. Most of a record that only confirms a read consists of those. */
    private static final int RECORD_OVERHEAD_BYTES = 100;

    private final Supplier<ReplicationLog> opener;

    /** The records from the checkpoint to just before this offset have {@link #bytes}. */
    private long nextOffset;

    private long bytes;

    LogGrowth(Supplier<ReplicationLog> opener, long checkpointOffset) {
        this.opener = opener;
        this.nextOffset = checkpointOffset;
    }

    /**
     * Returns whether the log has grown by this many bytes, or no longer continues the checkpoint.
     *
     * @param endOffset an offset that the log has reached
     * @throws IbidException {@code cluster/unavailable} if the log does not deliver its records
     */
    boolean reaches(long wantedBytes, long endOffset) {
        if (bytes < wantedBytes && nextOffset < endOffset) {
            try (ReplicationLog log = opener.get()) {
                count(log, wantedBytes, endOffset);
            } catch (ReplicationLog.OutOfRangeException trimmed) {
                return true;
            }
        }
        return bytes >= wantedBytes;
    }

    private void count(ReplicationLog log, long wantedBytes, long endOffset) {
        log.seek(nextOffset);
        long progressAtNanos = System.nanoTime();
        while (bytes < wantedBytes && nextOffset < endOffset) {
            for (ReplicationLog.Entry entry : log.poll(POLL)) {
                // A reconnect repeats the last record.
                if (entry.offset() >= nextOffset) {
                    bytes += RECORD_OVERHEAD_BYTES + (entry.bytes() == null ? 0 : entry.bytes().length);
                    nextOffset = entry.offset() + 1;
                    progressAtNanos = System.nanoTime();
                }
            }
            if (LOG_TIMEOUT_MS.isReachedBy(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - progressAtNanos))) {
                throw new IbidException(
                        ErrorCode.CLUSTER_UNAVAILABLE,
                        "the log " + log.name() + " does not deliver offset " + nextOffset);
            }
        }
    }
}
