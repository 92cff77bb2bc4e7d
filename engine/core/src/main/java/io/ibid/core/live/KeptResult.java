package io.ibid.core.live;

import io.ibid.core.query.data.Row;
import io.ibid.core.value.DocumentId;
import org.jspecify.annotations.Nullable;

/** The result of one query as of one commit, kept up to date document by document. One thread at a time. */
interface KeptResult {

    /**
     * Applies the change of one document. A version is null if it does not exist or does not meet the condition.
     *
     * @return whether the listener must be notified
     */
    boolean change(DocumentId id, @Nullable Row before, @Nullable Row after);

    /** Returns whether the changes so far do not determine the result, so that it must be loaded again. */
    boolean isExhausted();

    /** Estimates the heap size. */
    long bytes();

    /** Returns the current rows, which any thread may read. */
    LiveResult asOf(long commit);
}
