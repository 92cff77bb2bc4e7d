package io.ibid.postgres.pull;

import io.ibid.core.store.image.Outbox;
import io.ibid.core.value.Value;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.HistoryCheck;
import io.ibid.postgres.session.Positions;
import io.ibid.postgres.session.Worker;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorStore;
import io.ibid.postgres.store.CopyPlan;
import io.ibid.postgres.store.PullPosition;
import io.ibid.postgres.store.Reread;
import io.ibid.postgres.store.TableRecords;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.RepeatedTriggers;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.Copy;
import io.ibid.postgres.wal.Slots;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Runs a first copy or a resync: it replaces the slot, and compares all tables in its snapshot, or leaves them to
 * {@link Backfill}s if the plan is lossless. Used for one attempt.
 */
final class Reconciler implements Copy.Documents {
    private final ConnectorSession session;
    private final ConnectorStore store;
    private final Worker worker;
    private final Connection ledgerSql;
    private final RowComparison comparison;
    private ConnectorCheckpoint stored;

    /** @param ledgerSql has autocommit, while the copy's own connection is read-only and busy */
    private Reconciler(ConnectorSession session, Worker worker, Connection ledgerSql, ConnectorCheckpoint stored) {
        this.session = session;
        this.store = session.store();
        this.worker = worker;
        this.stored = stored;
        this.ledgerSql = ledgerSql;
        Outbox.Position dropped = plan().dropped();
        this.comparison = new RowComparison(
                session,
                ledgerSql,
                new Unconfirmed(session.feed(), stored.confirmed()),
                dropped == null ? null : new Unconfirmed(session.feed(), dropped),
                everything("a copy is due"));
    }

    /** Runs or resumes the copy that is due, and returns the checkpoint from which streaming starts. */
    static ConnectorCheckpoint copy(ConnectorSession session, Worker worker, ConnectorCheckpoint planned)
            throws SQLException, InterruptedException {
        try (Connection sql = worker.own(session.connect());
                Connection ledgerSql = worker.own(session.connect());
                Connection replication = worker.own(session.settings().connectForReplication())) {
            List<Table> tables =
                    Catalog.parentsFirst(sql, session.reloadTables(sql).values());
            if (Objects.requireNonNull(planned.copy()).kind() == CopyPlan.Kind.KEEP_IBID) {
                RepeatedTriggers.requireNone(sql, session.settings().tables());
            }
            ConnectorCheckpoint checked = revise(session, sql, planned);
            // The rows of the snapshot include a push whose confirmation has not arrived.
            long pushed = session.positions().claim(sql, checked);
            ConnectorCheckpoint claimed = Confirmation.recover(session, sql, checked, pushed, tables);
            session.ledger().recordAuthors(sql);
            Reconciler reconciler = new Reconciler(session, worker, ledgerSql, claimed);
            return reconciler.plan().isLossless()
                    ? reconciler.replaceSlot(sql, replication)
                    : reconciler.compare(sql, replication, tables);
        }
    }

    /** Stores what either side has lost, because the claim of the position then erases the evidence. */
    private static ConnectorCheckpoint revise(ConnectorSession session, Connection sql, ConnectorCheckpoint planned)
            throws SQLException, InterruptedException {
        HistoryCheck.Continuity history = session.positions().checkHistory(sql, planned, session.ledger());
        boolean hasLedger = session.ledger().hasEntries(sql);
        CopyRevision revision = CopyRevision.decide(Objects.requireNonNull(planned.copy()), history, hasLedger);
        if (revision == CopyRevision.HALT) {
            history.haltIfBroken(session.slot());
        }
        ConnectorCheckpoint revised = revision.applyTo(
                planned, UUID.randomUUID().toString(), session.feed().end());
        CopyPlan plan = Objects.requireNonNull(revised.copy());
        Outbox.Position dropped = plan.dropped();
        boolean keepsPostgres = plan.kind() == CopyPlan.Kind.KEEP_POSTGRES;
        if (keepsPostgres
                ? history.isOfRollback()
                : dropped != null && session.positions().isBehind(sql, dropped.sequence())) {
            session.store().configuration().storeRolledBack(true);
        }
        if (keepsPostgres && session.store().configuration().isRolledBack()) {
            // Only the documents still have the backend's lost values, so the stream must wait for the comparison.
            plan = plan.withAtLeast(CopyPlan.Undelivered.BY_LEDGER);
            revised = revised.withCopy(plan);
        }
        if (hasLedger) {
            session.store().configuration().storeContact(session.ledger().lastContactXid(sql));
        }
        if (!hasLedger && plan.listsLosses()) {
            revised = revised.withCopy(plan.with(CopyPlan.Undelivered.UNKNOWN));
        }
        return revised.equals(planned) ? planned : session.store().writer().commit(planned, revised);
    }

    private ConnectorCheckpoint replaceSlot(Connection sql, Connection replication)
            throws SQLException, InterruptedException {
        Reread reread = everything("the replication slot was replaced");
        store.configuration().updateTables(before -> {
            TableRecords records = before;
            for (String collection : session.settings().collections()) {
                records = records.withReread(collection, reread);
            }
            return records;
        });
        createSlot(sql, replication);
        return store.writer().commit(stored, stored.withCopy(null));
    }

    private ConnectorCheckpoint compare(Connection sql, Connection replication, List<Table> tables)
            throws SQLException, InterruptedException {
        Outbox.Position dropped = plan().dropped();
        if (dropped != null) {
            DroppedEvents.requeue(session, ledgerSql, stored, dropped);
        }
        if (mayResume(sql, tables)) {
            replaceRereads(tables);
            Copy.beginLater(sql);
            store(stored.withPull(session.ledger().markReads(ledgerSql, stored.pull())));
        } else {
            // The progress holds only for the old shapes and the old slot.
            store(plan().withoutProgress());
            replaceRereads(tables);
            createSlot(sql, replication);
        }
        Copy.read(
                sql, tables.stream().filter(table -> !plan().isComplete(table)).toList(), this);
        return finish();
    }

    /** Resets the position first, or a new slot that a crash leaves behind would look like a restore of the store. */
    private void createSlot(Connection sql, Connection replication) throws SQLException, InterruptedException {
        store(stored.withPull(PullPosition.NONE));
        PullPosition start = PullPosition.at(Copy.begin(sql, replication, session.slot()));
        store(stored.withPull(session.ledger().markReads(ledgerSql, start)));
        store.configuration().storeTimeline(Positions.timeline(ledgerSql));
    }

    private void store(CopyPlan plan) throws InterruptedException {
        store(stored.withCopy(plan));
    }

    private void store(ConnectorCheckpoint next) throws InterruptedException {
        if (!next.equals(stored)) {
            stored = store.writer().commit(stored, next);
        }
    }

    private Reread everything(String reason) {
        return Reread.whole(reason, plan().withoutProgress(), List.of());
    }

    private CopyPlan plan() {
        return Objects.requireNonNull(stored.copy());
    }

    /** Whether an earlier attempt has copied rows, and its slot has all that has happened to them since. */
    private boolean mayResume(Connection sql, List<Table> tables) throws SQLException {
        Map<String, Reread> rereads = store.configuration().tables().rereads();
        if (plan().lastKeys().isEmpty()
                || tables.stream().anyMatch(table -> onlyCompares(rereads.get(table.collection())))) {
            return false;
        }
        Slots.State slot = Slots.state(sql, session.slot());
        return slot != null && !slot.isLost() && slot.confirmedLsn() == stored.lsn();
    }

    private static boolean onlyCompares(@Nullable Reread due) {
        return due != null
                && !due.isReplaced()
                && due.resetFields().isEmpty()
                && due.undelivered() == CopyPlan.Undelivered.NONE;
    }

    /** The copy replaces the backfills, except those that do more than compare. A paused table is compared when it resumes. */
    private void replaceRereads(List<Table> current) throws InterruptedException {
        store.configuration().updateTables(before -> {
            TableRecords records = before;
            for (String collection : session.settings().collections()) {
                boolean isCopied =
                        current.stream().anyMatch(table -> table.collection().equals(collection));
                if (!isCopied) {
                    records = records.withReread(collection, everything("it was paused during a copy"));
                } else if (onlyCompares(before.rereads().get(collection))) {
                    records = records.withoutReread(collection);
                }
            }
            return records;
        });
    }

    private ConnectorCheckpoint finish() throws SQLException, InterruptedException {
        if (plan().kind() != CopyPlan.Kind.FIRST) {
            stored = new LostRejections(session, ledgerSql, stored).listAgain();
        }
        if (plan().kind() == CopyPlan.Kind.KEEP_POSTGRES) {
            store.configuration().listLosses();
            // After a restore, a row may differ from an event's old values because of that device's own earlier write.
            if (plan().feed() == CopyPlan.FeedState.INTACT) {
                TableRecords.Repair repair = store.repairEndingNow();
                for (String collection : session.settings().collections()) {
                    store.configuration().updateTables(records -> records.withRepair(collection, repair));
                }
            }
        }
        ConnectorCheckpoint done = stored.withCopy(null);
        return store.writer()
                .commit(
                        stored,
                        plan().mayUpload() ? done.withCopyEnd(session.feed().lastSequence()) : done);
    }

    @Override
    public List<String> lastKey(Table table) {
        return plan().lastKey(table);
    }

    /**
     * A resync must compare each document in some snapshot, since the stream neither lets it win nor lists its loss.
     * The row of a document after the last key may have been deleted since the earlier attempt.
     */
    @Override
    public boolean needsAbsentRows(Table table) {
        return plan().kind() != CopyPlan.Kind.FIRST || lastKey(table).isEmpty();
    }

    @Override
    public void complete(Table table) throws InterruptedException {
        store(plan().completed(table));
    }

    @Override
    public List<Value> ids(String collection, @Nullable Value after, int limit) {
        return ConnectedDocuments.ids(store.database(), collection, after, limit);
    }

    @Override
    public void reconcile(Table table, List<RowImage> rows, List<String> lastKey)
            throws SQLException, InterruptedException {
        CopyPlan next = plan().copiedUpTo(table, lastKey);
        // The events of winning documents and the ledger's entries follow the commit, and precede the progress.
        stored = comparison.settle(
                stored, plan().mayUpload() || plan().listsLosses() ? stored : stored.withCopy(next), table, rows);
        store(next);
        worker.onSuccess();
    }
}
