package io.ibid.core.query.data;

import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A contiguous range of an index: the entries whose leading keys have the given values, and whose next key lies between
 * two bounds in the total order of {@link io.ibid.core.value.ValueOrder}. The bounds refer to values, whatever the
 * direction of the key. Equality is that of the order, so {@code 1} finds {@code 1.0}.
 *
 * @param equal the values of the leading keys, which may be MISSING or null; at most as many as the index has keys
 * @param low null for no lower bound. Both bounds are null if there is no next key
 * @param high null for no upper bound, which includes MISSING, the greatest value
 */
public record Span(
        List<Value> equal, @Nullable Bound low, @Nullable Bound high) {

    /** The whole index. */
    public static final Span ALL = new Span(List.of(), null, null);

    public Span {
        equal = List.copyOf(equal);
    }

    /** Returns the span of one word or element. */
    public static Span of(Value value) {
        return new Span(List.of(value), null, null);
    }

    /** Returns the span of the words that begin with a prefix. */
    public static Span prefix(String prefix) {
        return prefixes(prefix, prefix);
    }

    /** Returns the span of the words that begin with any prefix in a range. */
    public static Span prefixes(String least, String greatest) {
        // No word contains U+10FFFF, the greatest code point.
        return new Span(
                List.of(), new Bound(Value.of(least), true), new Bound(Value.of(greatest + "\uDBFF\uDFFF"), false));
    }

    /** One end of a range, which is inclusive if {@code included} is true. */
    public record Bound(Value value, boolean included) {}
}
