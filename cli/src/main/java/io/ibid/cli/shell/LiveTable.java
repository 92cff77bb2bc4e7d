package io.ibid.cli.shell;

import io.ibid.cli.results.ColumnOrder;
import io.ibid.cli.results.Table;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.util.ArrayList;
import java.util.List;

/**
 * One state of a watched result, with as many rows as a screen can show.
 *
 * @param rows the first rows
 * @param total the number of all rows
 * @param update the number of earlier states
 */
record LiveTable(String statement, List<Value.Struct> rows, long total, long commitId, long update) {
    private static final int ROWS_KEPT = 200;

    static LiveTable of(String statement, StatementResult result, long update) {
        List<Value.Struct> rows = new ArrayList<>();
        long total = 0;
        Value.Struct row;
        while ((row = result.next()) != null) {
            if (total++ < ROWS_KEPT) {
                rows.add(row);
            }
        }
        return new LiveTable(statement, rows, total, result.commitId(), update);
    }

    /** Returns whether this state shows the same result as another. */
    boolean isSameResult(LiveTable other) {
        return total == other.total && rows.equals(other.rows);
    }

    /** Returns a header, a rule and as many rows as fit. If rows are omitted, the last line counts them. */
    List<String> lines(int columns, int linesMax) {
        int shown = rows.size() + 2 <= linesMax && total == rows.size()
                ? rows.size()
                : Math.clamp(linesMax - 3L, 0, rows.size());
        List<String> lines = new ArrayList<>();
        if (shown > 0) {
            List<Value.Struct> first = rows.subList(0, shown);
            lines.addAll(Table.of(ColumnOrder.of(statement), first).lines(columns));
        }
        if (shown < total) {
            lines.add("… and " + Count.of(total - shown, shown == 0 ? "row" : "more row"));
        }
        return lines;
    }

    /** Returns the state as one line of JSON. */
    String json() {
        return Printable.json(Value.Struct.builder()
                .put("commitId", Value.of(commitId))
                .put("rows", Value.of(total))
                .put("items", new Value.Array(List.copyOf(rows)))
                .build());
    }

    /** Summarizes the state, as in {@code 3 rows, commit 17, 2 changes}. */
    String summary() {
        return Count.of(total, "row") + ", commit " + commitId + ", " + Count.of(update, "change");
    }
}
