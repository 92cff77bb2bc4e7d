package io.ibid.server.database;

import io.ibid.core.env.Blobs;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * A temporary copy of a database, which steps through a span of its archived commits. The copy begins in the state
 * before the span. Confined to one thread.
 */
public interface ArchivedSpan extends AutoCloseable {
    /** Returns the copy's present state, which later steps do not change. The caller closes it. */
    Snapshot snapshot();

    /** Returns the files of the copy's attachments. They include those that the span has deleted. */
    Blobs blobs();

    /** Returns the copy's newest commit. */
    long commit();

    /** Returns the time of the last write that the copy has, by the server's clock. */
    Instant time();

    /**
     * Applies the writes up to the end of the next commit.
     *
     * @param visitor sees each operation on the store before it is applied
     * @return false if the span has no further commit
     */
    boolean applyNextCommit(Consumer<Batch.Operation> visitor);

    /** Deletes the copy. */
    @Override
    void close();
}
