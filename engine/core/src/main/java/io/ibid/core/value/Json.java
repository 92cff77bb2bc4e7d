package io.ibid.core.value;

/**
 * Converts values to and from JSON, strictly by RFC 8259. The input may be any value, not only an object.
 *
 * <p>A number without fraction and exponent is an Int, or a Float if 64 bits cannot hold it. Any other number is a
 * Float, and one beyond the range of doubles is rejected. Of equal names the last wins. Lone surrogates, invalid UTF-8
 * and nesting deeper than {@link Nesting#MAX} are rejected.
 *
 * <p>In writing, floats keep a fraction or an exponent, so that each number parses back to the same type. NaN and the
 * infinities, which JSON lacks, become null, and a binary value becomes its Base64 string.
 */
public final class Json {

    private Json() {}

    /**
     * Parses a JSON string.
     *
     * @throws MalformedException if the string is not JSON. The message gives line and column, both from 1, with the
     *     column in characters
     */
    public static Value parse(String text) {
        return parse(text, ParseBudget.unlimited());
    }

    /** Like {@link #parse(String)}, for an untrusted string. */
    public static Value parse(String text, ParseBudget budget) {
        return JsonReader.of(text, budget).whole();
    }

    /** Like {@link #parse(byte[])}, for untrusted bytes. */
    public static Value parse(byte[] utf8, ParseBudget budget) {
        return new JsonReader(utf8, 0, utf8.length, budget).whole();
    }

    /** Parses JSON in UTF-8, without a byte order mark. */
    public static Value parse(byte[] utf8) {
        return parse(utf8, 0, utf8.length);
    }

    /** Parses the JSON in a range of the array. */
    public static Value parse(byte[] utf8, int offset, int length) {
        return new JsonReader(utf8, offset, offset + length, ParseBudget.unlimited()).whole();
    }

    /**
     * Returns the compact JSON of a value, without spaces and with the names in order. The value must not be MISSING.
     */
    public static String write(Value value) {
        ByteWriter out = new ByteWriter(128);
        append(out, value);
        return out.toText();
    }

    /** Appends the JSON of a value. */
    public static void append(StringBuilder out, Value value) {
        out.append(write(value));
    }

    /** Appends the JSON of a value in UTF-8, which is the fastest form for output. */
    public static void append(ByteWriter out, Value value) {
        JsonWriter.append(out, value, 0);
    }

    /** Appends a string as a JSON string, quoted and escaped. */
    public static void appendText(StringBuilder out, String text) {
        append(out, Value.of(text));
    }
}
