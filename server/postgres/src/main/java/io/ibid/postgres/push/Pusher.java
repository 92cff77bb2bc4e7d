package io.ibid.postgres.push;

import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PATIENCE_MS;
import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PUSH_BYTES;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.postgres.retry.RetryRequests;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.ConnectorTask;
import io.ibid.postgres.session.SqlErrors;
import io.ibid.postgres.session.Worker;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.store.ConnectorStore;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.waiting.LockedTables;
import io.ibid.postgres.waiting.RetryMarker;
import io.ibid.postgres.waiting.RetryRounds;
import io.ibid.postgres.waiting.WaitGate;
import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns the feed's events into SQL transactions, one at a time: the next starts when the pull has confirmed the last.
 * One instance for each connection, confined to the push's thread.
 */
public final class Pusher implements ConnectorTask {
    /** The second timeout frees the locks of a leader that is frozen or cut off. */
    private static final String TIMEOUTS =
            "SET lock_timeout = " + Attempts.LOCK_TIMEOUT_MS + "; SET idle_in_transaction_session_timeout = '30s'";

    /** How often an idle push looks at its feed, which a new store id changes without a commit. */
    private static final long IDLE_POLL_MS = 1_000;

    private sealed interface Phase {}

    /** The next step reads the feed. It may find work after this commit, or after the pause. */
    private record Idle(long commit, long pauseMs) implements Phase {
        static final Idle DUE = new Idle(0, 0);
    }

    /** The last transaction was rolled back, and the gate knows which events its repetition must hold back. */
    private record Repeating(WaitGate gate) implements Phase {}

    /** PostgreSQL has the events up to a sequence number, and the pull has yet to confirm them. */
    private record InFlight(long end, long sinceMs, WaitGate gate) implements Phase {}

    private final ConnectorSession session;
    private final Worker worker;
    private final ConnectorFeed feed;
    private final Connection sql;
    private final Collisions collisions;
    private final Orphans orphans;
    private final StaleWrites staleWrites;
    private final RetryRounds rounds;
    private final RetryRequests requests;
    private Phase phase = Idle.DUE;

    /** The sequence number up to which {@code ibid.rejections} has no row of a waiting event. */
    private long tidied;

    private long progressAtMs;
    private long acknowledgedAtMs;

    private Pusher(ConnectorSession session, Worker worker, StaleWrites staleWrites)
            throws SQLException, InterruptedException {
        this.session = session;
        this.worker = worker;
        this.feed = session.feed();
        this.sql = worker.own(session.connect());
        this.collisions = new Collisions(feed);
        this.orphans = new Orphans(session, sql);
        this.staleWrites = staleWrites;
        this.rounds = new RetryRounds(session);
        this.requests = new RetryRequests(session);
        this.progressAtMs = monotonicMs();
        this.acknowledgedAtMs = progressAtMs;
        Sql.execute(sql, TIMEOUTS);
        session.reloadTables(sql);
        removeConfirmedWaits(session.awaitStreaming());
    }

    /** Returns the factory for one session. What the push has learned about stale writes outlasts its connection. */
    public static ConnectorTask.Factory factory(ConnectorStore store) {
        StaleWrites staleWrites = new StaleWrites(store);
        return (session, worker) -> new Pusher(session, worker, staleWrites);
    }

    /** Attempts one SQL transaction, unless the feed is empty or the last transaction is unconfirmed. */
    @Override
    public void step() throws SQLException, InterruptedException {
        long commit = feed.database().publishedCommit();
        ConnectorCheckpoint from = session.awaitStreaming();
        if (phase instanceof InFlight push) {
            if (from.confirmed().sequence() < push.end) {
                requirePatience(push);
                return;
            }
            onConfirmed(push, from);
        }
        long acknowledgementMs = acknowledgeIfDue(from);
        requests.serveIfDue(sql);
        long roundMs = rounds.advance(from);
        List<ConnectorEvent> events = nextBatch(from.confirmed());
        if (events.isEmpty()) {
            phase = new Idle(commit, Math.min(roundMs, acknowledgementMs));
            onProgress();
        } else {
            phase = push(
                    from,
                    events,
                    phase instanceof Repeating(WaitGate gate) && gate.startsAt(from)
                            ? gate
                            : new WaitGate(session, from));
        }
    }

    @Override
    public void awaitWork() throws InterruptedException {
        if (phase instanceof Idle(long commit, long pauseMs)) {
            feed.database().awaitCommit(commit + 1, pauseMs);
        } else if (phase instanceof InFlight push) {
            session.awaitConfirmed(push.end, CONNECTOR_PATIENCE_MS.value());
        }
    }

    private void requirePatience(InFlight push) {
        if (CONNECTOR_PATIENCE_MS.isReachedBy(monotonicMs() - push.sinceMs)) {
            throw Fields.invalid(
                    "PostgreSQL has not sent the last push back: the pull is far behind, or the publication "
                            + session.settings().publication() + " lacks ibid.positions");
        }
    }

    private void onConfirmed(InFlight push, ConnectorCheckpoint confirmed) throws SQLException {
        rounds.onWorked(push.gate.hasMarkers() ? monotonicMs() - push.sinceMs : 0);
        if (push.gate.heldEvents() > 0) {
            removeConfirmedWaits(confirmed);
        }
        onProgress();
    }

    private void removeConfirmedWaits(ConnectorCheckpoint confirmed) throws SQLException {
        session.positions().removeConfirmedWaits(sql, tidied, confirmed);
        tidied = confirmed.confirmed().sequence();
    }

    private void onProgress() {
        progressAtMs = monotonicMs();
        worker.onSuccess();
    }

    /** Frees the disk space of confirmed events. Returns how long an idle push may sleep before the next call. */
    private long acknowledgeIfDue(ConnectorCheckpoint from) throws InterruptedException {
        if (!StoreThreshold.FEED_ACKNOWLEDGE_MS.isReachedBy(monotonicMs() - acknowledgedAtMs)) {
            return StoreThreshold.FEED_ACKNOWLEDGE_MS.value();
        }
        if (feed.acknowledge(from.confirmed())) {
            session.store().configuration().shrinkRetention();
            acknowledgedAtMs = monotonicMs();
        }
        return IDLE_POLL_MS;
    }

    private Phase push(ConnectorCheckpoint from, List<ConnectorEvent> events, WaitGate gate)
            throws SQLException, InterruptedException {
        session.requireAllowed();
        long startMs = monotonicMs();
        long start = from.confirmed().sequence();
        LockQueue queue = new LockQueue(
                sql,
                gate::wasLocked,
                () -> feed.lastSequence() > start + events.size()
                        || events.stream().anyMatch(event -> RetryMarker.of(event) == null));
        try {
            long end =
                    new PushTransaction(session, sql, collisions, orphans, staleWrites, from, events, gate).run(queue);
            if (end < start || !sql.getAutoCommit()) {
                throw new AssertionError("the push from " + start + " to " + end + " has gone back, or is still open");
            }
            return end == start ? new Repeating(gate) : new InFlight(end, monotonicMs(), gate);
        } catch (SQLException e) {
            if (!SqlErrors.isContention(e)) {
                throw e;
            }
            onContention(gate, e);
            return new Repeating(gate);
        } finally {
            rounds.onWorked(gate.hasMarkers() ? Math.max(0, monotonicMs() - startMs - queue.waitedMs()) : 0);
        }
    }

    /** Handles the lock of a table or of the connector's position. A write whose row is locked waits alone. */
    private void onContention(WaitGate gate, SQLException cause) throws SQLException, InterruptedException {
        if (!sql.getAutoCommit()) {
            sql.rollback();
            sql.setAutoCommit(true);
        }
        gate.onLockedTables(LockedTables.find(sql, session.tables().values()));
        if (CONNECTOR_PATIENCE_MS.isExceededBy(monotonicMs() - progressAtMs)) {
            worker.onStall(cause);
        }
    }

    /** Returns whole commits, unless one alone is too large. */
    private List<ConnectorEvent> nextBatch(Outbox.Position from) {
        List<ConnectorEvent> batch = new ArrayList<>();
        Outbox.Position at = from;
        long bytes = 0;
        for (List<FeedEvent> read = feed.events(at); !read.isEmpty(); read = feed.events(at)) {
            for (FeedEvent stored : read) {
                ConnectorEvent event = ConnectorEvent.decode(stored);
                boolean isFull = StoreThreshold.FEED_BATCH_EVENTS.isReachedBy(batch.size())
                        || StoreThreshold.FEED_BATCH_BYTES.isReachedBy(bytes);
                if (CONNECTOR_PUSH_BYTES.isReachedBy(bytes)) {
                    // A commit that does not fit begins a batch of its own.
                    int start = batch.size();
                    while (start > 0 && batch.get(start - 1).commit() == event.commit()) {
                        start--;
                    }
                    return start == 0 ? batch : batch.subList(0, start);
                }
                if (isFull && event.commit() != batch.getLast().commit()) {
                    return batch;
                }
                batch.add(event);
                bytes += RetryMarker.sizeOf(stored, event);
                at = at.after(stored);
            }
        }
        return batch;
    }

    private long monotonicMs() {
        return session.scheduler().monotonicMs();
    }
}
