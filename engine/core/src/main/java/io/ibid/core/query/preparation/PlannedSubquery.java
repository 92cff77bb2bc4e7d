package io.ibid.core.query.preparation;

import io.ibid.core.query.access.Selection;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Path;
import java.util.List;

/**
 * The logical plan of one subquery. Immutable.
 *
 * @param at its offset in the statement
 * @param outerPaths the paths that it reads from enclosing statements, as written, in the order of its arguments
 * @param termConditions see {@link TermCondition#of}
 */
public record PlannedSubquery(
        int at,
        Expression.SubqueryKind kind,
        Selection selection,
        List<Path> outerPaths,
        List<TermCondition> termConditions) {
    public boolean isCorrelated() {
        return !outerPaths.isEmpty();
    }

    /** Returns whether one of its own FROM terms is this collection. */
    public boolean reads(Term collection) {
        return selection.terms().stream()
                .anyMatch(term -> term.system() == collection.system()
                        && term.collection().equals(collection.collection()));
    }

    /** Returns whether it may see a write to this collection. System collections describe the others. */
    public boolean seesWritesTo(Term target) {
        return reads(target) || selection.terms().stream().anyMatch(Term::system);
    }
}
