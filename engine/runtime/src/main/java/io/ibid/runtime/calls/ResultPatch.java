package io.ibid.runtime.calls;

import io.ibid.core.live.Difference;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/**
 * The difference that turns an observer's previous result into the next one.
 *
 * @param runs pairs of a start and a length, in the order of the next result. A start is a position in the list of the
 *     previous result followed by {@code rows}
 * @param rows the rows that the previous result lacks
 */
record ResultPatch(List<Value> runs, List<ResultRow> rows) {

    static ResultPatch of(int lastSize, List<ResultRow> next, Difference difference) {
        int[] sources = keptPositions(lastSize, next.size(), difference);
        difference.updates().forEach(position -> sources[position] = -1);
        List<ResultRow> rows = new ArrayList<>();
        for (int i = 0; i < sources.length; i++) {
            if (sources[i] < 0) {
                sources[i] = lastSize + rows.size();
                rows.add(next.get(i));
            }
        }
        List<Value> runs = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= sources.length; end++) {
            if (end == sources.length || sources[end] != sources[end - 1] + 1) {
                runs.add(Value.of(sources[start]));
                runs.add(Value.of(end - start));
                start = end;
            }
        }
        return new ResultPatch(runs, rows);
    }

    /** Returns the position that each row had in the previous result, or -1 for a new row. */
    private static int[] keptPositions(int lastSize, int size, Difference difference) {
        int[] sources = new int[size];
        boolean[] isPlaced = new boolean[size];
        boolean[] hasLeft = new boolean[lastSize];
        difference.deletions().forEach(position -> hasLeft[position] = true);
        for (int position : difference.insertions()) {
            sources[position] = -1;
            isPlaced[position] = true;
        }
        for (Difference.Move move : difference.moves()) {
            sources[move.to()] = move.from();
            isPlaced[move.to()] = true;
            hasLeft[move.from()] = true;
        }
        int source = 0;
        for (int i = 0; i < size; i++) {
            if (!isPlaced[i]) {
                while (hasLeft[source]) {
                    source++;
                }
                sources[i] = source++;
            }
        }
        return sources;
    }
}
