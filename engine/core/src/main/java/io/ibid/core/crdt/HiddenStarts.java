package io.ibid.core.crdt;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.FieldType;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Lets the counter of an INSERT count although it has met a greater epoch that must not beat it: that of an earlier
 * counter which was removed, or that of an INITIAL document. Each hidden cell gets a copy in the epoch that counts.
 *
 * <p>A copy keeps its cell's time, and its actor is a hash. So peers that copy the same cell write the same event, and
 * the copy of a later share replaces that of the earlier one. Used once, for one counter.
 */
public final class HiddenStarts {
    private final Document document;
    private final SlotKey key;
    private final Slot slot;
    private final Dot epoch;

    private HiddenStarts(Document document, SlotKey key, Slot slot) {
        this.document = document;
        this.key = key;
        this.slot = slot;
        this.epoch = Variants.currentEpoch(slot, document.epoch(key.path()));
    }

    /**
     * Amends the result of a merge, and returns whether that has changed it.
     *
     * @param mayAmend whether this store may write a document in which that actor has counted
     */
    public static boolean reveal(Document document, Predicate<Actor> mayAmend, long commit) {
        boolean hasChanged = false;
        for (int i = 0; i < document.slots.size(); i++) {
            if (document.slots.key(i).type() == FieldType.COUNTER) {
                hasChanged |= reveal(document, document.slots.key(i), mayAmend);
            }
        }
        if (hasChanged) {
            document.stamp(commit);
        }
        return hasChanged;
    }

    static boolean reveal(Document document, SlotKey counter, Predicate<Actor> mayAmend) {
        Slot slot = document.slots.get(counter);
        return slot != null && document.exists() && new HiddenStarts(document, counter, slot).reveal(mayAmend);
    }

    private boolean reveal(Predicate<Actor> mayAmend) {
        boolean isDefault = epoch.hlc() == Edit.INITIAL_HLC;
        if (!isDefault && document.epoch(key.path()).equals(Dot.ZERO)) {
            return false;
        }
        SortedMap<Dot, Cell.Counter> hidden = cellsOfGreatestHiddenEpoch();
        // A device may seed a document that it may not write. No other peer would then see both counters.
        if (hidden.isEmpty() || !(isDefault || hidden.keySet().stream().anyMatch(dot -> mayAmend.test(dot.actor())))) {
            return false;
        }
        if (hasCopiesOf(hidden.values().iterator().next().epoch())) {
            return copy(hidden, epoch);
        }
        if (!areOfLaterInsert(hidden)) {
            return false;
        }
        if (!Variants.isPresent(slot, epoch)) {
            return copy(hidden, Dot.max(epoch, CounterStarts.latestDeletion(document)));
        }
        return isDefault && copy(hidden, epoch);
    }

    private SortedMap<Dot, Cell.Counter> cellsOfGreatestHiddenEpoch() {
        SortedMap<Dot, Cell.Counter> cells = new TreeMap<>();
        for (int i = 0; i < slot.size(); i++) {
            if (slot.cell(i) instanceof Cell.Counter cell
                    && !cell.epoch().equals(epoch)
                    && cell.epoch().hlc() != Edit.INITIAL_HLC
                    && slot.dot(i).hlc() != Edit.INITIAL_HLC) {
                cells.put(slot.dot(i), cell);
            }
        }
        Dot greatest = cells.values().stream().map(Cell.Counter::epoch).reduce(Dot.ZERO, Dot::max);
        cells.values().removeIf(cell -> !cell.epoch().equals(greatest));
        // An INSERT joins only the zero epoch or that of a deletion. The others are RESTARTs, which have lost.
        boolean isJoined = document.reap.covers(greatest)
                && cells.entrySet().stream()
                        .allMatch(cell -> cell.getValue().base() == 0 || CounterStarts.isShared(cell.getKey()));
        return isJoined ? cells : new TreeMap<>();
    }

    /** Whether the cells have a start, or the share of an author with an INSERT, that is later than the epoch. */
    private boolean areOfLaterInsert(SortedMap<Dot, Cell.Counter> cells) {
        SortedMap<Dot, Cell> laterInserts = inserts().tailMap(epoch);
        return cells.entrySet().stream()
                .anyMatch(cell -> CounterStarts.isStart(cell.getKey(), cell.getValue())
                        ? cell.getKey().compareTo(epoch) > 0
                        : laterInserts.keySet().stream()
                                .anyMatch(insert -> Author.isSame(
                                        insert.actor(), cell.getKey().actor())));
    }

    private SortedMap<Dot, Cell> inserts() {
        return Amendment.cellsOf(document.slots.get(SlotKey.EXIST));
    }

    /** Whether shares of this epoch were copied before. Their authors may have counted more since. */
    private boolean hasCopiesOf(Dot hiddenEpoch) {
        long prefix = copyPrefix(hiddenEpoch, epoch);
        return !document.vv.filter(event -> event.actor().high() == prefix).isEmpty();
    }

    private boolean copy(SortedMap<Dot, Cell.Counter> cells, Dot target) {
        if (!DocumentBounds.hasCapacity(document.vv.size() + cells.size(), document.arrivals.size() + cells.size())) {
            return false;
        }
        boolean hasChanged = false;
        for (Map.Entry<Dot, Cell.Counter> entry : cells.entrySet()) {
            Dot dot = entry.getKey();
            Cell.Counter cell = entry.getValue();
            boolean isStart = CounterStarts.isStart(dot, cell);
            Actor actor = isStart ? CounterStarts.actor(key.path(), target) : copyActor(dot, cell.epoch(), target);
            hasChanged |= CounterStarts.add(
                    document, key, new Dot(dot.hlc(), actor), new Cell.Counter(target, cell.base(), cell.increment()));
            if (isStart || (cell.increment() == 0 && inserts().containsKey(dot))) {
                hasChanged |= cancelDefault();
            }
        }
        return hasChanged;
    }

    /** An inserted start replaces that of an INITIAL document, so a further cell takes the latter off. */
    private boolean cancelDefault() {
        return epoch.hlc() == Edit.INITIAL_HLC
                && slot.cell(epoch) instanceof Cell.Counter initial
                && CounterStarts.add(
                        document,
                        key,
                        new Dot(Edit.INITIAL_HLC + 1, copyActor(epoch, epoch, epoch)),
                        new Cell.Counter(epoch, -initial.base(), 0));
    }

    private Actor copyActor(Dot share, Dot from, Dot to) {
        return new Actor(
                copyPrefix(from, to), Actor.shared(share.actor().bytes()).low());
    }

    /** Returns the first half of the actors of all copies from one epoch to another. */
    private long copyPrefix(Dot from, Dot to) {
        ByteWriter identity =
                new ByteWriter().bytes(CounterStarts.actor(key.path(), to).bytes());
        DotCodec.PLAIN.write(identity, from);
        return Actor.shared(identity.toByteArray()).high();
    }
}
