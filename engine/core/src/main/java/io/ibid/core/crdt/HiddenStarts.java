package io.ibid.core.crdt;

import io.ibid.core.value.FieldType;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets the counter of an INSERT count although it has met a greater epoch that must not beat it: that of an earlier
 * deletion or of a removed counter, which the INSERT has not seen, or that of an INITIAL document. Each hidden cell gets
 * a copy in the epoch that counts.
 *
 * <p>A copy keeps its cell's time, and its actor is a hash. So peers that copy the same cell write the same event, and
 * the copy of a later share replaces that of the earlier one. Used once, for one counter.
 */
public final class HiddenStarts {
    /** The bits in the first half of a copy's actor that name the epoch of its share. The others name its own epoch. */
    private static final long SOURCE_BITS = 0xffff_ffffL;

    /** An epoch between those of all INITIAL documents and those of all real writes. */
    private static final Dot ABOVE_DEFAULTS = new Dot(Edit.INITIAL_HLC + 1, new Actor(Long.MIN_VALUE, 0));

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
     * @param local the document's events before the merge
     * @param mayAmend whether this store may write a document in which that actor has counted
     */
    public static boolean reveal(
            Document merged, VersionVector local, VersionVector remote, Predicate<Actor> mayAmend, long commit) {
        boolean hasChanged = false;
        for (int i = 0; i < merged.slots.size(); i++) {
            if (merged.slots.key(i).type() == FieldType.COUNTER) {
                hasChanged |= new HiddenStarts(merged, merged.slots.key(i), merged.slots.slot(i))
                        .reveal(mayAmend, List.of(local, remote));
            }
        }
        if (hasChanged) {
            merged.stamp(commit);
        }
        return hasChanged;
    }

    /** Precedes an increment, which drops the hidden cells. */
    static void reveal(Document document, SlotKey counter) {
        Slot slot = document.slots.get(counter);
        if (slot != null) {
            new HiddenStarts(document, counter, slot).reveal(anyActor -> true, List.of());
        }
    }

    /** @param sides the events of the versions that were just merged */
    private boolean reveal(Predicate<Actor> mayAmend, List<VersionVector> sides) {
        if (!document.exists()) {
            return !sides.isEmpty() && removeOrphans(mayAmend);
        }
        if (epochBelow(epoch) == null) {
            return false;
        }
        if (epoch.compareTo(ABOVE_DEFAULTS) <= 0 && document.epoch(key.path()).compareTo(epoch) < 0) {
            return outrankDefaults();
        }
        boolean hasChanged = false;
        for (Dot from = epochBelow(epoch); from != null; from = epochBelow(from)) {
            hasChanged |= outrankRemoval(from, mayAmend, sides);
        }
        return hasChanged;
    }

    /**
     * Removes the copies in a deleted document if no statement's cell is left beside them. The DELETE has then removed
     * their originals, and has only missed the copies.
     */
    private boolean removeOrphans(Predicate<Actor> mayAmend) {
        for (int i = 0; i < slot.size(); i++) {
            if (slot.cell(i) instanceof Cell.Counter
                    && !(CounterStarts.isShared(slot.dot(i))
                            && mayAmend.test(slot.dot(i).actor()))) {
                return false;
            }
        }
        if (!DocumentBounds.hasCapacity(document.vv.size() + 1, document.arrivals.size() + 1)) {
            return false;
        }
        Actor remover = UndoActors.settlement(document.vv, VersionVector.EMPTY);
        Amendment amendment = new Amendment(document, new Dot(document.vv.maxHlc(), remover));
        amendment.remove(key, (dot, cell) -> true);
        return amendment.hasChanged();
    }

    /**
     * Moves the counts of real writes above the INITIAL documents. Every peer does that, because a device may seed a
     * document that it may not write. No other peer would then see both counters.
     */
    private boolean outrankDefaults() {
        boolean isInserted = !inserts().tailMap(ABOVE_DEFAULTS).isEmpty()
                && !cellsOf(Dot.ZERO).isEmpty();
        if (!isInserted && !epoch.equals(ABOVE_DEFAULTS)) {
            return joinDefaults();
        }
        boolean hasChanged = false;
        for (Dot from = epochBelow(ABOVE_DEFAULTS); from != null; from = epochBelow(from)) {
            hasChanged |= copy(cellsOf(from), ABOVE_DEFAULTS);
        }
        if (hasChanged) {
            document.vv = document.vv.with(ABOVE_DEFAULTS);
        }
        return hasChanged;
    }

    /** Of different INITIAL documents one gives the start value, and the increments of all count. */
    private boolean joinDefaults() {
        boolean hasChanged = false;
        for (Dot from = epochBelow(epoch); from != null; from = epochBelow(from)) {
            SortedMap<Dot, Cell.Counter> shares = cellsOf(from);
            shares.values().removeIf(cell -> cell.base() != 0);
            hasChanged |= copy(shares, epoch);
        }
        return hasChanged;
    }

    /** Copies the cells of one hidden epoch, if they are those of an INSERT that has not seen an earlier removal. */
    private boolean outrankRemoval(Dot from, Predicate<Actor> mayAmend, List<VersionVector> sides) {
        SortedMap<Dot, Cell.Counter> hidden = cellsOf(from);
        boolean isOfDeletedCounter = from.equals(document.epoch(key.path()));
        Dot conversion = isOfDeletedCounter ? conversionOfNumber(hidden) : null;
        // An INSERT joins only the zero epoch or that of a deletion. The others are RESTARTs, which have lost.
        boolean mayBeOfInsert = document.reap.covers(from) || from.equals(ABOVE_DEFAULTS) || conversion != null;
        if (!mayBeOfInsert || hasRestartValue(from)) {
            return false;
        }
        if (document.vv.get(UndoActors.bridge(key.path(), epoch)) != 0) {
            return false; // an undo has taken the epoch back, and gives the hidden shares stand-ins itself
        }
        if (isOfDeletedCounter) {
            // The deleted counter had this epoch too, and a late share of it includes what was deleted.
            hidden.keySet()
                    .removeIf(dot -> !isUnknownToDeletion(dot, from, sides)
                            && (conversion == null || dot.compareTo(conversion) < 0));
        }
        boolean isAbsent = !Variants.isPresent(slot, epoch);
        boolean mustCount = hasCopiesOf(from)
                || ((isAbsent || isEpochOfDeletion()) && (conversion != null || areOfLaterInsert(hidden)))
                || (isAbsent && sides.stream().anyMatch(side -> areOfInsertUnknownTo(side, hidden)));
        return mustCount
                && (conversion != null
                        || Amendment.cellsOf(slot).keySet().stream()
                                .map(Dot::actor)
                                .anyMatch(mayAmend))
                && copy(hidden, isAbsent ? Dot.max(epoch, CounterStarts.latestDeletion(document)) : epoch);
    }

    /**
     * Returns the first increment since the epoch by which an author of these cells has made a counter of a plain number,
     * or null. Unlike an INSERT that declares the counter, such an increment keeps the deleted counter's epoch.
     */
    private @Nullable Dot conversionOfNumber(SortedMap<Dot, Cell.Counter> cells) {
        Slot number = document.slots.get(new SlotKey(key.path(), FieldType.REGISTER));
        return Amendment.cellsOf(number).tailMap(epoch).entrySet().stream()
                .filter(cell -> cell.getValue() instanceof Cell.Tomb)
                .map(Map.Entry::getKey)
                .filter(removal -> cells.keySet().stream().map(Dot::actor).anyMatch(removal.actor()::equals))
                .findFirst()
                .orElse(null);
    }

    /** Recognizes a later INSERT even if another peer's upsert has replaced its cell in EXIST. */
    private boolean areOfInsertUnknownTo(VersionVector side, SortedMap<Dot, Cell.Counter> cells) {
        return side.covers(epoch)
                && inserts().keySet().stream().noneMatch(side::covers)
                && !inserts().tailMap(epoch).isEmpty()
                && cells.keySet().stream().allMatch(dot -> side.get(dot.actor()) == 0);
    }

    private boolean isUnknownToDeletion(Dot cell, Dot from, List<VersionVector> sides) {
        return CounterStarts.isShared(cell)
                || document.vv.get(copyActor(cell, from, epoch)) != 0
                || sides.stream().anyMatch(side -> side.covers(epoch) && side.get(cell.actor()) == 0);
    }

    /** Returns the greatest epoch of the slot below this one, or null. */
    private @Nullable Dot epochBelow(Dot bound) {
        Dot greatest = null;
        for (int i = 0; i < slot.size(); i++) {
            if (slot.cell(i) instanceof Cell.Counter cell && cell.epoch().compareTo(bound) < 0) {
                greatest = greatest == null ? cell.epoch() : Dot.max(greatest, cell.epoch());
            }
        }
        return greatest;
    }

    /** Returns the cells that statements other than INITIAL inserts have written in an epoch. */
    private SortedMap<Dot, Cell.Counter> cellsOf(Dot wanted) {
        SortedMap<Dot, Cell.Counter> cells = new TreeMap<>();
        for (int i = 0; i < slot.size(); i++) {
            if (slot.cell(i) instanceof Cell.Counter cell
                    && cell.epoch().equals(wanted)
                    && slot.dot(i).hlc() != Edit.INITIAL_HLC) {
                cells.put(slot.dot(i), cell);
            }
        }
        return cells;
    }

    private boolean hasRestartValue(Dot wanted) {
        return !wanted.equals(Dot.ZERO)
                && cellsOf(wanted).entrySet().stream()
                        .anyMatch(cell -> cell.getValue().base() != 0 && !CounterStarts.isShared(cell.getKey()));
    }

    /** Whether the epoch that counts is a deletion's. A transaction that deletes and inserts is a RESTART instead. */
    private boolean isEpochOfDeletion() {
        return document.reap.get(epoch.actor()) == epoch.hlc()
                && !hasRestartValue(epoch)
                && !inserts().containsKey(epoch);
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
            boolean isStart = cell.base() != 0; // the stand-in of an undo counts too
            Actor actor = isStart ? CounterStarts.actor(key.path(), target) : copyActor(dot, cell.epoch(), target);
            hasChanged |= CounterStarts.add(
                    document, key, new Dot(dot.hlc(), actor), new Cell.Counter(target, cell.base(), cell.increment()));
        }
        return hasChanged;
    }

    /** The copy of a copy has the same actor as a direct copy of the share, so that the share counts once. */
    private Actor copyActor(Dot share, Dot from, Dot to) {
        if (CounterStarts.isShared(share)) {
            return new Actor(
                    copyPrefix(to) | (share.actor().high() & SOURCE_BITS),
                    share.actor().low());
        }
        return new Actor(
                copyPrefix(from, to), Actor.shared(share.actor().bytes()).low());
    }

    /** Returns the first half of the actors of all copies from one epoch to another. */
    private long copyPrefix(Dot from, Dot to) {
        return copyPrefix(to) | (CounterStarts.actor(key.path(), from).low() & SOURCE_BITS);
    }

    private long copyPrefix(Dot to) {
        return CounterStarts.actor(key.path(), to).high() & ~SOURCE_BITS;
    }
}
