package io.ibid.postgres.pull;

import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.ConnectorTask;
import io.ibid.postgres.session.HistoryCheck;
import io.ibid.postgres.session.OptionsBackup;
import io.ibid.postgres.session.Positions;
import io.ibid.postgres.session.Worker;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorStore;
import io.ibid.postgres.store.CopyPlan;
import io.ibid.postgres.store.OvertakenUpdates;
import io.ibid.postgres.store.PreparedUpdate;
import io.ibid.postgres.store.PullPosition;
import io.ibid.postgres.store.Reread;
import io.ibid.postgres.store.RowIds;
import io.ibid.postgres.store.StoredConfiguration;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.waiting.PushSettlement;
import io.ibid.postgres.wal.ChangeStream;
import io.ibid.postgres.wal.WalMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns PostgreSQL's transactions into commits. One instance for each connection, confined to the pull's thread. */
public final class Puller implements ConnectorTask {
    private static final Logger LOG = LoggerFactory.getLogger(Puller.class);

    private final ConnectorSession session;
    private final ConnectorStore store;
    private final Worker worker;
    private final Connection sql;
    private final ChangeStream stream;
    private final Unconfirmed unconfirmed;
    private ConnectorCheckpoint stored;
    private @Nullable Backfill backfill;

    // What the next commit will store.
    private PulledRows rows;
    private RowIds rowIds;
    private PushSettlement settlement = new PushSettlement();
    private Outbox.Position confirmed;
    private PullPosition position;
    private boolean hasOwnPosition;

    /** Whether a query has supplied values, which may be newer than the stream. */
    private boolean hasReadAhead;

    /** The rows that others have changed before a push of the same commit, so that their values are no mere echo. */
    private final Set<Map.Entry<String, Value>> foreignRows = new HashSet<>();

    /** The {@link OvertakenUpdates} of the foreign rows that the push of the same commit has deleted. */
    private final List<SidePut> overtaken = new ArrayList<>();

    /** Why tables must be read again. */
    private final Set<WalMessage.Gap> gaps = new LinkedHashSet<>();

    private Puller(
            ConnectorSession session, Worker worker, Connection sql, ChangeStream stream, ConnectorCheckpoint stored) {
        this.worker = worker;
        this.stream = stream;
        this.session = session;
        this.store = session.store();
        this.sql = sql;
        this.stored = stored;
        this.unconfirmed = new Unconfirmed(session.feed(), stored.confirmed());
        this.rows = new PulledRows(store.database());
        this.rowIds = new RowIds(session.feed().entries());
        this.confirmed = stored.confirmed();
        this.position = stored.pull();
    }

    /** Runs a copy if one is due, and then opens the stream. */
    public static Puller open(ConnectorSession session, Worker worker) throws SQLException, InterruptedException {
        ConnectorCheckpoint stored = session.store().checkpoint().get();
        session.feed().events(stored.confirmed()); // a restored server must halt before it touches the slot
        try (Connection brief = worker.own(session.connect())) {
            session.ledger().open(brief);
            stored = followPublication(session, brief, stored);
            new OptionsBackup(session, brief).saveOrHalt();
            stored = replaceLostSlot(session, brief, stored);
        }
        if (stored.copy() != null) {
            stored = Reconciler.copy(session, worker, stored);
        }
        session.store().configuration().clearContact();
        Connection sql = worker.own(session.connect());
        session.reloadTables(sql);
        require(session, session.positions().checkHistory(sql, stored, session.ledger()));
        session.positions().takeOver(sql);
        session.requireAsynchronous(sql);
        Connection replication = worker.own(session.settings().connectForReplication());
        // The worker aborts the connection, which ends the stream without waiting for PostgreSQL.
        ChangeStream stream = ChangeStream.open(
                replication, session.settings(), session.slot(), stored.pull().resumeLsn(), session.followed(), sql);
        session.positions().heartbeat(sql);
        WalMessage.Begin anchor = stored.pull().anchor();
        if (anchor != null) {
            require(session, HistoryCheck.ofAnchor(anchor, stream.skipFirstBefore(stored.lsn())));
        }
        session.store().configuration().storeRolledBack(false);
        session.store().configuration().storeTimeline(Positions.timeline(sql));
        session.onStreaming(stored);
        return new Puller(session, worker, sql, stream, stored);
    }

    /** Waits for a transaction that concerns the connector, stores it, and reads the next page of a backfill. */
    @Override
    public void step() throws SQLException, InterruptedException {
        pullBatch();
        advanceBackfill();
        worker.onSuccess();
    }

    /** Halts unless the history is continuous. A rollback is stored, since the resync that follows discards the anchor. */
    private static void require(ConnectorSession session, HistoryCheck.Continuity history) throws InterruptedException {
        if (history.isOfRollback()) {
            session.store().configuration().storeRolledBack(true);
        }
        history.haltIfBroken(session.slot());
    }

    /** Plans a new slot if the publication has had an outage. The old one lacks changes, or fails there for ever. */
    private static ConnectorCheckpoint followPublication(
            ConnectorSession session, Connection sql, ConnectorCheckpoint stored)
            throws SQLException, InterruptedException {
        long publication = session.followed().requirePublication(sql);
        StoredConfiguration configuration = session.store().configuration();
        if (configuration.continuesPublication(publication)) {
            return stored;
        }
        session.suspendPush();
        CopyPlan due = stored.copy();
        if (due == null) {
            // Any other loss needs an operator's choice.
            require(session, session.positions().checkHistory(sql, stored, session.ledger()));
            due = CopyPlan.of(CopyPlan.Kind.FIRST, List.of()).with(CopyPlan.Undelivered.NONE);
        }
        ConnectorCheckpoint planned = session.store().writer().commit(stored, stored.withCopy(due.withoutProgress()));
        configuration.storePublication(publication);
        return planned;
    }

    /** Plans a new slot if nothing else is lost. After a failover or a restore, the operator must choose a side. */
    private static ConnectorCheckpoint replaceLostSlot(
            ConnectorSession session, Connection sql, ConnectorCheckpoint stored)
            throws SQLException, InterruptedException {
        if (stored.copy() != null) {
            return stored;
        }
        HistoryCheck.Continuity history = session.positions().checkHistory(sql, stored, session.ledger());
        StoredConfiguration configuration = session.store().configuration();
        WalMessage.Begin anchor = stored.pull().anchor();
        if (!history.isOfLostSlot()) {
            return stored;
        }
        if (anchor != null && !session.positions().wasSeenAround(sql, anchor)) {
            configuration.storeRolledBack(true);
        }
        if (configuration.isRolledBack() || !configuration.hasTimeline(Positions.timeline(sql))) {
            return stored;
        }
        LOG.warn("Reading all tables again for {}, because {}", session, history.describe(session.slot()));
        session.suspendPush();
        CopyPlan lossless = CopyPlan.of(CopyPlan.Kind.FIRST, List.of()).with(CopyPlan.Undelivered.NONE);
        return session.store().writer().commit(stored, stored.withCopy(lossless));
    }

    /** Waits for a transaction, and stores it together with those that have arrived behind it. */
    private void pullBatch() throws SQLException, InterruptedException {
        if (rows.count() != 0
                || !gaps.isEmpty()
                || !confirmed.equals(stored.confirmed())
                || !position.equals(stored.pull())) {
            throw new AssertionError(
                    "the last step has not stored all that it has pulled: " + position + ", " + stored);
        }
        while (rows.count() == 0 && !hasOwnPosition && gaps.isEmpty()) {
            readTransaction(stream.read());
        }
        while (!rows.isFull() && !confirmed.isAfter(stored.confirmed())) {
            WalMessage next = stream.poll();
            if (next == null) {
                break;
            }
            readTransaction(next);
        }
        if (hasReadAhead) {
            position = session.ledger().markReads(sql, position);
        }
        commit();
        stream.confirm(stored.pull().resumeLsn());
        session.ledger().recordAuthors(sql);
    }

    private void advanceBackfill() throws SQLException, InterruptedException {
        Backfill running = backfill;
        if (running != null && !running.isOutdated()) {
            stored = running.advance(stored);
            position = stored.pull();
            session.onStreaming(stored);
            if (!running.isComplete()) {
                return;
            }
        }
        backfill = Backfill.start(session, sql, unconfirmed);
    }

    private void readTransaction(WalMessage first) throws SQLException {
        if (!(first instanceof WalMessage.Begin begin)) {
            throw new AssertionError(
                    "a transaction begins with a " + first.getClass().getSimpleName());
        }
        Confirmation confirmation = null;
        long xid = begin.xid();
        long unsentValues = stream.unsentValuesRead();
        for (boolean isEmpty = true; ; isEmpty = false) {
            switch (stream.read()) {
                case WalMessage.Begin inner -> throw new AssertionError(inner + " begins inside " + begin);
                case WalMessage.Gap gap -> gaps.add(gap);
                case WalMessage.Row(Table table, RowImage image) -> onRow(table, image, xid, confirmation);
                case WalMessage.Replaced replaced -> onReplaced(replaced, xid, confirmation);
                case WalMessage.Position row -> {
                    if (row.connector().equals(session.slot())) {
                        confirmation = onOwnPosition(row);
                    }
                }
                case WalMessage.Rejected rejected -> {
                    if (confirmation != null && rejected.connector().equals(session.slot())) {
                        confirmation.onRejected(rejected);
                    }
                }
                case WalMessage.Commit(long endLsn) -> {
                    // PostgreSQL need not repeat an empty transaction, so that is no anchor.
                    position = isEmpty ? position : position.after(begin, endLsn);
                    hasReadAhead |= stream.unsentValuesRead() > unsentValues;
                    if (confirmation != null) {
                        confirm(confirmation);
                    }
                    return;
                }
            }
        }
    }

    private void confirm(Confirmation push) throws SQLException {
        if (confirmed.isAfter(stored.confirmed())) {
            throw new AssertionError("a second push would replace the settlement of the one up to " + confirmed);
        }
        long streamed = rows.count();
        settlement = push.finish(session, sql, rows);
        confirmed = push.end();
        hasReadAhead |= rows.count() > streamed;
    }

    private void onRow(Table table, RowImage row, long xid, @Nullable Confirmation confirmation) {
        if (confirmation != null
                && row.fields() == null
                && foreignRows.contains(Map.entry(table.collection(), row.id()))) {
            keepOvertaken(table, row.id());
        }
        rows.add(table, row);
        if (!table.locator().isEmpty()) {
            session.feed().read(image -> {
                rowIds.record(image, table, row);
                return row;
            });
        }
        if (backfill != null) {
            backfill.onStreamed(table, row, xid);
        }
        if (confirmation != null) {
            confirmation.onRow(table, row);
        } else if (!rows.isFull()) {
            foreignRows.add(Map.entry(table.collection(), row.id()));
        }
    }

    private void keepOvertaken(Table table, Value id) {
        Value.Struct last = rows.fieldsInMemory(table, id);
        DocumentKey key;
        try {
            key = new DocumentKey(table.collection(), DocumentId.of(id));
        } catch (IbidException invalid) {
            return; // a cascade has deleted a row that has no document, and the commit lists it
        }
        if (last != null) {
            overtaken.addAll(session.feed().read(image -> {
                unconfirmed.catchUp(image);
                return overtakenIn(image, table, key, last);
            }));
        }
    }

    private List<SidePut> overtakenIn(Image image, Table table, DocumentKey key, Value.Struct row) {
        return OvertakenUpdates.of(session.feed().entries(), table, row, unconfirmed.eventsOf(image, key));
    }

    private void onReplaced(WalMessage.Replaced replaced, long xid, @Nullable Confirmation confirmation) {
        Table table = replaced.table();
        if (backfill != null) {
            backfill.onReplaced(table, replaced.locator(), xid);
        }
        if (mayBeRenumbered(table)) {
            return;
        }
        session.feed()
                .read(image -> Optional.ofNullable(rowIds.find(image, table, replaced.locator())))
                .filter(oldId -> !oldId.equals(replaced.newId()))
                .ifPresent(oldId -> onRow(table, new RowImage(oldId, null), xid, confirmation));
    }

    /** Whether a stored locator may belong to another row by now. The backfill then finds the deletions at its end. */
    private boolean mayBeRenumbered(Table table) {
        if (table.key().containsAll(table.locator())) {
            return false;
        }
        Reread due = store.configuration().tables().rereads().get(table.collection());
        return due != null && due.isStale() && (backfill == null || !backfill.hasReadRowsOf(table));
    }

    /** A push moves the position before it writes any row. Returns null for a heartbeat. */
    private @Nullable Confirmation onOwnPosition(WalMessage.Position row) {
        HistoryCheck.ofPosition(stored.withConfirmed(confirmed), row).haltIfBroken(session.slot());
        hasOwnPosition = true;
        return row.sequence() > confirmed.sequence()
                ? new Confirmation(session.feed(), confirmed, row.sequence())
                : null;
    }

    private void commit() throws SQLException, InterruptedException {
        session.requireAllowed();
        // Before the checkpoint, after which the stream never shows these gaps again.
        for (WalMessage.Gap gap : gaps) {
            Reread reread = gap.isTruncation() ? Reread.ofReplacement(gap.reason()) : Reread.whole(gap.reason());
            store.configuration().updateTables(records -> records.withReread(gap.collection(), reread));
        }
        gaps.clear();
        unconfirmed.confirm(confirmed, settlement);
        unconfirmed.catchUp(session.tables());
        PulledRows pulled = rows;
        RowIds located = rowIds;
        PushSettlement settled = settlement;
        boolean hasEchoes = confirmed.isAfter(stored.confirmed());
        Set<String> replaced = store.configuration().tables().replaced();
        if (!replaced.isEmpty()) {
            session.ledger().readAuthors(sql);
        }
        stored = store.writer()
                .commit(stored, stored.withPull(position).withConfirmed(confirmed), (head, documents) -> {
                    unconfirmed.catchUp(head);
                    Predicate<PreparedUpdate> shortcut =
                            update -> !replaced.contains(update.key().collection())
                                    && unconfirmed.hasNothingFor(head, update.key())
                                    && update.holdsIn(head)
                                    && documents.tryApply(update);
                    pulled.forEach(shortcut, (table, row) -> {
                        DocumentKey key = documents.keyOf(table, row);
                        if (key != null) {
                            Value.Struct wanted =
                                    withoutUnsent(table, row, unconfirmed.replay(head, table, key, row.fields()));
                            boolean isEcho =
                                    hasEchoes && !foreignRows.contains(Map.entry(table.collection(), row.id()));
                            Value.Struct fields = row.fields();
                            // The backfill has yet to compare the document, and this row would erase the evidence.
                            RejectionListing loss = replaced.contains(table.collection()) && (isEcho || fields != null)
                                    ? new ReplacementLosses(session, unconfirmed)
                                            .find(head, table, key, wanted, settled.rejectedWritesOf(key))
                                    : null;
                            documents.write(table, key, wanted);
                            if (loss != null) {
                                documents.list(loss);
                            }
                            if (!isEcho && wanted == null && fields != null) {
                                documents.changeEntries((keys, image) -> overtakenIn(image, table, key, fields));
                            } else if (isEcho && wanted != null) {
                                documents.notes().onEchoed(key, wanted, session.ledger()::survivingWrites);
                            }
                        }
                    });
                    documents.changeEntries((keys, image) -> overtaken);
                    documents.changeRowIds(located);
                    settled.write(documents);
                });
        session.activity()
                .onPulled(
                        pulled.count(),
                        Objects.requireNonNull(position.anchor()).commitTimeMs());
        session.onStreaming(stored);
        pulled.close();
        rows = new PulledRows(store.database());
        rowIds = new RowIds(session.feed().entries());
        settlement = new PushSettlement();
        hasOwnPosition = false;
        hasReadAhead = false;
        foreignRows.clear();
        overtaken.clear();
    }

    /** Leaves out the columns that the row lacks, so that their fields keep their values, whatever patches are pending. */
    private static Value.@Nullable Struct withoutUnsent(Table table, RowImage row, Value.@Nullable Struct replayed) {
        Value.Struct sent = row.fields();
        if (sent == null || replayed == null || sent.equals(replayed)) {
            return replayed;
        }
        Value.Struct wanted = replayed;
        for (Column column : table.columns()) {
            wanted = sent.indexOf(column.name()) < 0 ? wanted.with(column.name(), Value.MISSING) : wanted;
        }
        return wanted;
    }

    @Override
    public void close() {
        rows.close();
    }
}
