package io.ibid.core.crdt;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Separates the writers of one merge: it shows the document without the events of some of them, and takes those events
 * back. See docs/internals/removals.md. Confined to one thread.
 *
 * <p>A writer's part of a merge consists of his new cells, and of his <em>contested</em> ones: the stored cells with
 * which another writer's new deletion or value is concurrent. So the order of arrival does not matter.
 */
public final class MergedEvents {
    private final Document before;
    private final Document merged;
    private final List<Delta> deltas;
    /** The events that the store had accepted before the merge. */
    private final VersionVector known;
    /** The events that the sender has. */
    private final VersionVector sent;

    /** @param evicted the events of the versions that the store has evicted */
    public MergedEvents(Document before, List<Delta> deltas, Document merged, VersionVector evicted) {
        this.before = before;
        this.merged = merged;
        this.deltas = deltas;
        this.known = before.vv.join(evicted);
        this.sent = deltas.stream().map(Delta::vv).reduce(VersionVector.EMPTY, VersionVector::join);
    }

    public Document merged() {
        return merged;
    }

    /** Returns the statements' events that have left a new removal, a new cell, or a cell that may be contested. */
    public Set<Dot> events() {
        Set<Dot> events = new TreeSet<>(newEventsIn(merged.reap));
        boolean hasRemoval = !events.isEmpty();
        for (int i = 0; i < merged.slots.size(); i++) {
            Set<Dot> dots = Amendment.cellsOf(merged.slots.slot(i)).keySet();
            if (hasRemoval || dots.stream().anyMatch(this::isNew)) {
                dots.stream()
                        .filter(dot -> isNew(dot) || isUnknownToSender(dot))
                        .forEach(events::add);
            }
        }
        return events;
    }

    /** Returns the document without the part of the selected writers. It is for reading, and must never be merged. */
    public Document without(Predicate<Dot> isSelected) {
        return new Separation(isSelected).rest();
    }

    /**
     * Returns the part of the selected writers; null if it is empty. Its undo leaves what {@link #without} shows. If that
     * document exists, it also leaves the values of the transactions that have written no decisive field.
     *
     * @param isDecisive tests the name of a top-level field
     */
    public @Nullable Mistake asMistake(Predicate<Dot> isSelected, Predicate<String> isDecisive) {
        Separation separation = new Separation(isSelected);
        Document rest = separation.rest();
        rest.vv = separation.keptEvents();
        if (Mistake.lastEdit(rest.vv, merged.vv) == null) {
            return null;
        }
        Mistake mistake = new Mistake();
        mistake.add(rest, merged, /* isLocal= */ false, merged::vv);
        if (rest.exists()) {
            spareOtherTransactions(
                    mistake,
                    key -> key.path().depth() > 0 && isDecisive.test(key.path().key(0)));
        }
        return mistake;
    }

    /** An upsert keeps its other values, but not its claim that the document exists, which could outlast a DELETE. */
    private void spareOtherTransactions(Mistake mistake, Predicate<SlotKey> isDecisive) {
        EventRanges mistaken = EventRanges.undoneIn(mistake.ranges);
        Function<SlotKey, List<Dot>> eventsIn = key -> Amendment.cellsOf(merged.slots.get(key)).keySet().stream()
                .filter(mistaken::contains)
                .toList();
        Set<Dot> decisive = new TreeSet<>();
        mistake.damages.keySet().stream().filter(isDecisive).map(eventsIn).forEach(decisive::addAll);
        mistake.damages.keySet().removeIf(key -> {
            List<Dot> events = eventsIn.apply(key);
            return key.path().depth() > 0
                    && !events.isEmpty()
                    && events.stream().noneMatch(decisive::contains);
        });
    }

    private static boolean isOfStatement(Dot event) {
        return !event.actor().isInitial() && !UndoActors.contains(event.actor());
    }

    /** Returns whether a statement has written the event, and the store lacked it before the merge. */
    private boolean isNew(Dot event) {
        return isOfStatement(event) && !known.covers(event);
    }

    private boolean isUnknownToSender(Dot event) {
        return isOfStatement(event) && !sent.covers(event);
    }

    private static Stream<Dot> lastEvents(VersionVector vv) {
        return IntStream.range(0, vv.size()).mapToObj(i -> new Dot(vv.hlc(i), vv.actor(i)));
    }

    private List<Dot> newEventsIn(VersionVector vv) {
        return lastEvents(vv).filter(this::isNew).toList();
    }

    private static SortedMap<Dot, Cell> liveCells(Slots slots, SlotKey key) {
        SortedMap<Dot, Cell> cells = Amendment.cellsOf(slots.get(key));
        cells.values().removeIf(cell -> cell instanceof Cell.Tomb);
        return cells;
    }

    /** Computes the document without one selection of writers. Used once. */
    private final class Separation {
        private final Predicate<Dot> isSelected;
        private final Witness others;
        /** A stored cell may hide a third writer's value that the sender has not seen either. It then stays. */
        private final boolean mayContest;

        private final boolean hasOwnRemoval;
        private final boolean isDeletedByOther;
        /** For each actor whose events are left out, the time of the last event that stays, or 0. */
        private final SortedMap<Actor, Long> keptUpTo = new TreeMap<>();

        Separation(Predicate<Dot> isSelected) {
            this.isSelected = event -> isOfStatement(event) && isSelected.test(event);
            this.others = new Witness(merged.vv, merged.reap, this.isSelected, event -> !known.covers(event));
            this.mayContest = lastEvents(before.vv)
                    .filter(MergedEvents.this::isUnknownToSender)
                    .allMatch(isSelected);
            List<Dot> removals = newEventsIn(merged.reap);
            this.hasOwnRemoval = removals.stream().anyMatch(isSelected);
            this.isDeletedByOther =
                    removals.stream().filter(isSelected.negate()).anyMatch(this::isDeletion);
        }

        /** Tells a DELETE from a purged UNSET, and from a DELETE whose writer has inserted the document again. */
        private boolean isDeletion(Dot removal) {
            for (Delta delta : deltas) {
                SortedMap<Dot, Cell> inserts = liveCells(delta.slots(), SlotKey.EXIST);
                if (delta.complete()
                        && delta.reap().covers(removal)
                        && inserts.keySet().stream().allMatch(isSelected)) {
                    Dot next = new Dot(delta.vv().get(removal.actor()), removal.actor());
                    boolean isInsertedAgain =
                            !inserts.isEmpty() && !next.equals(removal) && next.compareTo(inserts.firstKey()) < 0;
                    return !isInsertedAgain && !keepsInsertedField(delta, removal);
                }
            }
            return false;
        }

        /** Whether the delta has a cell of the removal's own transaction, or one that any DELETE would have removed. */
        private boolean keepsInsertedField(Delta delta, Dot removal) {
            SortedMap<Dot, Cell> inserts = liveCells(before.slots, SlotKey.EXIST);
            Predicate<Dot> isOld = dot -> !isSelected.test(dot)
                    && known.covers(dot)
                    && !inserts.tailMap(dot).isEmpty();
            Slots slots = delta.slots();
            return IntStream.range(0, slots.size())
                    .anyMatch(i ->
                            liveCells(slots, slots.key(i)).keySet().stream().anyMatch(isOld.or(removal::equals)));
        }

        Document rest() {
            SortedSet<SlotKey> keys = new TreeSet<>();
            for (Slots side : List.of(before.slots, merged.slots)) {
                IntStream.range(0, side.size()).forEach(i -> keys.add(side.key(i)));
            }
            Slots slots = new Slots();
            for (SlotKey key : keys) {
                SortedMap<Dot, Cell> cells = restOf(key);
                if (!cells.isEmpty()) {
                    slots.appendTrusted(key, Slot.of(cells));
                }
            }
            Document rest = merged.copy();
            rest.slots = slots;
            rest.stamp(Arrivals.PENDING);
            return rest;
        }

        /** Must follow {@link #rest}. */
        VersionVector keptEvents() {
            newEventsIn(merged.vv).stream().filter(isSelected).forEach(this::leaveOut);
            newEventsIn(merged.reap).stream().filter(isSelected).forEach(this::leaveOut);
            VersionVector vv = merged.vv.filter(last -> !keptUpTo.containsKey(last.actor()));
            for (Map.Entry<Actor, Long> kept : keptUpTo.entrySet()) {
                vv = kept.getValue() == 0 ? vv : vv.with(new Dot(kept.getValue(), kept.getKey()));
            }
            return vv;
        }

        private SortedMap<Dot, Cell> restOf(SlotKey key) {
            Slot slot = merged.slots.get(key);
            SortedMap<Dot, Cell> cells = Amendment.cellsOf(slot);
            boolean isContested = mayContest && (isDeletedByOther || others.hasOverwritten(key, slot, Dot.ZERO));
            boolean hasWritten = hasOwnRemoval;
            for (Dot dot : List.copyOf(cells.keySet())) {
                Dot event = CounterStarts.isShared(dot) ? CounterStarts.insertOf(dot, merged.arrivals) : dot;
                boolean isNew = !known.covers(dot);
                if (event != null && (isNew || (isContested && !sent.covers(dot))) && isSelected.test(event)) {
                    cells.remove(dot);
                    leaveOut(dot);
                    hasWritten |= isNew;
                }
            }
            if (hasWritten && !isDeletedByOther) {
                liveCells(before.slots, key).forEach((dot, cell) -> {
                    boolean isReplacedByOther = others.hasOverwritten(key, slot, dot)
                            || cells.keySet().stream().anyMatch(kept -> UndoActors.haveSameWriter(kept, dot));
                    if (!isReplacedByOther && (slot == null || slot.cell(dot) == null)) {
                        cells.put(dot, cell);
                    }
                });
            }
            return cells;
        }

        private void leaveOut(Dot event) {
            long last = (known.covers(event) ? sent : known).get(event.actor());
            keptUpTo.merge(event.actor(), last, Math::min);
        }
    }
}
