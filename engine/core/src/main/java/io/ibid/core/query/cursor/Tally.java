package io.ibid.core.query.cursor;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts what one operator does. What comes in is what the one before hands on, so that is not counted. Written by the
 * thread that runs it, read by any.
 */
final class Tally {
    private static final int ROWS = 0;
    private static final int COMPUTING_NS = 1;
    private static final int STORE_NS = 2;

    private final AtomicLongArray numbers = new AtomicLongArray(3);

    /** A row continued. */
    void row() {
        add(ROWS, 1);
    }

    /** Time was spent computing. */
    void computed(long ns) {
        add(COMPUTING_NS, ns);
    }

    /** Time was spent in the store. */
    void stored(long ns) {
        add(STORE_NS, ns);
    }

    /** Nobody else writes, so nothing has to be waited for. */
    private void add(int number, long more) {
        numbers.lazySet(number, numbers.get(number) + more);
    }

    long rows() {
        return numbers.get(ROWS);
    }

    OperatorStats stats(long in, long out) {
        return new OperatorStats(in, out, numbers.get(COMPUTING_NS), numbers.get(STORE_NS));
    }
}
