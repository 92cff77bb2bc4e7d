package io.ibid.core.query.preparation;

import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a document of one FROM term has to meet to have a part in the rows of a join, whatever it is joined with.
 *
 * @param number of the term, by which the condition reads it
 * @param condition bound; null: nothing
 */
public record TermCondition(int number, Term term, @Nullable Expression condition) {

    /** Those of all terms; empty when time is in a condition, so that rows come and go without a change. */
    public static List<TermCondition> of(Preparation preparation, Command.Select select) {
        FromClause from = new FromClause(preparation, select);
        Binder binder = preparation.binder(from.terms());
        Expression where = select.where() == null ? null : binder.bind(select.where(), "WHERE");
        return from.new Conditions(binder, where).alone();
    }
}
