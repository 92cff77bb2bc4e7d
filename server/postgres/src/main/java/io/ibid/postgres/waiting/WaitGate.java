package io.ibid.postgres.waiting;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.postgres.change.CombinedChange;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RejectionBackup;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.Positions;
import io.ibid.postgres.session.RejectionBackups;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.waiting.WaitDecision.Allowance;
import io.ibid.postgres.waiting.WaitDecision.TableState;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which events of a push are attempted, and which are held back to become {@link WaitingWrite}s. If PostgreSQL
 * refuses an event that may pass later, the transaction is rolled back and repeated without it, unless a lock has kept
 * out the rest of its document too. So neither the ledger nor a later write of its document ever gets ahead of it. One
 * instance for the attempts from one position; confined to the push's thread.
 */
public final class WaitGate {
    /** The decisions of one SQL transaction. */
    private static final class Decisions {
        long lastSequence;
        WaitingWrites.Totals totals;
        final boolean hasStoredWrites;

        /** The events that are not attempted. One that does not wait is rejected. */
        final SortedMap<Long, Positions.Unapplied> held = new TreeMap<>();

        /** The held events that do not wait yet. */
        final List<Long> beginning = new ArrayList<>();

        /** For each queue with a held event, the commit of the first one. */
        final Map<UUID, Long> heldQueues = new HashMap<>();

        /** The markers of the writes that have last met a lock. */
        final Set<Long> locked = new HashSet<>();

        /** Why each waiting write that has a marker waits on. */
        final Map<Long, Refusal> heldWrites = new HashMap<>();

        final Set<Long> pausedCommits = new HashSet<>();

        /** For each queue, the last waiting write that this transaction settles. */
        final Map<UUID, Long> settled = new HashMap<>();

        /** The markers whose attempt is the last. */
        final Set<Long> last = new HashSet<>();

        boolean hasMarkers;

        Decisions(WaitingWrites.Totals totals) {
            this.totals = totals;
            this.hasStoredWrites = totals.writes() > 0;
        }

        void hold(ConnectorEvent event, Positions.Outcome outcome) {
            if (held.put(outcome.sequence(), new Positions.Unapplied(event.key(), outcome)) != null) {
                throw new AssertionError("the event " + outcome.sequence() + " is held twice");
            }
        }

        void beginWait(long sequence, ConnectorEvent event) {
            beginning.add(sequence);
            totals = totals.plus(1, event);
            if (totals.exceedLimit()) {
                throw new AssertionError("the event " + sequence + " waits beyond the limit: " + totals);
            }
        }

        /** Notes that a write no longer waits after this transaction, if it has waited. */
        void settle(@Nullable WaitingWrite write) {
            if (write != null) {
                write.queues().forEach(queue -> settled.merge(queue, write.sequence(), Math::max));
            }
        }

        void onMarker(long sequence, WaitingWrite write, boolean isLast) {
            if (isLast) {
                last.add(sequence);
            }
            if (write.refusal().isOfLock()) {
                locked.add(sequence);
            }
            hasMarkers = true;
        }
    }

    private final ConnectorSession session;
    private final ConnectorCheckpoint from;

    /** The events that an earlier attempt has shown to wait. */
    private final Map<Long, Refusal> refused = new HashMap<>();

    /** The documents that are attempted as one write from a refused event on, since a later one may correct it. */
    private final Map<DocumentKey, Positions.Outcome> combining = new HashMap<>();

    /** The collections whose tables have kept an earlier attempt from even reading them. */
    private final Set<String> lockedCollections = new HashSet<>();

    private Decisions decisions = new Decisions(new WaitingWrites.Totals(0, 0));

    public WaitGate(ConnectorSession session, ConnectorCheckpoint from) {
        this.session = session;
        this.from = from;
    }

    public boolean startsAt(ConnectorCheckpoint other) {
        return from.confirmed().equals(other.confirmed());
    }

    /** Begins the decisions of a transaction. */
    public void begin() {
        decisions = new Decisions(WaitingWrites.read(session.feed(), WaitingWrites::totals));
    }

    /** Returns how many events of the transaction are not attempted. */
    public int heldEvents() {
        return decisions.held.size();
    }

    /** Lets the events of these collections wait, without another attempt. */
    public void onLockedTables(Set<String> collections) {
        lockedCollections.addAll(collections);
    }

    public boolean wasLocked(long sequence) {
        return decisions.locked.contains(sequence);
    }

    /** Whether the transaction attempts waiting writes again. */
    public boolean hasMarkers() {
        return decisions.hasMarkers;
    }

    /**
     * Returns the change to attempt for an event of the feed, or null if there is none. After {@link #begin}, events must
     * first come in their order. They may then come again.
     */
    public @Nullable PendingChange admit(long sequence, ConnectorEvent stored, Map<String, Table> tables) {
        if (sequence <= from.confirmed().sequence()) {
            throw new AssertionError("the event " + sequence + " is pushed again after " + from.confirmed());
        }
        RetryMarker marker = RetryMarker.of(stored);
        WaitingWrite write = marker == null ? null : WaitingWrites.findPublished(session.feed(), marker.sequence());
        if (marker != null && write == null) {
            return null; // an earlier marker has settled it
        }
        ConnectorEvent event = write == null ? stored : eventOf(write);
        if (sequence > decisions.lastSequence) {
            decisions.lastSequence = sequence;
            decide(sequence, event, write, marker != null && marker.isLast(), tables);
        }
        return decisions.held.containsKey(sequence)
                ? null
                : new PendingChange(
                        sequence,
                        new RowChange(
                                Objects.requireNonNull(tables.get(event.key().collection())), event));
    }

    /** A restored server may have a write that PostgreSQL has got since the backup. So the ledger must check it. */
    private ConnectorEvent eventOf(WaitingWrite write) {
        ConnectorEvent event = write.event();
        boolean mayRepeat = event.origin() == ConnectorEvent.Origin.STORE
                && event.commit() != ConnectorEvents.COPY_COMMIT
                && !write.generation().equals(from.generation());
        return mayRepeat ? event.asMerge() : event;
    }

    private void decide(
            long sequence,
            ConnectorEvent event,
            @Nullable WaitingWrite write,
            boolean isLast,
            Map<String, Table> tables) {
        String collection = event.key().collection();
        if (lockedCollections.contains(collection)) {
            refused.putIfAbsent(sequence, LockedTables.REFUSAL);
        }
        TableState table = stateOf(collection, tables);
        if (table == TableState.FOLLOWED
                && !decisions.hasStoredWrites
                && decisions.held.isEmpty()
                && !refused.containsKey(sequence)) {
            return;
        }
        List<UUID> queues = write == null ? WaitingWrite.queuesOf(event, session.settings()) : write.queues();
        // A restart may have added a second marker for a write. The obstacle of the first one then applies.
        Refusal ofFirstMarker = write == null ? null : decisions.heldWrites.get(write.sequence());
        WaitDecision decision = WaitDecision.beforeAttempt(
                table,
                ofFirstMarker == null
                        ? isBehind(queues, write, event.commit())
                        : ofFirstMarker.equals(WaitingWrite.BEHIND),
                ofFirstMarker == null ? refused.get(sequence) : ofFirstMarker,
                allowanceOf(event, write, isLast));
        switch (decision) {
            case WaitDecision.Attempt() -> decisions.settle(write);
            case WaitDecision.Reject(Refusal reason) -> {
                decisions.hold(event, new Positions.Outcome(sequence, reason, false));
                decisions.settle(write);
            }
            case WaitDecision.Wait(Refusal reason) -> {
                decisions.hold(event, new Positions.Outcome(sequence, reason, true));
                queues.forEach(queue -> decisions.heldQueues.putIfAbsent(queue, event.commit()));
                if (write == null) {
                    decisions.beginWait(sequence, event);
                } else {
                    decisions.heldWrites.put(write.sequence(), reason);
                }
                if (table != TableState.FOLLOWED) {
                    decisions.pausedCommits.add(event.commit());
                }
            }
        }
        if (write != null) {
            decisions.onMarker(sequence, write, isLast);
        }
    }

    private TableState stateOf(String collection, Map<String, Table> tables) {
        if (tables.containsKey(collection) && !session.pausedCollections().contains(collection)) {
            return TableState.FOLLOWED;
        }
        if (!session.settings().collections().contains(collection)) {
            return TableState.REMOVED;
        }
        return session.followed().missing().containsKey(collection) ? TableState.MISSING : TableState.PAUSED;
    }

    private Allowance allowanceOf(ConnectorEvent event, @Nullable WaitingWrite write, boolean isLast) {
        if (write != null) {
            return isLast ? Allowance.LAST_ATTEMPT : Allowance.MAY_WAIT;
        }
        return decisions.totals.plus(1, event).exceedLimit() ? Allowance.NO_ROOM : Allowance.MAY_WAIT;
    }

    private boolean isSettled(WaitingWrite write) {
        return decisions.settled.getOrDefault(write.queues().getFirst(), 0L) >= write.sequence();
    }

    /** The entries of a log are not in their order within a commit, so {@code BatchApplier} decides which of those are behind. */
    private boolean isBehind(List<UUID> queues, @Nullable WaitingWrite write, long commit) {
        for (UUID queue : queues) {
            boolean isOfLog = !queue.equals(queues.getFirst());
            long settled = decisions.settled.getOrDefault(queue, 0L);
            long first = decisions.hasStoredWrites
                    ? WaitingWrites.read(session.feed(), waiting -> waiting.nextIn(queue, settled))
                    : 0;
            Long held = decisions.heldQueues.get(queue);
            boolean followsHeld = held != null && !(isOfLog && held == commit);
            boolean followsStored =
                    write == null ? first != 0 : first != write.sequence() && !(isOfLog && isOfCommit(first, commit));
            if (followsHeld || followsStored) {
                return true;
            }
        }
        return false;
    }

    private boolean isOfCommit(long sequence, long commit) {
        WaitingWrite write = WaitingWrites.findPublished(session.feed(), sequence);
        return write != null && write.event().commit() == commit;
    }

    /** Returns the writes that wait on after this transaction. They are read one by one, and may be many. */
    public Iterable<RowChange> waiting(Map<String, Table> tables) {
        return () -> Stream.concat(
                        LongStream.iterate(nextWaiting(0), sequence -> sequence != 0, this::nextWaiting)
                                .boxed()
                                .flatMap(sequence ->
                                        Stream.ofNullable(WaitingWrites.findPublished(session.feed(), sequence)))
                                .filter(write -> !isSettled(write))
                                .map(WaitingWrite::event),
                        decisions.beginning.stream()
                                .map(sequence -> session.feed()
                                        .read(image -> session.feed().event(image, sequence - 1)))
                                .map(ConnectorEvent::decode))
                .flatMap(event -> Stream.ofNullable(tables.get(event.key().collection()))
                        .map(table -> new RowChange(table, event)))
                .iterator();
    }

    private long nextWaiting(long sequence) {
        return decisions.hasStoredWrites ? WaitingWrites.read(session.feed(), waiting -> waiting.next(sequence)) : 0;
    }

    /** Replaces the changes of each document that is attempted as one write. */
    public List<PendingChange> combine(List<PendingChange> changes) {
        if (combining.isEmpty()) {
            return changes;
        }
        SortedMap<Long, PendingChange> all = new TreeMap<>();
        Map<DocumentKey, PendingChange> combined = new HashMap<>();
        for (PendingChange change : changes) {
            Positions.Outcome first = combining.get(change.key());
            if (first != null && change.sequence() >= first.sequence() && CombinedChange.accepts(change)) {
                combined.merge(change.key(), change, CombinedChange::of);
            } else {
                all.put(change.sequence(), change);
            }
        }
        combined.values().forEach(change -> all.put(change.sequence(), change));
        return List.copyOf(all.values());
    }

    public boolean isHeld(PendingChange change) {
        return decisions.held.containsKey(change.sequence());
    }

    public List<PendingChange> withoutHeld(List<PendingChange> changes) {
        return decisions.held.isEmpty()
                ? changes
                : changes.stream().filter(change -> !isHeld(change)).toList();
    }

    /**
     * Holds back the refused events that have to wait, and returns whether the transaction may commit without them. It
     * may if locks have kept all of them out. A repetition would only meet the backend's next locks.
     *
     * @param readmission begins anew, and admits the same events
     */
    public boolean holdBack(Map<PendingChange, Refusal> refusals, List<PendingChange> attempted, Runnable readmission) {
        Set<Long> lockedOut = new HashSet<>();
        refusals.forEach((change, refusal) -> {
            if (refusal.isOfLock() && refusal.part() == null) {
                lockedOut.add(change.sequence());
            }
        });
        Map<PendingChange, Refusal> left = new HashMap<>(refusals);
        while (mustRepeat(left, attempted)) {
            if (lockedOut.isEmpty() || !combining.isEmpty()) {
                return false;
            }
            readmission.run();
            if (attempted.stream().anyMatch(change -> isHeld(change) && !lockedOut.contains(change.sequence()))) {
                return false;
            }
            left.keySet().removeIf(this::isHeld);
        }
        return true;
    }

    /**
     * Returns whether the transaction must be repeated, because one of its refused events has to wait.
     *
     * @param attempted the changes that may be {@linkplain #combine combined} in the next attempt
     */
    public boolean mustRepeat(Map<PendingChange, Refusal> refusals, List<PendingChange> attempted) {
        if (refusals.isEmpty()) {
            return false;
        }
        Map<DocumentKey, List<PendingChange>> byDocument =
                attempted.stream().collect(Collectors.groupingBy(PendingChange::key));
        // No later write can correct one whose row is locked for that write too.
        refusals.forEach((change, refusal) -> {
            List<PendingChange> ofDocument = byDocument.get(change.key());
            if (refusal.isOfLock() && ofDocument != null && ofDocument.getLast().sequence() == change.sequence()) {
                byDocument.remove(change.key());
            }
        });
        Set<Long> blocked = HeldValues.findBlocked(refusals, waiting(session.tables()));
        Set<DocumentKey> waiting = new HashSet<>();
        for (PendingChange change : refusals.keySet().stream()
                .sorted(Comparator.comparingLong(PendingChange::sequence))
                .toList()) {
            Refusal refusal = Objects.requireNonNull(refusals.get(change));
            if (!waiting.contains(change.key())
                    && noteIfWaiting(
                            change,
                            blocked.contains(change.sequence()) ? refusal.withMayPassLater(true) : refusal,
                            byDocument.getOrDefault(change.key(), List.of()))) {
                waiting.add(change.key());
            }
        }
        return !waiting.isEmpty();
    }

    private boolean noteIfWaiting(PendingChange change, Refusal refusal, List<PendingChange> ofDocument) {
        long sequence = change.sequence();
        Positions.Outcome first = combining.get(change.key());
        if (first != null && sequence >= first.sequence()) {
            combining.remove(change.key());
            refused.put(first.sequence(), first.refusal());
            return true;
        }
        WaitDecision decision = WaitDecision.afterRefusal(
                refusal, decisions.last.contains(sequence), decisions.pausedCommits.contains(change.commit()));
        if (!(decision instanceof WaitDecision.Wait(Refusal reason))) {
            return false;
        }
        if (refusal.mayPassLater() && first == null && CombinedChange.mayCorrect(sequence, ofDocument)) {
            combining.put(change.key(), new Positions.Outcome(sequence, reason, true));
        } else {
            refused.put(sequence, reason);
        }
        return true;
    }

    /** Records in the open transaction that PostgreSQL has finally refused these changes. */
    public void reject(Connection sql, Map<PendingChange, Refusal> refusals) throws SQLException {
        List<Positions.Unapplied> outcomes = new ArrayList<>();
        refusals.forEach((change, refusal) -> outcomes.add(
                new Positions.Unapplied(change.key(), new Positions.Outcome(change.sequence(), refusal, false))));
        session.positions().record(sql, from, outcomes);
        List<RejectionBackup> backups = new ArrayList<>();
        refusals.forEach((change, refusal) -> backupOf(change, refusal).ifPresent(backups::add));
        new RejectionBackups(session.slot(), sql).add(backups);
    }

    /** Returns what the confirmation will list. The ledger covers no loss, so a push lists that again when it returns. */
    private Optional<RejectionBackup> backupOf(PendingChange change, Refusal refusal) {
        long sequence = change.sequence();
        ConnectorEvent event = ConnectorEvent.decode(session.feed()
                .read(image -> session.feed().event(image, change.sequence() - 1)));
        RetryMarker marker = RetryMarker.of(event);
        if (marker != null) {
            sequence = marker.sequence();
            event = Objects.requireNonNull(WaitingWrites.findPublished(session.feed(), sequence))
                    .event();
        }
        Table table = change.change().table();
        return event.origin() == ConnectorEvent.Origin.LOSS
                ? Optional.empty()
                : Optional.of(RejectionBackup.of(
                        table, RejectionListing.of(sequence, table, refusal.refusedOf(event), refusal)));
    }

    /** Records the held events in the open transaction. */
    public void finish(Connection sql) throws SQLException {
        session.positions().record(sql, from, decisions.held.values());
    }
}
