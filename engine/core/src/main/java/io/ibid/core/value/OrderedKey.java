package io.ibid.core.value;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes values as bytes that sort like the values: comparing two keys as unsigned bytes gives
 * {@link ValueOrder#compare}. Index entries and document keys are built from such keys.
 *
 * <p>A key is a <em>body</em>, which determines the order, and a <em>suffix</em>, which restores the exact value. Two
 * values that compare as equal have the same body. So {@code 1} and {@code 1.0} differ only in the suffix, which
 * records for each number that could be an integer or a float which one it is. Bodies and whole keys are both
 * prefix-free. So a key can be followed by any bytes, and the entries of the values equal to {@code x} are exactly
 * those that start with the body of {@code x}.
 *
 * <p>A body begins with a tag byte, in the order of the types. A string or binary value follows with its bytes and a
 * zero byte, with the bytes 0 and 1 escaped as 1 1 and 1 2. An array follows with its elements and a zero byte, and a
 * struct with its names and values alternating and a zero byte. For numbers see {@link OrderedNumber}.
 */
public final class OrderedKey {

    private OrderedKey() {}

    /** Returns the key of a value. MISSING has a key too, but not inside an array or struct. */
    public static byte[] encode(Value value) {
        byte[] text = value instanceof Value.Text plain ? ofAscii(plain.value()) : null;
        if (text != null) {
            return text;
        }
        ByteWriter out = new ByteWriter(32);
        append(out, value);
        return out.toByteArray();
    }

    /** Appends the key of a value. */
    public static void append(ByteWriter out, Value value) {
        OrderedKeyWriter writer = new OrderedKeyWriter(out);
        writer.top(value);
        writer.suffix();
    }

    /** Appends only the body, which is the same for all values that compare as equal. */
    public static void appendBody(ByteWriter out, Value value) {
        new OrderedKeyWriter(out).top(value);
    }

    /**
     * Returns the first eight bytes of the body, padded with zeros, as an unsigned number. If two prefixes differ, they
     * give the order of the values. For an array or a struct, the prefix has only the tag.
     */
    public static long prefix(Value value) {
        return switch (value) {
            case Value.Text(String text) -> textPrefix(text, value);
            case Value.Array array -> (long) OrderedKeyWriter.ARRAY << 56;
            case Value.Struct struct -> (long) OrderedKeyWriter.STRUCT << 56;
            default -> bodyPrefix(value);
        };
    }

    /**
     * Returns the key of a string, which nearly all ids are, or null unless the string is ASCII and needs no escapes.
     */
    static byte @Nullable [] ofAscii(String text) {
        byte[] key = new byte[text.length() + 2];
        key[0] = OrderedKeyWriter.TEXT;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= OrderedKeyWriter.ESCAPE || c >= 0x80) {
                return null;
            }
            key[i + 1] = (byte) c;
        }
        key[key.length - 1] = OrderedKeyWriter.END;
        return key;
    }

    private static long textPrefix(String text, Value value) {
        long prefix = (long) OrderedKeyWriter.TEXT << 56;
        for (int i = 0; i < Math.min(text.length(), 7); i++) {
            char c = text.charAt(i);
            if (c <= OrderedKeyWriter.ESCAPE || c >= 0x80) {
                return bodyPrefix(value);
            }
            prefix |= (long) c << (48 - 8 * i);
        }
        return prefix;
    }

    private static long bodyPrefix(Value value) {
        ByteWriter body = new ByteWriter(32);
        appendBody(body, value);
        return Names.prefix(body.buffer(), 0, body.size());
    }

    /**
     * Appends one key for several values, which sorts by the first value, then by the second and so on. The key has all
     * bodies, and then one suffix. Keys with the same number of values are prefix-free, and the body of a shorter tuple
     * is a prefix of the tuples that begin with it.
     */
    public static void appendTuple(ByteWriter out, List<? extends Value> values) {
        OrderedKeyWriter writer = new OrderedKeyWriter(out);
        values.forEach(writer::top);
        writer.suffix();
    }

    /**
     * Reads one key, and stops after it.
     *
     * @throws MalformedException if the bytes do not start with a key as {@link #append} writes it
     */
    public static Value read(ByteReader in) {
        return new OrderedKeyReader(in).single();
    }

    /** Reads the key of a tuple of {@code count} values. */
    public static List<Value> readTuple(ByteReader in, int count) {
        return new OrderedKeyReader(in).tuple(count);
    }
}
