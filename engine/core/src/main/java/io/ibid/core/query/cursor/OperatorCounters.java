package io.ibid.core.query.cursor;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The counters of one operator. Its input is the previous operator's output, so the input is not counted. The executing
 * thread writes the counters, and any thread may read them.
 */
final class OperatorCounters {
    private static final int ROWS = 0;
    private static final int COMPUTING_NS = 1;
    private static final int STORE_NS = 2;

    private final AtomicLongArray numbers = new AtomicLongArray(3);

    /** Counts a row that the operator has passed on. */
    void row() {
        add(ROWS, 1);
    }

    /** Adds time spent computing. */
    void computed(long ns) {
        add(COMPUTING_NS, ns);
    }

    /** Adds time spent in the store. */
    void stored(long ns) {
        add(STORE_NS, ns);
    }

    /** Adds to a counter. Only one thread writes, so no atomic update is needed. */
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
