package io.ibid.postgres;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.Copy;
import io.ibid.postgres.wal.Slots;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs a first copy or a resync: it replaces the slot, and compares all tables in its snapshot. Used for one attempt. */
final class Reconciler implements Copy.Documents {
    /**
     * The commit number of all events of a copy, which no write has. So the push treats them as one commit, and retries
     * a refused one after the others: the deletion of a row comes before those of the rows that reference it.
     */
    static final long COMMIT = 0;

    private final Session session;
    private final ConnectorStore store;
    private final Worker worker;
    private final Comparison comparison;
    private Checkpoint stored;

    /** @param ledgerSql has autocommit, while the copy's own connection is read-only and busy */
    private Reconciler(Session session, Worker worker, Connection ledgerSql, Checkpoint stored) {
        this.session = session;
        this.store = session.store();
        this.worker = worker;
        this.stored = stored;
        this.comparison =
                new Comparison(session, ledgerSql, new Unconfirmed(session.feed(), stored.confirmed()), everything());
    }

    /** Runs or resumes the copy that is due, and returns the checkpoint from which streaming starts. */
    static Checkpoint copy(Session session, Worker worker, Checkpoint planned)
            throws SQLException, InterruptedException {
        try (Connection sql = worker.own(session.connect());
                Connection ledgerSql = worker.own(session.connect());
                Connection replication = worker.own(session.settings().connectForReplication())) {
            List<Table> tables =
                    Catalog.parentsFirst(sql, session.reloadTables(sql).values());
            // The rows of the snapshot include a push whose confirmation has not arrived.
            long pushed = session.positions().claim(sql, planned);
            Checkpoint claimed = Confirmation.recover(session, sql, planned, pushed, tables);
            session.ledger().recordAuthors(sql);
            Reconciler reconciler = new Reconciler(session, worker, ledgerSql, claimed);
            if (reconciler.mayResume(sql)) {
                Copy.beginLater(sql);
            } else {
                reconciler.startOver(sql, replication, tables);
            }
            Copy.read(sql, tables, reconciler);
            return reconciler.finish();
        }
    }

    private Reread everything() {
        return Reread.whole("it was paused during a copy", plan().withoutProgress(), List.of());
    }

    private CopyPlan plan() {
        return Objects.requireNonNull(stored.copy());
    }

    /** Whether an earlier attempt has copied rows, and its slot has all that has happened to them since. */
    private boolean mayResume(Connection sql) throws SQLException {
        if (plan().lastKeys().isEmpty()
                || !store.configuration().tables().rereads().isEmpty()) {
            return false;
        }
        Slots.State slot = Slots.state(sql, session.slot());
        return slot != null && !slot.isLost() && slot.confirmedLsn() == stored.lsn();
    }

    /**
     * Removes the progress first, because it holds only for the old shapes and the old slot. The copy replaces the
     * backfills, except those that do more than compare. A paused table is compared when it resumes.
     */
    private void startOver(Connection sql, Connection replication, List<Table> current)
            throws SQLException, InterruptedException {
        stored = store.writer().commit(stored, stored.withCopy(plan().withoutProgress()));
        store.configuration().updateTables(before -> {
            TableRecords records = before;
            for (String collection : session.settings().collections()) {
                Reread due = before.rereads().get(collection);
                boolean isCopied =
                        current.stream().anyMatch(table -> table.collection().equals(collection));
                if (!isCopied) {
                    records = records.withReread(collection, everything());
                } else if (due != null
                        && due.resetFields().isEmpty()
                        && !due.plan().mayUpload()) {
                    records = records.withoutReread(collection);
                }
            }
            return records;
        });
        long lsn = Copy.begin(sql, replication, session.slot());
        stored = store.writer().commit(stored, stored.advanced(lsn, stored.confirmed()));
    }

    private Checkpoint finish() throws InterruptedException {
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
        Checkpoint done = stored.withCopy(null);
        return store.writer()
                .commit(
                        stored,
                        plan().mayUpload() ? done.withCopyEnd(session.feed().lastSequence()) : done);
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
        stored = comparison.settle(stored, stored.withCopy(plan().copiedUpTo(table, lastKey)), table, rows);
        worker.onSuccess();
    }
}
