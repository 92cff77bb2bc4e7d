package io.ibid.postgres;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TableShape;
import io.ibid.postgres.wal.Pages;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings what the replication stream never shows: the default of an added column, and the rows of an attached
 * partition. It reads the table in pages while the stream runs. A page waits until the stream has passed the time of
 * its reading, and loses each row that the stream brings meanwhile, so its other rows are then up to date.
 *
 * <p>The table's new shape is stored last, so an interrupted backfill starts again. Confined to the pull's thread.
 */
final class Backfill {
    private static final Logger LOG = LoggerFactory.getLogger(Backfill.class);

    private final Session session;
    private final Connection sql;
    private final Table table;
    private final List<String> addedColumns;
    private final Pages pages;

    /** The waiting rows by id. The first page is empty: the stream must pass the rows that lack the new columns. */
    private final Map<Value, RowImage> page = new LinkedHashMap<>();

    private long pageLsn;
    private long differingDocuments;

    private Backfill(Session session, Connection sql, Table table, TableShape.Additions additions) throws SQLException {
        this.session = session;
        this.sql = sql;
        this.table = table;
        this.addedColumns = additions.columns();
        String condition = addedColumns.isEmpty() ? Catalog.partitionCondition(sql, additions.partitions()) : "true";
        this.pages = new Pages(sql, table, condition);
        this.pageLsn = session.positions().markStream(sql);
    }

    /** Starts the backfill of a table that has grown since its shape was stored, or returns null if none has. */
    static @Nullable Backfill start(Session session, Connection sql, Map<String, Table> tables) throws SQLException {
        Value.Struct shapes = session.store().configuration().shapes();
        for (Table table : tables.values()) {
            TableShape.Additions additions = new TableShape(table).additionsSince(shapes.get(table.collection()));
            if (!additions.isEmpty()) {
                return new Backfill(session, sql, table, additions);
            }
        }
        return null;
    }

    void onStreamed(Table changed, RowImage row) {
        if (changed.collection().equals(table.collection())) {
            page.remove(row.id());
        }
    }

    boolean isPageDue(long streamedLsn) {
        return streamedLsn >= pageLsn;
    }

    boolean hasRows() {
        return !page.isEmpty();
    }

    /** Adds the documents and fields that are missing. A value that a document has already is never replaced. */
    ConnectorStore.Writing writing(Unconfirmed unconfirmed) {
        List<RowImage> rows = List.copyOf(page.values());
        return (head, documents) -> {
            unconfirmed.catchUp(head);
            for (RowImage row : rows) {
                DocumentKey key = documents.keyOf(table, row);
                Value.Struct wanted = key == null ? null : unconfirmed.replay(head, table, key, row.fields());
                if (key != null && wanted != null) {
                    complete(head, documents, key, wanted);
                }
            }
        };
    }

    private void complete(Image head, DocumentWriter documents, DocumentKey key, Value.Struct wanted) {
        Value.Struct document = StoredDocuments.document(head, key);
        if (document == null) {
            documents.write(table, key, wanted);
            return;
        }
        Value.Struct.Builder missing = Value.Struct.builder();
        boolean differs = false;
        for (String column : addedColumns) {
            if (document.indexOf(column) < 0) {
                missing.put(column, wanted.get(column));
            } else {
                differs |= !Values.areSame(document.get(column), wanted.get(column));
            }
        }
        documents.write(table, key, missing.build());
        differingDocuments += differs ? 1 : 0;
    }

    /** Reads the next page. Returns false if the backfill is complete. */
    boolean advance() throws SQLException, InterruptedException {
        page.clear();
        pages.next().forEach(row -> page.put(row.id(), row));
        if (hasRows()) {
            pageLsn = session.positions().markStream(sql);
            return true;
        }
        if (differingDocuments > 0) {
            LOG.warn(
                    "In {}, {} documents of {} had values of their own for the added columns {}. They differ from"
                            + " their rows until these change; `ibid connectors resync` lets you choose the side",
                    session,
                    differingDocuments,
                    table.collection(),
                    addedColumns);
        }
        session.store().configuration().extendShape(table);
        return false;
    }
}
