package io.ibid.core.index;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Span;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.OrderedTupleWriter;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A span of an index as a range of bytes. Immutable.
 *
 * <p>The key of an entry with a long value is truncated, so there are two ranges. The range of stored keys covers every
 * entry that may belong to the span. The range of whole keys (an {@link OrderedTupleWriter#whole} tuple followed by the
 * id) covers exactly those that do.
 */
public final class SpanRange {

    private final byte[] from;
    private final byte[] to;
    private final byte[] wholeFrom;
    private final byte[] wholeTo;

    private SpanRange(byte[] from, byte[] to, byte[] wholeFrom, byte[] wholeTo) {
        this.from = from;
        this.to = to;
        this.wholeFrom = wholeFrom;
        this.wholeTo = wholeTo;
    }

    /** @param prefix the prefix of all keys of the index */
    static SpanRange of(byte[] prefix, IndexShape shape, Span span) {
        int equal = span.equal().size();
        List<IndexShape.Key> keys = shape.keys();
        if (equal > keys.size() || (equal == keys.size() && (span.low() != null || span.high() != null))) {
            throw new AssertionError("a span of more keys than the index has: " + span);
        }
        boolean descending = equal < keys.size() && keys.get(equal).descending();
        Span.Bound first = descending ? span.high() : span.low();
        Span.Bound last = descending ? span.low() : span.high();
        byte[] base = key(prefix, keys, span.equal(), null, true);
        byte[] whole = key(prefix, keys, span.equal(), null, false);
        byte[] from = base;
        byte[] wholeFrom = whole;
        if (first != null) {
            from = key(prefix, keys, span.equal(), first.value(), true);
            wholeFrom = key(prefix, keys, span.equal(), first.value(), false);
            boolean isTruncated = from.length < wholeFrom.length;
            wholeFrom = first.included() ? wholeFrom : after(wholeFrom);
            // Greater values may share the truncated bound's prefix, so that prefix stays in the range.
            from = first.included() || isTruncated ? from : wholeFrom;
        }
        byte[] to = end(prefix, base);
        byte[] wholeTo = end(prefix, whole);
        if (last != null) {
            to = key(prefix, keys, span.equal(), last.value(), true);
            wholeTo = key(prefix, keys, span.equal(), last.value(), false);
            boolean isTruncated = to.length < wholeTo.length;
            wholeTo = last.included() ? after(wholeTo) : wholeTo;
            to = last.included() || isTruncated ? after(to) : to;
        }
        return new SpanRange(from, to, wholeFrom, wholeTo);
    }

    private static byte[] key(
            byte[] prefix, List<IndexShape.Key> keys, List<Value> equal, @Nullable Value next, boolean truncating) {
        ByteWriter out = new ByteWriter(64).bytes(prefix);
        OrderedTupleWriter tuple = truncating ? OrderedTupleWriter.truncating(out) : OrderedTupleWriter.whole(out);
        for (int i = 0; i < equal.size(); i++) {
            tuple.append(equal.get(i), keys.get(i).descending());
        }
        if (next != null) {
            tuple.append(next, keys.get(equal.size()).descending());
        }
        return out.toByteArray();
    }

    /**
     * Returns the end of the keys that begin with the base. It excludes the entries of {@link EntryFormat#loose}
     * documents.
     */
    private static byte[] end(byte[] prefix, byte[] base) {
        return base.length == prefix.length ? EntryFormat.loose(prefix) : after(base);
    }

    /** Returns the least key that is greater than all keys with this prefix. */
    static byte[] after(byte[] key) {
        byte[] end = key.clone();
        int last = end.length - 1;
        while (++end[last] == 0) {
            last--;
        }
        return Arrays.copyOf(end, last + 1);
    }

    /** @param key the key of an entry in the range that has no truncated value */
    public SpanRange startingAt(byte[] key) {
        return new SpanRange(key, to, key, wholeTo);
    }

    /** @param key the key of an entry in the range that has no truncated value */
    public SpanRange endingBefore(byte[] key) {
        return new SpanRange(from, key, wholeFrom, key);
    }

    /** Returns the inclusive lower bound of the stored keys. */
    public byte[] from() {
        return from;
    }

    /** Returns the exclusive upper bound of the stored keys. */
    public byte[] to() {
        return to;
    }

    public boolean isEmpty() {
        return Arrays.compareUnsigned(wholeFrom, wholeTo) >= 0;
    }

    /** Returns whether an untruncated key is in the range. */
    public boolean contains(byte[] wholeKey) {
        return Arrays.compareUnsigned(wholeFrom, wholeKey) <= 0 && Arrays.compareUnsigned(wholeKey, wholeTo) < 0;
    }

    /** Returns the inclusive lower bound of the untruncated keys. */
    public byte[] wholeFrom() {
        return wholeFrom;
    }

    /** Returns the exclusive upper bound of the untruncated keys. */
    public byte[] wholeTo() {
        return wholeTo;
    }
}
