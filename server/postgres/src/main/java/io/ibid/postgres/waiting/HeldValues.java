package io.ibid.postgres.waiting;

import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.table.Column;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the refused changes that need a value which a waiting write gives up: a unique value, or the reference to a row
 * that is to be deleted. It compares only values, so a wrong guess delays a rejection until that write is settled.
 * Stateless.
 */
final class HeldValues {
    /**
     * @param column the collection and the column of a unique value, or null for a reference from any column
     * @param value {@link ColumnValues#UNKNOWN} stands for each value of the column
     */
    private record Need(@Nullable List<String> column, Value value) {}

    private HeldValues() {}

    /** Returns the sequence numbers of these changes. The waiting writes are read only if a refusal may have this cause. */
    static Set<Long> findBlocked(Map<PendingChange, Refusal> refusals, Iterable<RowChange> waiting) {
        Map<Need, List<PendingChange>> needing = new HashMap<>();
        refusals.forEach((change, refusal) -> needsOf(change, refusal)
                .forEach(need ->
                        needing.computeIfAbsent(need, any -> new ArrayList<>()).add(change)));
        Set<Long> blocked = new HashSet<>();
        for (RowChange write : needing.isEmpty() ? List.<RowChange>of() : waiting) {
            for (Need freed : freedBy(write)) {
                needing.getOrDefault(freed, List.of()).stream()
                        .filter(change -> !change.key().equals(write.event().key()))
                        .forEach(change -> blocked.add(change.sequence()));
            }
        }
        return blocked;
    }

    private static List<Need> needsOf(PendingChange pending, Refusal refusal) {
        if (pending.isDeletion()) {
            return "23503".equals(refusal.sqlState())
                    ? ColumnValues.partsOf(pending.key().id().value()).stream()
                            .map(part -> new Need(null, part))
                            .toList()
                    : List.of();
        }
        RowChange refused = new RowChange(
                pending.change().table(), refusal.refusedOf(pending.change().event()));
        // A refusal of several writes has the SQLSTATE of only one.
        boolean hasSeveralWrites = refused.writtenColumns().size() > 1
                && !refused.isInsert()
                && (refusal.part() != null || refused.event().earliestHlc() < ConnectorEvents.timeOf(refused.event()));
        if (!"23505".equals(refusal.sqlState()) && !hasSeveralWrites) {
            return List.of();
        }
        return refused.writtenColumns().stream()
                .filter(column -> !ColumnValues.isNull(refused.newValue(column)))
                .flatMap(column -> Stream.of(refused.newValue(column), ColumnValues.UNKNOWN)
                        .map(value -> unique(refused, column, value)))
                .toList();
    }

    private static List<Need> freedBy(RowChange write) {
        List<Need> freed = new ArrayList<>();
        boolean isDeletion = write.event().after() == null;
        for (Column column : isDeletion ? write.table().columns() : write.writtenColumns()) {
            freed.add(unique(
                    write,
                    column,
                    isUpdatedAfterInsert(write, column) ? ColumnValues.UNKNOWN : write.oldValue(column)));
            freed.add(new Need(null, write.oldValue(column)));
        }
        if (isDeletion) {
            ColumnValues.partsOf(write.event().key().id().value()).forEach(part -> freed.add(new Need(null, part)));
        }
        return freed;
    }

    /** A document that returns after a restore or an eviction looks like an insert, and does not show its row's old values. */
    private static boolean isUpdatedAfterInsert(RowChange change, Column column) {
        return change.isInsert()
                && change.event().writes().stream()
                        .anyMatch(write -> write.path().startsWith(Path.of(change.field(column)))
                                && write.dot().hlc() > ConnectorEvents.timeOf(change.event()));
    }

    private static Need unique(RowChange change, Column column, Value value) {
        return new Need(List.of(change.table().collection(), column.name()), value);
    }
}
