package io.ibid.postgres;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.CopyPlan;
import io.ibid.postgres.store.Reread;
import io.ibid.postgres.store.TableRecords;
import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.TableChoice;
import io.ibid.postgres.table.TableShape;
import io.ibid.server.feed.Connector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How an update changes a connector's tables.
 *
 * @param before none for a new connector
 */
record TableUpdate(List<TableChoice> before, ConnectorSettings after) {

    /** Returns the tables that are new or have new options. */
    List<TableChoice> changed() {
        return after.tables().stream().filter(table -> !before.contains(table)).toList();
    }

    /** Returns the earlier choice for the same collection, or null if the collection is new to the connector. */
    @Nullable
    TableChoice earlier(TableChoice table) {
        return before.stream()
                .filter(each -> each.collection().equals(table.collection()))
                .findAny()
                .orElse(null);
    }

    /** Drops the records of removed tables, and records which must be read. */
    TableRecords applyTo(TableRecords stored, Connector.@Nullable Keep keep, OpenDatabase database) {
        TableRecords records = stored;
        for (TableChoice table : before) {
            if (!after.collections().contains(table.collection())) {
                records = records.without(table.collection())
                        .withShape(
                                table.collection(), TableShape.suspicionsIn(stored.shape(table.collection()), table));
            }
        }
        for (TableChoice table : changed()) {
            String collection = table.collection();
            TableChoice earlier = earlier(table);
            Map<String, String> renamed = TableShape.renamedIn(stored.shape(collection), table);
            if (earlier == null) {
                for (TableChoice moved : before) {
                    if (moved.name().equals(table.name())) {
                        records = records.withShape(
                                collection, TableShape.historyIn(stored.shape(moved.collection()), moved));
                    }
                }
                boolean uploads = keep == null && ConnectedDocuments.hasDocuments(database, collection);
                CopyPlan plan = uploads
                        ? CopyPlan.of(CopyPlan.Kind.FIRST, List.of(collection))
                        : CopyPlan.of(CopyPlan.Kind.keeping(keep == null ? Connector.Keep.POSTGRES : keep), List.of());
                records = records.withReread(collection, Reread.whole("it was added", plan, List.of()));
            } else if (!mapsAlike(earlier.after(renamed), table.after(renamed))) {
                List<String> reset =
                        resetFields(earlier.after(renamed), table.after(renamed), records.shape(collection), renamed);
                Reread reread =
                        Reread.whole("its options have changed", CopyPlan.of(CopyPlan.Kind.FIRST, List.of()), reset);
                records = records.withReread(collection, reread);
            }
        }
        return records;
    }

    /** Whether both give each row the same document. */
    private static boolean mapsAlike(TableChoice one, TableChoice other) {
        return one.name().equals(other.name())
                && one.id().equals(other.id())
                && one.counters().equals(other.counters())
                && one.listed().equals(other.listed())
                && one.omitted().equals(other.omitted())
                && one.allowed().equals(other.allowed())
                && one.filter().equals(other.filter())
                && one.decimals().equals(other.decimals());
    }

    /** Returns the fields that no longer sync, and those that become or cease to be counters. */
    private static List<String> resetFields(
            TableChoice earlier, TableChoice now, Value shape, Map<String, String> renamed) {
        Set<String> reset = new TreeSet<>();
        if (shape instanceof Value.Struct stored && stored.get("columns") instanceof Value.Struct columns) {
            for (String field : ColumnValues.names(columns)) {
                String column = renamed.getOrDefault(field, field);
                if (now.omits(column)
                        || earlier.counters().contains(column) != now.counters().contains(column)) {
                    reset.add(field);
                }
            }
        }
        return new ArrayList<>(reset);
    }
}
