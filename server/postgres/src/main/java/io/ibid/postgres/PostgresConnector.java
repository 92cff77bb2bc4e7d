package io.ibid.postgres;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.postgres.pull.Puller;
import io.ibid.postgres.push.Pusher;
import io.ibid.postgres.retry.SetAsideWrites;
import io.ibid.postgres.session.Activity;
import io.ibid.postgres.session.CatalogWatch;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.ConnectorTask;
import io.ibid.postgres.session.OptionsBackup;
import io.ibid.postgres.session.SlotMonitor;
import io.ibid.postgres.session.SqlErrors;
import io.ibid.postgres.session.TaskScheduler;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.ConnectorStore;
import io.ibid.postgres.store.CopyPlan;
import io.ibid.postgres.table.RepeatedTriggers;
import io.ibid.postgres.undo.PostgresUndo;
import io.ibid.postgres.waiting.AbandonedWrites;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.ConnectorUndo;
import io.ibid.server.feed.UnappliedWrites;
import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connector of an open database, which runs one {@link ConnectorSession} after another. */
final class PostgresConnector implements Connector {
    private static final Logger LOG = LoggerFactory.getLogger(PostgresConnector.class);

    private final ConnectorStore store;
    private final Runnable requireAllowed;
    private final TaskScheduler scheduler;
    private final Activity activity = new Activity();

    /** The running session, or else one that has stopped or not yet started. */
    private volatile ConnectorSession session;

    private boolean isRunning;

    PostgresConnector(ConnectorStore store, Runnable requireAllowed, TaskScheduler scheduler) {
        this.store = store;
        this.requireAllowed = requireAllowed;
        this.scheduler = scheduler;
        this.session = newSession();
    }

    private ConnectorSession newSession() {
        return new ConnectorSession(
                store,
                requireAllowed,
                activity,
                scheduler,
                Map.of(
                        ConnectorTask.Kind.PULL,
                        Puller::open,
                        ConnectorTask.Kind.PUSH,
                        Pusher.factory(store),
                        ConnectorTask.Kind.WATCH,
                        CatalogWatch::new,
                        ConnectorTask.Kind.MONITOR,
                        SlotMonitor::new));
    }

    @Override
    public void requestFirstCopy() throws InterruptedException {
        // The feed exists already, so a document that is not seen here has an event.
        List<String> uploads = session.settings().collections().stream()
                .filter(collection -> ConnectedDocuments.hasDocuments(store.database(), collection))
                .toList();
        planCopy(CopyPlan.Kind.FIRST, uploads);
    }

    @Override
    public void requestResync(Keep keep) throws InterruptedException {
        planCopy(CopyPlan.Kind.keeping(keep), List.of());
    }

    private void planCopy(CopyPlan.Kind kind, List<String> uploads) throws InterruptedException {
        store.checkpoint()
                .planCopy(
                        CopyPlan.of(kind, uploads, store.database().clock().wallMs()),
                        UUID.randomUUID().toString());
    }

    @Override
    public void checkResync(Keep keep) {
        if (keep != Keep.IBID
                || !RepeatedTriggers.arePossible(session.settings().tables())) {
            return;
        }
        String objection = null;
        try (Connection sql = session.connect()) {
            objection = RepeatedTriggers.objection(sql, session.settings().tables());
        } catch (SQLException | IbidException e) {
            // The copy checks the triggers too, before it writes anything.
            LOG.info("Cannot check the triggers of {} before its resync: {}", session, e.getMessage());
        }
        if (objection != null) {
            throw Fields.invalid(objection);
        }
    }

    @Override
    public Value.@Nullable Struct findLostUpdate() {
        try (Connection sql = session.connect()) {
            return new OptionsBackup(session, sql).findLostUpdate();
        } catch (SQLException | IbidException e) {
            // The pull compares the options too, and halts if PostgreSQL has newer ones.
            LOG.info("Cannot read the options of {} from PostgreSQL before its resync: {}", session, e.getMessage());
            return null;
        }
    }

    @Override
    public void releaseSlot(Runnable requireAllowedHost) {
        try {
            requireAllowedHost.run();
            try (Connection sql = session.settings().connect()) {
                session.positions().release(sql);
                session.ledger().removeAll(sql);
            }
        } catch (SQLException e) {
            throw slotRemains(SqlErrors.describe(e));
        } catch (IbidException e) {
            throw slotRemains(String.valueOf(e.getMessage()));
        }
    }

    private IbidException slotRemains(String cause) {
        return Fields.invalid("the replication slot cannot be dropped, because " + cause
                + ". After a deletion by force, run SELECT pg_drop_replication_slot('" + session.slot()
                + "'), or the slot fills PostgreSQL's disk");
    }

    @Override
    public void rejectUnconfirmed() throws InterruptedException {
        new AbandonedWrites(session).reject();
    }

    @Override
    public void start() {
        session = newSession();
        scheduler.start(session);
        isRunning = true;
    }

    @Override
    public void stop() {
        if (isRunning) {
            isRunning = false;
            session.stop();
        }
    }

    @Override
    public UnappliedWrites unapplied() {
        return new SetAsideWrites(session);
    }

    @Override
    public ConnectorUndo beginUndo() {
        return new PostgresUndo(() -> session);
    }

    @Override
    public Progress progress() {
        return session.progress();
    }
}
