package io.ibid.postgres;

import static io.ibid.postgres.ConnectorThreshold.CONNECTOR_PATIENCE_MS;
import static io.ibid.postgres.ConnectorThreshold.CONNECTOR_PUSH_BYTES;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Turns the feed's events into SQL transactions, one at a time: the next starts when the pull has confirmed the last.
 * One instance for each connection, confined to the push's thread.
 */
final class Pusher {
    /** The second timeout frees the locks of a leader that is frozen or cut off. */
    private static final String TIMEOUTS =
            "SET lock_timeout = " + Attempts.LOCK_TIMEOUT_MS + "; SET idle_in_transaction_session_timeout = '30s'";

    /** How often an idle push looks at its feed, which a new store id changes without a commit. */
    private static final long IDLE_POLL_MS = 1_000;

    private final Session session;
    private final Worker worker;
    private final ConnectorFeed feed;
    private final Connection sql;
    private final Collisions collisions;

    private final RetryRounds rounds;
    private final RetryRequests requests;
    private @Nullable WaitGate gate;

    /** The sequence number up to which {@code ibid.rejections} has no row of a waiting event. */
    private long tidied;

    private boolean isTidyingDue = true;
    private long progressAtNs = System.nanoTime();
    private long acknowledgedAtNs = System.nanoTime();

    private Pusher(Session session, Worker worker, Connection sql) {
        this.session = session;
        this.worker = worker;
        this.feed = session.feed();
        this.sql = sql;
        this.collisions = new Collisions(feed);
        this.rounds = new RetryRounds(session);
        this.requests = new RetryRequests(session);
    }

    static void run(Session session, Worker worker) throws SQLException, InterruptedException {
        session.awaitStreaming();
        Connection sql = worker.own(session.connect());
        Sql.execute(sql, TIMEOUTS);
        session.reloadTables(sql);
        Pusher pusher = new Pusher(session, worker, sql);
        while (!worker.isStopping()) {
            if (pusher.step()) {
                pusher.progressAtNs = System.nanoTime();
                worker.onSuccess();
            }
        }
    }

    /** Pushes a batch or waits for one. Returns false if the batch must be tried again. */
    private boolean step() throws SQLException, InterruptedException {
        long commit = feed.database().publishedCommit();
        Checkpoint from = session.awaitStreaming();
        boolean isAcknowledgementDue = StoreThreshold.FEED_ACKNOWLEDGE_MS.isReachedBy(millisSince(acknowledgedAtNs));
        if (isAcknowledgementDue && feed.acknowledge(from.confirmed())) {
            session.store().configuration().shrinkRetention();
            acknowledgedAtNs = System.nanoTime();
        }
        if (isTidyingDue) {
            session.positions().removeConfirmedWaits(sql, tidied, from);
            tidied = from.confirmed().sequence();
            isTidyingDue = false;
        }
        requests.serveIfDue();
        long idleMs = rounds.advance(from);
        List<ConnectorEvent> events = nextBatch(from.confirmed());
        if (events.isEmpty()) {
            feed.database()
                    .awaitCommit(
                            commit + 1,
                            Math.min(
                                    idleMs,
                                    isAcknowledgementDue ? IDLE_POLL_MS : StoreThreshold.FEED_ACKNOWLEDGE_MS.value()));
            return true;
        }
        session.requireAllowed();
        WaitGate current = gate != null && gate.startsAt(from) ? gate : new WaitGate(session, from);
        gate = current;
        long startNs = System.nanoTime();
        long last = from.confirmed().sequence() + events.size();
        LockQueue queue = new LockQueue(
                sql,
                current::wasLocked,
                () -> feed.lastSequence() > last || events.stream().anyMatch(event -> RetryMarker.of(event) == null));
        try {
            long end = push(from, events, current, queue);
            if (end == from.confirmed().sequence()) {
                return false;
            }
            session.awaitConfirmed(end);
        } catch (SQLException e) {
            if (!SqlErrors.isContention(e)) {
                throw e;
            }
            // The lock is not one of a write, which would wait alone, but that of a table or of the connector's
            // position.
            if (!sql.getAutoCommit()) {
                sql.rollback();
                sql.setAutoCommit(true);
            }
            current.onLockedTables(LockedTables.find(sql, session.tables().values()));
            if (CONNECTOR_PATIENCE_MS.isExceededBy(millisSince(progressAtNs))) {
                worker.onStall(e);
            }
            return false;
        } finally {
            rounds.onWorked(current.hasMarkers() ? millisSince(startNs) - queue.waitedMs() : 0);
        }
        isTidyingDue = current.heldEvents() > 0;
        return true;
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

    /** Returns the sequence number that PostgreSQL has afterwards. */
    private long push(Checkpoint from, List<ConnectorEvent> events, WaitGate gate, LockQueue queue)
            throws SQLException, InterruptedException {
        LargeCommit ordered = LargeCommit.mustStayWhole(feed, from, events)
                ? LargeCommit.beyond(session, sql, from, events, gate, collisions)
                : null;
        if (ordered != null) {
            sql.setAutoCommit(false);
            return pushWhole(from, ordered, gate);
        }
        List<PendingChange> changes = changes(from, events, gate, session.tables());
        changes = Repeats.remove(changes, session.ledger().findPushed(sql, changes));
        changes = collisions.mark(sql, changes, feed.lastSequence());
        // The events are converted before the transaction, which must not be idle for long.
        List<PendingChange> attempted = new ArrayList<>(gate.combine(changes));
        Map<PendingChange, Refusal> stale = session.staleWrites().sift(sql, attempted);
        Map<String, Table> tables = session.tables();
        PushBatch batch = new PushBatch(
                sql,
                attempted,
                new PushBatch.Context(tables, new Losses(session), gate.waiting(tables), List.of(), Set.of()));
        sql.setAutoCommit(false);
        long end = from.confirmed().sequence() + events.size();
        if (session.positions().advance(sql, from, end)) {
            Map<PendingChange, Refusal> refusals = batch.apply(queue);
            refusals.putAll(stale);
            boolean mayNeedLaterRows = refusals.values().stream().anyMatch(Refusal::mayDependOnOtherRows)
                    || (refusals.containsValue(Refusal.NO_ROW)
                            && from.confirmed().sequence() < from.copyEnd());
            LargeCommit large =
                    mayNeedLaterRows ? LargeCommit.beyond(session, sql, from, events, gate, collisions) : null;
            if (large != null) {
                sql.rollback();
                return pushWhole(from, large, gate);
            }
            List<Table> written = changes.stream()
                    .map(each -> each.change().table())
                    .distinct()
                    .toList();
            if (!collisions.hasRaced(sql, refusals)
                    && !isOutdated(written)
                    && gate.holdBack(refusals, changes, () -> changes(from, events, gate, tables))) {
                refusals.keySet().removeIf(gate::isHeld);
                gate.reject(sql, refusals);
                session.ledger().record(sql, gate.withoutHeld(changes));
                commit(gate, events.size());
            } else {
                end = from.confirmed().sequence();
                sql.rollback();
            }
        } else {
            // An earlier connection or leader has pushed these events, and their confirmation is still to come.
            end = session.positions().applied(sql, from);
            sql.rollback();
        }
        sql.setAutoCommit(true);
        return end;
    }

    /** Returns the sequence number that PostgreSQL has afterwards, or the confirmed one if the push must be repeated. */
    private long pushWhole(Checkpoint from, LargeCommit large, WaitGate gate)
            throws SQLException, InterruptedException {
        long end = from.confirmed().sequence();
        if (session.positions().advance(sql, from, large.end())
                && large.apply(sql)
                && !isOutdated(large.writtenTables())) {
            commit(gate, large.end() - end);
            end = large.end();
        } else {
            sql.rollback();
        }
        sql.setAutoCommit(true);
        return end;
    }

    /** If a migration has overtaken the open transaction, this rolls it back, and reads the catalog. */
    private boolean isOutdated(List<Table> written) throws SQLException {
        if (session.followed().areCurrent(sql, written)) {
            return false;
        }
        sql.rollback();
        session.reloadTables(sql);
        return true;
    }

    private void commit(WaitGate gate, long events) throws SQLException {
        gate.finish(sql);
        sql.commit();
        session.activity().onPushed(events - gate.heldEvents());
    }

    private static List<PendingChange> changes(
            Checkpoint from, List<ConnectorEvent> events, WaitGate gate, Map<String, Table> tables) {
        gate.begin();
        List<PendingChange> changes = new ArrayList<>();
        long sequence = from.confirmed().sequence();
        for (ConnectorEvent event : events) {
            PendingChange change = gate.admit(++sequence, event, tables);
            if (change != null) {
                changes.add(change);
            }
        }
        return changes;
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
