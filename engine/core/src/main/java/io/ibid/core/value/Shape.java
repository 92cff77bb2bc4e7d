package io.ibid.core.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The field names of a map whose leaves are all registers. Most documents of a collection share a few shapes, so names
 * are encoded and checked once for each shape. The leaves are then converted between the binary form and CBOR without
 * becoming {@link Value}s. Immutable.
 */
public final class Shape {
    private final List<Path> paths;
    private final Fields root;
    private final long pathChars;

    /**
     * The fields of one map.
     *
     * @param names the names in the binary form, which is the length and then UTF-8
     * @param maps for each name its map, or null for a leaf
     */
    @SuppressWarnings("ArrayRecordComponent")
    private record Fields(byte[][] names, @Nullable Fields[] maps) {}

    private Shape(List<Path> paths) {
        this.paths = List.copyOf(paths);
        this.root = fields(0, paths.size(), 0);
        long chars = 0;
        for (Path path : paths) {
            chars += path.chars();
        }
        this.pathChars = chars;
    }

    /**
     * Returns the shape with these leaves, or null unless the paths ascend, none is empty, and none is a prefix of
     * another.
     */
    public static @Nullable Shape of(List<Path> paths) {
        Path previous = null;
        for (Path path : paths) {
            if (path.depth() == 0
                    || (previous != null && (previous.compareTo(path) >= 0 || path.startsWith(previous)))) {
                return null;
            }
            previous = path;
        }
        return new Shape(paths);
    }

    /**
     * Returns the shape of a stored map, or null if it has more than {@code leavesMax} leaves, a leaf that is not a
     * register, or names out of order.
     */
    public static @Nullable Shape of(View map, int leavesMax) {
        List<Path> paths = new ArrayList<>();
        return addLeaves(map, Path.ROOT, paths, leavesMax) ? of(paths) : null;
    }

    private static boolean addLeaves(View map, Path path, List<Path> paths, int leavesMax) {
        Nesting.enter(path.depth());
        int size = map.size();
        for (int i = 0; i < size; i++) {
            View child = map.child(i);
            FieldType type = child.fieldType();
            if (type == FieldType.REGISTER && paths.size() < leavesMax) {
                paths.add(path.child(map.name(i)));
            } else if (type != FieldType.MAP || !addLeaves(child, path.child(map.name(i)), paths, leavesMax)) {
                return false;
            }
        }
        return true;
    }

    /** Builds the map of the paths [from, to), which share their first {@code depth} keys. */
    private Fields fields(int from, int to, int depth) {
        byte[][] names = new byte[to - from][];
        @Nullable Fields[] maps = new Fields[to - from];
        ByteWriter name = new ByteWriter();
        int count = 0;
        for (int start = from, end; start < to; start = end, count++) {
            Path path = paths.get(start);
            String key = path.key(depth);
            end = start + 1;
            while (end < to && paths.get(end).key(depth).equals(key)) {
                end++;
            }
            names[count] = name.clear().text(key).toByteArray();
            maps[count] = path.depth() == depth + 1 ? null : fields(start, end, depth + 1);
        }
        return new Fields(Arrays.copyOf(names, count), Arrays.copyOf(maps, count));
    }

    /** Returns the paths of the leaves, ascending. */
    public List<Path> paths() {
        return paths;
    }

    /** Returns the sum of {@link Path#chars} over the leaves. */
    public long pathChars() {
        return pathChars;
    }

    /** Returns whether any field is a map. */
    public boolean isNested() {
        for (Fields map : root.maps) {
            if (map != null) {
                return true;
            }
        }
        return false;
    }

    /**
     * Appends the deterministic CBOR of each leaf of a stored map, with the checks of {@link View#toValue}.
     *
     * @param ends receives the size of {@code out} after each leaf
     * @return false if the map has another shape, in which case some leaves may have been appended
     */
    public boolean toCbor(View map, ByteWriter out, int[] ends) {
        return toCbor(root, map.buffer(), map.start(), map.end(), out, ends, 0) >= 0;
    }

    /** Returns the number of the next leaf, or -1 if the shape differs. */
    private static int toCbor(Fields fields, byte[] bytes, int at, int limit, ByteWriter out, int[] ends, int first) {
        int tag = BinaryLayout.tagByte(bytes, at, limit);
        if (Tag.BY_NUMBER[tag & BinaryLayout.TAG_MASK] != Tag.MAP) {
            return -1;
        }
        long head = BinaryLayout.table(bytes, at, limit);
        int count = (int) head;
        int width = (tag >> BinaryLayout.WIDTH_SHIFT) & 3;
        int leaf = count == fields.names.length ? first : -1;
        for (int i = 0; i < count && leaf >= 0; i++) {
            long entry = BinaryLayout.entry(bytes, BinaryLayout.start(head), count, width, i, limit);
            int start = BinaryLayout.start(entry);
            int end = BinaryLayout.end(entry);
            byte[] name = fields.names[i];
            int value = start + name.length;
            Fields map = fields.maps[i];
            if (value >= end || !Arrays.equals(bytes, start, value, name, 0, name.length)) {
                return -1;
            } else if (map != null) {
                leaf = toCbor(map, bytes, value, end, out, ends, leaf);
            } else if (registerToCbor(bytes, value, end, out)) {
                ends[leaf++] = out.size();
            } else {
                return -1;
            }
        }
        return leaf;
    }

    /**
     * Converts one register, or returns false if the value in the range is not a register. ASCII strings and numbers
     * are not decoded.
     */
    private static boolean registerToCbor(byte[] bytes, int at, int limit, ByteWriter out) {
        Tag tag = Tag.BY_NUMBER[BinaryLayout.tagByte(bytes, at, limit) & BinaryLayout.TAG_MASK];
        if (tag == Tag.TEXT) {
            long head = BinaryLayout.number(bytes, at + 1, limit);
            int from = BinaryLayout.start(head);
            if ((int) head == limit - from && Utf8.isAscii(bytes, from, limit - from)) {
                CborWriter.head(out, CborWriter.TEXT, limit - from);
                out.bytes(bytes, from, limit - from);
                return true;
            }
        } else if (tag == Tag.INT || tag == Tag.FLOAT) {
            ByteReader in = new ByteReader(bytes, at + 1, limit);
            if (tag == Tag.INT) {
                CborWriter.integer(out, in.zigzag());
            } else {
                CborWriter.number(out, Double.longBitsToDouble(in.fixed64()));
            }
            in.expectEnd();
            return true;
        } else if (tag.fieldType() != FieldType.REGISTER) {
            return false;
        }
        Cbor.write(out, new BinaryReader(bytes, at).value(limit, 0));
        return true;
    }

    /** Writes a map of this shape. Its leaves follow each other in the input, each as validated deterministic CBOR. */
    public void toBinary(ByteReader cbor, BinaryWriter out) {
        toBinary(root, new CborReader(cbor, ParseBudget.unlimited()), out);
    }

    private static void toBinary(Fields fields, CborReader cbor, BinaryWriter out) {
        out.beginMap(fields.names.length);
        for (int i = 0; i < fields.names.length; i++) {
            out.encodedKey(fields.names[i]);
            Fields map = fields.maps[i];
            if (map == null) {
                out.opaque(cbor);
            } else {
                toBinary(map, cbor, out);
            }
        }
        out.endMap();
    }
}
