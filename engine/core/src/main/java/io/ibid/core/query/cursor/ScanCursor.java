package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import java.util.Iterator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the documents of a collection that meet a condition, one span of ids after the other, with one open at a time.
 */
final class ScanCursor implements Cursor {
    private final Plan.Scan scan;
    private final Iterator<Span> spans;
    private final Source source;
    private final Scope scope;
    private final int index;
    private final @Nullable Predicate<Row> test;
    private final @Nullable OperatorCounters tested;
    private @Nullable Rows rows;

    /**
     * @param condition null to return all documents
     * @param tested counts the documents that are tested against the condition; may be null
     */
    ScanCursor(
            Plan.Scan scan,
            @Nullable Compiled condition,
            @Nullable OperatorCounters tested,
            Source source,
            Scope scope) {
        this.scan = scan;
        this.source = source;
        this.scope = scope;
        this.tested = tested;
        index = scan.index();
        test = condition == null ? null : row -> holds(condition, row);
        spans = scan.ids().iterator();
        rows = open();
    }

    Plan.Scan plan() {
        return scan;
    }

    private @Nullable Rows open() {
        return spans.hasNext()
                ? source.scan(
                        scan.term().collection(),
                        spans.next(),
                        scan.reverse(),
                        scan.term().typing())
                : null;
    }

    private boolean holds(Compiled condition, Row row) {
        scope.limits.check();
        scope.rows[index] = row;
        if (tested != null) {
            tested.row();
        }
        return condition.holds(scope);
    }

    @Override
    public boolean next() {
        for (Rows open = rows; open != null; open = rows) {
            scope.limits.check();
            Row row = test == null ? open.next() : open.next(test);
            if (row != null) {
                scope.rows[index] = row;
                return true;
            }
            open.close();
            rows = open();
        }
        scope.rows[index] = null;
        return false;
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
            rows = null;
        }
    }
}
