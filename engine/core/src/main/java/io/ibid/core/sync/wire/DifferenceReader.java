package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link DifferenceWriter} writes for one entry. What the base supplies is charged as if it had been sent. */
final class DifferenceReader {
    private final DictionaryReader dictionaries;
    private final ParseBudget cellBudget;
    private final EntryBase base;
    private final VersionVector vv;
    private final BaseUpdate update;
    private Dot greatestNamed = Dot.ZERO;
    /** Stays empty if the entry has no field for it. */
    private VersionVector floor = VersionVector.EMPTY;

    /**
     * Reads the entry's version vector.
     *
     * @param skips whether the entry is skipped. The next base needs its cells all the same, so only the limit of a base bounds them
     */
    DifferenceReader(ByteReader in, DictionaryReader dictionaries, EntryBase base, boolean skips) {
        this.dictionaries = dictionaries;
        this.cellBudget =
                skips ? ParseBudget.upTo("a base", 2 * SyncThreshold.LANE_BASES_BYTES.value()) : dictionaries.budget();
        this.base = base;
        VersionVector known = base.vv();
        dictionaries.budget().charge(EntryReader.ITEM_BYTES + EntryBase.bytesOf(known));
        long[] times = BaseUpdate.times(known, known);
        int counts = in.varint(2 * times.length + 1);
        for (int left = counts / 2, at = -1; left > 0; left--) {
            long code = in.varint();
            at = positionAfter(at, code >>> 1, times.length);
            times[at] = (code & 1) == 0 ? 0 : dictionaries.hlc(in);
            if (times[at] != 0) {
                greatestNamed = Dot.max(greatestNamed, new Dot(times[at], known.actor(at)));
            }
        }
        VersionVector added = (counts & 1) == 0 ? VersionVector.EMPTY : dictionaries.vector(in);
        this.greatestNamed = Dot.max(greatestNamed, added.greatest());
        this.vv = BaseUpdate.vector(known, times).join(added);
        this.update = new BaseUpdate(base, vv);
    }

    private static int positionAfter(int previous, long gap, int size) {
        if (gap < 0 || gap >= size - previous - 1) {
            throw new ProtocolException("CHUNK with a difference beyond the " + size + " items of a vector or a slot");
        }
        return previous + 1 + (int) gap;
    }

    VersionVector vv() {
        return vv;
    }

    Dot greatestNamed() {
        return greatestNamed;
    }

    VersionVector reap(ByteReader in) {
        return corrected(in, update.times(base.reap()));
    }

    /** Must follow the slots. */
    VersionVector floor(ByteReader in, VersionVector reap) {
        floor = corrected(in, update.expectedFloor(reap));
        dictionaries.budget().charge(EntryBase.bytesOf(floor));
        return floor;
    }

    private VersionVector corrected(ByteReader in, long[] times) {
        for (int left = in.count(1), at = -1; left > 0; left--) {
            long code = in.varint();
            at = positionAfter(at, code >>> 2, times.length);
            times[at] = switch ((int) (code & 3)) {
                case DifferenceWriter.TIME_NONE -> 0;
                case DifferenceWriter.TIME_OF_VECTOR -> vv.hlc(at);
                case DifferenceWriter.TIME_OF_BASE -> base.vv().get(vv.actor(at));
                default -> dictionaries.floor(in);
            };
        }
        return BaseUpdate.vector(vv, times);
    }

    /** Reads the slot if its tag marks it as a difference. Returns null if the caller must read it. */
    @Nullable
    Slot slot(ByteReader in, SlotKey key, int tag) {
        if ((tag & ~EntryWriter.RANK_MASK) != EntryWriter.KEPT_SLOT) {
            update.markSent(key);
            return null;
        }
        cellBudget.charge(key.path().chars());
        List<DottedCell> cells = stayingCells(in, base.slots().get(key));
        Dot epoch = base.expectedEpoch(key);
        for (int left = in.count(1); left > 0; left--) {
            cellBudget.charge(EntryReader.ITEM_BYTES);
            long code = in.varint();
            int actor = positionAfter(-1, code >>> 2, vv.size());
            Dot dot = new Dot(
                    (code & DifferenceWriter.CELL_HAS_TIME) == 0 ? vv.hlc(actor) : dictionaries.hlc(in),
                    vv.actor(actor));
            Cell cell = (code & DifferenceWriter.CELL_IS_TOMB) != 0
                    ? Cell.TOMB
                    : CellContent.read(in, dictionaries, cellBudget, key.type(), dot, epoch);
            epoch = cell instanceof Cell.Counter counter ? counter.epoch() : epoch;
            cells.add(new DottedCell(dot, cell));
        }
        cells.sort(Comparator.comparing(DottedCell::dot));
        Slot slot = Slot.ofSorted(
                cells.stream().map(DottedCell::dot).toArray(Dot[]::new),
                cells.stream().map(DottedCell::cell).toArray(Cell[]::new));
        update.keep(key, slot);
        return slot;
    }

    private record DottedCell(Dot dot, Cell cell) {}

    private List<DottedCell> stayingCells(ByteReader in, @Nullable Slot known) {
        boolean[] hasLeft = new boolean[known == null ? 0 : known.size()];
        for (int left = in.count(1), at = -1; left > 0; left--) {
            at = positionAfter(at, in.varint(), hasLeft.length);
            hasLeft[at] = true;
        }
        List<DottedCell> cells = new ArrayList<>(hasLeft.length + 1);
        for (int i = 0; known != null && i < hasLeft.length; i++) {
            if (!hasLeft[i]) {
                // The delta shares the value with the base, but staging spells it out.
                Value value = EntryBase.valueOf(known.cell(i));
                cellBudget.charge(EntryReader.ITEM_BYTES + (value == null ? 0 : Cbor.length(value)));
                cells.add(new DottedCell(known.dot(i), known.cell(i)));
            }
        }
        return cells;
    }

    EntryBase nextBase(VersionVector reap, SortedMap<Path, Dot> epochs) {
        return update.finish(reap, epochs, floor);
    }
}
