package io.ibid.runtime.calls;

import io.ibid.core.live.Difference;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The difference that turns an observer's previous result into the next one.
 *
 * @param runs pairs of a start and a length, in the order of the next result. A start is a position in the list of the
 *     previous result followed by {@code rows}
 * @param rows the rows that the previous result lacks
 */
record ResultPatch(List<Value> runs, List<ResultRow> rows) {

    private static final int NEW_ROW = -1;

    /** Builds the patch without visiting the rows that the difference does not name. */
    static ResultPatch of(int lastSize, List<ResultRow> next, Difference difference) {
        // The old position of each row that does not simply follow its predecessor, by its new position.
        Map<Integer, Integer> sources = new TreeMap<>();
        List<Integer> vacated = new ArrayList<>(difference.deletions());
        difference.insertions().forEach(position -> sources.put(position, NEW_ROW));
        for (Difference.Move move : difference.moves()) {
            sources.put(move.to(), move.from());
            vacated.add(move.from());
        }
        vacated.sort(null);
        vacated.add(lastSize);
        PatchBuilder patch = new PatchBuilder(lastSize, next, vacated, difference.updates());
        sources.forEach((position, source) -> {
            patch.keepUntil(position);
            patch.place(source);
        });
        patch.keepUntil(next.size());
        return patch.build();
    }

    /** Appends the rows of the next result in their order. */
    private static final class PatchBuilder {
        private final int lastSize;
        private final List<ResultRow> next;
        private final List<Value> runs = new ArrayList<>();
        private final List<ResultRow> rows = new ArrayList<>();

        /** The old positions ahead whose rows are deleted or moved, and then the end of the previous result. */
        private final Deque<Integer> vacated = new ArrayDeque<>();

        /** The new positions ahead whose rows are updated, and then the end of the next result. */
        private final Deque<Integer> updated = new ArrayDeque<>();

        private int position;
        private int oldPosition;
        private int runStart;
        private int runLength;

        PatchBuilder(int lastSize, List<ResultRow> next, List<Integer> vacated, List<Integer> updated) {
            this.lastSize = lastSize;
            this.next = next;
            this.vacated.addAll(vacated);
            this.updated.addAll(updated);
            this.updated.add(next.size());
        }

        /** Appends the rows that have stayed in their order, up to a new position. */
        void keepUntil(int end) {
            while (position < end) {
                if (oldPosition == vacated.element()) {
                    vacated.remove();
                    oldPosition++;
                } else if (position == updated.element()) {
                    place(oldPosition++);
                } else {
                    int length = Math.min(Math.min(end, updated.element()) - position, vacated.element() - oldPosition);
                    append(oldPosition, length);
                    oldPosition += length;
                }
            }
        }

        /** Appends one row, which is sent if it is new or updated. */
        void place(int source) {
            boolean isUpdated = position == updated.element();
            if (isUpdated) {
                updated.remove();
            }
            if (isUpdated || source == NEW_ROW) {
                rows.add(next.get(position));
                append(lastSize + rows.size() - 1, 1);
            } else {
                append(source, 1);
            }
        }

        private void append(int start, int length) {
            if (start != runStart + runLength) {
                endRun();
                runStart = start;
            }
            runLength += length;
            position += length;
        }

        private void endRun() {
            if (runLength > 0) {
                runs.add(Value.of(runStart));
                runs.add(Value.of(runLength));
                runLength = 0;
            }
        }

        ResultPatch build() {
            endRun();
            return new ResultPatch(runs, rows);
        }
    }
}
