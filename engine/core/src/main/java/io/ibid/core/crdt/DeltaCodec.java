package io.ibid.core.crdt;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes a delta as self-contained bytes, for the change log, staging and tests. A session has its own encoding with
 * dictionaries.
 *
 * <pre>
 * flags      1 byte: 1 complete, 2 with hint
 * vv         count, then per actor 16 bytes and its time
 * reap       count, then per entry a dot within vv
 * floor      likewise; not when complete
 * epochs     count, then path and dot
 * slots      count, then key, count of cells, per cell dot and cell ({@link CellCodec})
 * hint       struct
 * </pre>
 *
 * Counts and times are varints; a dot is a position in vv and a distance to the time there, so none can lie beyond it.
 * Everything is sorted, and every delta has exactly one encoding.
 */
public final class DeltaCodec {

    private static final int COMPLETE = 1;
    private static final int HINT = 2;
    private static final Slots NO_SLOTS = new Slots(0);

    private DeltaCodec() {}

    public static byte[] encode(Delta delta) {
        ByteWriter out = new ByteWriter();
        write(out, delta);
        return out.toByteArray();
    }

    public static void write(ByteWriter out, Delta delta) {
        DotCodec dots = DotCodec.within(delta.vv());
        writeHead(out, delta, dots);
        writeSlots(out, delta.slots(), dots);
        if (delta.hint() != null) {
            Cbor.write(out, delta.hint().fields());
        }
    }

    /** Writes all that comes before the slots. */
    public static void writeHead(ByteWriter out, Delta delta, DotCodec dots) {
        out.u8((delta.complete() ? COMPLETE : 0) | (delta.hint() == null ? 0 : HINT));
        delta.vv().write(out);
        writeVector(out, delta.reap(), dots);
        if (!delta.complete()) {
            writeVector(out, delta.floor(), dots);
        }
        out.varint(delta.epochs().size());
        delta.epochs().forEach((path, epoch) -> {
            CellCodec.writePath(out, path);
            dots.write(out, epoch);
        });
    }

    private static void writeVector(ByteWriter out, VersionVector vector, DotCodec dots) {
        out.varint(vector.size());
        for (int i = 0; i < vector.size(); i++) {
            dots.write(out, new Dot(vector.hlc(i), vector.actor(i)));
        }
    }

    private static void writeSlots(ByteWriter out, Slots slots, DotCodec dots) {
        out.varint(slots.size());
        for (int i = 0; i < slots.size(); i++) {
            CellCodec.writeKey(out, slots.key(i));
            writeSlot(out, slots.slot(i), dots);
        }
    }

    /** Writes what follows a slot's key. */
    public static void writeSlot(ByteWriter out, Slot slot, DotCodec dots) {
        out.varint(slot.size());
        for (int i = 0; i < slot.size(); i++) {
            dots.write(out, slot.dot(i));
            CellCodec.write(out, slot.cell(i), dots);
        }
    }

    /**
     * Decodes a delta that takes up the whole array.
     *
     * @throws MalformedException unless the bytes are the result of {@link #encode} for a valid delta
     */
    public static Delta decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        Delta delta = read(in);
        in.expectEnd();
        return delta;
    }

    /** Reads one delta and stops after it. */
    public static Delta read(ByteReader in) {
        try {
            boolean hasHint = (in.peek() & HINT) != 0;
            Delta head = readHead(in);
            Slots slots = readSlots(in, DotCodec.within(head.vv()));
            Hint hint = hasHint ? readHint(in) : null;
            return new Delta(head.vv(), head.reap(), head.epochs(), slots, head.complete(), head.floor(), hint)
                    .requireValid();
        } catch (IllegalArgumentException e) {
            // The {@code ofSorted} factories reject unsorted input.
            throw new MalformedException("a delta is out of order: " + e.getMessage());
        }
    }

    /** Reads all that comes before the slots, as a delta without slots and hint. It is not validated. */
    public static Delta readHead(ByteReader in) {
        int flags = in.u8();
        if (flags > (COMPLETE | HINT)) {
            throw new MalformedException("unknown delta flags " + flags);
        }
        boolean complete = (flags & COMPLETE) != 0;
        VersionVector vv = VersionVector.read(in);
        DotCodec dots = DotCodec.within(vv);
        VersionVector reap = dots.readVector(in);
        VersionVector floor = complete ? VersionVector.EMPTY : dots.readVector(in);
        return new Delta(vv, reap, readEpochs(in, dots), NO_SLOTS, complete, floor, null);
    }

    private static SortedMap<Path, Dot> readEpochs(ByteReader in, DotCodec dots) {
        int size = in.count(3);
        if (size == 0) {
            return Delta.NO_EPOCHS;
        }
        SortedMap<Path, Dot> epochs = new TreeMap<>();
        for (int i = 0; i < size; i++) {
            Path path = CellCodec.readPath(in);
            if (!epochs.isEmpty() && epochs.lastKey().compareTo(path) >= 0) {
                throw new MalformedException("counter epochs are out of order");
            }
            epochs.put(path, dots.read(in));
        }
        return epochs;
    }

    private static Slots readSlots(ByteReader in, DotCodec dots) {
        int size = in.count(4);
        Slots slots = new Slots(size);
        for (int i = 0; i < size; i++) {
            SlotKey key = CellCodec.readKey(in);
            slots.append(key, readSlot(in, key, dots));
        }
        return slots;
    }

    /** Reads what follows a slot's key. */
    public static Slot readSlot(ByteReader in, SlotKey key, DotCodec dots) {
        int size = in.count(3);
        Dot[] cellDots = new Dot[size];
        Cell[] cells = new Cell[size];
        for (int i = 0; i < size; i++) {
            cellDots[i] = dots.read(in);
            cells[i] = CellCodec.read(in, key, dots);
        }
        return Slot.ofSorted(cellDots, cells);
    }

    private static Hint readHint(ByteReader in) {
        if (Cbor.read(in) instanceof Value.Struct fields) {
            return new Hint(fields);
        }
        throw new MalformedException("the routing hint is not an object");
    }
}
