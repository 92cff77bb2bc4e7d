package io.ibid.core.value;

import io.ibid.core.platform.ArrayViews;

/**
 * Locates the parts of a value in the binary form. Every function is given the range that the value may occupy, and
 * checks each step against it, so damaged bytes cause a {@link MalformedException} and never a read outside the range.
 * A range is packed into one long, the start in the upper half and the end in the lower, so that looking up a path
 * allocates nothing.
 */
final class BinaryLayout {

    static final int TAG_MASK = 0x1f;
    static final int WIDTH_SHIFT = 6;
    static final long ABSENT = -1;

    private BinaryLayout() {}

    /** Returns the base-2 logarithm of the bytes that an end offset takes in a container of this size. */
    static int width(int size) {
        return size <= 0xff ? 0 : size <= 0xffff ? 1 : 2;
    }

    static void putEnd(byte[] bytes, int table, int width, int index, int end) {
        int at = table + (index << width);
        switch (width) {
            case 0 -> bytes[at] = (byte) end;
            case 1 -> ArrayViews.putShort(bytes, at, (short) end);
            default -> ArrayViews.putInt(bytes, at, end);
        }
    }

    /** Returns an entry of a table that lies within the array. The result may be negative if the bytes are damaged. */
    static int end(byte[] bytes, int table, int width, int index) {
        int at = table + (index << width);
        return switch (width) {
            case 0 -> bytes[at] & 0xff;
            case 1 -> ArrayViews.getShort(bytes, at) & 0xffff;
            default -> ArrayViews.getInt(bytes, at);
        };
    }

    static long range(int start, int end) {
        return ((long) start << 32) | end;
    }

    static int start(long range) {
        return (int) (range >>> 32);
    }

    static int end(long range) {
        return (int) range;
    }

    static int tagByte(byte[] bytes, int at, int limit) {
        if (at >= limit) {
            throw damaged("missing value tag", at);
        }
        int tag = bytes[at];
        if ((tag & TAG_MASK) >= Tag.BY_NUMBER.length) {
            throw damaged("unknown tag 0x" + Integer.toHexString(tag & 0xff), at);
        }
        return tag;
    }

    /** Reads a varint below 2^31. Returns the number in the lower half, and the position after it in the upper. */
    static long number(byte[] bytes, int at, int limit) {
        if (at < limit && bytes[at] >= 0) {
            return ((long) (at + 1) << 32) | bytes[at];
        }
        long value = 0;
        for (int i = at, shift = 0; i < limit && shift < 35; i++, shift += 7) {
            value |= (bytes[i] & 0x7fL) << shift;
            if (bytes[i] >= 0) {
                if (value > Integer.MAX_VALUE || bytes[i] == 0) {
                    break;
                }
                return ((long) (i + 1) << 32) | value;
            }
        }
        throw damaged("a length", at);
    }

    /**
     * Returns a container's table position in the upper half, and its count in the lower. The table lies within the
     * range.
     */
    static long table(byte[] bytes, int at, int limit) {
        long head = number(bytes, at + 1, limit);
        int width = (bytes[at] >> WIDTH_SHIFT) & 3;
        if (width == 3 || ((head & 0xffffffffL) << width) > limit - start(head)) {
            throw damaged("invalid entry table", at);
        }
        return head;
    }

    /** Returns the range of an entry, which is an element, or a field's name and value. */
    static long entry(byte[] bytes, int table, int count, int width, int index, int limit) {
        int entries = table + (count << width);
        int from = index == 0 ? 0 : end(bytes, table, width, index - 1);
        int to = end(bytes, table, width, index);
        if (from < 0 || to <= from || to > limit - entries) {
            throw damaged("invalid end of entry " + index, table);
        }
        return range(entries + from, entries + to);
    }

    /** Returns the range of a field's value in a struct, map or attachment, or {@link #ABSENT}. */
    static long field(byte[] bytes, int at, int limit, String name) {
        int tag = tagByte(bytes, at, limit);
        int kind = tag & TAG_MASK;
        if (kind == Tag.ATTACHMENT.ordinal()) {
            int token = tagByte(bytes, at + 1, limit);
            return (token & TAG_MASK) == Tag.STRUCT.ordinal() ? search(bytes, at + 1, token, limit, name) : ABSENT;
        }
        return kind == Tag.STRUCT.ordinal() || kind == Tag.MAP.ordinal() ? search(bytes, at, tag, limit, name) : ABSENT;
    }

    private static long search(byte[] bytes, int at, int tag, int limit, String name) {
        long head = table(bytes, at, limit);
        int table = start(head);
        int count = (int) head;
        int width = (tag >> WIDTH_SHIFT) & 3;
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long entry = entry(bytes, table, count, width, middle, limit);
            int end = end(entry);
            long nameHead = number(bytes, start(entry), end);
            int nameStart = start(nameHead);
            int length = (int) nameHead;
            if (length > end - nameStart) {
                throw damaged("invalid name of entry " + middle, start(entry));
            }
            int order = Utf8.compare(bytes, nameStart, length, name);
            if (order == 0) {
                return range(nameStart + length, end);
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return ABSENT;
    }

    /**
     * Counts the fields in a tree of maps, other than the maps.
     *
     * @param tags has a bit for each tag that counts
     */
    static int count(byte[] bytes, int at, int limit, int tags, int depth) {
        int tag = tagByte(bytes, at, limit);
        if ((tag & TAG_MASK) != Tag.MAP.ordinal()) {
            return (tags >> (tag & TAG_MASK)) & 1;
        }
        long head = table(bytes, at, limit);
        int inner = Nesting.enter(depth);
        int found = 0;
        for (int i = 0; i < (int) head; i++) {
            long entry = entry(bytes, start(head), (int) head, (tag >> WIDTH_SHIFT) & 3, i, limit);
            long name = number(bytes, start(entry), end(entry));
            if ((int) name >= end(entry) - start(name)) {
                throw damaged("invalid entry name", start(entry));
            }
            int value = start(name) + (int) name;
            int kind = tagByte(bytes, value, limit) & TAG_MASK;
            found += kind == Tag.MAP.ordinal() ? count(bytes, value, end(entry), tags, inner) : (tags >> kind) & 1;
        }
        return found;
    }

    /** Returns the end of the value that starts at this position. */
    static int valueEnd(byte[] bytes, int at, int limit) {
        int tag = tagByte(bytes, at, limit);
        long end = switch (Tag.BY_NUMBER[tag & TAG_MASK]) {
            case NULL, FALSE, TRUE -> at + 1;
            case INT, COUNTER -> {
                int last = at + 1;
                while (last < limit && bytes[last] < 0) {
                    last++;
                }
                yield last + 1L;
            }
            case FLOAT -> at + 9L;
            case TEXT, BINARY -> {
                long head = number(bytes, at + 1, limit);
                yield start(head) + (head & 0xffffffffL);
            }
            case PN_COUNTER, ATTACHMENT -> {
                Tag inner = Tag.BY_NUMBER[tagByte(bytes, at + 1, limit) & TAG_MASK];
                if (inner != Tag.STRUCT && inner != Tag.INT && inner != Tag.FLOAT) {
                    throw damaged("invalid kind of " + Tag.BY_NUMBER[tag & TAG_MASK], at);
                }
                yield valueEnd(bytes, at + 1, limit);
            }
            case ARRAY, STRUCT, MAP -> {
                long head = table(bytes, at, limit);
                int count = (int) head;
                int width = (tag >> WIDTH_SHIFT) & 3;
                yield count == 0
                        ? start(head)
                        : (long) start(head) + (count << width) + end(bytes, start(head), width, count - 1);
            }
        };
        if (end > limit || end <= at) {
            throw damaged("invalid end of a value", at);
        }
        return (int) end;
    }

    static MalformedException damaged(String what, int at) {
        return new MalformedException("Damaged record: " + what + " at byte " + at);
    }
}
