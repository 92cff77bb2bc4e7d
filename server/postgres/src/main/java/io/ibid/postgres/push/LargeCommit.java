package io.ibid.postgres.push;

import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PUSH_BYTES;

import io.ibid.core.crdt.Actor;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.PushLedger;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.waiting.RetryMarker;
import io.ibid.postgres.waiting.WaitGate;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rest of a commit that is pushed in parts in one SQL transaction, in the order of its writing, and so that
 * a row may reference one of a later part. Memory holds the events of one part at a time. Used once.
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
        void run(List<PendingChange> part) throws SQLException, InterruptedException;
    }

    private final ConnectorSession session;
    private final WaitGate gate;
    private final ConnectorCheckpoint from;
    private final Map<String, Table> tables;
    private final long end;
    private final Collisions collisions;
    private final Orphans orphans;
    private final StaleWrites staleWrites;
    private final NewParts newParts = new NewParts();
    private final Set<Table> written = new HashSet<>();

    /** The sequence numbers of the events that are attempted, in the order of their commits and then of their writing. */
    private long[] order = {};

    /** By sequence number, the documents of the events that move a row to another parent, and are not applied. */
    private final Map<Long, DocumentKey> moves = new HashMap<>();

    /** What is left of the events that are applied in part; see {@link Refusal#part}. */
    private final Map<Long, Value.Struct> parts = new HashMap<>();

    private final Map<Long, Refusal> refusals = new HashMap<>();

    /** See {@link PendingChange#staleColumns}. The other columns of these updates may still pass. */
    private final Map<Long, List<Column>> staleColumns = new HashMap<>();

    /** See {@link PushLedger#findPushed}. It is filled before the first attempt, so that no event is its own repeat. */
    private final Map<Long, List<PushLedger.@Nullable Entry>> pushed = new HashMap<>();

    /** The updates that have found no row. If the copy inserts that row later, the insert includes their values. */
    private final Map<DocumentKey, List<Long>> withoutRow = new HashMap<>();

    private LargeCommit(
            ConnectorSession session,
            WaitGate gate,
            ConnectorCheckpoint from,
            Map<String, Table> tables,
            long end,
            Collisions collisions,
            Orphans orphans,
            StaleWrites staleWrites) {
        this.session = session;
        this.gate = gate;
        this.from = from;
        this.tables = tables;
        this.end = end;
        this.collisions = collisions;
        this.orphans = orphans;
        this.staleWrites = staleWrites;
    }

    /**
     * Whether a batch must not be pushed before the rest of its commit: a merge has its writes in no order, a cascade
     * may reach a row that the rest moves away, and the rest may have a parent that is rejected.
     */
    static boolean mustStayWhole(
            ConnectorFeed feed, ConnectorCheckpoint from, List<ConnectorEvent> batch, Orphans orphans)
            throws SQLException {
        long start = from.confirmed().sequence();
        long end = start + batch.size();
        if (end >= feed.lastSequence()) {
            return false;
        }
        boolean deletes = batch.stream().anyMatch(event -> event.after() == null);
        if (start < from.copyEnd()) {
            return deletes && end < from.copyEnd();
        }
        ConnectorEvent first = batch.getFirst();
        return first.commit() == batch.getLast().commit()
                && first.commit()
                        == feed.read(image -> ConnectorEvent.decode(feed.event(image, end)))
                                .commit()
                && (deletes
                        || first.origin() != ConnectorEvent.Origin.STORE
                        || RetryMarker.of(first) != null
                        || orphans.mayPrecedeParents(batch));
    }

    /** Returns the commit with which a batch begins, or null if the batch has retried all of it already. */
    static @Nullable LargeCommit beyond(
            ConnectorSession session,
            Connection sql,
            ConnectorCheckpoint from,
            List<ConnectorEvent> batch,
            WaitGate gate,
            Collisions collisions,
            Orphans orphans,
            StaleWrites staleWrites)
            throws SQLException {
        long commit = batch.getFirst().commit();
        long end = scan(session.feed(), from, commit);
        long start = from.confirmed().sequence();
        return end > start + batch.size() || start < from.copyEnd()
                ? new LargeCommit(session, gate, from, session.reloadTables(sql), end, collisions, orphans, staleWrites)
                : null;
    }

    /** Returns the sequence number of the commit's last event. */
    private static long scan(ConnectorFeed feed, ConnectorCheckpoint from, long commit) {
        Outbox.Position start = from.confirmed();
        Outbox.Position at = start;
        for (List<FeedEvent> read = feed.events(at); !read.isEmpty(); read = feed.events(at)) {
            for (FeedEvent stored : read) {
                ConnectorEvent event = ConnectorEvent.decode(stored);
                boolean belongs = event.commit() == commit || at.sequence() < from.copyEnd();
                if (!belongs || at.sequence() - start.sequence() >= EVENTS_MAX) {
                    return at.sequence();
                }
                at = at.after(stored);
            }
        }
        return at.sequence();
    }

    /** Returns the tables of the events that {@link #apply} has attempted. */
    List<Table> writtenTables() {
        return List.copyOf(written);
    }

    /** Returns the sequence number of the last event. */
    long end() {
        return end;
    }

    /**
     * Applies the events in the open transaction, retries the refused ones while that helps, and records the rest.
     * Returns false if the transaction must be repeated without an event that has to wait.
     */
    boolean apply(Connection sql) throws SQLException, InterruptedException {
        gate.begin();
        survey(sql);
        Set<Long> stale = Set.copyOf(refusals.keySet());
        LongPredicate isLeft = sequence -> !stale.contains(sequence);
        for (Stage stage : Stage.values()) {
            Set<Long> left = retry(sql, attempt(sql, isLeft, stage), stage);
            if (refusals.keySet().containsAll(left)) {
                break;
            }
            isLeft = left::contains;
        }
        if (orphans.review(new Orphans.Attempt(this::changeAt, this::eventAt, end, refusals), gate)) {
            return false;
        }
        AtomicBoolean mustRepeat = new AtomicBoolean();
        forEachPart(refusals::containsKey, part -> {
            Map<PendingChange, Refusal> rejected = new HashMap<>();
            part.forEach(change -> rejected.put(change, Objects.requireNonNull(refusals.get(change.sequence()))));
            if (gate.mustRepeat(rejected, List.of())) {
                mustRepeat.set(true);
            } else {
                gate.reject(sql, newParts.narrow(rejected));
            }
        });
        return !mustRepeat.get();
    }

    private ConnectorEvent eventAt(long sequence) {
        return ConnectorEvent.decode(session.feed().read(image -> session.feed().event(image, sequence - 1)));
    }

    private @Nullable PendingChange changeAt(long sequence) {
        PendingChange change = gate.admit(sequence, eventAt(sequence), tables);
        return change == null
                ? null
                : DuplicateWrites.remove(List.of(change), pushed).getFirst();
    }

    /** Reads the events in the order of the feed, records them in the ledger, and finds the order of their writing. */
    private void survey(Connection sql) throws SQLException, InterruptedException {
        record Place(long commitStart, long time, long sequence) {}
        List<Place> places = new ArrayList<>();
        Constraints constraints = new Constraints(sql);
        AtomicLong commit = new AtomicLong(-1);
        order = LongStream.rangeClosed(from.confirmed().sequence() + 1, end).toArray();
        // The ledger must be asked for a losing insert before it records the event of its merge.
        forEachPart(sequence -> true, ConnectorEvent::isLosingInsert, part -> {
            pushed.putAll(session.ledger().findPushed(sql, part));
            session.ledger().record(sql, part);
            KeySequences.warnOfReachableKeys(session, sql, part);
            staleWrites.find(sql, newParts.removeDuplicates(part, pushed)).forEach((change, refusal) -> {
                if (change.staleColumns().isEmpty()) {
                    refusals.put(change.sequence(), refusal);
                } else {
                    staleColumns.put(change.sequence(), change.staleColumns());
                }
            });
            for (PendingChange change : part) {
                written.add(change.change().table());
                boolean startsCommit = commit.getAndSet(change.commit()) != change.commit();
                long commitStart = startsCommit ? change.sequence() : places.getLast().commitStart;
                places.add(new Place(commitStart, ConnectorEvents.timeOf(change.change()), change.sequence()));
                if (!change.change().isLoss() && KeptRows.moves(change.change(), constraints)) {
                    moves.put(change.sequence(), change.key());
                }
            }
        });
        places.sort(Comparator.comparingLong(Place::commitStart).thenComparingLong(Place::time));
        order = places.stream().mapToLong(Place::sequence).toArray();
    }

    /** Attempts events again while they become fewer, and returns those that are left. */
    private Set<Long> retry(Connection sql, Set<Long> sequences, Stage stage)
            throws SQLException, InterruptedException {
        Set<Long> left = sequences;
        long[] forwards = order;
        // The order matters in a log, and during a copy, where a document may have several events.
        boolean mayReverse = from.confirmed().sequence() >= from.copyEnd()
                && written.stream().noneMatch(Table::isLog);
        for (int before = Integer.MAX_VALUE; !left.isEmpty() && left.size() < before; ) {
            before = left.size();
            // A chain of references to later parts would otherwise need a round for each part.
            order = order == forwards && mayReverse ? reversed(forwards) : forwards;
            left = attempt(sql, left::contains, stage);
        }
        order = forwards;
        return left;
    }

    private static long[] reversed(long[] sequences) {
        return IntStream.range(0, sequences.length)
                .mapToLong(i -> sequences[sequences.length - 1 - i])
                .toArray();
    }

    /** Attempts events in their order, and returns those that another attempt may apply. */
    private Set<Long> attempt(Connection sql, LongPredicate isIncluded, Stage stage)
            throws SQLException, InterruptedException {
        Set<Long> left = new HashSet<>();
        Set<Actor> blockedDevices = new HashSet<>();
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
                    if (change.commit() == ConnectorEvents.COPY_COMMIT
                            && change.change().event().before() == null) {
                        withoutRow.getOrDefault(change.key(), List.of()).forEach(refusals::remove);
                    }
                }
            }
            applyReady(sql, ready, blockedDevices).forEach((change, refusal) -> {
                refusals.put(change.sequence(), refusal);
                boolean isEntry = change.change().table().isLog();
                if (isEntry && refusal.mayPassLater()) {
                    blockedDevices.add(ConnectorEvents.deviceOf(change.change().event()));
                }
                // The entries after a refused one have been applied, unless they wait behind it.
                if (isEntry ? refusal.mayPassLater() : refusal.mayDependOnOtherRows()) {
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

    /** Applies what PostgreSQL lacks of some events, and returns the refusals. */
    private Map<PendingChange, Refusal> applyReady(Connection sql, List<PendingChange> ready, Set<Actor> blockedDevices)
            throws SQLException, InterruptedException {
        Map<Long, DocumentKey> ownMoves = new HashMap<>();
        List<PendingChange> changes = new ArrayList<>();
        for (PendingChange change : DuplicateWrites.remove(ready, pushed)) {
            long sequence = change.sequence();
            Value.Struct rest = parts.get(sequence);
            RowChange row = change.change();
            changes.add(new PendingChange(
                    sequence,
                    rest == null ? row : new RowChange(row.table(), ConnectorEvents.narrow(row.event(), rest)),
                    staleColumns.getOrDefault(sequence, List.of())));
            if (moves.remove(sequence) != null) {
                ownMoves.put(sequence, change.key());
            }
        }
        PushBatch.Context context = new PushBatch.Context(
                tables, new MergeLosses(session), gate.waiting(tables), moves.values(), blockedDevices);
        Map<PendingChange, Refusal> refused =
                new PushBatch(sql, orphans.mark(collisions.mark(sql, changes, end)), context).apply(null);
        refused.replaceAll((change, refusal) -> {
            long sequence = change.sequence();
            if (ownMoves.containsKey(sequence)) {
                moves.put(sequence, change.key());
            }
            if (refusal.part() != null) {
                parts.put(sequence, refusal.part());
            }
            Value.Struct rest = parts.get(sequence);
            return rest == null ? refusal : refusal.ofPart(rest);
        });
        return refused;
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
        return event.after() == null && event.commit() != ConnectorEvents.COPY_COMMIT;
    }

    /**
     * A part has at most one event of each document, because a {@link PushBatch} retries events in any order. A write
     * that deletes shares no part with earlier commits, because it must know whether one of their events is refused.
     */
    private void forEachPart(LongPredicate isIncluded, PartAction action) throws SQLException, InterruptedException {
        forEachPart(isIncluded, event -> false, action);
    }

    /** @param joinsPrevious selects the events that never begin a part */
    private void forEachPart(LongPredicate isIncluded, Predicate<ConnectorEvent> joinsPrevious, PartAction action)
            throws SQLException, InterruptedException {
        List<PendingChange> part = new ArrayList<>();
        Set<DocumentKey> documents = new HashSet<>();
        long bytes = 0;
        for (long sequence : order) {
            FeedEvent stored = isIncluded.test(sequence)
                    ? session.feed().read(image -> session.feed().event(image, sequence - 1))
                    : null;
            PendingChange change = stored == null ? null : gate.admit(sequence, ConnectorEvent.decode(stored), tables);
            if (stored == null || change == null) {
                continue;
            }
            ConnectorEvent event = change.change().event();
            boolean followsOtherCommit = !part.isEmpty() && part.getFirst().commit() != event.commit();
            boolean isFull = documents.contains(event.key())
                    || (deletesByWrite(event) && followsOtherCommit)
                    || CONNECTOR_PUSH_BYTES.isReachedBy(bytes);
            if (isFull && !joinsPrevious.test(event)) {
                action.run(List.copyOf(part));
                part.clear();
                documents.clear();
                bytes = 0;
            }
            part.add(change);
            documents.add(event.key());
            bytes += gate.hasMarkers() ? WaitingWrite.sizeOf(event) : stored.sizeBytes();
        }
        if (!part.isEmpty()) {
            action.run(List.copyOf(part));
        }
    }
}
