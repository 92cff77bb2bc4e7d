package io.ibid.core.value;

import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to and from CBOR. {@link #encode} returns the canonical bytes of a value: the deterministic encoding
 * of RFC 8949, section 4.2 (shortest heads and floats, definite lengths, keys in the order of their encoded bytes),
 * with integers and floats kept distinct. Equal canonical bytes define equality for document ids, arguments and hashes.
 *
 * <p>{@link #decode} accepts only canonical bytes, so that no value has two encodings between peers. {@link #decodeAny}
 * is for input from users, and accepts any well-formed CBOR that a {@link Value} can represent.
 */
public final class Cbor {

    private Cbor() {}

    /**
     * Returns the canonical bytes of a value, which must not be MISSING. Rejects nesting deeper than
     * {@link Nesting#MAX}.
     */
    public static byte[] encode(Value value) {
        ByteWriter out = new ByteWriter(128);
        CborWriter.write(out, value, 0);
        return out.toByteArray();
    }

    /** Returns the length of {@link #encode}, without copying any large part of the value. */
    public static long length(Value value) {
        return CborWriter.length(value, 0);
    }

    /** Appends the canonical bytes of a value. */
    public static void write(ByteWriter out, Value value) {
        CborWriter.write(out, value, 0);
    }

    /**
     * Decodes canonical bytes.
     *
     * @throws MalformedException unless the bytes are the whole canonical encoding of exactly one value
     */
    public static Value decode(byte[] bytes) {
        return decode(bytes, ParseBudget.unlimited());
    }

    /** Like {@link #decode(byte[])}, for untrusted bytes. */
    public static Value decode(byte[] bytes, ParseBudget budget) {
        ByteReader in = new ByteReader(bytes);
        Value value = read(in, budget);
        in.expectEnd();
        return value;
    }

    /** Reads one canonical value, and stops after it. */
    public static Value read(ByteReader in) {
        return read(in, ParseBudget.unlimited());
    }

    /** Like {@link #read(ByteReader)}, for untrusted bytes. */
    public static Value read(ByteReader in, ParseBudget budget) {
        return new CborReader(in, budget).value(0);
    }

    /**
     * Decodes any well-formed CBOR. It accepts indefinite lengths, longer heads than needed, and keys in any order. Of
     * equal keys the last wins, and {@code undefined} becomes null. Integers beyond 64 signed bits, tags,
     * keys that are not strings, and other simple values are rejected.
     */
    public static Value decodeAny(byte[] bytes) {
        return decodeAny(bytes, ParseBudget.unlimited());
    }

    /** Like {@link #decodeAny(byte[])}, for untrusted bytes. */
    public static Value decodeAny(byte[] bytes, ParseBudget budget) {
        return decodeAny(bytes, budget, null);
    }

    /** @param onCollision hears of each object in which a name has two different values, and of that name */
    public static Value decodeAny(
            byte[] bytes, ParseBudget budget, @Nullable BiConsumer<Value.Struct, String> onCollision) {
        ByteReader in = new ByteReader(bytes);
        Value value = new CborReader(in, false, budget).value(onCollision);
        in.expectEnd();
        return value;
    }
}
