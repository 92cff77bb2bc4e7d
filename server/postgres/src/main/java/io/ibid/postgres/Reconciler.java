package io.ibid.postgres;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.Copy;
import io.ibid.postgres.wal.Slots;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Settles each difference that a first copy or a resync finds. Where the row wins, the document is written. Where the
 * document wins, an event is added to the feed, and the push delivers it like any other. The {@link Ledger} learns
 * which writes a winning document includes, even if it needs no event. Used for one attempt.
 */
final class Reconciler implements Copy.Documents {
    /**
     * The commit number of all events of a copy, which no write has. So the push treats them as one commit, and retries
     * a refused one after the others: the deletion of a row comes before those of the rows that reference it.
     */
    static final long COMMIT = 0;

    private final Session session;
    private final ConnectorStore store;
    private final Map<String, Table> tables;
    private final Unconfirmed unconfirmed;
    private final Worker worker;

    /** Has autocommit, while the copy's own connection is read-only and busy. */
    private final Connection ledgerSql;

    /** The winning documents of the current batch that need no event. */
    private final List<Ledger.Matched> matched = new ArrayList<>();

    private Checkpoint stored;

    private Reconciler(Session session, Worker worker, Connection ledgerSql, Checkpoint stored, List<Table> tables) {
        this.session = session;
        this.store = session.store();
        this.worker = worker;
        this.ledgerSql = ledgerSql;
        this.tables = tables.stream().collect(Collectors.toMap(Table::collection, table -> table));
        this.stored = stored;
        this.unconfirmed = new Unconfirmed(session.feed(), stored.confirmed());
    }

    /** Runs or resumes the copy that is due, and returns the checkpoint from which streaming starts. */
    static Checkpoint copy(Session session, Worker worker, Checkpoint planned)
            throws SQLException, InterruptedException {
        try (Connection sql = worker.own(session.connect());
                Connection ledgerSql = worker.own(session.connect());
                Connection replication = worker.own(session.settings().connectForReplication())) {
            List<Table> tables = Catalog.read(sql, session.settings());
            // The rows of the snapshot include a push whose confirmation has not arrived.
            long pushed = session.positions().claim(sql, planned);
            Checkpoint claimed = Confirmation.recover(session, sql, planned, pushed, tables);
            session.ledger().recordAuthors(sql);
            Reconciler reconciler = new Reconciler(session, worker, ledgerSql, claimed, tables);
            if (reconciler.mayResume(sql, tables)) {
                Copy.beginLater(sql);
            } else {
                reconciler.startOver(sql, replication, tables);
            }
            Copy.read(sql, tables, reconciler);
            return reconciler.finish();
        }
    }

    private CopyPlan plan() {
        return Objects.requireNonNull(stored.copy());
    }

    /** Whether an earlier attempt has copied rows, and its slot has all that has happened to them since. */
    private boolean mayResume(Connection sql, List<Table> current) throws SQLException {
        if (plan().lastKeys().isEmpty() || !store.configuration().hasShapes(current)) {
            return false;
        }
        Slots.State slot = Slots.state(sql, session.slot());
        return slot != null && !slot.isLost() && slot.confirmedLsn() == stored.lsn();
    }

    /** Removes the progress first, because it holds only for the old shapes and the old slot. */
    private void startOver(Connection sql, Connection replication, List<Table> current)
            throws SQLException, InterruptedException {
        stored = store.commit(stored, stored.withCopy(plan().withoutProgress()));
        store.configuration().storeShapes(current);
        long lsn = Copy.begin(sql, replication, session.slot());
        stored = store.commit(stored, stored.advanced(lsn, stored.confirmed()));
    }

    private Checkpoint finish() throws InterruptedException {
        if (plan().kind() == CopyPlan.Kind.KEEP_POSTGRES) {
            store.configuration().storeResyncedMs(store.latestClockMs());
        }
        Checkpoint done = stored.withCopy(null);
        return store.commit(
                stored, plan().mayUpload() ? done.withCopyEnd(session.feed().lastSequence()) : done);
    }

    @Override
    public List<String> lastKey(Table table) {
        return plan().lastKey(table);
    }

    @Override
    public List<Value> ids(String collection, @Nullable Value after, int limit) {
        return StoredDocuments.ids(store.database(), collection, after, limit);
    }

    @Override
    public void reconcile(Table table, List<RowImage> rows, List<String> lastKey)
            throws SQLException, InterruptedException {
        session.requireAllowed();
        unconfirmed.catchUp(tables);
        Map<DocumentKey, RowImage> losingRows = new LinkedHashMap<>();
        AtomicLong eventBytes = new AtomicLong();
        stored = store.commit(stored, stored.withCopy(plan().copiedUpTo(table, lastKey)), (head, documents) -> {
            unconfirmed.catchUp(head);
            for (RowImage row : rows) {
                DocumentKey key = documents.keyOf(table, row);
                ConnectorEvent event = key == null ? null : settle(head, documents, table, key, row);
                if (event != null) {
                    losingRows.put(event.key(), row);
                    eventBytes.addAndGet(event.encode(plan().startedMs()).sizeBytes());
                }
            }
        });
        if (!losingRows.isEmpty()) {
            store.configuration().extendRetention(eventBytes.get());
            store.append(stored, head -> eventsFor(head, table, losingRows));
        }
        session.ledger().recordMatched(ledgerSql, matched);
        matched.clear();
        session.activity()
                .onCopied(rows.stream().filter(row -> row.fields() != null).count());
        worker.onSuccess();
    }

    /** Lists the losing values, and writes the document if the row wins. Returns the event that the row needs, if any. */
    private @Nullable ConnectorEvent settle(
            Image head, DocumentWriter documents, Table table, DocumentKey key, RowImage row) {
        Value.Struct expected = unconfirmed.replay(head, table, key, row.fields());
        boolean documentWins = plan().documentWins(table, row.fields() != null) && isKnown(head, key);
        if (plan().listsLosses()) {
            Value.Struct document = StoredDocuments.document(head, key);
            Value.Struct lost =
                    documentWins ? lostValues(table, expected, document) : lostValues(table, document, expected);
            if (lost != null) {
                String message = "a resync has kept the values of " + (documentWins ? "Ibid" : "PostgreSQL");
                documents.list(new Rejection(
                        key.collection(),
                        row.id(),
                        -plan().startedMs(),
                        "resync",
                        lost,
                        new Refusal(null, null, message)));
            }
        }
        if (!documentWins) {
            documents.write(table, key, expected);
        }
        return documentWins ? eventFor(head, table, key, expected) : null;
    }

    /** Returns the values that only the loser has, or null if it loses none. */
    private static Value.@Nullable Struct lostValues(
            Table table, Value.@Nullable Struct loser, Value.@Nullable Struct winner) {
        if (loser == null || winner == null) {
            return loser == null ? null : table.withoutOmitted(loser).with(Values.ID, Value.MISSING);
        }
        Value.Struct.Builder lost = Value.Struct.builder();
        for (Column column : table.columns()) {
            Value value = loser.get(column.name());
            if (!Values.isNull(value) && !Values.areSame(value, winner.get(column.name()))) {
                lost.put(column.name(), value);
            }
        }
        Value.Struct values = lost.build();
        return values.isEmpty() ? null : values;
    }

    private List<ConnectorEvent> eventsFor(Image head, Table table, Map<DocumentKey, RowImage> rows) {
        unconfirmed.catchUp(head);
        List<ConnectorEvent> events = new ArrayList<>();
        rows.forEach((key, row) -> {
            ConnectorEvent event = eventFor(head, table, key, unconfirmed.replay(head, table, key, row.fields()));
            if (event != null) {
                events.add(event);
            }
        });
        return events;
    }

    /**
     * Returns the event that makes a row equal to its document. If the pending events do that already, this returns
     * null, and adds the document to the {@link #matched} ones.
     */
    private @Nullable ConnectorEvent eventFor(
            Image head, Table table, DocumentKey key, Value.@Nullable Struct expected) {
        Record record = head.record(key);
        if (record == null) {
            return null;
        }
        Value.Struct document = StoredDocuments.document(head, key);
        List<FieldWrite> writes = session.ledger().writesOf(record);
        ConnectorEvent event =
                new ConnectorEvent(COMMIT, key, expected, document, false, ConnectorEvent.Origin.STORE, writes);
        if ((document != null || expected != null) && new RowChange(table, event).concernsRow()) {
            return event;
        }
        if (!writes.isEmpty()) {
            matched.add(new Ledger.Matched(key, writes, unconfirmed.writes(head, key)));
        }
        return null;
    }

    /** Whether the store has the document or its deletion. One that is only absent may be evicted, so its row stays. */
    private static boolean isKnown(Image head, DocumentKey key) {
        return head.record(key) != null;
    }
}
