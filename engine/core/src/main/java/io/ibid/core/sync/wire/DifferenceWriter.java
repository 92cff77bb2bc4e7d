package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the vectors of one entry, and its slots of several cells, as differences from an {@link EntryBase}. An
 * ascending position is written as a <i>gap</i>: the number of positions skipped since the previous one.
 */
final class DifferenceWriter {
    // The two low bits of a corrected time of a floor or a reap vector.
    static final int TIME_NONE = 0;
    static final int TIME_OF_VECTOR = 1;
    static final int TIME_OF_BASE = 2;
    static final int TIME_FOLLOWS = 3;

    // The two low bits of a joining cell.
    static final int CELL_IS_TOMB = 1;
    static final int CELL_HAS_TIME = 2;

    private final DictionaryWriter dictionaries;
    private final EntryBase base;
    private final int age;
    private final Delta delta;
    private final BaseUpdate update;

    /** @param age 0 if the base is empty */
    DifferenceWriter(DictionaryWriter dictionaries, EntryBase base, int age, Delta delta) {
        this.dictionaries = dictionaries;
        this.base = base;
        this.age = age;
        this.delta = delta;
        this.update = new BaseUpdate(base, delta.vv());
        Slots slots = delta.slots();
        for (int i = 0; i < slots.size(); i++) {
            if (EntryBase.isKept(slots.slot(i), delta.vv())) {
                update.keep(slots.key(i), slots.slot(i));
            } else {
                update.markSent(slots.key(i));
            }
        }
    }

    EntryBase base() {
        return base;
    }

    EntryBase nextBase() {
        return delta.isDigest()
                ? base.after(delta.vv())
                : update.finish(delta.reap(), delta.epochs(), hasFloor() ? delta.floor() : VersionVector.EMPTY);
    }

    boolean hasFloor() {
        return !delta.floor().isAtMost(delta.reap());
    }

    boolean isKept(SlotKey key) {
        return update.isKept(key);
    }

    /** Writes the entry up to its version vector, and returns the greatest dot that it has named. */
    Dot begin(ByteWriter out, int head) {
        out.u8(EntryWriter.DIFFERENCE).u8(head).varint(age);
        if (age == 0) {
            dictionaries.document(out, base.key());
        }
        VersionVector known = base.vv();
        long[] times = BaseUpdate.times(known, delta.vv());
        VersionVector changed = EntryWriter.beyond(delta.vv(), known);
        VersionVector added = changed.filter(dot -> known.indexOf(dot.actor()) < 0);
        out.varint(2L * countDifferent(times, BaseUpdate.times(known, known)) + (added.isEmpty() ? 0 : 1));
        for (int i = 0, next = 0; i < times.length; i++) {
            if (times[i] != known.hlc(i)) {
                out.varint(2L * (i - next) + (times[i] == 0 ? 0 : 1));
                next = i + 1;
                if (times[i] != 0) {
                    dictionaries.hlc(out, times[i]);
                }
            }
        }
        if (!added.isEmpty()) {
            dictionaries.vector(out, added);
        }
        return changed.greatest();
    }

    void reap(ByteWriter out) {
        corrections(out, update.times(base.reap()), update.times(delta.reap()));
    }

    void floor(ByteWriter out) {
        corrections(out, update.expectedFloor(delta.reap()), update.times(delta.floor()));
    }

    private void corrections(ByteWriter out, long[] expected, long[] actual) {
        out.varint(countDifferent(expected, actual));
        for (int i = 0, next = 0; i < actual.length; i++) {
            if (actual[i] != expected[i]) {
                int source = sourceOf(i, actual[i]);
                out.varint(4L * (i - next) + source);
                next = i + 1;
                if (source == TIME_FOLLOWS) {
                    dictionaries.floor(out, actual[i]);
                }
            }
        }
    }

    private int sourceOf(int position, long time) {
        if (time == 0) {
            return TIME_NONE;
        }
        if (time == delta.vv().hlc(position)) {
            return TIME_OF_VECTOR;
        }
        return time == base.vv().get(delta.vv().actor(position)) ? TIME_OF_BASE : TIME_FOLLOWS;
    }

    private static int countDifferent(long[] one, long[] other) {
        int count = 0;
        for (int i = 0; i < one.length; i++) {
            count += one[i] == other[i] ? 0 : 1;
        }
        return count;
    }

    /** Writes which cells have left the base's slot, and those that have joined it. */
    void cells(ByteWriter out, SlotKey key, Slot slot) {
        Slot known = base.slots().get(key);
        List<Integer> left = known == null ? List.of() : positionsNotIn(known, slot);
        List<Integer> joined = positionsNotIn(slot, known);
        out.varint(left.size());
        int next = 0;
        for (int position : left) {
            out.varint(position - next);
            next = position + 1;
        }
        out.varint(joined.size());
        Dot epoch = base.expectedEpoch(key);
        for (int position : joined) {
            Dot dot = slot.dot(position);
            Cell cell = slot.cell(position);
            int actor = delta.vv().indexOf(dot.actor());
            boolean hasTime = dot.hlc() != delta.vv().hlc(actor);
            out.varint(4L * actor + (hasTime ? CELL_HAS_TIME : 0) + (cell instanceof Cell.Tomb ? CELL_IS_TOMB : 0));
            if (hasTime) {
                dictionaries.hlc(out, dot.hlc());
            }
            CellContent.write(out, dictionaries, cell, dot, epoch);
            epoch = cell instanceof Cell.Counter counter ? counter.epoch() : epoch;
        }
    }

    /** Compares the contents too, since two histories of a restored store can give one dot different cells. */
    private static List<Integer> positionsNotIn(Slot slot, @Nullable Slot other) {
        List<Integer> positions = new ArrayList<>();
        for (int i = 0, j = 0; i < slot.size(); i++) {
            while (other != null && j < other.size() - 1 && other.dot(j).compareTo(slot.dot(i)) < 0) {
                j++;
            }
            if (other == null
                    || !other.dot(j).equals(slot.dot(i))
                    || !other.cell(j).equals(slot.cell(i))) {
                positions.add(i);
            }
        }
        return positions;
    }
}
