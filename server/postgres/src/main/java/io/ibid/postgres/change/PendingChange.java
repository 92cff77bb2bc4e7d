package io.ibid.postgres.change;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.postgres.table.Column;
import java.util.List;

/**
 * An event that is being pushed.
 *
 * @param sequence its number in the feed, starting at 1
 * @param staleColumns those that the event must not write; see {@code StaleWrites}
 */
public record PendingChange(long sequence, RowChange change, List<Column> staleColumns) {

    public PendingChange(long sequence, RowChange change) {
        this(sequence, change, List.of());
    }

    public DocumentKey key() {
        return change.event().key();
    }

    public boolean isDeletion() {
        return change.event().after() == null;
    }

    public long commit() {
        return change.event().commit();
    }
}
