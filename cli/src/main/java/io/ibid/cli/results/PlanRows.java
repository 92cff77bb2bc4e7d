package io.ibid.cli.results;

import io.ibid.core.value.Value;
import java.io.PrintWriter;
import java.util.List;

/**
 * Draws the plans and the advice in the rows of EXPLAIN and ADVISE, and in the last row of PROFILE. Other rows are
 * passed on to a table.
 */
final class PlanRows implements RowPrinter {
    private final PrintWriter out;
    private final RowPrinter others;

    PlanRows(PrintWriter out, RowPrinter others) {
        this.out = out;
        this.others = others;
    }

    @Override
    public void add(Value.Struct row) {
        if (row.size() == 1 && PlanTree.isPlan(row.get("plan"))) {
            draw((Value.Struct) row.get("plan"));
        } else if (row.get("~request_profile") instanceof Value.Struct profile
                && PlanTree.isPlan(profile.get("plan"))) {
            others.finish();
            out.append(profile.get("times") instanceof Value.Struct times ? took(times) : "profile\n");
            draw((Value.Struct) profile.get("plan"));
        } else if (row.size() == 1 && row.get("advice") instanceof Value.Struct advice) {
            advise(advice);
        } else {
            others.add(row);
        }
    }

    /** Prints the outcome of ADVISE, and its statements, ready to be copied. */
    private void advise(Value.Struct advice) {
        out.append(Cells.text(advice.get("outcome"))).append('\n');
        for (String list : List.of("suggestedIndexes", "existingIndexes", "failedIndexes")) {
            if (advice.get(list) instanceof Value.Array indexes) {
                for (Value index : indexes.elements()) {
                    if (index instanceof Value.Struct found) {
                        String reason = Cells.text(found.get("reason"));
                        out.append(Cells.text(found.get("statement"))).append('\n');
                        out.append(reason.isEmpty() ? "" : "  " + reason + "\n");
                    }
                }
            }
        }
    }

    private static String took(Value.Struct times) {
        long elapsedNs = times.get("elapsed") instanceof Value.Int ns ? ns.value() : 0;
        return "took " + elapsedNs / 1_000 + " µs\n";
    }

    private void draw(Value.Struct plan) {
        PlanTree.lines(plan).forEach(line -> out.append(line).append('\n'));
    }

    @Override
    public void finish() {
        others.finish();
    }
}
