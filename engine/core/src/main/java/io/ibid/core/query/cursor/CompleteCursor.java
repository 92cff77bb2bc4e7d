package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Term;
import java.util.Objects;

/**
 * Leaves out the documents of one FROM term that have a {@link Row#violation}, and warns about each. It stands above
 * the source, so that it names only documents that the statement may read.
 */
record CompleteCursor(Cursor input, int index, Scope scope) implements Cursor {
    /** Wraps the cursor of a plan if that reads documents, and their schema has requirements. */
    static Cursor over(Cursor input, Plan plan, Scope scope) {
        return switch (plan) {
            case Plan.Scan scan -> over(input, scan.term(), scan.index(), scope);
            case Plan.IdScan scan -> over(input, scan.term(), scan.index(), scope);
            case Plan.IndexScan scan -> over(input, scan.term(), scan.index(), scope);
            case Plan.SearchScan scan -> over(input, scan.term(), scan.index(), scope);
            case Plan.UnionScan scan -> over(input, scan.term(), scan.index(), scope);
            case Plan.IntersectScan scan -> over(input, scan.term(), scan.index(), scope);

            default -> input;
        };
    }

    private static Cursor over(Cursor input, Term term, int index, Scope scope) {
        return term.typing().hasRequirements() ? new CompleteCursor(input, index, scope) : input;
    }

    @Override
    public boolean next() {
        while (input.next()) {
            Row row = Objects.requireNonNull(scope.rows[index]);
            if (scope.admits(row, row.violation())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean reopen() {
        return input.reopen();
    }

    @Override
    public void close() {
        input.close();
    }
}
