package io.ibid.core.live;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.value.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Compares each result of a query with the previous one, which it keeps. One thread at a time.
 *
 * <p>Rows are identified by their {@code _id}. A row without one, as from a projection or an aggregate, is identified
 * by its whole value, so it can be inserted and deleted but never updated. The unchanged rows of a result that its
 * observer keeps are not visited. Of other results, the rows with the same stored bytes are not decoded.
 */
public final class Differ {
    private List<ResultRow> previous = List.of();

    /** Returns the changes since the last call. At the first call, all rows are insertions. */
    public Difference difference(List<ResultRow> rows) {
        List<ResultRow> old = previous;
        previous = rows instanceof LiveRows ? rows : List.copyOf(rows);
        return between(old, previous);
    }

    /** Returns how the new rows differ from the old ones. */
    static Difference between(List<ResultRow> old, List<ResultRow> rows) {
        List<SharedRun> shared =
                old instanceof LiveRows before && rows instanceof LiveRows after && after.isVersionOf(before)
                        ? after.sharedWith(before)
                        : sharedEnds(old, rows);
        return around(shared, outside(shared, SharedRun::from, old), outside(shared, SharedRun::to, rows));
    }

    /**
     * Returns how two results differ, of which only the rows outside their shared runs are given.
     *
     * @param shared ascending in both results
     */
    public static Difference around(List<SharedRun> shared, List<ResultRow> oldRows, List<ResultRow> newRows) {
        return new Comparison(oldRows, newRows).difference(shared);
    }

    private static List<ResultRow> outside(List<SharedRun> runs, ToIntFunction<SharedRun> start, List<ResultRow> rows) {
        List<ResultRow> others = new ArrayList<>();
        int position = 0;
        for (SharedRun run : runs) {
            while (position < start.applyAsInt(run)) {
                others.add(rows.get(position++));
            }
            position += run.length();
        }
        while (position < rows.size()) {
            others.add(rows.get(position++));
        }
        return others;
    }

    private static List<SharedRun> sharedEnds(List<ResultRow> old, List<ResultRow> rows) {
        int start = 0;
        int shorter = Math.min(old.size(), rows.size());
        while (start < shorter && isSame(old.get(start), rows.get(start))) {
            start++;
        }
        int end = 0;
        while (end < shorter - start && isSame(old.get(old.size() - 1 - end), rows.get(rows.size() - 1 - end))) {
            end++;
        }
        return List.of(new SharedRun(0, 0, start), new SharedRun(old.size() - end, rows.size() - end, end));
    }

    @SuppressWarnings("ReferenceEquality") // the same object needs no comparison
    private static boolean isSame(ResultRow a, ResultRow b) {
        if (a == b) {
            return true;
        }
        Row first = a.document();
        Row second = b.document();
        return first != null && second != null && first.isStoredLike(second);
    }

    /** One comparison of the rows outside the shared runs. */
    private static final class Comparison {
        private static final int NONE = -1;

        private final List<ResultRow> old;
        private final List<ResultRow> rows;
        /** The position in the old result of each row in {@link #old}. */
        private final int[] oldPositions;
        /** The indexes in {@link #old} of the rows that no new row has matched yet, by identity. */
        private final Map<Value, Deque<Integer>> unmatched = new LinkedHashMap<>();

        private final List<Integer> insertions = new ArrayList<>();
        private final List<Integer> updates = new ArrayList<>();
        /** The rows that are in both lists, in the new order: their positions in the new list, and in the old one. */
        private final List<Integer> keptPositions = new ArrayList<>();

        private final List<Integer> keptFrom = new ArrayList<>();

        Comparison(List<ResultRow> old, List<ResultRow> rows) {
            this.old = old;
            this.rows = rows;
            oldPositions = new int[old.size()];
        }

        Difference difference(List<SharedRun> shared) {
            indexOldRows(shared);
            int next = 0;
            int position = 0;
            for (SharedRun run : shared) {
                while (position < run.to()) {
                    match(rows.get(next++), position++);
                }
                keep(run);
                position += run.length();
            }
            while (next < rows.size()) {
                match(rows.get(next++), position++);
            }
            List<Integer> deletions = new ArrayList<>();
            unmatched.values().forEach(indexes -> indexes.forEach(index -> deletions.add(oldPositions[index])));
            deletions.sort(null);
            return new Difference(insertions, deletions, updates, moves());
        }

        private void indexOldRows(List<SharedRun> shared) {
            int run = 0;
            int position = 0;
            for (int i = 0; i < old.size(); i++) {
                while (run < shared.size() && shared.get(run).from() == position) {
                    position += shared.get(run++).length();
                }
                oldPositions[i] = position++;
                unmatched
                        .computeIfAbsent(identity(old.get(i)), unused -> new ArrayDeque<>(1))
                        .add(i);
            }
        }

        /** A run that outnumbers all rows outside the runs never moves, so that many of its rows stand for it. */
        private void keep(SharedRun run) {
            int length = Math.min(run.length(), Math.min(old.size(), rows.size()) + 1);
            for (int i = 0; i < length; i++) {
                keptPositions.add(run.to() + i);
                keptFrom.add(run.from() + i);
            }
        }

        private void match(ResultRow row, int position) {
            Deque<Integer> candidates = old.isEmpty() ? null : unmatched.get(identity(row));
            Integer index = candidates == null ? null : candidates.poll();
            if (index == null) {
                insertions.add(position);
                return;
            }
            keptPositions.add(position);
            keptFrom.add(oldPositions[index]);
            if (!isSame(old.get(index), row) && !old.get(index).value().equals(row.value())) {
                updates.add(position);
            }
        }

        private static Value identity(ResultRow row) {
            Value id = row.identity();
            return id instanceof Value.Missing ? row.value() : id;
        }

        /** Returns the kept rows as moves, except for a longest sequence of rows that are still in their old order. */
        private List<Difference.Move> moves() {
            boolean[] stays = longestIncreasingSubsequence();
            List<Difference.Move> moves = new ArrayList<>();
            for (int i = 0; i < stays.length; i++) {
                if (!stays[i]) {
                    moves.add(new Difference.Move(keptFrom.get(i), keptPositions.get(i)));
                }
            }
            return moves;
        }

        /**
         * Marks a longest increasing subsequence of the old positions, found by patience sorting in {@code n log n}.
         */
        private boolean[] longestIncreasingSubsequence() {
            int size = keptFrom.size();
            int[] lastOfLength = new int[size];
            int[] before = new int[size];
            int length = 0;
            for (int i = 0; i < size; i++) {
                int low = 0;
                int high = length;
                while (low < high) {
                    int middle = (low + high) >>> 1;
                    if (keptFrom.get(lastOfLength[middle]) < keptFrom.get(i)) {
                        low = middle + 1;
                    } else {
                        high = middle;
                    }
                }
                before[i] = low == 0 ? NONE : lastOfLength[low - 1];
                lastOfLength[low] = i;
                length = Math.max(length, low + 1);
            }
            boolean[] increasing = new boolean[size];
            for (int i = length == 0 ? NONE : lastOfLength[length - 1]; i != NONE; i = before[i]) {
                increasing[i] = true;
            }
            return increasing;
        }
    }
}
