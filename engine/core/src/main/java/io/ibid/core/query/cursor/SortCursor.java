package io.ibid.core.query.cursor;

import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sorts its input in memory, one run at a time. A run consists of the rows that are equal in the keys by which the
 * input is already sorted, or of the whole input if there are no such keys. With a limit, the cursor holds only as many
 * rows as are still needed, in a heap whose top is the next row to discard, and reads no run after the last needed row.
 */
final class SortCursor implements Cursor {
    private static final long ALL = Long.MAX_VALUE;

    private final Cursor input;
    private final Scope scope;
    private final KeptTuples memory;
    private final List<Plan.SortKey> keys;
    private final FirstSortKey firstKey;
    private final Comparator<Tuple> order;
    private final int presorted;
    private long needed;
    private long number;
    private boolean ended;

    /** The remaining rows of the current run, in reverse order. */
    private List<Tuple> run = new ArrayList<>();

    /** The first row of the next run. */
    private @Nullable Tuple ahead;

    /**
     * @param presorted the number of leading keys by which the input is sorted
     * @param needed how many of the first rows are needed; {@link Long#MAX_VALUE} for all
     */
    SortCursor(
            Cursor input,
            Scope scope,
            KeptTuples memory,
            List<Plan.SortKey> keys,
            FirstSortKey firstKey,
            int presorted,
            long needed) {
        this.input = input;
        this.scope = scope;
        this.memory = memory;
        this.keys = keys;
        this.firstKey = firstKey;
        this.order = (a, b) -> a.compareTo(b, keys);
        this.presorted = presorted;
        this.needed = needed;
    }

    @Override
    public boolean next() {
        if (run.isEmpty() && needed > 0) {
            run = readRun();
            needed -= needed == ALL ? 0 : run.size();
        }
        if (run.isEmpty()) {
            return false;
        }
        Tuple tuple = run.removeLast();
        memory.release(tuple);
        memory.restore(tuple);
        return true;
    }

    private List<Tuple> readRun() {
        Tuple first = ahead;
        ahead = null;
        if (first == null) {
            first = read();
        } else {
            first.restore(scope); // a join continues from the rows in the scope
        }
        List<Tuple> rows = new ArrayList<>();
        if (first == null) {
            return rows;
        }
        PriorityQueue<Tuple> best = new PriorityQueue<>(order.reversed());
        for (Tuple tuple = first; tuple != null; tuple = read()) {
            if (!tuple.agrees(first, presorted)) {
                ahead = tuple;
                break;
            }
            if (needed == ALL) {
                rows.add(keep(tuple));
            } else if (best.size() < needed) {
                best.add(keep(tuple));
            } else if (order.compare(tuple, best.element()) < 0) {
                memory.release(best.remove());
                best.add(keep(tuple));
            }
            if (best.size() == needed) {
                firstKey.cutoff = best.element().keys()[0];
            }
        }
        rows.addAll(best);
        rows.sort(order.reversed());
        return rows;
    }

    private @Nullable Tuple read() {
        ended = ended || !input.next();
        return ended ? null : Tuple.of(scope, keys, firstKey.current, number++);
    }

    private Tuple keep(Tuple tuple) {
        return memory.keep(tuple, "ORDER BY", "narrow the WHERE clause or add a LIMIT");
    }

    @Override
    public void close() {
        input.close();
    }
}
