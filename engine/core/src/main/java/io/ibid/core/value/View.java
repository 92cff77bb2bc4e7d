package io.ibid.core.value;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One value in the binary form, read in place from bytes that must not change. Only the requested parts are decoded.
 *
 * <p>The bytes may be damaged. Any read may then throw {@link MalformedException}, but does nothing worse.
 * {@link #toValue} and {@link #appendJson} check the whole value, while a read of a single field checks only the bytes
 * on its path.
 */
public final class View {

    /** The names of a smaller object probably recur, so that its decoded form shares them. */
    private static final int SHARED_NAMES_MAX = 64;

    private final byte[] bytes;
    private final int start;
    private final int limit;

    /** Creates a view of the value that starts at the offset, whatever follows it. */
    public View(byte[] bytes, int offset) {
        this(bytes, offset, BinaryLayout.valueEnd(bytes, offset, bytes.length));
    }

    /** Returns a view of the value that starts at the offset, and must end at or before {@code end}. */
    public static View within(byte[] bytes, int offset, int end) {
        return new View(bytes, offset, BinaryLayout.valueEnd(bytes, offset, end));
    }

    public View(byte[] bytes) {
        this(bytes, 0);
    }

    private View(byte[] bytes, int start, int limit) {
        this.bytes = bytes;
        this.start = start;
        this.limit = limit;
    }

    private static @Nullable View of(byte[] bytes, long range) {
        return range == BinaryLayout.ABSENT
                ? null
                : new View(bytes, BinaryLayout.start(range), BinaryLayout.end(range));
    }

    /** Returns whether both views have the same bytes, and so the same values and types. */
    public boolean hasSameBytes(View other) {
        return Arrays.equals(bytes, start, limit, other.bytes, other.start, other.limit);
    }

    public Tag tag() {
        return Tag.BY_NUMBER[BinaryLayout.tagByte(bytes, start, limit) & BinaryLayout.TAG_MASK];
    }

    /** Returns the CRDT type: MAP, a counter, ATTACHMENT, or REGISTER for everything else. */
    public FieldType fieldType() {
        return tag().fieldType();
    }

    /** Returns whether the value has fields, as a struct, a map and an attachment's token do. */
    public boolean isStruct() {
        return switch (tag()) {
            case STRUCT, MAP, ATTACHMENT -> true;
            default -> false;
        };
    }

    public boolean isArray() {
        return tag() == Tag.ARRAY;
    }

    public int sizeBytes() {
        return limit - start;
    }

    /** Returns the array index after the value's last byte. */
    public int end() {
        return limit;
    }

    /** Returns the number of elements or fields, which is 0 for a scalar. */
    public int size() {
        int container = container();
        return container < 0 ? 0 : (int) BinaryLayout.table(bytes, container, limit);
    }

    /** Returns the position of the container's tag, or a negative number for a scalar. */
    private int container() {
        return switch (tag()) {
            case ARRAY, STRUCT, MAP -> start;
            case ATTACHMENT -> {
                int token = BinaryLayout.tagByte(bytes, start + 1, limit) & BinaryLayout.TAG_MASK;
                if (token != Tag.STRUCT.ordinal()) {
                    throw BinaryLayout.damaged("invalid attachment kind", start);
                }
                yield start + 1;
            }
            default -> -1;
        };
    }

    /** Returns the value of a field, or null if the field does not exist or this value has no fields. */
    public @Nullable View field(String name) {
        return of(bytes, BinaryLayout.field(bytes, start, limit, name));
    }

    /** Returns the value at a path of field names, or null if there is none. The root path gives this value. */
    public @Nullable View at(Path path) {
        return of(bytes, find(path));
    }

    /** Decodes the value at a path of field names, or returns {@link Value#MISSING} if there is none. */
    public Value valueAt(Path path) {
        long range = find(path);
        return range == BinaryLayout.ABSENT
                ? Value.MISSING
                : new BinaryReader(bytes, BinaryLayout.start(range)).value(BinaryLayout.end(range), 0);
    }

    private long find(Path path) {
        long range = BinaryLayout.range(start, limit);
        for (int i = 0; i < path.depth() && range != BinaryLayout.ABSENT; i++) {
            range = BinaryLayout.field(bytes, BinaryLayout.start(range), BinaryLayout.end(range), path.key(i));
        }
        return range;
    }

    /** Returns the name of the field at an index, in the order of names. */
    public String name(int index) {
        long name = nameRange(entry(index, true));
        return Names.of(bytes, BinaryLayout.start(name), BinaryLayout.end(name) - BinaryLayout.start(name));
    }

    /** Returns the length of that name in UTF-8. */
    public int nameBytes(int index) {
        long name = nameRange(entry(index, true));
        return BinaryLayout.end(name) - BinaryLayout.start(name);
    }

    /** Returns the value of the field at an index, in the order of names. */
    public View child(int index) {
        long entry = entry(index, true);
        return new View(bytes, BinaryLayout.end(nameRange(entry)), BinaryLayout.end(entry));
    }

    /** Returns the index of a field in the order of names, or {@code -(insertion point) - 1}. */
    public int indexOf(String name) {
        int low = 0;
        int high = size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long range = nameRange(entry(middle, true));
            int from = BinaryLayout.start(range);
            int order = Utf8.compare(bytes, from, BinaryLayout.end(range) - from, name);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /** Returns the number of registers and attachments in a map and all maps below it. Either by itself counts as one. */
    public int leafCount() {
        return BinaryLayout.count(
                bytes, start, limit, ~(1 << Tag.COUNTER.ordinal() | 1 << Tag.PN_COUNTER.ordinal()), 0);
    }

    /** Returns whether this is an attachment, or a map with one at any depth. */
    public boolean hasAttachment() {
        return BinaryLayout.count(bytes, start, limit, 1 << Tag.ATTACHMENT.ordinal(), 0) > 0;
    }

    /** Appends the stored bytes of a field's name and value. */
    void appendField(int index, ByteWriter out) {
        long entry = entry(index, true);
        out.bytes(bytes, BinaryLayout.start(entry), BinaryLayout.end(entry) - BinaryLayout.start(entry));
    }

    /** Returns an element of an array. */
    public View element(int index) {
        long entry = entry(index, false);
        return new View(bytes, BinaryLayout.start(entry), BinaryLayout.end(entry));
    }

    /** Returns the elements of an array of integers, or null for any other value. */
    public long @Nullable [] integers() {
        if (!isArray()) {
            return null;
        }
        long head = BinaryLayout.table(bytes, start, limit);
        int width = (bytes[start] >> BinaryLayout.WIDTH_SHIFT) & 3;
        long[] numbers = new long[(int) head];
        for (int i = 0; i < numbers.length; i++) {
            long entry = BinaryLayout.entry(bytes, BinaryLayout.start(head), numbers.length, width, i, limit);
            if (bytes[BinaryLayout.start(entry)] != Tag.INT.ordinal()) {
                return null;
            }
            numbers[i] = new BinaryReader(bytes, BinaryLayout.start(entry) + 1).integer(BinaryLayout.end(entry));
        }
        return numbers;
    }

    private long entry(int index, boolean named) {
        int container = container();
        if (container < 0 || (bytes[container] & BinaryLayout.TAG_MASK) == Tag.ARRAY.ordinal() == named) {
            throw new AssertionError("An entry of a " + tag());
        }
        long head = BinaryLayout.table(bytes, container, limit);
        int count = (int) head;
        if (index < 0 || index >= count) {
            throw new AssertionError("Entry " + index + " of " + count);
        }
        int width = (bytes[container] >> BinaryLayout.WIDTH_SHIFT) & 3;
        return BinaryLayout.entry(bytes, BinaryLayout.start(head), count, width, index, limit);
    }

    private long nameRange(long entry) {
        long head = BinaryLayout.number(bytes, BinaryLayout.start(entry), BinaryLayout.end(entry));
        int from = BinaryLayout.start(head);
        int length = (int) head;
        if (length >= BinaryLayout.end(entry) - from) {
            throw BinaryLayout.damaged("invalid entry name", BinaryLayout.start(entry));
        }
        return BinaryLayout.range(from, from + length);
    }

    /** Estimates the heap size of {@link #toValue}, without decoding. */
    public long decodedBytes() {
        return decodedBytes(0);
    }

    private long decodedBytes(int depth) {
        if (!isArray() && !isStruct()) {
            Tag tag = tag();
            return tag == Tag.TEXT || tag == Tag.BINARY
                    ? (long) ParseBudget.TEXT_BYTES + sizeBytes()
                    : ParseBudget.NUMBER_BYTES;
        }
        int inner = Nesting.enter(depth);
        int size = size();
        boolean isArray = isArray();
        long total = ParseBudget.STRUCT_BYTES + (isArray ? 4L : 8L) * size;
        for (int i = 0; i < size; i++) {
            total += (isArray ? element(i) : child(i)).decodedBytes(inner);
            if (!isArray && size > SHARED_NAMES_MAX) {
                total += ParseBudget.NAME_BYTES + nameBytes(i);
            }
        }
        return total;
    }

    /** Decodes the whole value. CRDT types become plain values: a counter its number, and a map a struct. */
    public Value toValue() {
        return new BinaryReader(bytes, start).value(limit, 0);
    }

    /** Appends the value's JSON in UTF-8, directly from the bytes. If it throws, a part may have been appended. */
    public void appendJson(ByteWriter out) {
        new BinaryReader(bytes, start).json(out, limit, 0);
    }

    /** Appends the value's JSON, or throws and appends nothing. */
    public void appendJson(StringBuilder out) {
        ByteWriter json = new ByteWriter((limit - start) * 2);
        appendJson(json);
        out.append(json.toText());
    }

    /** Appends the JSON of the document that has this map's fields and the id, or throws and appends nothing. */
    public void appendJsonWithId(StringBuilder out, Value id) {
        ByteWriter json = new ByteWriter(64 + (limit - start) / 4 * 5);
        new BinaryReader(bytes, start).jsonWithId(json, limit, id);
        out.append(json.toText());
    }

    /**
     * Appends the canonical CBOR of the document that has this map's fields and the id, directly from the bytes. If it
     * throws, a part may have been appended.
     */
    public void appendCborWithId(ByteWriter out, Value id) {
        new BinaryReader(bytes, start).cborWithId(out, limit, id);
    }

    byte[] buffer() {
        return bytes;
    }

    int start() {
        return start;
    }

    /** Returns whether both values are strings, or both are numbers. */
    public boolean isOfKind(Value other) {
        return switch (tag()) {
            case TEXT -> other instanceof Value.Text;
            case INT, COUNTER, FLOAT -> other instanceof Value.Int || other instanceof Value.Float;
            default -> false;
        };
    }

    /**
     * Compares this value with another as {@link ValueOrder#compare} does. Strings, numbers and binary values are
     * compared without decoding.
     */
    public int compare(Value other) {
        Tag tag = tag();
        boolean integer = tag == Tag.INT || tag == Tag.COUNTER;
        return switch (other) {
            case Value.Text text
            when tag == Tag.TEXT -> {
                long range = content();
                int from = BinaryLayout.start(range);
                yield Utf8.compare(bytes, from, BinaryLayout.end(range) - from, text.value());
            }
            case Value.Int number when integer -> Long.compare(reader().integer(limit), number.value());
            case Value.Float number when integer -> ValueOrder.compare(reader().integer(limit), number.value());
            case Value.Int number when tag == Tag.FLOAT -> -ValueOrder.compare(number.value(), reader().number(limit));
            case Value.Float number when tag == Tag.FLOAT -> ValueOrder.compare(reader().number(limit), number.value());
            case Value.Binary binary
            when tag == Tag.BINARY -> {
                long range = content();
                byte[] right = binary.bytes();
                yield Arrays.compareUnsigned(
                        bytes, BinaryLayout.start(range), BinaryLayout.end(range), right, 0, right.length);
            }
            default -> ValueOrder.compare(toValue(), other);
        };
    }

    /** Appends the body of the value's {@link OrderedKey}. */
    void appendBody(OrderedKeyWriter out) {
        switch (tag()) {
            case TEXT -> {
                long range = content();
                out.utf8(bytes, BinaryLayout.start(range), BinaryLayout.end(range));
            }
            case INT, COUNTER -> out.integer(reader().integer(limit));
            default -> out.top(toValue());
        }
    }

    /** Returns a reader at the byte after the tag. */
    private BinaryReader reader() {
        return new BinaryReader(bytes, start + 1);
    }

    /** Returns the range of the bytes of a string or a binary value. */
    private long content() {
        long head = BinaryLayout.number(bytes, start + 1, limit);
        int from = BinaryLayout.start(head);
        int length = (int) head;
        if (length > limit - from) {
            throw BinaryLayout.damaged("invalid length " + length, start);
        }
        return BinaryLayout.range(from, from + length);
    }
}
