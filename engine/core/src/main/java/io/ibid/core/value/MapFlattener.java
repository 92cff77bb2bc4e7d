package io.ibid.core.value;

import io.ibid.core.platform.ArrayViews;
import io.ibid.core.threshold.StoreThreshold;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts stored maps to {@link FlatMap}s, without decoding their values. {@link MapAssembler} is its counterpart.
 *
 * <p>It learns the shapes of the maps: each field remembers the one that followed it last. A name that is as expected
 * costs one comparison of bytes, and an optional field costs one lookup, however many shapes such fields make.
 * Confined to one thread.
 */
public final class MapFlattener {
    /** The memory of a {@link KnownField} without its name and its path's keys. */
    private static final int FIELD_BYTES = 224;

    private static final int LEAVES_MIN = 32;

    private final ByteWriter cbor = new ByteWriter();
    private KnownField root = new KnownField(Path.ROOT, new byte[0]);
    private long knownBytes;

    // The leaves of the present map.
    private Path[] paths = new Path[LEAVES_MIN];
    private byte[] ranks = new byte[LEAVES_MIN];
    private int[] ends = new int[LEAVES_MIN];
    private int size;
    private long pathChars;

    /** How many more fields the present map may have. */
    private int fieldsLeft;

    private static final class KnownField {
        final Path path;
        final long pathChars;

        /** The name in the binary form, which is its length and then UTF-8. */
        final byte[] name;

        final Map<String, KnownField> children = new LinkedHashMap<>();

        /** The child that came first when this field last was a map. */
        @Nullable
        KnownField first;

        /** The sibling that followed last. Its name is greater. */
        @Nullable
        KnownField next;

        KnownField(Path path, byte[] name) {
            this.path = path;
            this.pathChars = path.chars();
            this.name = name;
        }

        boolean isAt(byte[] bytes, int at, int limit) {
            byte[] own = name;
            if (own.length > limit - at) {
                return false;
            }
            for (int i = 0; i < own.length; i++) {
                if (own[i] != bytes[at + i]) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
     * Returns the map's leaves, with the checks of {@link View#toValue}. Counters are left out.
     *
     * @return null if the map has more than {@code fieldsMax} fields on all its levels
     */
    public @Nullable FlatMap flatten(View map, int fieldsMax) {
        cbor.clear();
        size = 0;
        pathChars = 0;
        fieldsLeft = fieldsMax;
        try {
            return map.tag() == Tag.MAP && addFields(root, map.buffer(), map.start(), map.end())
                    ? new FlatMap(
                            Arrays.copyOf(paths, size),
                            Arrays.copyOf(ranks, size),
                            cbor.toByteArray(),
                            Arrays.copyOf(ends, size),
                            pathChars)
                    : null;
        } finally {
            if (StoreThreshold.REUSED_RECORD_BUFFER_BYTES.isExceededBy(knownBytes + cbor.size())) {
                cbor.discardBuffer();
                root = new KnownField(Path.ROOT, new byte[0]);
                knownBytes = 0;
                Arrays.fill(paths, Path.ROOT);
            }
        }
    }

    private boolean addFields(KnownField map, byte[] bytes, int start, int limit) {
        long head = BinaryLayout.table(bytes, start, limit);
        int table = BinaryLayout.start(head);
        int count = (int) head;
        int width = (bytes[start] >> BinaryLayout.WIDTH_SHIFT) & 3;
        int entries = table + (count << width);
        fieldsLeft -= count;
        KnownField previous = null;
        for (int i = 0, at = entries; i < count && fieldsLeft >= 0; i++) {
            int end = entries + BinaryLayout.end(bytes, table, width, i);
            if (end <= at || end > limit) {
                throw BinaryLayout.damaged("invalid end of entry " + i, table);
            }
            KnownField field = previous == null ? map.first : previous.next;
            if (field == null || !field.isAt(bytes, at, end)) {
                field = learn(map, previous, new ByteReader(bytes, at, end));
            }
            addValue(field, bytes, at + field.name.length, end);
            previous = field;
            at = end;
        }
        return fieldsLeft >= 0;
    }

    /** Reads an unexpected name, and expects it after the previous field from now on. */
    private KnownField learn(KnownField map, @Nullable KnownField previous, ByteReader in) {
        int start = in.position();
        String name = in.name();
        KnownField field = map.children.get(name);
        if (field == null) {
            int depth = Nesting.enter(map.path.depth());
            field = new KnownField(map.path.child(name), Arrays.copyOfRange(in.buffer(), start, in.position()));
            map.children.put(name, field);
            knownBytes += FIELD_BYTES + 3L * field.name.length + (long) Integer.BYTES * depth;
        }
        if (previous == null) {
            map.first = field;
        } else if (previous.path.compareTo(field.path) < 0) {
            previous.next = field;
        } else {
            throw BinaryLayout.damaged("names out of order", start);
        }
        return field;
    }

    private void addValue(KnownField field, byte[] bytes, int at, int end) {
        Tag tag = Tag.BY_NUMBER[BinaryLayout.tagByte(bytes, at, end) & BinaryLayout.TAG_MASK];
        if (tag == Tag.MAP) {
            addFields(field, bytes, at, end);
        } else if (tag != Tag.COUNTER && tag != Tag.PN_COUNTER) {
            if (!convertScalar(tag, bytes, at + 1, end)) {
                boolean isToken = tag == Tag.ATTACHMENT
                        && (BinaryLayout.tagByte(bytes, at + 1, end) & BinaryLayout.TAG_MASK) == Tag.STRUCT.ordinal();
                new BinaryReader(bytes, isToken ? at + 1 : at).cbor(cbor, end, 0);
            }
            if (size == paths.length) {
                paths = Arrays.copyOf(paths, 2 * size);
                ranks = Arrays.copyOf(ranks, 2 * size);
                ends = Arrays.copyOf(ends, 2 * size);
            }
            paths[size] = field.path;
            ranks[size] = (byte) tag.fieldType().rank();
            ends[size++] = cbor.size();
            pathChars += field.pathChars;
        }
    }

    /** Converts the payload of a common, intact scalar. Returns false and writes nothing for any other value. */
    private boolean convertScalar(Tag tag, byte[] bytes, int at, int end) {
        int length = end - at;
        boolean isText = tag == Tag.TEXT && length > 0 && bytes[at] == length - 1;
        if (isText && length - 1 < 24) { // the CBOR head is one byte
            return cbor.tryAscii(CborWriter.TEXT << 5 | (length - 1), bytes, at + 1, length - 1);
        } else if (isText && Utf8.isAscii(bytes, at + 1, length - 1)) {
            CborWriter.head(cbor, CborWriter.TEXT, length - 1);
            cbor.bytes(bytes, at + 1, length - 1);
        } else if (tag == Tag.INT && length > 0 && length <= Long.BYTES) {
            long zigzag = bytes[end - 1];
            int continues = zigzag > 0 || (zigzag == 0 && length == 1) ? -1 : 0;
            for (int i = end - 2; i >= at; i--) {
                continues &= bytes[i];
                zigzag = zigzag << 7 | (bytes[i] & 0x7f);
            }
            if (continues >= 0) {
                return false;
            }
            CborWriter.head(cbor, (zigzag & 1) == 0 ? CborWriter.UNSIGNED : CborWriter.NEGATIVE, zigzag >>> 1);
        } else if (tag == Tag.FLOAT && length == Long.BYTES) {
            CborWriter.number(cbor, Double.longBitsToDouble(ArrayViews.getLong(bytes, at)));
        } else if ((tag == Tag.TRUE || tag == Tag.FALSE) && length == 0) {
            cbor.u8(tag == Tag.TRUE ? CborWriter.TRUE : CborWriter.FALSE);
        } else {
            return false;
        }
        return true;
    }
}
