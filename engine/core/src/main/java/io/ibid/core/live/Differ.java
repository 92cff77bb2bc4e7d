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

/**
 * Compares each result of a query with the previous one, which it keeps. One thread at a time.
 *
 * <p>Rows are identified by their {@code _id}. A row without one, as from a projection or an aggregate, is identified
 * by its whole value, so it can be inserted and deleted but never updated. Rows that two results share as objects or as
 * bytes are not decoded, so a change of one row in a large result costs little more than a pass over the result.
 */
public final class Differ {
    private List<ResultRow> previous = List.of();

    /** Returns the changes since the last call. At the first call, all rows are insertions. */
    public Difference difference(List<ResultRow> rows) {
        List<ResultRow> old = previous;
        previous = List.copyOf(rows);
        return between(old, previous);
    }

    /** Returns how the new rows differ from the old ones. */
    static Difference between(List<ResultRow> old, List<ResultRow> rows) {
        int start = 0;
        int shorter = Math.min(old.size(), rows.size());
        while (start < shorter && isSame(old.get(start), rows.get(start))) {
            start++;
        }
        int end = 0;
        while (end < shorter - start && isSame(old.get(old.size() - 1 - end), rows.get(rows.size() - 1 - end))) {
            end++;
        }
        return start == old.size() && start == rows.size()
                ? Difference.NONE
                : new Comparison(old, rows, start, end).difference();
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

    /** One comparison of the rows that remain between the common prefix and the common suffix. */
    private static final class Comparison {
        private static final int NONE = -1;

        private final List<ResultRow> old;
        private final List<ResultRow> rows;
        private final int start;
        private final int oldEnd;
        private final int end;
        private final Map<Value, Deque<Integer>> oldPositions = new LinkedHashMap<>();
        private final List<Integer> insertions = new ArrayList<>();
        private final List<Integer> updates = new ArrayList<>();
        /** The rows that are in both lists, in the new order: their positions in the new list, and in the old one. */
        private final List<Integer> keptPositions = new ArrayList<>();

        private final List<Integer> keptFrom = new ArrayList<>();

        Comparison(List<ResultRow> old, List<ResultRow> rows, int start, int equalAtEnd) {
            this.old = old;
            this.rows = rows;
            this.start = start;
            this.oldEnd = old.size() - equalAtEnd;
            this.end = rows.size() - equalAtEnd;
        }

        Difference difference() {
            for (int position = start; position < oldEnd; position++) {
                oldPositions
                        .computeIfAbsent(identity(old.get(position)), unused -> new ArrayDeque<>(1))
                        .add(position);
            }
            for (int position = start; position < end; position++) {
                match(position);
            }
            List<Integer> deletions = new ArrayList<>();
            oldPositions.values().forEach(deletions::addAll);
            deletions.sort(null);
            return new Difference(insertions, deletions, updates, moves());
        }

        private void match(int position) {
            ResultRow row = rows.get(position);
            Deque<Integer> places = oldPositions.get(identity(row));
            Integer from = places == null ? null : places.poll();
            if (from == null) {
                insertions.add(position);
                return;
            }
            keptPositions.add(position);
            keptFrom.add(from);
            if (!isSame(old.get(from), row) && !old.get(from).value().equals(row.value())) {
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
