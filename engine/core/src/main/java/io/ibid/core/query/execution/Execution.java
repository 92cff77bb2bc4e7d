package io.ibid.core.query.execution;

import static io.ibid.core.error.ErrorCode.QUERY_EVALUATION;
import static io.ibid.core.query.preparation.WriteCheck.shown;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.access.Selection;
import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.cursor.Cursors;
import io.ibid.core.query.cursor.PlanStats;
import io.ibid.core.query.cursor.Profiler;
import io.ibid.core.query.data.ComputedRow;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.explain.Operator;
import io.ibid.core.query.explain.Profile;
import io.ibid.core.query.explain.ProgramText;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.PlannedSubquery;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one program once, and holds what all kinds of programs need: the plan, the profile and the subqueries. Confined to
 * one call, which includes the reading of a streamed result.
 */
public final class Execution {
    final String text;
    final Value.Struct arguments;
    final Scope scope;
    final StatementKind kind;
    final Profiler profiler;
    private final @Nullable Profile profile;
    private final Subqueries subqueries;
    private final Supplier<Source> readable;
    private @Nullable Plan plan;
    private long planNs;
    private boolean keepsIncomplete;

    /**
     * @param profile null unless the statement is profiled
     * @param source the source of the subqueries, which must be that of the statement
     */
    public Execution(
            String text,
            Value.Struct arguments,
            Scope scope,
            StatementKind kind,
            @Nullable Profile profile,
            List<PlannedSubquery> subqueries,
            Supplier<Source> source) {
        this.text = text;
        this.arguments = arguments;
        this.scope = scope;
        this.kind = kind;
        this.profile = profile;
        this.readable = source;
        this.profiler = new Profiler(profile == null ? null : scope.limits);
        this.subqueries = Subqueries.attach(subqueries, source, scope, text, profile != null);
    }

    public Result select(Program.Select select, Source source) {
        Cursor cursor = open(select, select.selection(), source);
        return new SelectResult(cursor, kind, scope, this, rows -> profileRow(select, source, rows));
    }

    /** As {@link #select}, but keeps the rows that lack a REQUIRED field, as most husks do. */
    public Result selectHusks(Program.Select select, Source source) {
        keepsIncomplete = true;
        return select(select, source);
    }

    public Result explain(Program shown, Source source) {
        Value.Struct tree =
                Operator.sequence(subqueries.before(new ProgramText(source, scope, null, null).operators(shown)));
        scope.releaseMemory();
        ResultRow row = new ComputedRow(Value.Struct.builder().put("plan", tree).build());
        return new FinishedResult(kind, List.of(row), List.of(), scope.warnings());
    }

    public Result insert(Program.Insert insert, Target target) {
        return new InsertRun(this, insert, target).run();
    }

    public Result update(Program.Update update, Target target) {
        if (!update.risks().negated().isEmpty()) {
            subqueries.runners().forEach(SubqueryRunner::keepIncomplete);
        }
        return new UpdateRun(this, update, target).run();
    }

    public Result remove(Program.Remove remove, Target target) {
        // A document that the schema hides still exists, so those that refer to it are no orphans.
        subqueries.runners().forEach(SubqueryRunner::keepIncomplete);
        return new RemoveRun(this, remove, target).run();
    }

    Cursor open(Program program, Selection selection, Source source) {
        long start = scope.limits.nanoTime();
        subqueries.runners().forEach(SubqueryRunner::requireJoinIndexes);
        Plan chosen = selection.plan(source, scope);
        planNs = scope.limits.nanoTime() - start;
        plan = chosen;
        reportPlan(program, chosen);
        Cursors cursors = new Cursors(source, scope, text, profiler, subqueries.systemRows());
        if (keepsIncomplete || program instanceof Program.Update || program instanceof Program.Remove) {
            cursors.keepIncomplete();
        }
        Cursor rows = cursors.open(selection, chosen);
        return program.risks().isEmpty() ? rows : new SelectionCheck(rows, this, program, readable.get());
    }

    /** Prepares a mutation's writes, so that its subqueries see the state before the statement. */
    PendingWrites writesTo(Term target) {
        return new PendingWrites(
                scope, subqueries.runBeforeWritesTo(target), "A mutation whose subquery reads its target");
    }

    void reportPlan(Program program, @Nullable Plan chosen) {
        PlanStats stats = profiler.stats();
        scope.limits.planned(
                () -> Operator.sequence(new ProgramText(null, null, chosen, stats).operators(program)),
                planNs,
                chosen == null ? 0 : Sizes.of(arguments));
    }

    /** Returns the row with the execution's profile, or null if the statement is not profiled. */
    @Nullable
    ResultRow profileRow(Program program, Source source, long rows) {
        if (profile == null) {
            return null;
        }
        List<Operator> operators = new ProgramText(source, scope, plan, profiler.stats()).operators(program);
        String does = program instanceof Program.Select
                ? "select"
                : operators.getLast().name();
        return profile.row(does, subqueries.before(operators), rows, planNs);
    }

    boolean hasSubqueries() {
        return !subqueries.runners().isEmpty();
    }

    Row current() {
        Row row = scope.rows[0];
        if (row == null) {
            throw new AssertionError("a plan without a row");
        }
        return row;
    }

    QueryException error(String message, int at) {
        return QueryException.at(QUERY_EVALUATION, message, text, at);
    }

    /** Adds a position in the statement to an error that has none. */
    QueryException placed(IbidException error, int at) {
        if (error instanceof QueryException query) {
            return query.place() != null ? query : QueryException.at(query.code(), query.bareText(), text, at, query);
        }
        return QueryException.at(error.code(), bareText(error), text, at, error);
    }

    private static String bareText(IbidException error) {
        return error.getMessage() == null ? error.code().text() : error.getMessage();
    }

    /**
     * Returns the error as the caller receives it: every evaluation error gets the standard prefix, wherever it was
     * thrown.
     */
    public RuntimeException withPrefix(RuntimeException failure) {
        return failure instanceof IbidException error
                        && error.code() == ErrorCode.QUERY_EVALUATION
                        && !(failure instanceof QueryException)
                ? QueryException.withoutPosition(ErrorCode.QUERY_EVALUATION, bareText(error), error)
                : failure;
    }
}
