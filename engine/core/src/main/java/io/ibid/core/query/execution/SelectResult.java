package io.ibid.core.query.execution;

import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a SELECT, whose rows are computed on demand. */
final class SelectResult implements Result {
    /** Collected rows are accounted for in steps, so that a small result never touches the shared budget. */
    private static final int STEP_BYTES = 64 << 10;

    /** The size of the list's reference to a row, and of the item that the SDK wraps the row in. */
    private static final int ROW_OVERHEAD_BYTES = 48;

    private final Cursor cursor;
    private final StatementKind kind;
    private final Scope scope;
    private final Execution execution;
    private final Ending ending;
    private long rows;
    private boolean closed;

    SelectResult(Cursor cursor, StatementKind kind, Scope scope, Execution execution, Ending ending) {
        this.cursor = cursor;
        this.kind = kind;
        this.scope = scope;
        this.execution = execution;
        this.ending = ending;
    }

    /** Supplies the row that follows the last result row, such as a profile. */
    interface Ending {
        @Nullable
        ResultRow after(long rows);
    }

    @Override
    public StatementKind kind() {
        return kind;
    }

    @Override
    public @Nullable ResultRow next() {
        if (closed) {
            return null;
        }
        try {
            if (cursor.next()) {
                ResultRow row = scope.output;
                if (row == null) {
                    throw new AssertionError("a plan without a projection");
                }
                rows++;
                return row;
            }
            ResultRow last = ending.after(rows);
            close();
            return last;
        } catch (RuntimeException failure) {
            close();
            throw execution.withPrefix(failure);
        }
    }

    @Override
    public List<ResultRow> rest() {
        List<ResultRow> rows = new ArrayList<>();
        long unreservedBytes = 0;
        try {
            for (ResultRow row = next(); row != null; row = next()) {
                long sharedBytes = rows.isEmpty() ? 0 : row.sharedBytes(rows.getLast());
                rows.add(row);
                unreservedBytes += ROW_OVERHEAD_BYTES + row.memoryBytes() - sharedBytes;
                if (unreservedBytes >= STEP_BYTES) {
                    scope.limits.reserveResult(unreservedBytes);
                    unreservedBytes = 0;
                }
            }
            return rows;
        } finally {
            close();
            scope.limits.releaseResult();
        }
    }

    @Override
    public List<Value> mutatedIds() {
        return List.of();
    }

    @Override
    public List<Warning> warnings() {
        return scope.hasWarnings() ? scope.warnings().list() : List.of();
    }

    @Override
    public long warningsTotal() {
        return scope.hasWarnings() ? scope.warnings().total() : 0;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            cursor.close();
            scope.releaseMemory();
        }
    }
}
