package io.ibid.postgres.session;

import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_HEARTBEAT_MS;
import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_RETAINED_WAL_BYTES;

import io.ibid.postgres.wal.Slots;
import io.ibid.server.feed.Connector;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the slot moving, and reports the log that PostgreSQL keeps for it. It also runs while the connector is halted. */
public final class SlotMonitor implements ConnectorTask {
    private static final Logger LOG = LoggerFactory.getLogger(SlotMonitor.class);

    /** How often the monitor looks for a slot that does not exist yet. */
    private static final long NO_SLOT_POLL_MS = 500;

    /** The heartbeats between two warnings, and between two removals of old rejections and ledger entries. */
    private static final int BEATS_PER_CHORE = 60;

    private final ConnectorSession session;
    private final Worker worker;
    private final Connection sql;
    private long beats;

    /** The transactions that kept the slot from being created at the last step. */
    private List<String> blockers = List.of();

    private long pauseMs;

    public SlotMonitor(ConnectorSession session, Worker worker) throws SQLException, InterruptedException {
        this.session = session;
        this.worker = worker;
        this.sql = worker.own(session.connect());
    }

    @Override
    public void step() throws SQLException {
        session.requireAllowed();
        boolean hasChores = beats++ % BEATS_PER_CHORE == 0;
        Slots.State state = Slots.state(sql, session.slot());
        session.activity().onMeasured(state == null ? -1 : state.retainedBytes());
        boolean isBeingCreated = state != null && state.isBeingCreated();
        List<String> earlier = blockers;
        blockers = isBeingCreated ? Slots.blockers(sql, session.slot()) : List.of();
        if (blockers.isEmpty()) {
            session.activity().onCopyBlocked(null);
        } else if (blockers.equals(earlier)) { // a short transaction is no problem
            session.activity().onCopyBlocked(blocked(blockers));
        }
        if (state != null && hasChores && CONNECTOR_RETAINED_WAL_BYTES.isExceededBy(state.retainedBytes())) {
            LOG.warn(
                    "PostgreSQL keeps {} bytes of its log for {}, and its disk fills until the connector runs or is deleted",
                    state.retainedBytes(),
                    session);
        }
        // A heartbeat after a rollback would hide from the resync which rows the backend has written since.
        if (session.isStreaming()
                && state != null
                && !session.positions()
                        .isBehind(
                                sql,
                                session.store().checkpoint().get().confirmed().sequence())) {
            session.positions().heartbeat(sql);
            if (hasChores) {
                session.positions().removeOldRejections(sql);
                session.ledger().removeExpired(sql);
            }
        }
        worker.onSuccess();
        boolean awaitsSlot = (state == null || isBeingCreated) && !session.isHalted();
        pauseMs = awaitsSlot ? NO_SLOT_POLL_MS : CONNECTOR_HEARTBEAT_MS.value();
    }

    @Override
    public void awaitWork() throws InterruptedException {
        Thread.sleep(pauseMs);
    }

    private static Connector.Problem blocked(List<String> blockers) {
        return new Connector.Problem(
                "the copy waits for the end of an open transaction in PostgreSQL: " + String.join("; ", blockers),
                "Commit or roll back that transaction, which pg_stat_activity or pg_prepared_xacts lists."
                        + " The copy then begins by itself.",
                Instant.now());
    }
}
