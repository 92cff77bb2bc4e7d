package io.ibid.postgres.wal;

import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Stands in for the connector: it records the batches of a copy, and then reads the changes. */
public class Follower implements Copy.Documents {
    private final List<Value> documents;
    private final List<List<RowImage>> batches = new ArrayList<>();

    /** @param documents the ids that every collection has, in their order */
    public Follower(Value... documents) {
        this.documents = List.of(documents);
    }

    /** Copies the tables, and opens the stream that follows the copy. */
    public ChangeStream follow(TestDatabase database, List<Table> tables) throws SQLException, InterruptedException {
        Connection sql = database.connect();
        long lsn = Copy.begin(sql, database.connectForReplication(), TestDatabase.SLOT);
        Copy.read(sql, tables, this);
        Map<String, Table> known = new HashMap<>();
        ChangeStream.Tables source = new ChangeStream.Tables() {
            @Override
            public Map<String, Table> current() {
                return Map.copyOf(known);
            }

            @Override
            public Map<String, Table> reload(Connection catalog) throws SQLException {
                Catalog.read(catalog, database.settings()).forEach(table -> known.put(table.collection(), table));
                return current();
            }

            @Override
            public boolean hasSeen(Table table, String column) {
                return true;
            }
        };
        return ChangeStream.open(
                database.connectForReplication(), database.settings(), TestDatabase.SLOT, lsn, source, sql);
    }

    /** Returns the rows of the next transaction that has some. */
    public static List<RowImage> nextRows(ChangeStream stream) throws SQLException {
        List<RowImage> rows = new ArrayList<>();
        while (true) {
            WalMessage message = stream.read();
            if (message instanceof WalMessage.Row row) {
                rows.add(row.image());
            } else if (message instanceof WalMessage.Commit && !rows.isEmpty()) {
                return rows;
            }
        }
    }

    @Override
    public List<Value> ids(String collection, @Nullable Value after, int limit) {
        return documents.stream()
                .filter(id -> after == null || ValueOrder.compare(id, after) > 0)
                .limit(limit)
                .toList();
    }

    @Override
    public List<String> lastKey(Table table) {
        return List.of();
    }

    @Override
    public boolean needsAbsentRows(Table table) {
        return true;
    }

    @Override
    public void complete(Table table) {}

    @Override
    public void reconcile(Table table, List<RowImage> rows, List<String> lastKey) {
        batches.add(rows);
    }

    public List<Integer> batchSizes() {
        return batches.stream().map(List::size).toList();
    }

    public List<RowImage> copied() {
        return batches.stream().flatMap(List::stream).toList();
    }
}
