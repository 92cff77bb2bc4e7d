package io.ibid.core.query.preparation;

import static io.ibid.core.error.ErrorCode.QUERY_EVALUATION;
import static io.ibid.core.error.ErrorCode.QUERY_UNSUPPORTED;

import io.ibid.core.query.access.Access;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.access.JoinStep;
import io.ibid.core.query.access.RowRequirements;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.plan.Directives;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The FROM clause of one SELECT, with its terms in join order. That is the written order, except that a RIGHT JOIN
 * becomes a LEFT JOIN with its sides swapped. Each condition is evaluated as soon as its rows are available. For an
 * inner join, ON and WHERE are equivalent. For an outer join, ON selects the matches and WHERE filters the joined rows.
 */
final class FromClause {
    private final Preparation preparation;
    private final List<Term> terms = new ArrayList<>();
    /** The join of each term after the first. */
    private final List<Step> steps = new ArrayList<>();

    private final List<Directives> directives = new ArrayList<>();

    private record Step(boolean outer, Expression condition) {}

    FromClause(Preparation preparation, Command.Select select) {
        this.preparation = preparation;
        if (QueryThreshold.JOINS.isExceededBy(select.joins().size())) {
            throw preparation.error(
                    QUERY_EVALUATION,
                    "Too many joins: a SELECT may have at most " + QueryThreshold.JOINS.value()
                            + " of them, whatever #max_joins says",
                    select.joins().get(QueryThreshold.JOINS.intValue()).at());
        }
        terms.add(preparation.firstTerm(select));
        for (Command.Join join : select.joins()) {
            if (join.kind() == Command.JoinKind.RIGHT && !steps.isEmpty()) {
                throw preparation.error(
                        QUERY_UNSUPPORTED, "RIGHT OUTER join that isn't the first join is not supported", join.at());
            }
            terms.add(
                    join.kind() == Command.JoinKind.RIGHT ? 0 : terms.size(),
                    preparation.term(join.term(), select.directive()));
            steps.add(new Step(join.kind() != Command.JoinKind.INNER, join.condition()));
        }
        requireDifferentAliases();
        for (Term term : terms) {
            directives.add(preparation.directives(select.directive(), term));
        }
        if (steps.size() > directives.getFirst().joinsMax()) {
            throw preparation.error(
                    QUERY_EVALUATION,
                    "Too many joins: the number of joined terms exceeds the maximum permitted.",
                    select.joins().get(directives.getFirst().joinsMax()).at());
        }
    }

    private void requireDifferentAliases() {
        TreeSet<String> aliases = new TreeSet<>();
        for (Term term : terms) {
            if (!aliases.add(term.alias())) {
                throw preparation.error(
                        QUERY_EVALUATION,
                        "two collections are named " + term.alias() + "; give one of them an alias with AS",
                        term.at());
            }
        }
    }

    List<Term> terms() {
        return terms;
    }

    /** Returns the aliases, by the number of the term. */
    List<String> aliases() {
        return terms.stream().map(Term::alias).toList();
    }

    /** Assigns each bound condition to the point at which it is evaluated. */
    final class Conditions {
        private final Binder binder;
        private final List<Expression> joining = new ArrayList<>();
        private final List<List<Expression>> own = new ArrayList<>();
        private final List<List<Expression>> gates = new ArrayList<>();
        private final List<List<Expression>> after = new ArrayList<>();

        /** @param where the bound WHERE condition, or null */
        Conditions(Binder binder, @Nullable Expression where) {
            this.binder = binder;
            for (int i = 0; i < terms.size(); i++) {
                own.add(new ArrayList<>());
                gates.add(new ArrayList<>());
                after.add(new ArrayList<>());
            }
            for (int term = 1; term < terms.size(); term++) {
                Step step = steps.get(term - 1);
                Expression condition = binder.bindJoin(step.condition, term);
                joining.add(condition);
                for (Expression part : SourcePlanner.split(condition)) {
                    if (!step.outer) {
                        place(part);
                    } else {
                        (lastTerm(part) == term ? own : gates).get(term).add(part);
                    }
                }
            }
            SourcePlanner.split(where).forEach(this::place);
        }

        private void place(Expression part) {
            int term = lastTerm(part);
            (term > 0 && steps.get(term - 1).outer ? after : own).get(term).add(part);
        }

        /** Returns how the rows of the first term are found. */
        Access firstAccess() {
            return access(0);
        }

        private Access access(int term) {
            return preparation
                    .sourcePlanner(binder)
                    .access(terms.get(term), term, own.get(term), number -> number < term, directives.get(term));
        }

        /**
         * Returns the joins of the other terms, given the fields that the statement reads of each term beyond its
         * conditions.
         */
        List<JoinStep> joins(List<FieldUse> uses) {
            List<JoinStep> joins = new ArrayList<>();
            for (int term = 1; term < terms.size(); term++) {
                RowRequirements requirements =
                        new RowRequirements(List.of(), use(term, uses.get(term)), null, new TreeSet<>());
                joins.add(new JoinStep(
                        steps.get(term - 1).outer,
                        access(term),
                        requirements,
                        conjunction(gates.get(term)),
                        joining.get(term - 1),
                        conjunction(after.get(term)),
                        preparation.isAdvised(),
                        preparation.text()));
            }
            return joins;
        }

        /** See {@link TermCondition#of}. */
        List<TermCondition> byTerm() {
            List<TermCondition> conditions = new ArrayList<>();
            for (int i = 0; i < terms.size(); i++) {
                int term = i;
                List<Expression> all = new ArrayList<>(own.get(term));
                all.addAll(gates.get(term));
                all.addAll(after.get(term));
                if (all.stream().anyMatch(Compiler::readsTheClock)) {
                    return List.of();
                }
                List<Expression> parts = own.get(term).stream()
                        .filter(part -> termsOf(part).headSet(term).isEmpty())
                        .filter(part -> !Trees.hasSubquery(part) && !Trees.hasOuterValue(part))
                        .toList();
                conditions.add(new TermCondition(term, terms.get(term), all(parts)));
            }
            return conditions;
        }

        /** Returns the fields that are read of a term, not counting the conditions by which its rows are found. */
        FieldUse use(int term, FieldUse read) {
            List<Expression> elsewhere = new ArrayList<>();
            for (int i = 0; i < terms.size(); i++) {
                if (i != term) {
                    elsewhere.addAll(own.get(i));
                }
                elsewhere.addAll(gates.get(i));
                elsewhere.addAll(after.get(i));
            }
            return read.and(FieldUse.of(term, elsewhere));
        }
    }

    private @Nullable Compiled conjunction(List<Expression> parts) {
        Expression all = all(parts);
        return all == null ? null : preparation.compiled(all);
    }

    private static @Nullable Expression all(List<Expression> parts) {
        return switch (parts.size()) {
            case 0 -> null;
            case 1 -> parts.getFirst();
            default -> new Expression.And(parts.getFirst().at(), parts);
        };
    }

    /** Returns the number of the last term that the expression reads, or 0 if it reads none. */
    private static int lastTerm(Expression expression) {
        SortedSet<Integer> read = termsOf(expression);
        return read.isEmpty() ? 0 : read.last();
    }

    /** Returns the numbers of the terms that the expression reads. */
    private static SortedSet<Integer> termsOf(Expression expression) {
        SortedSet<Integer> read = new TreeSet<>();
        Trees.any(expression, node -> {
            switch (node) {
                case Expression.Field field -> read.add(field.term());
                case Expression.WholeDocument document -> read.add(document.term());
                case Expression.Unqualified field ->
                    IntStream.range(0, field.terms()).forEach(term -> read.add(term));
                default -> {}
            }
            return false;
        });
        return read;
    }
}
