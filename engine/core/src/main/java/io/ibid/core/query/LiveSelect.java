package io.ibid.core.query;

import static io.ibid.core.error.ErrorCode.QUERY_EVALUATION;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Projector;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.Binder;
import io.ibid.core.query.preparation.DoubtfulName;
import io.ibid.core.query.preparation.Grouping;
import io.ibid.core.query.preparation.KeyClauses;
import io.ibid.core.query.preparation.Preparation;
import io.ibid.core.query.preparation.SelectPlanner;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An observed SELECT with its arguments, analyzed so that the effect of one changed document can be determined without
 * running the query. Immutable and thread-safe.
 *
 * <p>There are four cases:
 *
 * <ol>
 * <li>If the query reads husks or its condition reads the clock, nothing is known, and every change of the query's
 *     collections may change the result.
 * <li>Otherwise every document that contributes to the result meets a known condition. A join has one condition for
 *     each of its {@link #terms}, and a query with subqueries counts as a join. It may have {@link #lookups}.
 * <li>If, in addition, the query is no join and each such document yields one row by itself, the query
 *     {@link #isRowWise()}. The result is then the rows of these documents, ordered by {@link LiveReading#keys} and
 *     then by id, from {@link #offset()} on and at most {@link #limit()}.
 * <li>If the query instead aggregates these documents in a way that {@link LiveGrouping} supports, the query
 *     {@link #isGroupWise()}. A changed document then affects only the rows of its old and its new group.
 * </ol>
 */
public final class LiveSelect {
    private final Statement statement;
    private final Value.Struct arguments;
    private final Command.Select command;
    private final String collection;
    private final Typing typing;
    private final boolean testable;
    private final boolean groupWise;
    private final @Nullable Compiled condition;
    private final @Nullable List<Criterion> criteria;
    private final List<Plan.SortKey> sortKeys;
    private final @Nullable Projector projector;
    private final long offset;
    private final long limit;
    private final Scope.Layout layout;
    private final Value[] parameters;
    private final List<LiveTerm> terms;
    private final @Nullable LiveLookups lookups;

    /**
     * @throws QueryException {@code query/unsupported} for anything but a SELECT, {@code query/parameter} if an
     *     argument is missing, {@code query/evaluation} for an invalid LIMIT or OFFSET
     */
    public LiveSelect(Statement statement, Value.Struct arguments) {
        statement.requireObservable();
        statement.requireArguments(arguments);
        if (!(Parser.parse(statement.text()) instanceof Command.Select select)) {
            throw new AssertionError(statement.text());
        }
        this.statement = statement.observed();
        this.arguments = arguments;
        this.command = select;
        Preparation preparation = new Preparation(statement.text(), statement.options());
        Term term = preparation.firstTerm(select);
        Binder binder = preparation.binder(List.of(term));
        boolean hasOneTerm = select.joins().isEmpty() && statement.subqueries().isEmpty();
        boolean single = !term.system() && hasOneTerm;
        Expression where = !single || select.where() == null ? null : binder.bind(select.where(), "WHERE");
        collection = term.collection();
        typing = term.typing();
        testable = single && !statement.readsHusks() && (where == null || !Compiler.readsTheClock(where));
        condition = !testable || where == null ? null : preparation.compiled(where);
        ObservedArguments observed = new ObservedArguments(statement, arguments);
        terms = hasOneTerm ? List.of() : LiveTerm.of(observed, select);
        RowWise rowWise = testable ? RowWise.of(preparation, binder, term, select) : null;
        projector = rowWise == null ? null : rowWise.projector();
        boolean rangeReadsData = select.range().expressions().stream().anyMatch(Trees::hasSubquery);
        lookups = rangeReadsData ? null : LiveLookups.of(statement);
        if (lookups != null && terms.size() != 1 + statement.subqueries().size()) {
            throw new AssertionError("not one term for each subquery: " + statement.text());
        }
        Plan.Bounds bounds = preparation.bounds(rangeReadsData ? Command.Range.ALL : select.range(), binder);
        layout = preparation.compiler().layout(1);
        parameters = observed.of(preparation.compiler());
        Scope scope = new Scope(layout, parameters, new FilterLimits());
        offset = bounds.offset() == null ? 0 : bound("OFFSET", bounds.offset(), scope);
        limit = bounds.limit() == null ? Long.MAX_VALUE : bound("LIMIT", bounds.limit(), scope);
        groupWise = testable && limit > 0 && select.directive() == null && LiveGrouping.supports(statement);
        sortKeys = rowWise == null ? statement.selection().sortKeys() : rowWise.sortKeys();
        // A document that fails the condition may still add a warning to the result of the groups.
        criteria = !testable || where == null || (groupWise && mayWarn(where))
                ? null
                : new Criteria(observed::constant).of(where);
    }

    private static boolean mayWarn(Expression condition) {
        return Trees.any(condition, node -> node instanceof Expression.Call || node instanceof Expression.Match);
    }

    /** The sort keys and the projection of a SELECT in which each document yields one row or none. */
    private record RowWise(List<Plan.SortKey> sortKeys, Projector projector) {

        static @Nullable RowWise of(Preparation preparation, Binder binder, Term term, Command.Select select) {
            boolean hinted = term.hints().stream()
                    .anyMatch(hint -> hint instanceof Command.Hint.Ids || hint instanceof Command.Hint.IdList);
            if (select.distinct() || select.grouping() != null || select.having() != null || hinted) {
                return null;
            }
            Map<String, Expression> aliases = new LinkedHashMap<>();
            for (Command.Projection projection : select.projections()) {
                if (projection instanceof Command.Projection.Column(int at, Expression expression, String alias)) {
                    Expression bound = binder.bindAggregating(expression);
                    if (Grouping.isAggregate(bound) || Compiler.readsTheClock(bound)) {
                        return null;
                    }
                    if (alias != null) {
                        aliases.put(alias, bound);
                    }
                }
            }
            List<Plan.SortKey> keys = new ArrayList<>();
            for (Command.OrderTerm order : select.range().order()) {
                Expression column = KeyClauses.column(order.key(), select);
                Expression bound =
                        column == null ? binder.bindOrder(order.key(), aliases) : binder.bindAggregating(column);
                if (Grouping.isAggregate(bound) || Compiler.readsTheClock(bound)) {
                    return null;
                }
                keys.add(new Plan.SortKey(preparation.compiled(bound), order.descending()));
            }
            Command.Returning answers = new Command.Returning(select.at(), select.projections());
            return SelectPlanner.planReturning(preparation, answers, term)
                            instanceof Plan.Project(Plan.Given documents, Projector projector)
                    ? new RowWise(keys, projector)
                    : null;
        }
    }

    private long bound(String clause, Compiled bound, Scope scope) {
        if (Arithmetic.wholeAsInteger(bound.evaluate(scope)) instanceof Value.Int(long number) && number >= 0) {
            return number;
        }
        throw QueryException.at(
                QUERY_EVALUATION, clause + " takes a non-negative integer", statement.text(), bound.at());
    }

    /** Returns the statement to run. Its rows carry the ids that {@code ResultRow.identity} needs. */
    public Statement statement() {
        return statement;
    }

    public Value.Struct arguments() {
        return arguments;
    }

    /** Returns the typing that the rows given to {@link LiveReading} must have. */
    public Typing typing() {
        return typing;
    }

    /**
     * Returns the terms of a join, or an empty list if the documents that contribute to the result cannot be
     * determined.
     */
    public List<LiveTerm> terms() {
        return terms;
    }

    /**
     * Returns null unless the query has subqueries that can be followed. Its {@link #terms} are then the outer collection,
     * and that of each subquery.
     */
    public @Nullable LiveLookups lookups() {
        return lookups;
    }

    /** Returns the paths that may lack an alias. */
    public List<DoubtfulName> doubtfulNames() {
        return statement.doubtfulNames();
    }

    /** Returns whether a run would warn about a forgotten alias. Blocks. */
    public boolean lacksAlias(Source source, Limits limits) {
        Scope scope = statement.scopeWithoutWarnings(arguments, limits);
        statement.checkAliases(() -> statement.restricted(source, limits), scope);
        return scope.hasWarnings();
    }

    /** Returns whether a single condition determines which documents contribute to the result. */
    public boolean isTestable() {
        return testable;
    }

    /** Returns criteria of which every matching document meets at least one, or null if there are none. */
    public @Nullable List<Criterion> criteria() {
        return criteria;
    }

    /** Returns whether each document yields one row or none. */
    public boolean isRowWise() {
        return projector != null;
    }

    /** Returns whether each group yields one row or none, which can be updated without the group's other documents. */
    public boolean isGroupWise() {
        return groupWise;
    }

    public long offset() {
        return offset;
    }

    /** Returns the LIMIT, or {@link Long#MAX_VALUE} if there is none. */
    public long limit() {
        return limit;
    }

    /** Returns whether the key at this index is descending. The keys after those of ORDER BY ascend. */
    public boolean isDescending(int key) {
        return key < sortKeys.size() && sortKeys.get(key).descending();
    }

    /** Returns an evaluator of single documents, for one thread at a time. The query must be testable. */
    public LiveReading reading() {
        return new LiveReading(this, layout, parameters);
    }

    /**
     * Runs a row-wise query without its projection, OFFSET and LIMIT, and so returns the documents that contribute to
     * the result.
     *
     * @param rows how many of the first documents in the result's order are needed. More may be returned, in any order
     */
    public Result load(long rows, Source source, Limits limits) {
        Command.Select all = new Command.Select(
                command.at(),
                command.directive(),
                false,
                List.of(new Command.Projection.Everything(command.at())),
                command.from(),
                List.of(),
                command.where(),
                null,
                null,
                rows == Long.MAX_VALUE ? Command.Range.ALL : firstOf(rows));
        return Statement.of(statement.text(), statement.options(), all)
                .restrictedLike(statement)
                .execute(source, arguments, limits);
    }

    /**
     * Returns the query's ORDER BY followed by the id, and a LIMIT, so that an index can find the first rows. Aliases
     * and positions of columns are replaced by their expressions. If an alias is part of a larger expression, the range
     * covers all rows.
     */
    private Command.Range firstOf(long rows) {
        if (command.from() == null) {
            return Command.Range.ALL;
        }
        String term = command.from().alias() == null
                ? command.from().collection().name()
                : command.from().alias();
        Map<String, Expression> aliases = new LinkedHashMap<>();
        for (Command.Projection projection : command.projections()) {
            if (projection instanceof Command.Projection.Column(int at, Expression expression, String alias)
                    && alias != null
                    && !alias.equals(term)) {
                aliases.put(alias, expression);
            }
        }
        List<Command.OrderTerm> order = new ArrayList<>();
        for (Command.OrderTerm written : command.range().order()) {
            Expression key = written.key();
            Expression column = KeyClauses.column(key, command);
            if (column != null) {
                key = column;
            } else if (key instanceof Expression.Names(int at, List<String> names) && names.size() == 1) {
                key = aliases.getOrDefault(names.getFirst(), key);
            } else if (Trees.any(
                    key,
                    node -> node instanceof Expression.Names names
                            && aliases.containsKey(names.names().getFirst()))) {
                return Command.Range.ALL;
            }
            order.add(new Command.OrderTerm(written.at(), key, written.descending()));
        }
        order.add(new Command.OrderTerm(command.at(), new Expression.Names(command.at(), List.of(term, "_id")), false));
        return new Command.Range(
                command.range().at(), order, new Expression.Literal(command.at(), Value.of(rows)), null);
    }

    /** Returns whether the observer may read a document of a testable query's collection. */
    boolean mayRead(Row row) {
        return statement.mayRead(collection, row);
    }

    @Nullable
    Compiled condition() {
        return condition;
    }

    List<Plan.SortKey> sortKeys() {
        return sortKeys;
    }

    Projector projector() {
        if (projector == null) {
            throw new AssertionError("no row of its own for each document: " + statement.text());
        }
        return projector;
    }
}
