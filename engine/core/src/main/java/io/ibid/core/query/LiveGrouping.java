package io.ibid.core.query;

import io.ibid.core.query.access.Selection;
import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.cursor.Cursors;
import io.ibid.core.query.cursor.Profiler;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Projector;
import io.ibid.core.query.syntax.Expression.AggregateKind;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates one aggregating live query on single documents and single groups. One thread at a time. Each call may throw
 * the {@link io.ibid.core.error.IbidException} that running the query would throw.
 */
public final class LiveGrouping {
    private final LiveSelect select;
    private final Selection selection;
    private final Selection.Groups groups;
    private final FilterLimits limits = new FilterLimits();
    private final Scope scope;

    /** @param select a query that {@link LiveSelect#isGroupWise} */
    public LiveGrouping(LiveSelect select) {
        this.select = select;
        selection = select.statement().selection();
        groups = Objects.requireNonNull(selection.grouping());
        scope = select.statement().scopeWithoutWarnings(select.arguments(), limits);
    }

    /** Returns whether the result of a SELECT without joins can follow from the changes of single documents. */
    static boolean supports(Statement statement) {
        Selection selection = statement.selection();
        Selection.Groups groups = selection.grouping();
        boolean readsStoredCount = selection.readsStoredCount() && !statement.isRestricted();
        if (groups == null
                || readsStoredCount
                || selection.distinct()
                || !selection.access().term().hints().isEmpty()
                || !(selection.projector() instanceof Projector.Columns columns)) {
            return false;
        }
        List<@Nullable Compiled> expressions = new ArrayList<>(groups.keys());
        for (Plan.Aggregation aggregation : groups.aggregations()) {
            AggregateKind kind = aggregation.kind();
            if (aggregation.distinct()
                    || kind == AggregateKind.MEDIAN
                    || kind == AggregateKind.MID
                    || kind == AggregateKind.ARRAY_AGG) {
                return false;
            }
            expressions.add(aggregation.operand());
        }
        expressions.add(selection.having());
        selection.sortKeys().forEach(key -> expressions.add(key.key()));
        columns.columns().forEach(column -> expressions.add(((Projector.Named) column).value()));
        return expressions.stream().noneMatch(it -> it != null && Compiler.readsTheClock(it.expression()));
    }

    public boolean hasKeys() {
        return !groups.keys().isEmpty();
    }

    public List<Plan.Aggregation> aggregations() {
        return groups.aggregations();
    }

    /**
     * Passes the documents that meet the condition to a visitor, until that returns false. They come by the query's own
     * access path, and may have only the fields that the query reads.
     *
     * @return whether all documents were visited, and the condition gave no warning
     */
    public boolean scan(Source source, Limits scanLimits, Predicate<Row> visitor) {
        Statement statement = select.statement();
        Source readable = statement.restricted(source, scanLimits);
        Scope scan = statement.scopeWithoutWarnings(select.arguments(), scanLimits);
        Plan plan = selection.documents(readable, scan);
        try (Cursor cursor = new Cursors(readable, scan, statement.text(), new Profiler(null)).open(plan)) {
            while (cursor.next()) {
                if (!visitor.test(Objects.requireNonNull(scan.rows[0]))) {
                    return false;
                }
            }
            return scan.warnings().isEmpty();
        } finally {
            scan.releaseMemory();
        }
    }

    /** Returns the document's values of the GROUP BY keys. */
    public Value.Array key(Row document) {
        List<Value> values = new ArrayList<>(groups.keys().size());
        for (Compiled key : groups.keys()) {
            values.add(evaluate(key, document));
        }
        return new Value.Array(values);
    }

    /** Returns the value that the document adds to an aggregate. */
    public Value operand(Plan.Aggregation aggregation, Row document) {
        Compiled operand = aggregation.operand();
        return operand == null ? Value.TRUE : evaluate(operand, document);
    }

    private Value evaluate(Compiled expression, Row document) {
        limits.reset();
        scope.rows[0] = document;
        try {
            return expression.evaluate(scope);
        } finally {
            scope.rows[0] = null;
            scope.releaseMemory();
        }
    }

    /** @param keys the values of the ORDER BY keys, and then those of the GROUP BY keys */
    public record GroupRow(List<Value> keys, ResultRow row) {}

    /** Returns the result row of a group, or null if HAVING rejects the group. */
    public @Nullable GroupRow output(List<Value> groupKeys, Value[] aggregates) {
        limits.reset();
        scope.groupKeys = groupKeys.toArray(new Value[0]);
        scope.aggregates = aggregates;
        try {
            Compiled having = selection.having();
            if (having != null && !having.holds(scope)) {
                return null;
            }
            List<Value> keys = new ArrayList<>(selection.sortKeys().size() + groupKeys.size());
            for (Plan.SortKey key : selection.sortKeys()) {
                keys.add(key.key().evaluate(scope));
            }
            keys.addAll(groupKeys);
            return new GroupRow(
                    keys, Objects.requireNonNull(selection.projector()).project(scope));
        } finally {
            scope.releaseMemory();
        }
    }

    /** Returns whether an expression has given a warning so far. */
    public boolean hasWarned() {
        return !scope.warnings().isEmpty();
    }
}
