package io.ibid.postgres.undo;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.push.TrialPush;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.TableReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies the repairs of one table in an open transaction, and observes what PostgreSQL makes of them. Used once. */
final class RepairTrial {
    /** These counts include the open transaction, and its savepoints that were rolled back. */
    private static final String WRITES = """
            SELECT root, root::regclass, sum(n_tup_ins), sum(n_tup_upd + n_tup_del)
            FROM pg_stat_xact_user_tables, coalesce(pg_partition_root(relid)::oid, relid) root
            WHERE n_tup_ins + n_tup_upd + n_tup_del > 0 GROUP BY root""";

    private record WriteCounts(long table, String name, long inserted, long changed) {}

    private final TrialPush push;
    private final Connection sql;
    private final UndoCatalog catalog;
    private final Table table;
    private final boolean hasTriggers;
    private final Set<String> altered = new HashSet<>();
    private final Set<String> changed = new HashSet<>();
    private final Set<String> appended = new HashSet<>();
    private final Set<String> appendedByDeletion = new HashSet<>();

    RepairTrial(TrialPush push, UndoCatalog catalog, Table table, boolean hasTriggers) {
        this.push = push;
        this.sql = push.sql();
        this.catalog = catalog;
        this.table = table;
        this.hasTriggers = hasTriggers;
    }

    /** Returns the repairs that PostgreSQL refuses. The others stay applied. */
    Map<PendingChange, Refusal> run(List<PendingChange> repairs) throws SQLException, InterruptedException {
        Map<PendingChange, Refusal> refusals = apply(repairs, appended);
        List<PendingChange> applied =
                repairs.stream().filter(repair -> !refusals.containsKey(repair)).toList();
        compareRows(applied.stream()
                .map(PendingChange::change)
                .filter(repair -> hasTriggers || leavesDefault(repair))
                .toList());
        if (hasTriggers) {
            Savepoint inserted = sql.setSavepoint();
            apply(
                    applied.stream()
                            .filter(repair -> repair.change().isInsert())
                            .map(this::deletionOf)
                            .toList(),
                    appendedByDeletion);
            sql.rollback(inserted);
            sql.releaseSavepoint(inserted);
        }
        return refusals;
    }

    UndoSafety.TrialFacts facts(@Nullable String rejection) {
        return new UndoSafety.TrialFacts(rejection, altered, changed, appended, appendedByDeletion);
    }

    private PendingChange deletionOf(PendingChange insert) {
        ConnectorEvent event = insert.change().event();
        return new PendingChange(insert.sequence(), new RowChange(table, event.between(event.after(), null)));
    }

    private Map<PendingChange, Refusal> apply(List<PendingChange> changes, Set<String> appendedTables)
            throws SQLException, InterruptedException {
        if (!hasTriggers) {
            return push.apply(changes);
        }
        if (Sql.exists(sql, "SELECT WHERE NOT current_setting('track_counts')::boolean")) {
            changed.add("unknown tables (track_counts is off)");
        }
        Map<Long, WriteCounts> before = new HashMap<>();
        writeCounts().forEach(counts -> before.put(counts.table(), counts));
        Map<PendingChange, Refusal> refusals = push.apply(changes);
        boolean onlyInserts =
                changes.stream().allMatch(change -> change.change().isInsert());
        for (WriteCounts now : writeCounts()) {
            WriteCounts old = before.getOrDefault(now.table(), new WriteCounts(now.table(), now.name(), 0, 0));
            boolean isOther = now.table() != table.oid();
            if (now.changed() > old.changed() && (isOther || onlyInserts)) {
                changed.add(now.name());
            } else if (now.inserted() > old.inserted() && isOther) {
                boolean isConnected =
                        push.session().tables().values().stream().anyMatch(other -> other.oid() == now.table());
                (isConnected ? changed : appendedTables).add(now.name());
            }
        }
        return refusals;
    }

    private List<WriteCounts> writeCounts() throws SQLException {
        return Sql.query(
                sql, WRITES, row -> new WriteCounts(row.getLong(1), row.getString(2), row.getLong(3), row.getLong(4)));
    }

    private boolean leavesDefault(RowChange repair) {
        return repair.isInsert()
                && repair.writtenColumns().size() < table.columns().size();
    }

    /** An undo is a write, so a trigger may stamp it with its time, and count it in a version beside other columns. */
    private void compareRows(List<RowChange> repairs) throws SQLException {
        if (repairs.isEmpty()) {
            return;
        }
        List<String> timestamps = catalog.timestampColumns(table);
        boolean stampsInserts = catalog.stampsEachWrite(table);
        List<Value> ids = repairs.stream()
                .map(repair -> repair.event().key().id().value())
                .toList();
        for (int at = 0; at < ids.size(); ) {
            for (RowImage row : TableReader.find(sql, table, ids.subList(at, ids.size()))) {
                RowChange repair = repairs.get(at++);
                Value.Struct fields = Objects.requireNonNullElse(row.fields(), Value.Struct.EMPTY);
                List<Column> compared =
                        new ArrayList<>(repair.isInsert() ? restoredColumns(repair) : repair.writtenColumns());
                compared.removeIf(
                        column -> timestamps.contains(column.name()) && (stampsInserts || !repair.isInsert()));
                List<String> differing = compared.stream()
                        .filter(column -> repair.increment(column) == null
                                && !ColumnValues.areSame(repair.newValue(column), fields.get(column.name())))
                        .map(Column::name)
                        .toList();
                if (repair.isInsert() || differing.size() == compared.size()) {
                    altered.addAll(differing);
                }
            }
        }
    }

    /** Without a trigger, only a default can replace a value, and only NULL. */
    private List<Column> restoredColumns(RowChange insert) {
        return table.columns().stream()
                .filter(column -> !column.isGenerated() && catalog.archivedName(table, column) != null)
                .filter(column -> hasTriggers || ColumnValues.isNull(insert.newValue(column)))
                .toList();
    }
}
