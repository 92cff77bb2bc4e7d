package io.ibid.core.value;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.QueryThreshold;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a document within its collection: any value without floats, most often a string or a struct. Two ids
 * are equal if their canonical CBOR is, so the order of a struct's keys does not matter. Ids sort as their values do,
 * and stores keep documents in that order.
 */
public final class DocumentId implements Comparable<DocumentId> {

    /** The most bytes of canonical CBOR an id may take. */
    public static final int BYTES_MAX =
            (int) QueryThreshold.DOCUMENT_ID_BYTES.range().production();

    /** A string of at most this many characters is within {@link #BYTES_MAX}, whatever the characters are. */
    private static final int SHORT_TEXT = BYTES_MAX / 4;

    private final Value value;

    // Any thread may compute these. Without volatile, another thread on Arm could see an array before its content.
    private volatile byte @Nullable [] bytes;
    private volatile byte @Nullable [] orderedKey;

    private DocumentId(Value value, byte @Nullable [] bytes) {
        this.value = value;
        if (bytes != null) { // a scan creates many ids without bytes, and needs no fence for them
            this.bytes = bytes;
        }
    }

    /**
     * Returns the id with this value.
     *
     * @throws IbidException {@link ErrorCode#STORE_DOCUMENT_ID} if the value is null or missing, contains a null or a
     *     float, is longer than {@link #BYTES_MAX}, or is nested deeper than {@link Nesting#MAX}
     */
    public static DocumentId of(Value value) {
        if (value instanceof Value.Text(String text) && text.length() <= SHORT_TEXT) {
            byte[] key = OrderedKey.ofAscii(text); // a lookup needs it anyway, and it proves the text well-formed
            if (key != null) {
                DocumentId id = new DocumentId(value, null);
                id.orderedKey = key;
                return id;
            }
        }
        if (isShortText(value)) {
            return new DocumentId(value, null);
        }
        String problem = problem(value);
        if (problem == null) {
            byte[] bytes = Cbor.encode(value);
            problem = problem(bytes.length);
            if (problem == null) {
                return new DocumentId(value, bytes);
            }
        }
        throw new IbidException(ErrorCode.STORE_DOCUMENT_ID, problem);
    }

    /** Returns whether the value is a short, well-formed string, as nearly all ids are. */
    public static boolean isShortText(Value value) {
        return value instanceof Value.Text(String text) && text.length() <= SHORT_TEXT && Utf8.loneSurrogate(text) < 0;
    }

    /**
     * Decodes an id from the canonical bytes that {@link #bytes} has returned.
     *
     * @throws MalformedException for any other bytes
     */
    public static DocumentId ofBytes(byte[] canonical) {
        return read(new ByteReader(canonical), canonical.length);
    }

    /** Like {@link #ofBytes}, for the next bytes of a reader. */
    public static DocumentId read(ByteReader in, int length) {
        return read(in, length, ParseBudget.unlimited());
    }

    /** Like {@link #read(ByteReader, int)}, for untrusted bytes. */
    public static DocumentId read(ByteReader in, int length, ParseBudget budget) {
        byte[] canonical = in.bytes(length);
        int head = length == 0 ? -1 : canonical[0] & 0xff;
        // Nearly all ids are strings, and a short one has its length in its first or its second byte.
        Value value;
        if (length > 0 && length <= 24 && head == (CborWriter.TEXT << 5 | (length - 1))) {
            value = new Value.Text(Utf8.decode(canonical, 1, length - 1));
        } else if (length >= 26 && head == (CborWriter.TEXT << 5 | 24) && canonical[1] == length - 2) {
            budget.charge(ParseBudget.TEXT_BYTES + length - 2L);
            value = new Value.Text(Utf8.decode(canonical, 2, length - 2));
        } else {
            value = Cbor.decode(canonical, budget);
        }
        return decoded(value, problem(length), canonical);
    }

    /**
     * Reads an {@link #orderedKey}, and stops after it.
     *
     * @throws MalformedException if the next bytes are not the key of an id
     */
    public static DocumentId readOrderedKey(ByteReader in) {
        int start = in.position();
        Value value = OrderedKey.read(in);
        // A scan reads many keys and needs the CBOR of few, so only an id that may be too long is encoded here.
        byte[] bytes = in.position() - start <= BYTES_MAX / 2 ? null : Cbor.encode(value);
        return decoded(value, bytes == null ? null : problem(bytes.length), bytes);
    }

    private static DocumentId decoded(Value value, @Nullable String lengthProblem, byte @Nullable [] bytes) {
        String problem = lengthProblem == null ? problem(value) : lengthProblem;
        if (problem != null) {
            throw new MalformedException(problem);
        }
        return new DocumentId(value, bytes);
    }

    private static @Nullable String problem(int length) {
        return !QueryThreshold.DOCUMENT_ID_BYTES.isExceededBy(length)
                ? null
                : "The document ID is " + length + " bytes long and exceeds the limit of "
                        + QueryThreshold.DOCUMENT_ID_BYTES.value() + " bytes";
    }

    private static @Nullable String problem(Value value) {
        if (value instanceof Value.Text) {
            return null;
        }
        return Nesting.depth(value) > Nesting.MAX
                ? "The document ID is nested deeper than " + Nesting.MAX + " levels"
                : contentProblem(value);
    }

    /** Returns the problem with the first part, at any depth, that an id may not contain, or null if there is none. */
    private static @Nullable String contentProblem(Value value) {
        switch (value) {
            case Value.Float ignored -> {
                return "Floats are not supported in document IDs";
            }
            case Value.Null ignored -> {
                return "Null document ID not allowed";
            }
            case Value.Missing ignored -> {
                return "Null document ID not allowed";
            }
            case Value.Array array -> {
                for (Value element : array.elements()) {
                    String problem = contentProblem(element);
                    if (problem != null) {
                        return problem;
                    }
                }
            }
            case Value.Struct struct -> {
                for (int i = 0; i < struct.size(); i++) {
                    String problem = contentProblem(struct.value(i));
                    if (problem != null) {
                        return problem;
                    }
                }
            }
            default -> {}
        }
        return null;
    }

    public Value value() {
        return value;
    }

    /** Returns the canonical CBOR. The array is shared, and must not be changed. */
    public byte[] bytes() {
        byte[] canonical = bytes;
        if (canonical == null) {
            canonical = Cbor.encode(value); // a race may compute it twice, which is harmless
            bytes = canonical;
        }
        return canonical;
    }

    /** Returns the {@link OrderedKey} of the value. The array is shared, and must not be changed. */
    public byte[] orderedKey() {
        byte[] key = orderedKey;
        if (key == null) {
            key = OrderedKey.encode(value);
            orderedKey = key;
        }
        return key;
    }

    /** Compares by value; see {@link ValueOrder}. */
    @Override
    public int compareTo(DocumentId other) {
        if (this == other) {
            return 0;
        }
        return value instanceof Value.Text a && other.value instanceof Value.Text b
                ? ValueOrder.compareKeys(a.value(), b.value())
                : Arrays.compareUnsigned(orderedKey(), other.orderedKey());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DocumentId that && ValueOrder.canonicallyEqual(value, that.value);
    }

    @Override
    public int hashCode() {
        return value instanceof Value.Text text ? text.value().hashCode() : value.hashCode();
    }

    /** Returns the id for messages: a string as it is, and any other id as JSON. */
    @Override
    public String toString() {
        return value instanceof Value.Text text ? text.value() : Json.write(value);
    }
}
