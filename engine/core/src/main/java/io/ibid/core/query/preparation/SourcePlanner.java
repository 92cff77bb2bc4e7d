package io.ibid.core.query.preparation;

import io.ibid.core.query.access.Access;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.plan.Directives;
import io.ibid.core.query.plan.FieldTest;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Plans the access to one FROM term, as far as the statement alone determines it. A condition that names ids becomes a
 * lookup of these ids. Each other condition is analyzed for restrictions that an index could serve.
 */
final class SourcePlanner {
    private final Binder binder;
    private final Compiler compiler;
    private final Preparation preparation;

    SourcePlanner(Binder binder, Preparation preparation) {
        this.binder = binder;
        this.compiler = preparation.compiler();
        this.preparation = preparation;
    }

    /**
     * Returns the possible access paths of a term.
     *
     * @param index the number of the term
     * @param conditions the bound conditions, all of which the rows must meet
     * @param isKnown for the number of a term, whether its row is known when a row of this term is looked up
     */
    Access access(Term term, int index, List<Expression> conditions, IntPredicate isKnown, Directives directives) {
        List<Expression> parts = new ArrayList<>(conditions);
        Restrictions restrictions = restrictions(index, isKnown);
        Plan.Ids ids = hintedIds(term);
        if (ids == null && !term.system()) {
            ids = takeIds(parts, restrictions, index > 0);
        }
        boolean settled = term.system() || ids != null;
        List<Access.Condition> asked = new ArrayList<>(parts.size());
        for (Expression part : parts) {
            Restriction restriction = settled ? Restriction.Opaque.INSTANCE : restrictions.of(part);
            FieldUse use = settled && !term.system() ? FieldUse.WHOLE : FieldUse.of(index, List.of(part));
            asked.add(new Access.Condition(compiled(part), restriction, use, restriction.share()));
        }
        Plan base = term.system() && ids == null
                ? new Plan.SystemScan(term, index, keys(index, parts, restrictions))
                : scan(term, index, ids);
        return new Access(term, index, base, ids != null, asked, directives);
    }

    /** Returns the equalities by which a join or a subquery can find rows of a system collection. */
    private static List<FieldTest> keys(int index, List<Expression> conditions, Restrictions restrictions) {
        List<FieldTest> keys = new ArrayList<>();
        for (Expression condition : conditions) {
            if (restrictions.of(condition) instanceof Restriction.Test(FieldTest test)
                    && test.kind() == FieldTest.Kind.EQUAL
                    && !FieldUse.of(index, List.of(condition)).readsOwnValues()
                    && !Compiler.readsTheClock(condition)
                    && !Trees.hasSubquery(condition)) {
                keys.add(test);
            }
        }
        return keys;
    }

    /** Returns the order of the first term's rows if it is by a rank that an index can compute, and otherwise null. */
    Plan.@Nullable Ranking ranking(List<Plan.SortKey> keys, boolean joins) {
        return restrictions(0, number -> false).ranking(keys, joins);
    }

    private Restrictions restrictions(int index, IntPredicate isKnown) {
        return new Restrictions(
                index, isKnown, operand -> new Compiled(operand, compiler.compileWithoutWarnings(operand)));
    }

    private Plan scan(Term term, int index, Plan.@Nullable Ids ids) {
        if (term.system()) {
            Plan all = new Plan.SystemScan(term, index);
            return ids == null ? all : new Plan.Filter(all, idCondition(ids, index), FieldTest.Kind.LISTED.share());
        }
        return ids == null ? new Plan.Scan(term, index) : new Plan.IdScan(term, index, ids);
    }

    /** Converts USE IDS to an ordinary condition, because system collections have no lookup by id. */
    private Compiled idCondition(Plan.Ids ids, int index) {
        Expression id = new Expression.Field(0, index, Term.ID);
        Expression condition = switch (ids) {
            case Plan.Ids.Hinted(List<Compiled> values) ->
                new Expression.InList(
                        0, id, false, values.stream().map(Compiled::expression).toList());
            case Plan.Ids.HintedList(Compiled array) ->
                new Expression.InArray(array.at(), id, false, array.expression());
            default -> throw new AssertionError(ids);
        };
        return compiled(condition);
    }

    /** Splits a condition into the operands of its top-level conjunction. */
    static List<Expression> split(@Nullable Expression condition) {
        List<Expression> parts = new ArrayList<>();
        if (condition != null) {
            split(condition, parts);
        }
        return parts;
    }

    private static void split(Expression condition, List<Expression> parts) {
        if (condition instanceof Expression.And and) {
            and.operands().forEach(operand -> split(operand, parts));
        } else {
            parts.add(condition);
        }
    }

    /**
     * Removes the first condition that names ids, and returns these ids for a lookup that replaces the condition.
     *
     * @param single whether to accept only a single id, which no index can beat. An inner term would look up a long
     *     list for each outer row
     */
    private Plan.@Nullable Ids takeIds(List<Expression> conditions, Restrictions restrictions, boolean single) {
        boolean correlated = conditions.stream().anyMatch(Trees::hasOuterValue);
        for (int i = 0; i < conditions.size(); i++) {
            // A correlated subquery would also repeat a list that does not depend on the outer row.
            boolean repeated = single || (correlated && !Trees.hasOuterValue(conditions.get(i)));
            Plan.Ids ids = restrictions.of(conditions.get(i)) instanceof Restriction.Test(FieldTest test)
                            && (!repeated || test.kind() == FieldTest.Kind.EQUAL)
                    ? Plan.Ids.of(test, operand -> compiled(operand.expression()))
                    : null;
            if (ids != null) {
                conditions.remove(i);
                return ids;
            }
        }
        return null;
    }

    private Plan.@Nullable Ids hintedIds(Term term) {
        Plan.Ids ids = null;
        for (Command.Hint hint : term.hints()) {
            switch (hint) {
                case Command.Hint.Ids(int at, List<Expression> values) -> {
                    preparation.addArrayArguments(ArrayArgument.ofIds(values));
                    ids = new Plan.Ids.Hinted(values.stream()
                            .map(value -> compiled(binder.bindConstant(value, "USE IDS")))
                            .toList());
                }
                case Command.Hint.IdList(int at, Expression list) ->
                    ids = new Plan.Ids.HintedList(compiled(binder.bindConstant(list, "USE IDS")));
                case Command.Hint.Index names -> {}
                case Command.Hint.Directives directives -> {}
            }
        }
        return ids;
    }

    private Compiled compiled(Expression bound) {
        return new Compiled(bound, compiler.compile(bound));
    }
}
