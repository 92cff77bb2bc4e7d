package io.ibid.cluster.replica;

import io.ibid.core.storage.Snapshot;

/**
 * A replica's store at one position of the log. It holds only batches that the log has confirmed, and may lie in the
 * middle of a commit that is written in parts. Its reads fail with {@code store/closed} once the replica has closed or
 * replaced its store.
 *
 * @param offset the first offset that a replay on top of it needs
 * @param term the term in which this server led when the snapshot was taken, or {@link #NOT_LEADING}
 */
public record ConfirmedSnapshot(Snapshot snapshot, long offset, long term) implements AutoCloseable {
    public static final long NOT_LEADING = -1;

    @Override
    public void close() {
        snapshot.close();
    }
}
