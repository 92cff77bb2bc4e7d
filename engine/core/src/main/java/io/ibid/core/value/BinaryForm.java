package io.ibid.core.value;

/**
 * The binary form in which documents are stored and queried. One nested field can be read without decoding the rest.
 *
 * <p>A value is a tag byte and a payload. A container has a table of its entries' end offsets before the entries. So an
 * element is found by its index, a field by binary search over the sorted names, and either is skipped without being
 * decoded. An offset takes 1, 2 or 4 bytes, depending on the container's size. The encoding is position-independent and
 * self-delimiting. {@link View} reads it, and {@link BinaryWriter} also writes values with CRDT types.
 * docs/internals/encodings.md has the exact bytes.
 */
public final class BinaryForm {

    private BinaryForm() {}

    /** Appends a value, with structs as opaque registers. MISSING has no binary form. */
    public static void write(ByteWriter out, Value value) {
        new BinaryWriter(out).opaque(value);
    }

    /** Returns the bytes of a value, with structs as opaque registers. */
    public static byte[] encode(Value value) {
        ByteWriter out = new ByteWriter(512);
        write(out, value);
        return out.toByteArray();
    }
}
