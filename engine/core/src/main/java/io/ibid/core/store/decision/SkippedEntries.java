package io.ibid.core.store.decision;

import io.ibid.core.index.SpanRange;
import java.util.Arrays;

/**
 * The stored index entries that a scan skipped before its first row, because the transaction has written their
 * documents. The next scan in the same direction begins behind them, so draining a queue with LIMIT 1 takes linear
 * time. Confined like its transaction.
 */
final class SkippedEntries {
    private static final byte[] NONE = {};

    private final boolean reverse;

    // All stored entries with from <= whole key < to belong to written documents.
    private byte[] from = NONE;
    private byte[] to = NONE;

    SkippedEntries(boolean reverse) {
        this.reverse = reverse;
    }

    /** Returns the range without the entries at its start that are known to be skipped. */
    SpanRange narrow(SpanRange range) {
        if (reverse) {
            return range.contains(from) && Arrays.compareUnsigned(range.wholeTo(), to) <= 0
                    ? range.endingBefore(from)
                    : range;
        }
        return range.contains(to) && Arrays.compareUnsigned(from, range.wholeFrom()) <= 0
                ? range.startingAt(to)
                : range;
    }

    /**
     * Records that a scan of the range has skipped all entries up to the one with this key, whose values are not
     * truncated.
     */
    void skipped(SpanRange range, byte[] key) {
        from = reverse ? key : range.wholeFrom();
        to = reverse ? range.wholeTo() : key;
    }

    void clear() {
        from = NONE;
        to = NONE;
    }
}
