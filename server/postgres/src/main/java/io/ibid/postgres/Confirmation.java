package io.ibid.postgres;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.TableReader;
import io.ibid.postgres.wal.WalMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One push as it comes back through the replication stream. A row that the push has changed comes back with it. Every
 * other row that an event concerns must be read afresh, because its document may hold values that PostgreSQL lacks.
 */
final class Confirmation {
    private static final int ROWS_PER_QUERY = 200;

    private final ConnectorFeed feed;
    private final Outbox.Position start;
    private final Outbox.Position end;

    /**
     * By collection, the ids of the events' documents whose row has not come back, each with whether the events leave
     * it deleted. Only the deletion of its row is the echo of such a document.
     */
    private final Map<String, Map<Value, Boolean>> unechoed = new HashMap<>();

    private final Map<Long, Refusal> refusals = new HashMap<>();

    Confirmation(ConnectorFeed feed, Outbox.Position confirmed, long sequence) {
        this.feed = feed;
        this.start = confirmed;
        this.end = feed.readUpTo(confirmed, sequence, stored -> {
            ConnectorEvent event = ConnectorEvent.decode(stored);
            Map<Value, Boolean> ids = unechoed.computeIfAbsent(event.key().collection(), any -> new HashMap<>());
            Value id = event.key().id().value();
            boolean keepsRow = event.isHusk() || event.origin() == ConnectorEvent.Origin.LOSS;
            ids.put(id, keepsRow ? ids.getOrDefault(id, false) : event.after() == null);
        });
    }

    Outbox.Position end() {
        return end;
    }

    void onRow(Table table, RowImage row) {
        Map<Value, Boolean> ids = unechoed.get(table.collection());
        if (ids != null && (row.fields() == null || !ids.getOrDefault(row.id(), false))) {
            ids.remove(row.id());
        }
    }

    void onRejected(WalMessage.Rejected rejected) {
        refusals.put(rejected.sequence(), new Refusal(rejected.sqlState(), rejected.constraint(), rejected.message()));
    }

    /** Adds the rows that have not come back, and returns the rejections. */
    List<Rejection> finish(Session session, Connection sql, PulledRows rows) throws SQLException {
        List<Rejection> rejections = new ArrayList<>();
        if (refusals.isEmpty() && unechoed.values().stream().allMatch(Map::isEmpty)) {
            return rejections;
        }
        Map<Table, Set<Value>> stale = new LinkedHashMap<>();
        Map<String, Table> tables = session.tables();
        AtomicLong lastSequence = new AtomicLong(start.sequence());
        feed.readUpTo(start, end.sequence(), stored -> {
            ConnectorEvent event = ConnectorEvent.decode(stored);
            String collection = event.key().collection();
            Value id = event.key().id().value();
            RowChange change = new RowChange(Objects.requireNonNull(tables.get(collection)), event);
            long sequence = lastSequence.incrementAndGet();
            Refusal refusal = refusals.get(sequence);
            if (refusal != null) {
                rejections.add(
                        new Rejection(collection, id, sequence, change.operation(), change.attemptedValues(), refusal));
            }
            if ((refusal != null || change.concernsRow())
                    && unechoed.getOrDefault(collection, Map.of()).containsKey(id)) {
                stale.computeIfAbsent(change.table(), any -> new LinkedHashSet<>())
                        .add(id);
                if (event.after() == null && event.before() != null) {
                    rows.restoreFields(change.table(), id, event.before());
                }
            }
        });
        if (!stale.isEmpty()) {
            session.positions().awaitVisible(sql);
            Map<String, Table> current = session.reloadTables(sql);
            for (Map.Entry<Table, Set<Value>> entry : stale.entrySet()) {
                readAfresh(
                        sql, Objects.requireNonNull(current.get(entry.getKey().collection())), entry.getValue(), rows);
            }
        }
        return rejections;
    }

    private static void readAfresh(Connection sql, Table table, Set<Value> stale, PulledRows rows) throws SQLException {
        List<Value> ids = List.copyOf(stale);
        int limit = ROWS_PER_QUERY;
        for (int from = 0; from < ids.size(); ) {
            List<RowImage> found = TableReader.find(sql, table, ids.subList(from, Math.min(ids.size(), from + limit)));
            found.forEach(row -> rows.add(table, row));
            from += found.size();
            limit = Math.min(
                    2 * found.size(), ROWS_PER_QUERY); // rows beyond the reader's limit are transferred in vain
        }
    }
}
