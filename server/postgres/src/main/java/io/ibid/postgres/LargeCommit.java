package io.ibid.postgres;

import static io.ibid.postgres.ConnectorThreshold.CONNECTOR_PUSH_BYTES;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rest of a commit that is pushed in parts in one SQL transaction, so that a row may reference one of a later
 * part. Memory holds the events of one part at a time. Used once.
 *
 * <p>The events of a copy count as one commit together with the writes that were made during the copy. A document may
 * then have several events, which must keep their order although a refused one is retried.
 */
final class LargeCommit {
    /**
     * Limits the transaction, since its confirmation keeps the id of each document in memory. A commit has needed more
     * of the heap for each of its documents, so only the events of a copy and the writes made during it can
     * reach this number.
     */
    private static final long EVENTS_MAX = Runtime.getRuntime().maxMemory() / 512;

    /** Which events wait for another attempt. Each stage begins when the one before it makes no more progress. */
    private enum Stage {
        /** As in the next stage, and a copy's deletions wait too: they precede the events that move a child away. */
        BEFORE_DELETIONS,

        /**
         * An event waits behind an unapplied one of its document. A write that deletes waits behind any, since its
         * cascade may reach that event's row.
         */
        WAITING,

        /** No event waits, so each makes an earlier refusal of its document final. */
        FINAL
    }

    private interface PartAction {
        void run(List<PendingChange> part) throws SQLException;
    }

    private final Session session;
    private final WaitGate gate;
    private final Checkpoint from;
    private final Map<String, Table> tables;
    private final long commit;
    private final long end;
    private final Set<String> collections;
    private final Map<Long, Refusal> refusals = new HashMap<>();

    /** See {@link Ledger#findPushed}. It is filled before the first attempt, so that no event is its own repeat. */
    private final Map<Long, List<Ledger.@Nullable Entry>> pushed = new HashMap<>();

    /** The updates that have found no row. If the copy inserts that row later, the insert includes their values. */
    private final Map<DocumentKey, List<Long>> withoutRow = new HashMap<>();

    private LargeCommit(
            Session session,
            WaitGate gate,
            Checkpoint from,
            Map<String, Table> tables,
            long commit,
            long end,
            Set<String> collections) {
        this.session = session;
        this.gate = gate;
        this.from = from;
        this.tables = tables;
        this.commit = commit;
        this.end = end;
        this.collections = collections;
    }

    /** Returns the commit with which a batch begins, or null if the batch has retried all of it already. */
    static @Nullable LargeCommit beyond(
            Session session, Connection sql, Checkpoint from, List<ConnectorEvent> batch, WaitGate gate)
            throws SQLException {
        long commit = batch.getFirst().commit();
        Set<String> collections = new HashSet<>();
        long end = scan(session.feed(), from, commit, collections);
        long start = from.confirmed().sequence();
        return end > start + batch.size() || start < from.copyEnd()
                ? new LargeCommit(session, gate, from, session.reloadTables(sql), commit, end, collections)
                : null;
    }

    /** Adds the commit's collections to the set, and returns the sequence number of its last event. */
    private static long scan(ConnectorFeed feed, Checkpoint from, long commit, Set<String> collections) {
        Outbox.Position start = from.confirmed();
        Outbox.Position at = start;
        for (List<FeedEvent> read = feed.events(at); !read.isEmpty(); read = feed.events(at)) {
            for (FeedEvent stored : read) {
                ConnectorEvent event = ConnectorEvent.decode(stored);
                boolean belongs = event.commit() == commit || at.sequence() < from.copyEnd();
                if (!belongs || at.sequence() - start.sequence() >= EVENTS_MAX) {
                    return at.sequence();
                }
                collections.add(event.key().collection());
                at = at.after(stored);
            }
        }
        return at.sequence();
    }

    long commit() {
        return commit;
    }

    List<Table> writtenTables() {
        return tables.values().stream()
                .filter(table -> collections.contains(table.collection()) && !table.isReadOnly())
                .toList();
    }

    /** Returns the sequence number of the last event. */
    long end() {
        return end;
    }

    /**
     * Applies the events in the open transaction, retries the refused ones while that helps, and records the rest.
     * Returns false if the transaction must be repeated without an event that has to wait.
     */
    boolean apply(Connection sql) throws SQLException {
        gate.begin();
        forEachPart(sequence -> true, part -> {
            pushed.putAll(session.ledger().findPushed(sql, part));
            session.ledger().record(sql, part);
            session.staleWrites()
                    .find(sql, Repeats.remove(part, pushed))
                    .forEach((change, refusal) -> refusals.put(change.sequence(), refusal));
        });
        Set<Long> stale = Set.copyOf(refusals.keySet());
        LongPredicate isLeft = sequence -> !stale.contains(sequence);
        for (Stage stage : Stage.values()) {
            Set<Long> left = retry(sql, attempt(sql, isLeft, stage), stage);
            if (refusals.keySet().containsAll(left)) {
                break;
            }
            isLeft = left::contains;
        }
        AtomicBoolean mustRepeat = new AtomicBoolean();
        forEachPart(refusals::containsKey, part -> {
            Map<PendingChange, Refusal> rejected = new HashMap<>();
            part.forEach(change -> rejected.put(change, Objects.requireNonNull(refusals.get(change.sequence()))));
            if (gate.mustRepeat(rejected, List.of())) {
                mustRepeat.set(true);
            } else {
                gate.reject(sql, rejected);
            }
        });
        return !mustRepeat.get();
    }

    /** Attempts events again while they become fewer, and returns those that are left. */
    private Set<Long> retry(Connection sql, Set<Long> sequences, Stage stage) throws SQLException {
        Set<Long> left = sequences;
        for (int before = Integer.MAX_VALUE; !left.isEmpty() && left.size() < before; ) {
            before = left.size();
            left = attempt(sql, left::contains, stage);
        }
        return left;
    }

    /** Attempts events in their order, and returns those that another attempt may apply. */
    private Set<Long> attempt(Connection sql, LongPredicate isIncluded, Stage stage) throws SQLException {
        Set<Long> left = new HashSet<>();
        long resyncedMs = session.store().configuration().resyncedMs();
        Map<DocumentKey, Long> unapplied = new HashMap<>();
        forEachPart(isIncluded, part -> {
            List<PendingChange> ready = new ArrayList<>();
            for (PendingChange change : part) {
                refusals.remove(change.sequence());
                if (waits(change.change().event(), stage, unapplied.keySet())) {
                    left.add(change.sequence());
                    unapplied.putIfAbsent(change.key(), change.sequence());
                } else {
                    unapplied.remove(change.key());
                    ready.add(change);
                    if (change.commit() == Reconciler.COMMIT
                            && change.change().event().before() == null) {
                        withoutRow.getOrDefault(change.key(), List.of()).forEach(refusals::remove);
                    }
                }
            }
            new PushBatch(sql, Repeats.remove(ready, pushed), resyncedMs)
                    .apply()
                    .forEach((change, refusal) -> {
                        refusals.put(change.sequence(), refusal);
                        if (refusal.mayDependOnOtherRows()) {
                            unapplied.put(change.key(), change.sequence());
                        } else if (refusal.equals(Refusal.NO_ROW)) {
                            withoutRow
                                    .computeIfAbsent(change.key(), any -> new ArrayList<>())
                                    .add(change.sequence());
                        }
                    });
        });
        left.addAll(unapplied.values());
        return left;
    }

    private static boolean waits(ConnectorEvent event, Stage stage, Set<DocumentKey> unapplied) {
        if (stage == Stage.FINAL) {
            return false;
        }
        if (deletesByWrite(event)) {
            return !unapplied.isEmpty();
        }
        return unapplied.contains(event.key()) || (event.after() == null && stage == Stage.BEFORE_DELETIONS);
    }

    private static boolean deletesByWrite(ConnectorEvent event) {
        return event.after() == null && event.commit() != Reconciler.COMMIT;
    }

    /**
     * A part has at most one event of each document, because a {@link PushBatch} retries events in any order. A write
     * that deletes shares no part with earlier commits, because it must know whether one of their events is refused.
     */
    private void forEachPart(LongPredicate isIncluded, PartAction action) throws SQLException {
        SequencedMap<DocumentKey, PendingChange> part = new LinkedHashMap<>();
        long bytes = 0;
        Outbox.Position at = from.confirmed();
        while (at.sequence() < end) {
            for (FeedEvent stored : session.feed().eventsUpTo(at, end)) {
                Outbox.Position next = at.after(stored);
                PendingChange change = isIncluded.test(next.sequence())
                        ? gate.admit(next.sequence(), ConnectorEvent.decode(stored), tables)
                        : null;
                if (change != null) {
                    ConnectorEvent event = change.change().event();
                    boolean followsOtherCommit =
                            !part.isEmpty() && part.firstEntry().getValue().commit() != event.commit();
                    if (part.containsKey(event.key())
                            || (deletesByWrite(event) && followsOtherCommit)
                            || CONNECTOR_PUSH_BYTES.isReachedBy(bytes)) {
                        action.run(List.copyOf(part.values()));
                        part.clear();
                        bytes = 0;
                    }
                    part.put(event.key(), change);
                    bytes += gate.hasMarkers() ? WaitingWrite.sizeOf(event) : stored.sizeBytes();
                }
                at = next;
            }
        }
        if (!part.isEmpty()) {
            action.run(List.copyOf(part.values()));
        }
    }
}
