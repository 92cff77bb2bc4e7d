package io.ibid.postgres.pull;

import io.ibid.core.value.Value;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.Worker;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorStore;
import io.ibid.postgres.store.CopyPlan;
import io.ibid.postgres.store.Reread;
import io.ibid.postgres.store.TableRecords;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.Halt;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.Copy;
import io.ibid.postgres.wal.Slots;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs a first copy or a resync: it replaces the slot, and compares all tables in its snapshot, or leaves them to
 * {@link Backfill}s if the plan is lossless. Used for one attempt.
 */
final class Reconciler implements Copy.Documents {
    private final ConnectorSession session;
    private final ConnectorStore store;
    private final Worker worker;
    private final RowComparison comparison;
    private ConnectorCheckpoint stored;

    /** @param ledgerSql has autocommit, while the copy's own connection is read-only and busy */
    private Reconciler(ConnectorSession session, Worker worker, Connection ledgerSql, ConnectorCheckpoint stored) {
        this.session = session;
        this.store = session.store();
        this.worker = worker;
        this.stored = stored;
        this.comparison = new RowComparison(
                session, ledgerSql, new Unconfirmed(session.feed(), stored.confirmed()), everything("a copy is due"));
    }

    /** Runs or resumes the copy that is due, and returns the checkpoint from which streaming starts. */
    static ConnectorCheckpoint copy(ConnectorSession session, Worker worker, ConnectorCheckpoint planned)
            throws SQLException, InterruptedException {
        try (Connection sql = worker.own(session.connect());
                Connection ledgerSql = worker.own(session.connect());
                Connection replication = worker.own(session.settings().connectForReplication())) {
            List<Table> tables =
                    Catalog.parentsFirst(sql, session.reloadTables(sql).values());
            ConnectorCheckpoint checked = checkLossless(session, sql, planned);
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

    /** Stores that PostgreSQL has lost writes, if it has. The claim of the position then erases the evidence. */
    private static ConnectorCheckpoint checkLossless(
            ConnectorSession session, Connection sql, ConnectorCheckpoint planned)
            throws SQLException, InterruptedException {
        CopyPlan plan = Objects.requireNonNull(planned.copy());
        try {
            if (plan.isLossless()) {
                session.positions().requireContinued(sql, planned);
            }
            return planned;
        } catch (Halt restored) {
            if (!plan.listsLosses()) {
                throw restored; // no operator has chosen a side
            }
            return session.store().writer().commit(planned, planned.withCopy(plan.withLossless(false)));
        }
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
        long lsn = Copy.begin(sql, replication, session.slot());
        return store.writer()
                .commit(stored, stored.advanced(lsn, stored.confirmed()).withCopy(null));
    }

    private ConnectorCheckpoint compare(Connection sql, Connection replication, List<Table> tables)
            throws SQLException, InterruptedException {
        if (mayResume(sql, tables)) {
            replaceRereads(tables);
            Copy.beginLater(sql);
        } else {
            // The progress holds only for the old shapes and the old slot.
            store(plan().withoutProgress());
            replaceRereads(tables);
            long lsn = Copy.begin(sql, replication, session.slot());
            stored = store.writer().commit(stored, stored.advanced(lsn, stored.confirmed()));
        }
        Copy.read(
                sql, tables.stream().filter(table -> !plan().isComplete(table)).toList(), this);
        return finish();
    }

    private void store(CopyPlan plan) throws InterruptedException {
        if (!plan.equals(plan())) {
            stored = store.writer().commit(stored, stored.withCopy(plan));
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
        return due != null && due.resetFields().isEmpty() && !due.plan().mayUpload();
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

    private ConnectorCheckpoint finish() throws InterruptedException {
        if (plan().kind() == CopyPlan.Kind.KEEP_POSTGRES) {
            store.configuration().listLosses();
            // After a restore, a row may differ from an event's old values because of that device's own earlier write.
            if (plan().hasAllEvents()) {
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
        return plan().listsLosses() || lastKey(table).isEmpty();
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
        // The events of winning documents follow the commit, and the progress must not get ahead of them.
        stored = comparison.settle(stored, plan().mayUpload() ? stored : stored.withCopy(next), table, rows);
        store(next);
        worker.onSuccess();
    }
}
