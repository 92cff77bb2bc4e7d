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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Turns the feed's events into SQL transactions, one at a time: the next starts when the pull has confirmed the last.
 * One instance for each connection, confined to the push's thread.
 */
final class Pusher {
    /** Below PostgreSQL's default deadlock timeout, so that in a deadlock the push usually yields, and not the application. */
    static final long LOCK_TIMEOUT_MS = 250;

    /** The second timeout frees the locks of a leader that is frozen or cut off. */
    private static final String TIMEOUTS =
            "SET lock_timeout = " + LOCK_TIMEOUT_MS + "; SET idle_in_transaction_session_timeout = '30s'";

    /** How often an idle push looks at its feed, which a new store id changes without a commit. */
    private static final long IDLE_POLL_MS = 1_000;

    /** After this many deadlocks or lock timeouts in a row, a commit is pushed in parts. */
    private static final int CONTENDED_ATTEMPTS_MAX = 5;

    private final Session session;
    private final Worker worker;
    private final ConnectorFeed feed;
    private final Connection sql;
    private final Collisions collisions = new Collisions();

    /** Shrinks under contention, because a large batch would meet a deadlock in every attempt. */
    private int eventsMax = StoreThreshold.FEED_BATCH_EVENTS.intValue();

    private int contendedAttempts;

    /** The commit that is pushed in parts, because it meets a deadlock whenever it locks all its rows; or -1. */
    private long dividedCommit = -1;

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
        try {
            long end = push(from, events, current);
            if (end == from.confirmed().sequence()) {
                return false;
            }
            session.awaitConfirmed(end);
        } catch (SQLException e) {
            if (!SqlErrors.isContention(e)) {
                throw e;
            }
            sql.rollback();
            sql.setAutoCommit(true);
            eventsMax = Math.max(1, events.size() / 4);
            if (++contendedAttempts >= CONTENDED_ATTEMPTS_MAX) {
                dividedCommit = events.getFirst().commit();
            }
            if (CONNECTOR_PATIENCE_MS.isExceededBy(millisSince(progressAtNs))) {
                worker.onStall(e);
            }
            return false;
        } finally {
            rounds.onWorked(current.hasMarkers() ? millisSince(startNs) : 0);
        }
        isTidyingDue = current.heldEvents() > 0;
        contendedAttempts = 0;
        eventsMax = Math.min(2 * eventsMax, StoreThreshold.FEED_BATCH_EVENTS.intValue());
        return true;
    }

    /** Returns whole commits, unless one alone is too large or too contended. */
    private List<ConnectorEvent> nextBatch(Outbox.Position from) {
        List<ConnectorEvent> batch = new ArrayList<>();
        Outbox.Position at = from;
        long bytes = 0;
        for (List<FeedEvent> read = feed.events(at); !read.isEmpty(); read = feed.events(at)) {
            for (FeedEvent stored : read) {
                ConnectorEvent event = ConnectorEvent.decode(stored);
                boolean isFull = batch.size() >= eventsMax || StoreThreshold.FEED_BATCH_BYTES.isReachedBy(bytes);
                if (CONNECTOR_PUSH_BYTES.isReachedBy(bytes)) {
                    // A commit that does not fit begins a batch of its own.
                    int start = batch.size();
                    while (start > 0 && batch.get(start - 1).commit() == event.commit()) {
                        start--;
                    }
                    return start == 0 ? batch : batch.subList(0, start);
                }
                if (isFull && (event.commit() != batch.getLast().commit() || event.commit() == dividedCommit)) {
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
    private long push(Checkpoint from, List<ConnectorEvent> events, WaitGate gate)
            throws SQLException, InterruptedException {
        List<PendingChange> changes = changes(from, events, gate, session.tables());
        changes = Repeats.remove(changes, session.ledger().findPushed(sql, changes));
        changes = collisions.mark(sql, changes, feed.lastSequence());
        // The events are converted before the transaction, which must not be idle for long.
        List<PendingChange> attempted = new ArrayList<>(gate.combine(changes));
        Map<PendingChange, Refusal> stale = session.staleWrites().find(sql, attempted);
        attempted.removeIf(stale::containsKey);
        PushBatch batch =
                new PushBatch(sql, attempted, session.store().configuration().resyncedMs());
        sql.setAutoCommit(false);
        if (events.size() == 1 && contendedAttempts > 0) {
            // A single event locks no other event's row, so it may keep its place in the lock queue of its own row.
            Sql.execute(sql, "SET LOCAL lock_timeout = " + CONNECTOR_PATIENCE_MS.value());
        }
        long end = from.confirmed().sequence() + events.size();
        if (session.positions().advance(sql, from, end)) {
            Map<PendingChange, Refusal> refusals = batch.apply();
            refusals.putAll(stale);
            boolean mayNeedLaterRows = refusals.values().stream().anyMatch(Refusal::mayDependOnOtherRows)
                    || (refusals.containsValue(Refusal.NO_ROW)
                            && from.confirmed().sequence() < from.copyEnd());
            LargeCommit large = mayNeedLaterRows ? LargeCommit.beyond(session, sql, from, events, gate) : null;
            if (large != null) {
                sql.rollback();
                return pushWhole(from, large, gate);
            }
            if (isOutdated(changes.stream()
                            .map(each -> each.change().table())
                            .distinct()
                            .toList())
                    || gate.mustRepeat(refusals, changes)) {
                end = from.confirmed().sequence();
                sql.rollback();
            } else {
                gate.reject(sql, refusals);
                session.ledger().record(sql, changes);
                commit(gate, events.size());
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
        if (large.commit() == dividedCommit) {
            // The time grows with each failure, since a long transaction on an unrelated table uses all of it.
            long othersMs =
                    CONNECTOR_PATIENCE_MS.cap(1_000L << Math.clamp(contendedAttempts - CONTENDED_ATTEMPTS_MAX, 0, 10));
            TableLocks.acquireUnlessHeld(sql, large.writtenTables(), othersMs);
        }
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
