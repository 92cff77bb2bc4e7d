package io.ibid.postgres;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.postgres.table.Column;
import java.util.List;

/**
 * An event that is being pushed.
 *
 * @param sequence its number in the feed, starting at 1
 * @param staleColumns those that the event must not write; see {@link StaleWrites}
 */
record PendingChange(long sequence, RowChange change, List<Column> staleColumns) {

    PendingChange(long sequence, RowChange change) {
        this(sequence, change, List.of());
    }

    DocumentKey key() {
        return change.event().key();
    }

    boolean isDeletion() {
        return change.event().after() == null;
    }

    long commit() {
        return change.event().commit();
    }
}
