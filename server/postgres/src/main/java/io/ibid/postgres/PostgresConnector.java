package io.ibid.postgres;

import io.ibid.core.error.IbidException;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.UnappliedWrites;
import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

/** One connector of an open database, which runs one {@link Session} after another. */
final class PostgresConnector implements Connector {
    private final ConnectorStore store;
    private final Runnable requireAllowed;
    private final Activity activity = new Activity();

    /** The running session, or else one that has stopped or not yet started. */
    private volatile Session session;

    private boolean isRunning;

    PostgresConnector(ConnectorStore store, Runnable requireAllowed) {
        this.store = store;
        this.requireAllowed = requireAllowed;
        this.session = new Session(store, requireAllowed, activity);
    }

    @Override
    public void requestFirstCopy() throws InterruptedException {
        // The feed exists already, so a document that is not seen here has an event.
        List<String> uploads = session.settings().collections().stream()
                .filter(collection -> StoredDocuments.hasDocuments(store.database(), collection))
                .toList();
        planCopy(CopyPlan.Kind.FIRST, uploads);
    }

    @Override
    public void requestResync(Keep keep) throws InterruptedException {
        planCopy(CopyPlan.Kind.keeping(keep), List.of());
    }

    private void planCopy(CopyPlan.Kind kind, List<String> uploads) throws InterruptedException {
        store.checkpoint()
                .planCopy(CopyPlan.of(kind, uploads), UUID.randomUUID().toString());
    }

    @Override
    public void releaseSlot() {
        try (Connection sql = session.connect()) {
            session.positions().release(sql);
            session.ledger().removeAll(sql);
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
    public void start() {
        session = new Session(store, requireAllowed, activity);
        session.start();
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
    public Progress progress() {
        return session.progress();
    }
}
