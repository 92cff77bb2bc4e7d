package io.ibid.core.crdt;

import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes a plain number, which is a register, the start value of the counter of the same name. The start's dot is a
 * function of the register's. So all peers that start from one number write one event, and the number counts once. See
 * docs/internals/crdt.md. Used once, for one counter.
 */
public final class PlainStarts {
    private static final Value ZERO = Value.of(0);

    private final Document document;
    private final SlotKey key;
    private final Dot epoch;
    private final Actor actor;
    private final Value number;
    private final Dot writtenAt;

    private PlainStarts(Document document, SlotKey key, Value number, Dot writtenAt) {
        this.document = document;
        this.key = key;
        this.epoch = Amendment.epochOf(document, key);
        this.actor = CounterStarts.actor(key, epoch);
        this.number = number;
        this.writtenAt = writtenAt;
    }

    /** Returns null unless the register beside the counter has a number that the counter can hold. */
    static @Nullable PlainStarts of(Document document, SlotKey counter) {
        Node register = document.variant(new SlotKey(counter.path(), FieldType.REGISTER));
        Value number =
                register == null ? null : Objects.requireNonNull(counter.type()).asCount(register.value());
        return register == null || number == null ? null : new PlainStarts(document, counter, number, register.dot());
    }

    /**
     * Amends the result of a merge in which a counter has met a number whose writer did not know that counter. Returns
     * whether that has changed the document. Every peer does so, because only the first merge shows who knew what.
     */
    public static boolean settle(Document merged, VersionVector local, VersionVector remote, long commit) {
        boolean hasChanged = false;
        for (int i = 0; i < merged.slots.size(); i++) {
            SlotKey key = merged.slots.key(i);
            PlainStarts plain = Amendment.isCounter(key) ? of(merged, key) : null;
            if (plain != null && local.covers(plain.writtenAt) != remote.covers(plain.writtenAt)) {
                hasChanged |= plain.settle(local.covers(plain.writtenAt) ? local : remote);
            }
        }
        if (hasChanged) {
            merged.stamp(commit);
        }
        return hasChanged;
    }

    /** @param writer the events of the version that has brought the number */
    private boolean settle(VersionVector writer) {
        if (writtenAt.hlc() == Edit.INITIAL_HLC
                || writtenAt.compareTo(epoch) < 0
                || countedCells().keySet().stream().anyMatch(writer::covers)) {
            return false;
        }
        if (hasBeginningUnknownTo(writer)) {
            return startCounter();
        }
        if (!followsRemoval(writer)) {
            return false;
        }
        boolean hasChanged = !hasInsertUnknownTo(writer) && discardRemovedShares(writer);
        return startCounter() || hasChanged;
    }

    /** Whether the number's writer had deleted the document or removed the counter, or had seen another peer do so. */
    private boolean followsRemoval(VersionVector writer) {
        Predicate<Dot> precedes = removal -> writer.covers(removal) && removal.compareTo(writtenAt) <= 0;
        return !document.reap.filter(precedes).isEmpty()
                || Amendment.cellsOf(document.slots.get(key)).entrySet().stream()
                        .anyMatch(cell -> cell.getValue() instanceof Cell.Tomb && precedes.test(cell.getKey()));
    }

    /** The shares may then be those of a concurrent insert, which count. */
    private boolean hasInsertUnknownTo(VersionVector writer) {
        return !Amendment.cellsOf(document.slots.get(SlotKey.EXIST)).keySet().stream()
                .allMatch(writer::covers);
    }

    /** Discards the late shares of the removed counter, as a declared INSERT does. They include what was removed. */
    private boolean discardRemovedShares(VersionVector writer) {
        boolean hasChanged = false;
        for (Dot share : countedCells().keySet()) {
            hasChanged |= writer.get(share.actor()) != 0 && CounterStarts.discard(document, key, share);
        }
        return hasChanged;
    }

    private boolean startCounter() {
        Node counter = document.variant(key);
        if (counter == null) {
            return false;
        }
        // An insert of the counter's own total is most likely a copy, to which the increments must not be added again.
        boolean yields = isInserted() && (isRestarted() || number.equals(ZERO) || number.equals(counter.value()));
        // The number stays, so only a later start makes the counter the variant that readers see.
        long laterMs = HybridClock.milliseconds(writtenAt.hlc()) + 1;
        if (yields) {
            return writtenAt.compareTo(counter.dot()) > 0 && write(presentStart(), laterMs);
        }
        return write(key.type() == FieldType.COUNTER ? minus(number, restartValue()) : number, laterMs);
    }

    private boolean isRestarted() {
        return epoch.hlc() > Edit.INITIAL_HLC && !document.reap.covers(epoch);
    }

    /** A vector does not show a share that its actor has replaced since, so an uncovered share proves nothing. */
    private boolean hasBeginningUnknownTo(VersionVector side) {
        SortedMap<Dot, Cell> cells = countedCells();
        return cells.keySet().stream().anyMatch(CounterStarts::isShared)
                || ((isRestarted() || isInsert(epoch)) && !side.covers(epoch))
                || cells.keySet().stream().anyMatch(this::isInsert)
                || cells.keySet().stream().allMatch(dot -> side.get(dot.actor()) == 0)
                || Amendment.cellsOf(document.slots.get(new SlotKey(key.path(), FieldType.REGISTER)))
                        .entrySet()
                        .stream()
                        .anyMatch(cell -> cell.getValue() instanceof Cell.Tomb && !side.covers(cell.getKey()));
    }

    Value number() {
        return number;
    }

    Dot writtenAt() {
        return writtenAt;
    }

    /** Writes the start with which the counter shows the number. Returns false if the document cannot take it. */
    boolean show() {
        Node counter = document.variant(key);
        if (counter != null) {
            return write(minus(number, minus(counter.value(), presentStart())), startMs());
        }
        return (number.equals(ZERO) && isInserted()) || write(number, startMs());
    }

    /** Whether a start has taken the number in, or its own event has given it to the counter too. */
    boolean isCounted() {
        return document.vv.get(actor) > writtenAt.hlc()
                || epoch.equals(writtenAt)
                || countedCells().containsKey(writtenAt);
    }

    /** Whether a later version of the document has a start from this number. */
    boolean isStartOf(Document later) {
        return HybridClock.milliseconds(later.vv.get(actor)) == startMs();
    }

    private boolean isInserted() {
        return isInsert(writtenAt);
    }

    private boolean isInsert(Dot event) {
        Slot inserts = document.slots.get(SlotKey.EXIST);
        return inserts != null && inserts.cell(event) != null;
    }

    /** As the start of an INSERT does, this one precedes its number, and so the event that writes it. */
    private long startMs() {
        return Math.max(HybridClock.milliseconds(writtenAt.hlc()) - 1, 1);
    }

    private boolean write(Value start, long milliseconds) {
        Dot dot = CounterStarts.dot(actor, milliseconds, start);
        return CounterStarts.hasCapacity(document)
                && CounterStarts.add(document, key, dot, CounterStarts.cell(key, epoch, start));
    }

    private Value presentStart() {
        return countedCells().entrySet().stream()
                .filter(cell -> cell.getKey().actor().equals(actor))
                .map(cell -> SlotDamage.total(cell.getValue()))
                .findFirst()
                .orElse(ZERO);
    }

    private Value restartValue() {
        return Value.of(countedCells().entrySet().stream()
                .filter(cell -> !cell.getKey().actor().equals(actor))
                .mapToLong(cell -> ((Cell.Counter) cell.getValue()).base())
                .sum());
    }

    private SortedMap<Dot, Cell> countedCells() {
        return Amendment.countedCells(document, key);
    }

    private Value minus(Value from, Value amount) {
        return key.type() == FieldType.COUNTER
                ? Value.of(((Value.Int) from).value() - ((Value.Int) amount).value())
                : PnSum.subtract(from, amount);
    }
}
