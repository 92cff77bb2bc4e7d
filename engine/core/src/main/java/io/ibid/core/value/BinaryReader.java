package io.ibid.core.value;

import io.ibid.core.platform.ArrayViews;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes or converts a whole value, from front to back. It does not follow the offset tables, but checks that they
 * agree with the entries. So no damage can make it read a byte twice, and its work is bounded by the input's length.
 */
final class BinaryReader {

    private static final String ID = "_id";
    private static final byte[] ID_CBOR = Cbor.encode(Value.of(ID));

    /** A shorter CBOR string has its length in its first byte. */
    private static final int CBOR_SHORT_LENGTH = 24;

    private final byte[] bytes;
    private int at;

    /** Creates a reader that starts at a position. */
    BinaryReader(byte[] bytes, int at) {
        this.bytes = bytes;
        this.at = at;
    }

    /** Decodes the next value, which must end exactly at the limit. */
    Value value(int limit, int depth) {
        int tag = BinaryLayout.tagByte(bytes, at, limit);
        int start = at++;
        Value value = switch (Tag.BY_NUMBER[tag & BinaryLayout.TAG_MASK]) {
            case NULL -> Value.NULL;
            case FALSE -> Value.FALSE;
            case TRUE -> Value.TRUE;
            case INT, COUNTER -> Value.of(integer(limit));
            case FLOAT -> Value.of(number(limit));
            case TEXT -> {
                int length = length(limit);
                String text = Utf8.decode(bytes, at, length);
                at += length;
                yield new Value.Text(text);
            }
            case BINARY -> {
                int length = length(limit);
                at += length;
                yield new Value.Binary(Arrays.copyOfRange(bytes, at - length, at));
            }
            case ARRAY -> array(start, limit, Nesting.enter(depth));
            case STRUCT, MAP -> struct(start, limit, Nesting.enter(depth));
            case PN_COUNTER -> {
                inner(limit, Tag.INT, Tag.FLOAT);
                yield value(limit, depth);
            }
            case ATTACHMENT -> {
                inner(limit, Tag.STRUCT, Tag.STRUCT);
                yield value(limit, depth);
            }
        };
        expectEnd(limit);
        return value;
    }

    void json(ByteWriter out, int limit, int depth) {
        int tag = BinaryLayout.tagByte(bytes, at, limit);
        int start = at++;
        switch (Tag.BY_NUMBER[tag & BinaryLayout.TAG_MASK]) {
            case NULL -> JsonWriter.nothing(out);
            case FALSE -> JsonWriter.bool(out, false);
            case TRUE -> JsonWriter.bool(out, true);
            case INT, COUNTER -> out.decimal(integer(limit));
            case FLOAT -> JsonWriter.number(out, number(limit));
            case TEXT -> text(out, limit);
            case BINARY -> {
                int length = length(limit);
                at += length;
                JsonWriter.binary(out, Arrays.copyOfRange(bytes, at - length, at));
            }
            case ARRAY -> jsonEntries(out, start, limit, Nesting.enter(depth), false, null);
            case STRUCT, MAP -> jsonEntries(out, start, limit, Nesting.enter(depth), true, null);
            case PN_COUNTER -> {
                inner(limit, Tag.INT, Tag.FLOAT);
                json(out, limit, depth);
            }
            case ATTACHMENT -> {
                inner(limit, Tag.STRUCT, Tag.STRUCT);
                json(out, limit, depth);
            }
        }
        expectEnd(limit);
    }

    /** Appends the JSON of the next value, which is a map without {@code _id}, with that field added. */
    void jsonWithId(ByteWriter out, int limit, Value id) {
        inner(limit, Tag.MAP, Tag.STRUCT);
        jsonEntries(out, at, limit, Nesting.enter(0), true, id);
        expectEnd(limit);
    }

    private void jsonEntries(ByteWriter out, int start, int limit, int depth, boolean named, @Nullable Value id) {
        long head = BinaryLayout.table(bytes, start, limit);
        int table = BinaryLayout.start(head);
        int count = (int) head;
        int width = (bytes[start] >> BinaryLayout.WIDTH_SHIFT) & 3;
        at = table + (count << width);
        int entries = at;
        Names.Entry name = null;
        Value unwrittenId = id;
        out.u8(named ? '{' : '[');
        for (int i = 0; i < count; i++) {
            int end = entryEnd(entries, table, width, i, limit);
            if (i > 0) {
                out.u8(',');
            }
            if (named) {
                name = name(end, name);
                if (unwrittenId != null && ValueOrder.compareKeys(ID, name.name()) < 0) {
                    jsonId(out, unwrittenId);
                    out.u8(',');
                    unwrittenId = null;
                }
                out.bytes(name.jsonWithColon());
            }
            json(out, end, depth);
        }
        if (unwrittenId != null) {
            jsonId(count == 0 ? out : out.u8(','), unwrittenId);
        }
        out.u8(named ? '}' : ']');
    }

    private static void jsonId(ByteWriter out, Value id) {
        JsonWriter.text(out, ID);
        JsonWriter.append(out.u8(':'), id, 0);
    }

    /** Appends the deterministic CBOR of the next value. Strings, numbers and containers are not decoded. */
    void cbor(ByteWriter out, int limit, int depth) {
        int tag = BinaryLayout.tagByte(bytes, at, limit);
        int start = at++;
        switch (Tag.BY_NUMBER[tag & BinaryLayout.TAG_MASK]) {
            case NULL -> out.u8(CborWriter.NULL);
            case FALSE -> out.u8(CborWriter.FALSE);
            case TRUE -> out.u8(CborWriter.TRUE);
            case INT, COUNTER -> CborWriter.integer(out, integer(limit));
            case FLOAT -> CborWriter.number(out, number(limit));
            case TEXT -> {
                int length = length(limit);
                cborText(out, at, length);
                at += length;
            }
            case ARRAY -> cborElements(out, start, limit, Nesting.enter(depth));
            case STRUCT, MAP -> cborFields(out, start, limit, Nesting.enter(depth), null);
            default -> {
                at = start;
                CborWriter.write(out, value(limit, depth), depth);
            }
        }
        expectEnd(limit);
    }

    /** Appends the deterministic CBOR of the next value, which is a map without {@code _id}, with that field added. */
    void cborWithId(ByteWriter out, int limit, Value id) {
        inner(limit, Tag.MAP, Tag.STRUCT);
        cborFields(out, at, limit, Nesting.enter(0), id);
        expectEnd(limit);
    }

    private void cborElements(ByteWriter out, int start, int limit, int depth) {
        long head = BinaryLayout.table(bytes, start, limit);
        int table = BinaryLayout.start(head);
        int count = (int) head;
        int width = (bytes[start] >> BinaryLayout.WIDTH_SHIFT) & 3;
        at = table + (count << width);
        int entries = at;
        CborWriter.head(out, CborWriter.ARRAY, count);
        for (int i = 0; i < count; i++) {
            cbor(out, entryEnd(entries, table, width, i, limit), depth);
        }
    }

    /** CBOR orders names by their length first, so one pass finds the fields, and another writes them. */
    private void cborFields(ByteWriter out, int start, int limit, int depth, @Nullable Value id) {
        long head = BinaryLayout.table(bytes, start, limit);
        int table = BinaryLayout.start(head);
        int count = (int) head;
        int width = (bytes[start] >> BinaryLayout.WIDTH_SHIFT) & 3;
        at = table + (count << width);
        int entries = at;
        long[] byNameLength = new long[count];
        int[] valueStarts = new int[count];
        int lastName = 0;
        for (int i = 0; i < count; i++) {
            int end = entryEnd(entries, table, width, i, limit);
            int length = length(end);
            if (i > 0 && !precedes(lastName, valueStarts[i - 1] - lastName, at, length)) {
                throw BinaryLayout.damaged("names out of order", at);
            }
            lastName = at;
            byNameLength[i] = (long) length << 32 | i;
            valueStarts[i] = at + length;
            at = end;
        }
        int mapEnd = at;
        Arrays.sort(byNameLength);
        CborWriter.head(out, CborWriter.MAP, id == null ? count : count + 1);
        Value unwrittenId = id;
        for (long field : byNameLength) {
            int nameLength = (int) (field >>> 32);
            at = valueStarts[(int) field];
            if (unwrittenId != null && followsId(at - nameLength, nameLength)) {
                cborId(out, unwrittenId, depth);
                unwrittenId = null;
            }
            cborText(out, at - nameLength, nameLength);
            cbor(out, entries + BinaryLayout.end(bytes, table, width, (int) field), depth);
        }
        if (unwrittenId != null) {
            cborId(out, unwrittenId, depth);
        }
        at = mapEnd;
    }

    /** Compares two names in place. Most neighbours differ in their first byte or two. */
    private boolean precedes(int first, int firstLength, int second, int secondLength) {
        for (int i = 0; i < firstLength && i < secondLength; i++) {
            if (bytes[first + i] != bytes[second + i]) {
                return (bytes[first + i] & 0xff) < (bytes[second + i] & 0xff);
            }
        }
        return firstLength < secondLength;
    }

    private boolean followsId(int name, int length) {
        return length == ID.length() ? Utf8.compare(bytes, name, length, ID) > 0 : length > ID.length();
    }

    private static void cborId(ByteWriter out, Value id, int depth) {
        out.bytes(ID_CBOR);
        CborWriter.write(out, id, depth);
    }

    private void cborText(ByteWriter out, int from, int length) {
        if (length >= CBOR_SHORT_LENGTH || !out.tryAscii(CborWriter.TEXT << 5 | length, bytes, from, length)) {
            Utf8.requireValid(bytes, from, length);
            CborWriter.head(out, CborWriter.TEXT, length);
            out.bytes(bytes, from, length);
        }
    }

    private void text(ByteWriter out, int limit) {
        int length = length(limit);
        JsonWriter.text(out, bytes, at, length);
        at += length;
    }

    private Value array(int start, int limit, int depth) {
        long head = BinaryLayout.table(bytes, start, limit);
        int table = BinaryLayout.start(head);
        int count = (int) head;
        int width = (bytes[start] >> BinaryLayout.WIDTH_SHIFT) & 3;
        at = table + (count << width);
        if (count == 0) {
            return Value.Array.EMPTY;
        }
        int entries = at;
        Value[] elements = new Value[count]; // bounded by the table's length
        for (int i = 0; i < count; i++) {
            elements[i] = value(entryEnd(entries, table, width, i, limit), depth);
        }
        return new Value.Array(List.of(elements));
    }

    private Value struct(int start, int limit, int depth) {
        long head = BinaryLayout.table(bytes, start, limit);
        int table = BinaryLayout.start(head);
        int count = (int) head;
        int width = (bytes[start] >> BinaryLayout.WIDTH_SHIFT) & 3;
        at = table + (count << width);
        int entries = at;
        String[] names = new String[count];
        Value[] values = new Value[count];
        Names.Entry name = null;
        for (int i = 0; i < count; i++) {
            int end = entryEnd(entries, table, width, i, limit);
            name = name(end, name);
            names[i] = name.name();
            values[i] = value(end, depth);
        }
        return Value.Struct.ofSorted(names, values);
    }

    /** Returns the end of the current entry, number {@code i}, according to the table. */
    private int entryEnd(int entries, int table, int width, int i, int limit) {
        int end = BinaryLayout.end(bytes, table, width, i);
        if (end < 0 || end > limit - entries || entries + end <= at) {
            throw BinaryLayout.damaged("invalid end of entry " + i, table);
        }
        return entries + end;
    }

    /** Reads the next field name, which must sort after the previous one. */
    private Names.Entry name(int limit, Names.@Nullable Entry before) {
        int length = length(limit);
        long prefix = Names.prefix(bytes, at, length);
        Names.Entry name = Names.entry(bytes, at, length, prefix);
        if (before != null) {
            int order = Long.compareUnsigned(before.first(), prefix);
            if (order > 0 || (order == 0 && ValueOrder.compareKeys(before.name(), name.name()) >= 0)) {
                throw BinaryLayout.damaged("names out of order", at);
            }
        }
        at += length;
        return name;
    }

    private void inner(int limit, Tag one, Tag other) {
        int tag = BinaryLayout.tagByte(bytes, at, limit) & BinaryLayout.TAG_MASK;
        if (tag != one.ordinal() && tag != other.ordinal()) {
            throw BinaryLayout.damaged("invalid kind of a typed value", at);
        }
    }

    private int length(int limit) {
        if (at < limit && bytes[at] >= 0 && bytes[at] < limit - at) {
            return bytes[at++];
        }
        long head = BinaryLayout.number(bytes, at, limit);
        at = BinaryLayout.start(head);
        int length = (int) head;
        if (length > limit - at) {
            throw BinaryLayout.damaged("invalid length " + length, at);
        }
        return length;
    }

    long integer(int limit) {
        long value;
        if (at < limit && bytes[at] >= 0) {
            value = bytes[at++];
        } else if (at + 1 < limit && bytes[at + 1] > 0) {
            value = (bytes[at] & 0x7f) | (long) bytes[at + 1] << 7;
            at += 2;
        } else {
            ByteReader in = new ByteReader(bytes, at, limit);
            value = in.varint();
            at = in.position();
        }
        return (value >>> 1) ^ -(value & 1);
    }

    double number(int limit) {
        if (limit - at < Long.BYTES) {
            throw BinaryLayout.damaged("a float", at);
        }
        double value = Double.longBitsToDouble(ArrayViews.getLong(bytes, at));
        at += Long.BYTES;
        return value;
    }

    private void expectEnd(int limit) {
        if (at != limit) {
            throw BinaryLayout.damaged("value length differs from its entry", at);
        }
    }
}
