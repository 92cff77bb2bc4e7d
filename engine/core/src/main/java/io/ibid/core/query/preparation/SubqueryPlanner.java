package io.ibid.core.query.preparation;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Plans and numbers the subqueries of one statement, inner ones first. Lives as long as the planning. */
final class SubqueryPlanner {
    private final Preparation preparation;
    private final boolean inMutation;
    private final List<PlannedSubquery> planned = new ArrayList<>();
    private final List<DoubtfulName> doubtful = new ArrayList<>();
    private boolean hasNested;

    /** Equal subqueries share a position, so that they run once, and so that a column can repeat a GROUP BY key. */
    private final Map<Identity, Integer> positions = new LinkedHashMap<>();

    /** The target of the mutation while its RETURNING is bound, and otherwise null. */
    private @Nullable Term returned;

    /** The plan of each written subquery, by its offset. */
    private final Map<Integer, PlannedSubquery> plans = new LinkedHashMap<>();

    /** @param isAsInSql whether this is the second reading of a subquery with {@link NullTests} */
    private record Identity(Expression.SubqueryKind kind, String text, List<Path> outerPaths, boolean isAsInSql) {}

    SubqueryPlanner(Preparation preparation, boolean inMutation) {
        this.preparation = preparation;
        this.inMutation = inMutation;
    }

    List<PlannedSubquery> planned() {
        return List.copyOf(planned);
    }

    List<DoubtfulName> doubtfulNames() {
        return List.copyOf(doubtful);
    }

    PlannedSubquery planOf(Expression.Subquery written) {
        return Objects.requireNonNull(plans.get(written.at()));
    }

    boolean hasNested() {
        return hasNested;
    }

    /** Records a path without an alias that stands outside all subqueries. */
    void addUnqualified(Expression.Names written, List<Term> terms) {
        DoubtfulName name = DoubtfulNames.ofStatement(written, terms);
        // The binder has warned about a collection's name that an alias hides, which suffices for a query.
        if (name != null
                && (inMutation
                        || terms.stream()
                                .noneMatch(term -> name.written().key(0).equals(term.hiddenName())))) {
            doubtful.add(name);
        }
    }

    /** Declares that all further subqueries are in RETURNING, which is evaluated between the writes. */
    void beginReturning(Term target) {
        returned = target;
    }

    Expression bind(Expression.Subquery written, Binder enclosing) {
        Command.Select select = written.kind() == Expression.SubqueryKind.EXISTS
                ? firstRowOf(written.select())
                : requireOneColumn(written.select());
        int nullTests = preparation.nullTestCount();
        OuterNames outer = new OuterNames(enclosing, select.from() != null);
        PlannedSubquery subquery = SelectPlanner.planSubquery(preparation, written.kind(), select, outer);
        doubtful.addAll(DoubtfulNames.of(subquery, select.where(), outer));
        hasNested |= enclosing.isOfSubquery();
        if (subquery.isCorrelated() && returned != null && subquery.reads(returned)) {
            throw preparation.error(
                    ErrorCode.QUERY_UNSUPPORTED,
                    "a correlated subquery in RETURNING cannot read " + returned.qualifiedName()
                            + ", which the statement changes; use a SELECT in the same transaction",
                    written.at());
        }
        plans.putIfAbsent(written.at(), subquery);
        boolean isAsInSql = preparation.takesMissingForNull() && preparation.nullTestCount() > nullTests;
        int index = positions.computeIfAbsent(
                new Identity(written.kind(), written.text(), subquery.outerPaths(), isAsInSql),
                identity -> planned.size());
        if (index == planned.size()) {
            planned.add(subquery);
        }
        return new Expression.SubqueryCall(written.at(), written.kind(), index, outer.arguments());
    }

    private Command.Select requireOneColumn(Command.Select select) {
        Command.Projection last = select.projections().getLast();
        if (select.projections().size() > 1 || !(last instanceof Command.Projection.Column)) {
            throw preparation.error(
                    ErrorCode.QUERY_INVALID,
                    "this subquery must select exactly one column; put several values into an array or an object",
                    last.at());
        }
        return select;
    }

    /** Rewrites the SELECT of an EXISTS, so that the planner knows that it needs one row and no whole document. */
    private static Command.Select firstRowOf(Command.Select select) {
        Expression one = new Expression.Literal(select.at(), Value.of(1));
        boolean ignoresColumns = !select.distinct()
                && select.projections().size() == 1
                && select.projections().getFirst() instanceof Command.Projection.Everything;
        Command.Range range = select.range();
        return new Command.Select(
                select.at(),
                select.directive(),
                select.distinct(),
                ignoresColumns ? List.of(new Command.Projection.Column(select.at(), one, null)) : select.projections(),
                select.from(),
                select.joins(),
                select.where(),
                select.grouping(),
                select.having(),
                range.limit() == null ? new Command.Range(range.at(), range.order(), one, range.offset()) : range);
    }
}
