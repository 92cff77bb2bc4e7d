package io.ibid.core.query.execution;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.access.AccessChooser;
import io.ibid.core.query.access.Selection;
import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.cursor.Cursors;
import io.ibid.core.query.cursor.OperatorStats;
import io.ibid.core.query.cursor.PlanStats;
import io.ibid.core.query.cursor.Profiler;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.explain.Operator;
import io.ibid.core.query.explain.ProgramText;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.preparation.PlannedSubquery;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs one subquery. Each run is planned like a statement whose parameters are the values of the outer row, so it has
 * every access path of a statement. Confined to one execution.
 */
final class SubqueryRunner {
    private final PlannedSubquery subquery;
    private final Selection selection;
    private final Source source;
    private final Scope scope;
    private final String text;
    private final SortedMap<String, List<Value.Struct>> systemRows;
    private final boolean timed;
    private final TemporaryIndex temporaryIndex;

    /** The newest run; null before the first, and unless the statement is profiled. */
    private @Nullable Run last;

    private boolean keepsIncomplete;
    private long runs;
    private long rows;

    private record Run(List<Value> arguments, Plan plan, PlanStats stats) {}

    SubqueryRunner(
            PlannedSubquery subquery,
            Source source,
            Scope statement,
            String text,
            SortedMap<String, List<Value.Struct>> systemRows,
            boolean timed) {
        this.subquery = subquery;
        this.selection = subquery.selection();
        this.source = source;
        this.scope = statement.nested(selection.terms().size());
        this.text = text;
        this.systemRows = systemRows;
        this.timed = timed;
        this.temporaryIndex = new TemporaryIndex(selection.access(), source, statement);
    }

    PlannedSubquery subquery() {
        return subquery;
    }

    /** See {@link Cursors#keepIncomplete}. */
    void keepIncomplete() {
        keepsIncomplete = true;
    }

    Value run(List<Value> arguments) {
        scope.limits.check();
        scope.outerValues = arguments;
        runs++;
        Profiler profiler = new Profiler(timed ? scope.limits : null);
        try {
            if (selection.settled() != null) {
                return read(selection.settled(), profiler);
            }
            AccessChooser.Choice choice = selection.choose(temporaryIndex.candidates(scope), source, scope);
            Value value = read(selection.plan(choice, source, scope), profiler);
            temporaryIndex.onRun(choice.rows(), profiler.stats());
            return value;
        } finally {
            scope.releaseMemory();
        }
    }

    private Value read(Plan plan, Profiler profiler) {
        last = timed ? new Run(scope.outerValues, plan, profiler.stats()) : null;
        Cursors cursors = new Cursors(source, scope, text, profiler, systemRows);
        if (keepsIncomplete) {
            cursors.keepIncomplete();
        }
        try (Cursor cursor = cursors.open(selection, plan)) {
            return switch (subquery.kind()) {
                case EXISTS -> Value.of(next(cursor));
                case SCALAR -> onlyValue(cursor);
                case IN -> distinctValues(cursor);
            };
        }
    }

    private boolean next(Cursor cursor) {
        boolean found = cursor.next();
        rows += found ? 1 : 0;
        return found;
    }

    private Value column() {
        Value.Struct row = Objects.requireNonNull(scope.output).value();
        return row.isEmpty() ? Value.MISSING : row.value(0);
    }

    private Value onlyValue(Cursor cursor) {
        if (!next(cursor)) {
            return Value.MISSING;
        }
        Value value = column();
        if (next(cursor)) {
            throw QueryException.at(
                    ErrorCode.QUERY_EVALUATION,
                    "a subquery that is used as a value returned more than one row; use IN, ARRAY_AGG or LIMIT 1",
                    text,
                    subquery.at());
        }
        return value;
    }

    private Value distinctValues(Cursor cursor) {
        TreeSet<Value> values = new TreeSet<>(ValueOrder.TOTAL);
        while (next(cursor)) {
            Value value = column();
            if (values.add(Truth.isMissing(value) ? Value.NULL : value)) {
                charge(scope, 2 * Sizes.OBJECT + Sizes.of(value));
            }
        }
        return new Value.Array(new ArrayList<>(values));
    }

    /** Accounts for the memory of a subquery's values. */
    static void charge(Scope account, long bytes) {
        account.memory().grow(bytes, "A subquery", "narrow its WHERE clause or use EXISTS");
    }

    /** Rejects a join that no index serves, whether or not a row will need the subquery. */
    void requireJoinIndexes() {
        if (!selection.joins().isEmpty()) {
            withoutOuterRow(planning -> selection.plan(source, planning));
        }
    }

    /** Plans in a scope in which each outer value is a string that names it. */
    <T> T withoutOuterRow(Function<Scope, T> planner) {
        return with(
                subquery.outerPaths().stream()
                        .<Value>map(path -> Value.of("<" + path + ">"))
                        .toList(),
                planner);
    }

    private <T> T with(List<Value> arguments, Function<Scope, T> planner) {
        scope.outerValues = arguments;
        try {
            return planner.apply(scope);
        } finally {
            scope.releaseMemory();
        }
    }

    /** Describes the subquery for EXPLAIN, or with its last run for PROFILE. */
    Operator operator(int number) {
        Value.Struct attributes = Value.Struct.builder()
                .put("name", Value.of("$subquery" + number))
                .put("kind", Value.of(subquery.kind().name().toLowerCase(Locale.ROOT)))
                .put("correlated", Value.of(subquery.isCorrelated()))
                .put("runs", timed ? Value.of(runs) : Value.MISSING)
                .put("temporaryIndex", temporaryIndex.isBuilt() ? Value.TRUE : Value.MISSING)
                .build();
        Run run = last;
        if (run == null) {
            return withoutOuterRow(
                    planning -> new ProgramText(source, planning, null, null).subquery(selection, attributes, null));
        }
        OperatorStats total = new OperatorStats(0, rows, 0, 0);
        return with(
                run.arguments,
                planning ->
                        new ProgramText(source, planning, run.plan, run.stats).subquery(selection, attributes, total));
    }
}
