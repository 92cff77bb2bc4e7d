package io.ibid.core.crdt;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the commits of a {@link Mistake} have done to one slot. Its size does not grow with their number. Mutable. */
final class SlotDamage {
    private static final Value ZERO = Value.of(0);

    final SlotKey key;

    /** Whether the slot had no live cell before the first commit. */
    final boolean wasAbsent;

    /** The counter's epoch before the first commit. */
    final Dot firstEpoch;

    /** The cells to restore. Those of a counter include the mistaken amounts, which {@link #added} takes off again. */
    final SortedMap<Dot, Cell> removed = new TreeMap<>();

    /** The counter's epoch after the last commit. */
    Dot lastEpoch;

    /** An event of the last commit. */
    Dot lastEvent = Dot.ZERO;

    /** Whether the last commit has written a live cell. */
    boolean hasLeftValue;

    /** The sum of the mistaken increments, and of the values of the mistaken RESTARTs. */
    Value added = ZERO;

    SlotDamage(SlotKey key, boolean wasAbsent, Dot epoch) {
        this.key = key;
        this.wasAbsent = wasAbsent;
        this.firstEpoch = epoch;
        this.lastEpoch = epoch;
    }

    /** Adds the effect of one commit. */
    void add(Document before, Document after, Dot event, Predicate<Dot> isMistaken) {
        keepHiddenShares(before);
        SortedMap<Dot, Cell> old = countedCells(before);
        SortedMap<Dot, Cell> written = countedCells(after);
        old.keySet().removeAll(written.keySet());
        written.keySet().removeIf(before.vv::covers);
        if (startsFromNumber(key, before, after, isMistaken)) {
            written.keySet().removeIf(CounterStarts::isShared);
        }
        if (Amendment.isCounter(key)) {
            written.forEach((dot, share) ->
                    added = plus(added, minus(total(share), takeEarlierTotal(old, dot, share))));
        } else {
            old.keySet().removeIf(isMistaken);
        }
        removed.putAll(old);
        lastEpoch = Amendment.epochOf(after, key);
        lastEvent = event;
        hasLeftValue = !written.isEmpty();
    }

    /**
     * Whether a commit has begun a counter with a plain number that is no mistake. That start must stay, because the
     * increments of other peers count from it.
     */
    static boolean startsFromNumber(SlotKey key, Document before, Document after, Predicate<Dot> isMistaken) {
        PlainStarts plain =
                Amendment.isCounter(key) && before.variant(key) == null ? PlainStarts.of(before, key) : null;
        return plain != null && !isMistaken.test(plain.writtenAt()) && plain.isStartOf(after);
    }

    /** Drops a change of the counter between two values, which another writer's increment has taken back. */
    void dropRejected(Value before, Value after) {
        if (after instanceof Value.Int && before instanceof Value.Int) {
            added = minus(added, minus(after, before));
        } else if (before instanceof Value.Int) {
            removed.clear();
        }
    }

    boolean hasRestarted() {
        return !lastEpoch.equals(firstEpoch);
    }

    /** Keeps the shares that have arrived after a mistaken RESTART, and which the next write of the counter drops. */
    void keepHiddenShares(Document document) {
        if (!hasRestarted()) {
            return;
        }
        Amendment.cellsOf(document.slots.get(key)).forEach((dot, cell) -> {
            if (cell instanceof Cell.Counter share && share.epoch().equals(firstEpoch)) {
                removed.entrySet()
                        .removeIf(earlier -> earlier.getKey().actor().equals(dot.actor())
                                && Amendment.epochOf(earlier.getValue()).equals(firstEpoch));
                removed.put(dot, share);
            }
        });
    }

    /** Returns the live cells, without the shares that a RESTART hides. */
    SortedMap<Dot, Cell> countedCells(Document document) {
        return Amendment.countedCells(document, key);
    }

    /** Takes the share that an increment has replaced out of the map, and returns its total. */
    private static Value takeEarlierTotal(SortedMap<Dot, Cell> old, Dot dot, Cell share) {
        for (Map.Entry<Dot, Cell> earlier : old.entrySet()) {
            if (earlier.getKey().actor().equals(dot.actor())
                    && Amendment.epochOf(earlier.getValue()).equals(Amendment.epochOf(share))) {
                Value total = total(earlier.getValue());
                old.remove(earlier.getKey());
                return total;
            }
        }
        return ZERO;
    }

    /** Returns the share that takes the mistaken amounts off and adds these shares, or null if it would be zero. */
    @Nullable
    Cell correction(Iterable<Cell> shares, Dot epoch) {
        Value sum = minus(ZERO, added);
        for (Cell share : shares) {
            sum = plus(sum, total(share));
        }
        if (sum.equals(ZERO)) {
            return null;
        }
        return key.type() == FieldType.COUNTER
                ? new Cell.Counter(epoch, 0, ((Value.Int) sum).value())
                : new Cell.PnCounter(sum);
    }

    static Value total(Cell share) {
        return share instanceof Cell.Counter counter
                ? Value.of(counter.base() + counter.increment())
                : ((Cell.PnCounter) share).increment();
    }

    /** A COUNTER wraps at 64 bits, and a PN counter becomes a float. */
    private Value plus(Value a, Value b) {
        return key.type() == FieldType.COUNTER
                ? Value.of(((Value.Int) a).value() + ((Value.Int) b).value())
                : PnSum.add(a, b);
    }

    private Value minus(Value a, Value b) {
        return key.type() == FieldType.COUNTER
                ? Value.of(((Value.Int) a).value() - ((Value.Int) b).value())
                : PnSum.subtract(a, b);
    }

    void write(ByteWriter out) {
        CellCodec.writeKey(out, key);
        out.u8(wasAbsent ? 1 : 0);
        DotCodec.PLAIN.write(out, firstEpoch);
        DotCodec.PLAIN.write(out, lastEpoch);
        DotCodec.PLAIN.write(out, lastEvent);
        out.u8(hasLeftValue ? 1 : 0);
        Cbor.write(out, added);
        out.varint(removed.size());
        removed.forEach((dot, cell) -> {
            DotCodec.PLAIN.write(out, dot);
            CellCodec.write(out, cell, DotCodec.PLAIN);
        });
    }

    static SlotDamage read(ByteReader in) {
        SlotDamage damage = new SlotDamage(CellCodec.readKey(in), in.u8() == 1, DotCodec.PLAIN.read(in));
        damage.lastEpoch = DotCodec.PLAIN.read(in);
        damage.lastEvent = DotCodec.PLAIN.read(in);
        damage.hasLeftValue = in.u8() == 1;
        damage.added = Cbor.read(in);
        for (long cells = in.varint(); cells > 0; cells--) {
            damage.removed.put(DotCodec.PLAIN.read(in), CellCodec.read(in, damage.key, DotCodec.PLAIN));
        }
        return damage;
    }
}
