package io.ibid.core.value;

import org.jspecify.annotations.Nullable;

/**
 * Writes the key of an index entry: the bodies of several values, each ascending or descending, and none longer than
 * {@link #BODY_BYTES_MAX}. {@link OrderedTuple} reads it. One use, on one thread.
 *
 * <p>A descending body has all its bits inverted. Because bodies are prefix-free, that reverses the order and keeps
 * them prefix-free. A body that is too long is truncated, which a reader detects by its missing terminator. A truncated
 * body sorts where the whole one would, but in no defined order among other bodies with the same prefix.
 */
public final class OrderedTupleWriter {

    /** The length at which a body is truncated. */
    public static final int BODY_BYTES_MAX = 1024;

    private final ByteWriter out;
    private final OrderedKeyWriter keys;
    private final int bodyBytesMax;
    private boolean isTruncated;

    private OrderedTupleWriter(ByteWriter out, int bodyBytesMax) {
        this.out = out;
        this.keys = new OrderedKeyWriter(out);
        this.bodyBytesMax = bodyBytesMax;
    }

    /** Returns a writer that truncates long bodies. */
    public static OrderedTupleWriter truncating(ByteWriter out) {
        return new OrderedTupleWriter(out, BODY_BYTES_MAX);
    }

    /** Returns a writer of untruncated bodies, which sort exactly, for comparisons. */
    public static OrderedTupleWriter whole(ByteWriter out) {
        return new OrderedTupleWriter(out, Integer.MAX_VALUE);
    }

    /** Appends the body of a value; MISSING has one too. */
    public void append(Value value, boolean descending) {
        int start = out.size();
        keys.top(value);
        finish(start, descending);
    }

    /** Like {@link #append(Value, boolean)}, with null for MISSING. */
    public void append(@Nullable View value, boolean descending) {
        int start = out.size();
        if (value == null) {
            out.u8(OrderedKeyWriter.MISSING);
        } else {
            value.appendBody(keys);
        }
        finish(start, descending);
    }

    private void finish(int start, boolean descending) {
        if (out.size() - start > bodyBytesMax) {
            out.truncate(start + bodyBytesMax);
            isTruncated = true;
        }
        if (descending) {
            byte[] buffer = out.buffer();
            for (int i = start; i < out.size(); i++) {
                buffer[i] = (byte) ~buffer[i];
            }
        }
    }

    /** Returns whether a body was truncated. */
    public boolean isTruncated() {
        return isTruncated;
    }

    /**
     * Returns the suffix that distinguishes values with these bodies; see {@link OrderedKey}. It is empty unless a
     * number is a float that an integer could hold too.
     */
    public byte[] kinds() {
        return keys.kinds();
    }
}
