package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.CellCodec;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.DotCodec;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.PlainDocument;
import io.ibid.core.store.record.Shape;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Value;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Collects the slots that follow EXIST in the entry of a whole document, and makes a {@link PlainDocument} of them. A
 * <i>leaf</i> is a register or an attachment with one cell, whose value stays in the input. The other slots, the
 * <i>exceptions</i>, are decoded into a delta, the <i>rest</i>. One instance serves the entries of one CHUNK, which
 * share its buffers.
 */
final class PlainSlots {
    private static final int BUFFER_BYTES_MAX = 32 << 10;

    private final int bufferBytes;
    private ByteWriter out;

    private ReceivedPath[] paths = new ReceivedPath[0];
    private byte[] ranks = new byte[0];

    /** The event of each leaf; null for an exception. */
    private @Nullable Dot[] dots = new Dot[0];

    /** The start and the end of each leaf's value in the input. */
    private int[] ranges = new int[0];

    private int size;
    private int nesting;
    private boolean isSorted;

    /** Whether all slots so far are leaves that are registers, and none lies below another. */
    private boolean hasShape;

    /** The shape of the first {@link #shapeSize} paths; null if one of them has been replaced. */
    private @Nullable Shape shape;

    private int shapeSize;

    PlainSlots(int chunkBytes) {
        this.bufferBytes = Math.min(chunkBytes, BUFFER_BYTES_MAX);
        this.out = new ByteWriter(bufferBytes);
    }

    void begin(int slots) {
        if (slots > paths.length) {
            paths = Arrays.copyOf(paths, slots);
            ranks = new byte[slots];
            dots = new Dot[slots];
            ranges = new int[2 * slots];
        }
        size = 0;
        nesting = 0;
        isSorted = true;
        hasShape = true;
    }

    /** Adds a leaf whose value has been validated, and has this range and {@link Nesting#depth}. */
    void addLeaf(ReceivedPath path, int rank, Dot dot, int from, int to, int depth) {
        ranges[2 * size] = from;
        ranges[2 * size + 1] = to;
        nesting = Math.max(nesting, path.depth + depth);
        hasShape &= rank == FieldType.REGISTER.rank();
        add(path, rank, dot);
    }

    /** Marks the place of the rest's next slot. */
    void addException(ReceivedPath path, int rank) {
        hasShape = false;
        add(path, rank, null);
    }

    private void add(ReceivedPath path, int rank, @Nullable Dot dot) {
        if (size > 0 && !path.follows(paths[size - 1])) {
            int order = paths[size - 1].path.compareTo(path.path);
            isSorted &= order < 0 || (order == 0 && ranks[size - 1] < rank);
            hasShape = false;
        }
        if (paths[size] != path) {
            paths[size] = path;
            shape = null;
        }
        ranks[size] = (byte) rank;
        dots[size++] = dot;
    }

    /**
     * Returns null unless the slots are a valid document that a record can hold. The general path then reports what is
     * wrong.
     *
     * @param rest must be valid
     */
    @Nullable
    PlainDocument toDocument(Delta rest, byte[] input, int entryBytes) {
        Slot exists = rest.slots().slot(0);
        boolean isOneEvent = true;
        Dot checked = exists.dot(0);
        for (int i = 0; i < size; i++) {
            Dot dot = dots[i];
            if (dot != null && !dot.equals(checked)) {
                if (dot.hlc() == 0 || !rest.vv().covers(dot)) {
                    return null;
                }
                checked = dot;
                isOneEvent = false;
            }
        }
        if (!isSorted || nesting > Nesting.MAX || !exists.isLive()) {
            return null;
        }
        if (hasShape && exists.size() == 1 && !rest.complete() && rest.epochs().isEmpty()) {
            return registers(rest.vv(), exists.dot(0), isOneEvent, input, startDocument(entryBytes));
        }
        return PlainDocument.Cells.isWithinBounds(rest.vv(), entryBytes)
                ? cells(rest, input, startDocument(3 * entryBytes))
                : null;
    }

    /** Returns the document's position. A full buffer is left to its documents, since growing would copy them. */
    private int startDocument(int expectedBytes) {
        if (out.size() + expectedBytes > bufferBytes && out.size() > 0) {
            out = new ByteWriter(bufferBytes);
        }
        return out.size();
    }

    private PlainDocument registers(VersionVector vv, Dot exists, boolean isOneEvent, byte[] input, int start) {
        Dot[] events = new Dot[isOneEvent ? 1 : size + 1];
        events[0] = exists;
        System.arraycopy(dots, 0, events, 1, events.length - 1);
        for (int i = 0; i < size; i++) {
            out.bytes(input, ranges[2 * i], ranges[2 * i + 1] - ranges[2 * i]);
        }
        if (shape == null || shapeSize != size) {
            ByteWriter encoded = new ByteWriter(16 * size).varint(size);
            for (int i = 0; i < size; i++) {
                encoded.bytes(paths[i].bytes);
            }
            shape = new Shape(encoded.toByteArray());
            shapeSize = size;
        }
        return new PlainDocument.Registers(vv, events, shape, out.from(start));
    }

    /** Writes the bytes of {@link DeltaCodec#write}. */
    private @Nullable PlainDocument cells(Delta rest, byte[] input, int start) {
        DotCodec codec = DotCodec.within(rest.vv());
        DeltaCodec.writeHead(out, rest, codec);
        int headBytes = out.size() - start;
        CellCodec.writeKey(out.varint(size + 1L), rest.slots().key(0));
        DeltaCodec.writeSlot(out, rest.slots().slot(0), codec);
        for (int i = 0, exception = 1; i < size; i++) {
            Dot dot = dots[i];
            out.bytes(paths[i].bytes);
            if (dot == null) {
                DeltaCodec.writeSlot(out.u8(ranks[i]), rest.slots().slot(exception++), codec);
            } else {
                codec.write(out.u8Varint(ranks[i], 1), dot);
                out.u8(ranks[i]).bytes(input, ranges[2 * i], ranges[2 * i + 1] - ranges[2 * i]);
            }
        }
        if (!PlainDocument.Cells.isWithinBounds(rest.vv(), out.size() - start)) {
            out = new ByteWriter(bufferBytes);
            return null;
        }
        return new PlainDocument.Cells(rest, out.from(start), headBytes);
    }

    /**
     * Decodes the leaves, and returns them together with the rest's slots, for the general path.
     *
     * @throws IllegalArgumentException unless the keys ascend
     */
    Slots toSlots(Slots rest, byte[] input) {
        Slots slots = new Slots(size + 1);
        slots.append(rest.key(0), rest.slot(0));
        for (int i = 0, exception = 1; i < size; i++) {
            Dot dot = dots[i];
            slots.append(
                    CellCodec.key(paths[i].path, ranks[i]),
                    dot == null ? rest.slot(exception++) : Slot.of(dot, leaf(i, input)));
        }
        return slots;
    }

    private Cell leaf(int index, byte[] input) {
        Value value = Cbor.read(new ByteReader(input, ranges[2 * index], ranges[2 * index + 1]));
        return value instanceof Value.Struct token && ranks[index] == FieldType.ATTACHMENT.rank()
                ? new Cell.Attachment(token)
                : new Cell.Register(value);
    }
}
