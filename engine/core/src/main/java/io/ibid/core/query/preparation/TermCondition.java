package io.ibid.core.query.preparation;

import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The condition that a document of one FROM term must meet to contribute to a join, whatever it is joined with.
 *
 * @param number the number of the term, by which the condition refers to it
 * @param condition the bound condition, or null if there is none
 */
public record TermCondition(int number, Term term, @Nullable Expression condition) {

    /**
     * Returns the conditions of all terms, or an empty list if a condition reads the clock, so that rows come and go
     * without a change.
     */
    public static List<TermCondition> of(Preparation preparation, Command.Select select) {
        preparation.allowSubqueriesOf(select);
        FromClause from = new FromClause(preparation, select);
        Binder binder = preparation.binder(from.terms());
        Expression where = select.where() == null ? null : binder.bind(select.where(), "WHERE");
        return from.new Conditions(binder, where).byTerm();
    }
}
