package io.ibid.core.value;

import io.ibid.core.platform.ArrayViews;
import java.util.Arrays;

/**
 * Writes a map in the binary form, given its leaves by ascending path. Paths and values stay bytes, and must have been
 * validated: a path is the number of its keys and then each as text, and a value is deterministic CBOR. The output is
 * that of {@link BinaryWriter}, but a container's head is inserted at its end, so no count is needed in advance.
 * {@link MapFlattener} is its counterpart. Confined to one thread.
 */
public final class MapAssembler {
    /** The result of {@link #field} for a name that the previous field has taken. */
    public static final int TAKEN = -1;

    private static final int ENTRIES_MIN = 32;
    private static final int KEPT_ENTRIES_MAX = 8_192;

    private final ByteWriter out;

    /** The position of each entry of each open container. The innermost container comes last. */
    private int[] starts = new int[ENTRIES_MIN];

    private int entries;

    /** For each open map, the index of its first entry in {@link #starts}. The root has the depth 0. */
    private int[] firsts = new int[4];

    private int depth;
    private boolean isNested;

    public MapAssembler(ByteWriter out) {
        this.out = out;
    }

    /** Begins the root map. */
    public void begin() {
        entries = 0;
        depth = 0;
        isNested = false;
    }

    /** Returns the position after the path that starts at this one. */
    public static int pathEnd(byte[] path, int start) {
        int at = start + 1;
        for (int keys = path[start]; keys > 0; keys--) {
            at = nameEnd(path, at);
        }
        return at;
    }

    private static int nameEnd(byte[] bytes, int at) {
        return bytes[at] >= 0 ? at + 1 + bytes[at] : longNameEnd(bytes, at);
    }

    private static int longNameEnd(byte[] bytes, int at) {
        long head = BinaryLayout.number(bytes, at, bytes.length);
        return BinaryLayout.start(head) + (int) head;
    }

    /**
     * Ends and begins maps as the path demands, and writes its last key. The field's value must follow in the output.
     *
     * @return the position after the path, or {@link #TAKEN}
     */
    public int field(byte[] path, int start) {
        int parents = path[start] - 1;
        int at = start + 1;
        int shared = 0;
        while (shared < depth && shared < parents && hasName(firsts[shared + 1] - 1, path, at)) {
            at = nameEnd(path, at);
            shared++;
        }
        while (depth > shared) {
            endContainer(Tag.MAP, firsts[depth--]);
        }
        if (entries > firsts[depth] && hasName(entries - 1, path, at)) {
            return TAKEN;
        }
        while (true) {
            int end = nameEnd(path, at);
            beginEntry();
            out.bytes(path, at, end - at);
            if (depth == parents) {
                return end;
            }
            beginMap();
            at = end;
        }
    }

    private boolean hasName(int entry, byte[] path, int at) {
        byte[] written = out.buffer();
        for (int i = at, own = starts[entry], end = nameEnd(path, at); i < end; i++, own++) {
            if (written[own] != path[i]) {
                return false;
            }
        }
        return true;
    }

    /** Makes the field a map, which stays empty unless the next paths lead into it. */
    public void beginMap() {
        Nesting.enter(++depth);
        if (depth == firsts.length) {
            firsts = Arrays.copyOf(firsts, 2 * depth);
        }
        firsts[depth] = entries;
        isNested = true;
    }

    /** Writes the field's value, and returns the position after its CBOR. */
    public int leaf(boolean isAttachment, byte[] cbor, int at) {
        if (isAttachment) {
            out.u8(Tag.ATTACHMENT.ordinal());
        }
        return value(cbor, at, depth + 1);
    }

    /** Whether any field is a map. */
    public boolean isNested() {
        return isNested;
    }

    /** Ends all maps, and returns whether the root has a field. */
    public boolean end() {
        boolean hasFields = entries > 0;
        while (depth >= 0) {
            endContainer(Tag.MAP, firsts[depth--]);
        }
        if (starts.length > KEPT_ENTRIES_MAX) {
            starts = new int[ENTRIES_MIN];
        }
        return hasFields;
    }

    private int value(byte[] cbor, int start, int nesting) {
        int initial = cbor[start] & 0xff;
        int major = initial >> 5;
        int at = headEnd(initial, start);
        long argument = at == start + 1 ? initial & 0x1f : argument(cbor, start + 1, at);
        switch (major) {
            case CborWriter.UNSIGNED, CborWriter.NEGATIVE -> out.u8Varint(Tag.INT.ordinal(), argument << 1 | major);
            case CborWriter.TEXT, CborWriter.BYTES -> {
                out.u8Varint((major == CborWriter.TEXT ? Tag.TEXT : Tag.BINARY).ordinal(), argument);
                out.bytes(cbor, at, (int) argument);
                at += (int) argument;
            }
            case CborWriter.ARRAY -> at = array(cbor, at, (int) argument, Nesting.enter(nesting));
            case CborWriter.MAP -> at = struct(cbor, at, (int) argument, Nesting.enter(nesting));
            default -> simple(initial, argument);
        }
        return at;
    }

    private static int headEnd(int initial, int start) {
        int info = initial & 0x1f;
        return info < 24 ? start + 1 : start + 1 + (1 << (info - 24));
    }

    private static long argument(byte[] cbor, int from, int to) {
        if (to - from == Long.BYTES) {
            return ArrayViews.getLong(cbor, from);
        }
        long argument = 0;
        for (int at = from; at < to; at++) {
            argument = argument << 8 | (cbor[at] & 0xff);
        }
        return argument;
    }

    private void simple(int initial, long bits) {
        switch (initial) {
            case CborWriter.FALSE -> out.u8(Tag.FALSE.ordinal());
            case CborWriter.TRUE -> out.u8(Tag.TRUE.ordinal());
            case CborWriter.NULL -> out.u8(Tag.NULL.ordinal());
            case CborWriter.FLOAT16 -> number(Float.float16ToFloat((short) bits));
            case CborWriter.FLOAT32 -> number(Float.intBitsToFloat((int) bits));
            case CborWriter.FLOAT64 -> out.u8(Tag.FLOAT.ordinal()).fixed64(bits);
            default -> throw new MalformedException("Unsupported CBOR item 0x" + Integer.toHexString(initial));
        }
    }

    private void number(double value) {
        out.u8(Tag.FLOAT.ordinal()).fixed64(Double.doubleToLongBits(value));
    }

    private int array(byte[] cbor, int start, int count, int nesting) {
        int first = entries;
        int at = start;
        for (int i = 0; i < count; i++) {
            beginEntry();
            at = value(cbor, at, nesting);
        }
        endContainer(Tag.ARRAY, first);
        return at;
    }

    private int struct(byte[] cbor, int start, int count, int nesting) {
        int first = entries;
        int at = start;
        boolean isSorted = true;
        for (int i = 0; i < count; i++) {
            int name = headEnd(cbor[at], at);
            int length = name == at + 1 ? cbor[at] & 0x1f : (int) argument(cbor, at + 1, name);
            beginEntry();
            out.varint(length).bytes(cbor, name, length);
            isSorted = isSorted && (i == 0 || compareNames(entries - 2, entries - 1) < 0);
            at = value(cbor, name + length, nesting);
        }
        if (!isSorted) {
            sortByName(first);
        }
        endContainer(Tag.STRUCT, first);
        return at;
    }

    /** Reorders the innermost container's fields, because CBOR puts shorter names first. */
    private void sortByName(int first) {
        Integer[] order = new Integer[entries - first];
        for (int i = 0; i < order.length; i++) {
            order[i] = i;
        }
        Arrays.sort(order, (a, b) -> compareNames(first + a, first + b));
        int[] bounds = new int[order.length + 1];
        System.arraycopy(starts, first, bounds, 0, order.length);
        bounds[order.length] = out.size();
        byte[] unsorted = Arrays.copyOfRange(out.buffer(), bounds[0], out.size());
        out.truncate(bounds[0]);
        entries = first;
        for (int field : order) {
            beginEntry();
            out.bytes(unsorted, bounds[field] - bounds[0], bounds[field + 1] - bounds[field]);
        }
    }

    private int compareNames(int entry, int other) {
        byte[] bytes = out.buffer();
        long left = BinaryLayout.number(bytes, starts[entry], bytes.length);
        long right = BinaryLayout.number(bytes, starts[other], bytes.length);
        int leftAt = BinaryLayout.start(left);
        int rightAt = BinaryLayout.start(right);
        return Arrays.compareUnsigned(bytes, leftAt, leftAt + (int) left, bytes, rightAt, rightAt + (int) right);
    }

    private void beginEntry() {
        if (entries == starts.length) {
            starts = Arrays.copyOf(starts, 2 * entries);
        }
        starts[entries++] = out.size();
    }

    /** Inserts the tag, the count and the table before the entries from this one on. */
    private void endContainer(Tag tag, int first) {
        int count = entries - first;
        int end = out.size();
        int start = count == 0 ? end : starts[first];
        int width = BinaryLayout.width(end - start);
        int table = start + 1 + ByteWriter.varintLength(count);
        out.move(start, table + (count << width));
        byte[] bytes = out.buffer();
        bytes[start] = (byte) (tag.ordinal() | width << BinaryLayout.WIDTH_SHIFT);
        ByteWriter.putVarint(bytes, start + 1, count);
        for (int i = 1; i <= count; i++) {
            BinaryLayout.putEnd(bytes, table, width, i - 1, (i < count ? starts[first + i] : end) - start);
        }
        entries = first;
    }
}
