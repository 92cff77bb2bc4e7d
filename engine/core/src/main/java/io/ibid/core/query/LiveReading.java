package io.ibid.core.query;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.OrderedKey;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/**
 * Evaluates one live query on single documents. One thread at a time, because it reuses its scope from one document to
 * the next. Each call may throw the {@link io.ibid.core.error.IbidException} that running the query over the document
 * would throw.
 */
public final class LiveReading {
    private final LiveSelect select;
    private final FilterLimits limits = new FilterLimits();
    private final Scope scope;

    LiveReading(LiveSelect select, Scope.Layout layout, Value[] parameters) {
        this.select = select;
        this.scope = new Scope(layout, parameters, limits);
    }

    /** Returns whether the document is readable, meets the condition, and has its REQUIRED fields. */
    public boolean matches(Row row) {
        return select.mayRead(row) && meetsCondition(row) && scope.admits(row, row.violation());
    }

    private boolean meetsCondition(Row row) {
        Compiled condition = select.condition();
        if (condition == null) {
            return true;
        }
        begin(row);
        try {
            return condition.holds(scope);
        } finally {
            scope.releaseMemory();
        }
    }

    /** Returns the document's values of the ORDER BY keys. */
    public List<Value> keys(Row row) {
        if (select.sortKeys().isEmpty()) {
            return List.of();
        }
        begin(row);
        try {
            List<Value> keys = new ArrayList<>(select.sortKeys().size());
            for (Plan.SortKey key : select.sortKeys()) {
                keys.add(key.key().evaluate(scope));
            }
            return keys;
        } finally {
            scope.releaseMemory();
        }
    }

    /**
     * Returns a prefix of the document's sort key. If the prefixes of two documents differ as unsigned numbers, they
     * give the order of these documents in the result.
     *
     * @param keys the result of {@link #keys}
     */
    public long sortPrefix(DocumentId id, List<Value> keys) {
        if (keys.isEmpty()) {
            return OrderedKey.prefix(id.value());
        }
        long prefix = OrderedKey.prefix(keys.getFirst());
        return select.isDescending(0) ? ~prefix : prefix;
    }

    /** Returns the query's result row for the document. */
    public ResultRow output(Row row) {
        begin(row);
        try {
            return select.projector().project(scope);
        } finally {
            scope.releaseMemory();
        }
    }

    /** Returns whether an expression has given a warning so far. */
    public boolean hasWarned() {
        return !scope.warnings().isEmpty();
    }

    /** Returns the warnings since the last call, except those that functions count. */
    public List<Warning> takeWarnings() {
        return scope.hasWarnings() ? scope.warnings().take() : List.of();
    }

    private void begin(Row row) {
        limits.reset();
        scope.rows[0] = row;
    }

    /** Estimates the heap size of a row with its keys. */
    public static long memoryBytes(List<Value> keys, ResultRow row) {
        long bytes = row.memoryBytes();
        for (Value key : keys) {
            bytes += Sizes.of(key);
        }
        return bytes;
    }
}
