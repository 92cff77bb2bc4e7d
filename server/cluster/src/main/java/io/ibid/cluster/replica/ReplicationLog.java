package io.ibid.cluster.replica;

import io.ibid.core.error.IbidException;
import io.ibid.core.replication.LogClient;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One client's access to the log of one database. The methods of {@link LogClient}, {@link #appendFailure} and
 * {@link #wake} are thread-safe. The other methods belong to one reading thread, and throw {@link IbidException} with
 * {@code cluster/unavailable} when a later attempt may succeed.
 */
public interface ReplicationLog extends LogClient, AutoCloseable {

    /**
     * One record of the log.
     *
     * @param bytes null if the record was not written by a holder of the cluster key
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Entry(long offset, byte @Nullable [] bytes) {}

    /** The log holds the offsets from {@code start} to just before {@code end}. */
    record Bounds(long start, long end) {}

    /** The log does not hold the offset that is to be read next: it was trimmed, or it has lost records. */
    final class OutOfRangeException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public OutOfRangeException(String message) {
            super(message);
        }
    }

    String name();

    /** Returns why appended records do not reach the log, or null if they do. */
    @Nullable
    String appendFailure();

    /** Asks the log for its bounds. */
    Bounds bounds();

    /**
     * Appends a record that every replica skips, and returns its offset. Unlike {@link #bounds}, this cannot come from
     * a broker that was deposed without knowing it.
     */
    long confirmEnd();

    /** Returns the end of the log as of the latest read, or 0 if it is unknown. Does not block. */
    long knownEnd();

    void seek(long offset);

    /**
     * Returns the next records, or none after the timeout. After a reconnect, they begin with the last record that was
     * read.
     *
     * @throws OutOfRangeException if the log does not hold the next offset
     */
    List<Entry> poll(Duration timeout);

    /** Makes the current or next {@link #poll} return early, or {@link #bounds} fail. */
    void wake();

    @Override
    void close();
}
