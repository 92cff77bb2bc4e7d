package io.ibid.core.query;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.preparation.PlannedSubquery;
import io.ibid.core.query.preparation.Preparation;
import io.ibid.core.query.preparation.TermCondition;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A collection in an observed query that has joins or subqueries. Determines which of its documents may contribute to
 * the result. Immutable and thread-safe.
 */
public final class LiveTerm {
    private final Statement statement;
    private final TermCondition term;
    private final @Nullable Compiled condition;
    private final @Nullable List<Criterion> criteria;
    private final Scope.Layout layout;
    private final Value[] parameters;

    private LiveTerm(
            Statement statement,
            TermCondition term,
            @Nullable Compiled condition,
            @Nullable List<Criterion> criteria,
            Scope.Layout layout,
            Value[] parameters) {
        this.statement = statement;
        this.term = term;
        this.condition = condition;
        this.criteria = criteria;
        this.layout = layout;
        this.parameters = parameters;
    }

    /** Returns the user collections of a query, or an empty list if their documents cannot be tested. */
    static List<LiveTerm> of(ObservedArguments arguments, Command.Select select) {
        Preparation preparation = new Preparation(
                arguments.statement().text(), arguments.statement().options());
        List<TermCondition> terms = new ArrayList<>(TermCondition.of(preparation, select));
        for (PlannedSubquery subquery : arguments.statement().subqueries()) {
            if (terms.isEmpty() || subquery.termConditions().isEmpty()) {
                return List.of();
            }
            terms.addAll(subquery.termConditions());
        }
        List<@Nullable Compiled> conditions = new ArrayList<>();
        for (TermCondition term : terms) {
            conditions.add(term.condition() == null ? null : preparation.compiled(term.condition()));
        }
        Scope.Layout layout = preparation.compiler().layout(terms.size());
        Value[] parameters = arguments.of(preparation.compiler());
        List<LiveTerm> live = new ArrayList<>();
        for (int i = 0; i < terms.size(); i++) {
            TermCondition term = terms.get(i);
            Expression condition = term.condition();
            List<Criterion> criteria = condition == null ? null : new Criteria(arguments::constant).of(condition);
            if (!term.term().system()) {
                live.add(new LiveTerm(arguments.statement(), term, conditions.get(i), criteria, layout, parameters));
            }
        }
        return live;
    }

    public String collection() {
        return term.term().collection();
    }

    /** Returns the typing that the rows given to {@link #test} must have. */
    public Typing typing() {
        return term.term().typing();
    }

    /** Returns criteria of which every contributing document meets at least one, or null if there are none. */
    public @Nullable List<Criterion> criteria() {
        return criteria;
    }

    /**
     * Returns a test of whether a document may contribute to the result. The test is for one thread at a time, and may
     * throw the {@link io.ibid.core.error.IbidException} that running the query would throw.
     */
    public Predicate<Row> test() {
        Predicate<Row> readable = row -> statement.mayRead(collection(), row);
        if (condition == null) {
            return readable;
        }
        FilterLimits limits = new FilterLimits();
        Scope scope = new Scope(layout, parameters, limits);
        return readable.and(row -> {
            limits.reset();
            scope.rows[term.number()] = row;
            try {
                return condition.holds(scope);
            } finally {
                scope.releaseMemory();
            }
        });
    }
}
