package io.ibid.postgres.push;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.PushLedger;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.waiting.WaitGate;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One attempt to push the events after a checkpoint in one SQL transaction. Used once. */
final class PushTransaction {
    private final ConnectorSession session;
    private final Connection sql;
    private final Collisions collisions;
    private final Orphans orphans;
    private final StaleWrites staleWrites;
    private final ConnectorCheckpoint from;
    private final List<ConnectorEvent> events;
    private final WaitGate gate;
    private final ConnectorFeed feed;

    PushTransaction(
            ConnectorSession session,
            Connection sql,
            Collisions collisions,
            Orphans orphans,
            StaleWrites staleWrites,
            ConnectorCheckpoint from,
            List<ConnectorEvent> events,
            WaitGate gate) {
        this.session = session;
        this.sql = sql;
        this.collisions = collisions;
        this.orphans = orphans;
        this.staleWrites = staleWrites;
        this.from = from;
        this.events = events;
        this.gate = gate;
        this.feed = session.feed();
    }

    /** Returns the sequence number that PostgreSQL has afterwards. */
    long run(LockQueue queue) throws SQLException, InterruptedException {
        orphans.begin(from);
        LargeCommit ordered = LargeCommit.mustStayWhole(feed, from, events, orphans)
                ? LargeCommit.beyond(session, sql, from, events, gate, collisions, orphans, staleWrites)
                : null;
        if (ordered != null) {
            sql.setAutoCommit(false);
            return pushWhole(ordered);
        }
        List<PendingChange> changes = changes(session.tables());
        Map<Long, List<PushLedger.@Nullable Entry>> pushed = session.ledger().findPushed(sql, changes);
        NewParts newParts = new NewParts();
        changes = newParts.removeDuplicates(changes, pushed);
        KeySequences.warnOfReachableKeys(session, sql, changes);
        changes = collisions.mark(sql, changes, feed.lastSequence());
        // The events are converted before the transaction, which must not be idle for long.
        List<PendingChange> attempted = new ArrayList<>(gate.combine(changes));
        Map<PendingChange, Refusal> stale = staleWrites.removeStale(sql, attempted);
        Map<String, Table> tables = session.tables();
        PushBatch batch = new PushBatch(
                sql,
                orphans.mark(attempted),
                new PushBatch.Context(tables, new MergeLosses(session), gate.waiting(tables), List.of(), Set.of()));
        sql.setAutoCommit(false);
        long end = from.confirmed().sequence() + events.size();
        if (session.positions().advance(sql, from, end)) {
            Map<PendingChange, Refusal> refusals = batch.apply(queue);
            refusals.putAll(stale);
            boolean mayNeedLaterRows = refusals.values().stream().anyMatch(Refusal::mayDependOnOtherRows)
                    || (refusals.containsValue(Refusal.NO_ROW)
                            && from.confirmed().sequence() < from.copyEnd());
            LargeCommit large = mayNeedLaterRows
                    ? LargeCommit.beyond(session, sql, from, events, gate, collisions, orphans, staleWrites)
                    : null;
            if (large != null) {
                sql.rollback();
                return pushWhole(large);
            }
            List<Table> written = changes.stream()
                    .map(each -> each.change().table())
                    .distinct()
                    .toList();
            if (!collisions.hasRaced(sql, refusals)
                    && !isOutdated(written)
                    && !reviewReferences(attempted, refusals, end)
                    && gate.holdBack(refusals, changes, () -> changes(tables))) {
                refusals.keySet().removeIf(gate::isHeld);
                gate.reject(sql, newParts.narrow(refusals));
                session.ledger().record(sql, gate.withoutHeld(changes));
                commit(events.size());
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

    /** Returns whether the attempt must be repeated; see {@link Orphans#review}. */
    private boolean reviewReferences(List<PendingChange> attempted, Map<PendingChange, Refusal> refusals, long end)
            throws SQLException, InterruptedException {
        long first = from.confirmed().sequence() + 1;
        @Nullable PendingChange[] changes = new PendingChange[events.size()];
        Stream.concat(attempted.stream(), refusals.keySet().stream())
                .forEach(change -> changes[(int) (change.sequence() - first)] = change);
        Map<Long, Refusal> bySequence = new HashMap<>();
        refusals.forEach((change, refusal) -> bySequence.put(change.sequence(), refusal));
        return orphans.review(
                new Orphans.Attempt(
                        sequence -> changes[(int) (sequence - first)],
                        sequence -> events.get((int) (sequence - first)),
                        end,
                        bySequence),
                gate);
    }

    /** Returns the sequence number that PostgreSQL has afterwards, or the confirmed one if the push must be repeated. */
    private long pushWhole(LargeCommit large) throws SQLException, InterruptedException {
        long end = from.confirmed().sequence();
        if (session.positions().advance(sql, from, large.end())
                && large.apply(sql)
                && !isOutdated(large.writtenTables())) {
            commit(large.end() - end);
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

    private void commit(long count) throws SQLException {
        gate.finish(sql);
        sql.commit();
        session.activity().onPushed(count - gate.heldEvents());
    }

    private List<PendingChange> changes(Map<String, Table> tables) {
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
}
