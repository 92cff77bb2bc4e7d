package io.ibid.postgres.change;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.postgres.table.Column;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An event that is being pushed.
 *
 * @param sequence its number in the feed, starting at 1
 * @param staleColumns those that the event must not write; see {@code StaleWrites}
 * @param dangling null unless it references an insert that PostgreSQL lacks
 */
public record PendingChange(
        long sequence,
        RowChange change,
        List<Column> staleColumns,
        @Nullable Dangling dangling) {

    /** @param columns the names of those that hold the references; none if the whole event is refused */
    public record Dangling(Refusal refusal, Set<String> columns) {
        public boolean isIn(RowChange part) {
            return columns.isEmpty()
                    || part.writtenColumns().stream().anyMatch(column -> columns.contains(column.name()));
        }
    }

    public PendingChange(long sequence, RowChange change, List<Column> staleColumns) {
        this(sequence, change, staleColumns, null);
    }

    public PendingChange(long sequence, RowChange change) {
        this(sequence, change, List.of());
    }

    public PendingChange with(@Nullable Dangling references) {
        return new PendingChange(sequence, change, staleColumns, references);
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
