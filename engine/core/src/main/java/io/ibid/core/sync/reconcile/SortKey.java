package io.ibid.core.sync.reconcile;

import java.util.Comparator;

/**
 * The order of documents in a reconciliation. It keeps recent changes together, because peers differ most in those.
 * Both numbers are unsigned.
 *
 * @param time the latest timestamp in the document's version vector
 * @param hash the first eight bytes of the keyed hash of the document's key
 */
public record SortKey(long time, long hash) implements Comparable<SortKey> {

    /** A key that is not after any other. */
    public static final SortKey START = new SortKey(0, 0);

    /** A key after all others, since no document has the greatest time. */
    public static final SortKey END = new SortKey(-1, -1);

    private static final Comparator<SortKey> ORDER = (a, b) -> {
        int order = Long.compareUnsigned(a.time, b.time);
        return order != 0 ? order : Long.compareUnsigned(a.hash, b.hash);
    };

    @Override
    public int compareTo(SortKey other) {
        return ORDER.compare(this, other);
    }

    /**
     * Returns the key with the shortest encoding that is after {@code before} and not after {@code at}, which must be
     * the greater.
     */
    static SortKey between(SortKey before, SortKey at) {
        if (before.time != at.time) {
            return new SortKey(at.time, 0);
        }
        int shared = Long.numberOfLeadingZeros(before.hash ^ at.hash) / Byte.SIZE;
        long mask = shared == 7 ? -1 : -1L << (7 - shared) * Byte.SIZE;
        return new SortKey(at.time, at.hash & mask);
    }
}
