package io.ibid.postgres.pull;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.RejectionBackup;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.change.SurvivingWrites;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.PushLedger;
import io.ibid.postgres.session.RejectionBackups;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorDocumentWriter;
import io.ibid.postgres.store.ConnectorStore;
import io.ibid.postgres.store.CopyPlan;
import io.ibid.postgres.store.Reread;
import io.ibid.postgres.store.RowIds;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Settles each difference that a copy or a backfill finds. Where the row wins, the document is written. Where the
 * document wins, an event is added to the feed, and the push delivers it like any other. The {@link PushLedger} learns
 * which writes a winning document includes, even if it needs no event. Confined to the pull's thread.
 */
public final class RowComparison {
    private final ConnectorSession session;
    private final ConnectorStore store;
    private final Unconfirmed unconfirmed;
    private final Reread reread;

    /** The events from {@link CopyPlan#dropped} on, or null. */
    private final @Nullable Unconfirmed dropped;

    /** Has autocommit. */
    private final Connection ledgerSql;

    /** The documents of the current batch whose writes are settled without an event. */
    private final List<PushLedger.Matched> matched = new ArrayList<>();

    /** The backups of the current batch's rejections. */
    private final List<RejectionBackup> backups = new ArrayList<>();

    RowComparison(
            ConnectorSession session,
            Connection ledgerSql,
            Unconfirmed unconfirmed,
            @Nullable Unconfirmed dropped,
            Reread reread) {
        this.dropped = dropped;
        this.session = session;
        this.store = session.store();
        this.ledgerSql = ledgerSql;
        this.unconfirmed = unconfirmed;
        this.reread = reread;
    }

    private CopyPlan plan() {
        return reread.plan();
    }

    /** Compares rows with their documents, and stores the next checkpoint with the result. Returns that checkpoint. */
    ConnectorCheckpoint settle(ConnectorCheckpoint stored, ConnectorCheckpoint next, Table table, List<RowImage> rows)
            throws SQLException, InterruptedException {
        session.requireAllowed();
        unconfirmed.catchUp(session.tables());
        if (dropped != null) {
            dropped.catchUp(Map.of());
        }
        Reread due = store.configuration().tables().rereads().get(table.collection());
        CopyPlan listing = due == null ? plan() : plan().withAtLeast(due.undelivered());
        ResyncLosses losses = listing.listsLosses() || listing.listsDeletions()
                ? new ResyncLosses(session, ledgerSql, listing, table, rows, unconfirmed)
                : null;
        boolean isReplaced = due != null && due.isReplaced();
        if (isReplaced) {
            session.ledger().readAuthors(ledgerSql);
        }
        Map<DocumentKey, RowImage> losingRows = new LinkedHashMap<>();
        AtomicLong eventBytes = new AtomicLong();
        ConnectorCheckpoint written = store.writer().commit(stored, next, (head, documents) -> {
            unconfirmed.catchUp(head);
            RowIds rowIds = new RowIds(session.feed().entries());
            rows.forEach(row -> rowIds.record(head, table, row));
            documents.changeRowIds(rowIds);
            for (RowImage row : rows) {
                DocumentKey key = documents.keyOf(table, row);
                ConnectorEvent event =
                        key == null ? null : settle(head, documents, table, key, row, losses, isReplaced);
                if (event != null) {
                    losingRows.put(event.key(), row);
                    eventBytes.addAndGet(event.encode(plan().startedMs()).sizeBytes());
                }
            }
        });
        if (!losingRows.isEmpty()) {
            store.configuration().extendRetention(eventBytes.get());
            store.writer().append(written, head -> eventsFor(head, table, losingRows));
        }
        new RejectionBackups(session.slot(), ledgerSql).add(backups);
        backups.clear();
        session.ledger().recordMatched(ledgerSql, matched);
        matched.clear();
        session.activity()
                .onCopied(rows.stream().filter(row -> row.fields() != null).count());
        return written;
    }

    /** Lists the losing values, and writes the document if the row wins. Returns the event that the row needs, if any. */
    private @Nullable ConnectorEvent settle(
            Image head,
            ConnectorDocumentWriter documents,
            Table table,
            DocumentKey key,
            RowImage row,
            @Nullable ResyncLosses losses,
            boolean isReplaced) {
        Value.Struct expected = unconfirmed.replay(head, table, key, row.fields());
        boolean mayCollide = expected != null && mayCollide(head, table, key, row);
        boolean documentWins =
                !mayCollide && plan().documentWins(table, row.fields() != null) && canWin(head.record(key), expected);
        // Devices keep the values of a write that will be rejected until it is listed. Its confirmation reads the row
        // again.
        boolean awaitsRejection = reread.resetFields().isEmpty()
                && (mayCollide || (expected == null && cannotBecomeRow(head, table, key)));
        Record record = losses == null ? null : head.record(key);
        RejectionListing loss = null;
        if (losses != null && record != null && losses.mayHaveLost(head, record)) {
            RowConflict conflict = losses.conflict(
                    head,
                    record,
                    row.fields(),
                    expected,
                    documentWins ? migrated(record, table, expected) : ConnectedDocuments.document(head, key));
            loss = documentWins
                    ? losses.listing(
                            record,
                            losses.isAfterRollback()
                                    ? conflict.keepingIbidAfterRollback()
                                    : conflict.keepingIbid(() -> ResyncLosses.versionsBefore(dropped, head, key)),
                            List.of())
                    : settleUndelivered(head, record, conflict, losses);
        }
        if (isReplaced && loss == null && !documentWins && !awaitsRejection) {
            loss = new ReplacementLosses(session, unconfirmed).find(head, table, key, expected, List.of());
        }
        RejectionListing rolledBack =
                losses == null || awaitsRejection ? null : losses.listingOfRollback(head, key, expected, loss);
        Value.Struct winner = documentWins ? migrated(Objects.requireNonNull(head.record(key)), table, expected) : null;
        if (winner != null && !winner.equals(ConnectedDocuments.document(head, key))) {
            documents.write(table, key, winner);
        }
        ConnectorEvent event = documentWins
                ? eventFor(head, table, key, expected)
                : awaitsRejection ? null : overwrite(head, documents, table, key, expected);
        if (loss != null) {
            backups.add(RejectionBackup.of(table, loss));
            documents.list(loss); // after the write, since the copy for a retry records whether the document is gone
        }
        if (rolledBack != null) {
            documents.list(rolledBack);
        }
        return event;
    }

    /** Whether a pending insert has the sequence key of the row, or of another insert. */
    private boolean mayCollide(Image head, Table table, DocumentKey key, RowImage row) {
        return table.hasSequenceKey()
                && unconfirmed
                        .eventsOf(head, key)
                        .filter(event -> ContestedKeys.isNewInsert(event, head))
                        .anyMatch(insert -> row.fields() != null || insert.concurrentInsert() != null);
    }

    /** Whether a pending event has brought a husk, or a document of a read-only table. */
    private boolean cannotBecomeRow(Image head, Table table, DocumentKey key) {
        return unconfirmed
                .eventsOf(head, key)
                .anyMatch(event -> event.isHusk()
                        ? ConnectedDocuments.document(head, key) == null
                        : table.isReadOnly() && event.before() == null);
    }

    /** Makes a document equal to its row. Returns the event of its {@link #earlyValues}, or null. */
    private @Nullable ConnectorEvent overwrite(
            Image head,
            ConnectorDocumentWriter documents,
            Table table,
            DocumentKey key,
            Value.@Nullable Struct expected) {
        if (expected != null) {
            documents.unset(key, reread.resetFields());
        }
        ConnectorEvent early = earlyValues(head, table, key, expected, ColumnValues::isNull);
        ConnectorEvent lost = earlyValues(head, table, key, expected, inRow -> !ColumnValues.isNull(inRow));
        documents.write(table, key, early == null ? expected : early.after());
        if (lost != null) {
            documents.list(RejectionListing.ofResync(
                    session.scheduler().nowMs(),
                    table,
                    lost,
                    "the field has become a column, which has another value"));
        }
        return early;
    }

    /**
     * Returns the event that gives added columns the values which devices have written before the migration, or null.
     *
     * @param isChosen tests the row's value. One that is not NULL may be newer, since the column was held back
     */
    private @Nullable ConnectorEvent earlyValues(
            Image head, Table table, DocumentKey key, Value.@Nullable Struct expected, Predicate<Value> isChosen) {
        Value.Struct document = reread.addedColumns().isEmpty() ? null : ConnectedDocuments.document(head, key);
        if (document == null || expected == null || table.isReadOnly()) {
            return null;
        }
        Value.Struct wanted = expected;
        for (String name : reread.addedColumns()) {
            Column column = table.column(name);
            Value own = document.get(name);
            if (column != null
                    && !column.isGenerated()
                    && !column.isReadOnly()
                    && isChosen.test(expected.get(name))
                    && !ColumnValues.isNull(own)
                    && !ColumnValues.areSame(own, expected.get(name))) {
                wanted = wanted.with(name, own);
            }
        }
        return wanted.equals(expected)
                ? null
                : new ConnectorEvent(
                        ConnectorEvents.COPY_COMMIT,
                        key,
                        expected,
                        wanted,
                        false,
                        ConnectorEvent.Origin.STORE,
                        List.of());
    }

    /** Returns the listing of a losing document, if any. The ledger will cover its lost writes, as it covers rejected ones. */
    private @Nullable RejectionListing settleUndelivered(
            Image head, Record record, RowConflict conflict, ResyncLosses losses) {
        if (conflict.undelivered().isEmpty()) {
            return null;
        }
        matched.add(
                new PushLedger.Matched(record.key(), conflict.undelivered(), unconfirmed.writes(head, record.key())));
        Value.Struct beforePending = record.isVisible(false)
                ? ResyncLosses.versionsBefore(unconfirmed, head, record.key())
                        .findFirst()
                        .orElseGet(() -> record.row().document())
                : null;
        RowConflict.Outcome outcome = losses.mayBeNewer(record)
                ? conflict.keepingNewerRow(beforePending)
                : conflict.keepingPostgres(beforePending);
        return losses.listing(record, outcome, conflict.undelivered());
    }

    private List<ConnectorEvent> eventsFor(Image head, Table table, Map<DocumentKey, RowImage> rows) {
        unconfirmed.catchUp(head);
        List<ConnectorEvent> events = new ArrayList<>();
        rows.forEach((key, row) -> {
            Value.Struct expected = unconfirmed.replay(head, table, key, row.fields());
            ConnectorEvent event = plan().documentWins(table, row.fields() != null)
                    ? eventFor(head, table, key, expected)
                    : earlyValues(head, table, key, expected, ColumnValues::isNull);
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
        Value.Struct document = migrated(record, table, expected);
        List<FieldWrite> writes = session.ledger().writesOf(record);
        ConnectorEvent event = new ConnectorEvent(
                ConnectorEvents.COPY_COMMIT, key, expected, document, false, ConnectorEvent.Origin.STORE, writes);
        if ((document != null || expected != null) && new RowChange(table, event).concernsRow()) {
            return event;
        }
        if (!writes.isEmpty()) {
            matched.add(new PushLedger.Matched(key, writes, unconfirmed.writes(head, key)));
        }
        return null;
    }

    /**
     * Returns a winning document under its table's present columns, or null if it is deleted. A column gets the value that
     * was written last under any of its names. It keeps the row's value if the document has never had it.
     */
    private static Value.@Nullable Struct migrated(Record record, Table table, Value.@Nullable Struct row) {
        Value.Struct document = record.isVisible(true) ? record.row().document() : null;
        if (document == null || row == null) {
            return document;
        }
        Value.Struct result = document;
        for (Column column : table.columns()) {
            List<String> names = new ArrayList<>(table.formerNames(column));
            if (!names.isEmpty()
                    || (document.indexOf(column.name()) < 0 && !ColumnValues.isNull(row.get(column.name())))) {
                names.removeIf(former -> document.indexOf(former) < 0);
                names.add(column.name());
                result = result.with(
                        column.name(),
                        SurvivingWrites.of(record.document()).stream()
                                .filter(write -> write.path().depth() > 0
                                        && names.contains(write.path().key(0)))
                                .max(Comparator.comparing(FieldWrite::dot))
                                .map(write -> document.get(write.path().key(0)))
                                .orElse(row.get(column.name())));
            }
        }
        return result;
    }

    /** A document that is only absent may be evicted, so its row stays. A husk can delete a row, but cannot become one. */
    private static boolean canWin(@Nullable Record record, Value.@Nullable Struct row) {
        return record != null && (row != null || record.isVisible(true) || record.isTombstone());
    }
}
