package io.ibid.core.query.access;

import static io.ibid.core.error.ErrorCode.QUERY_EVALUATION;

import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import org.jspecify.annotations.Nullable;

/**
 * One JOIN of a SELECT. Immutable.
 *
 * @param outer whether a row of the earlier terms is kept if it has no match
 * @param access how the rows of the joined term are found for one row of the earlier terms
 * @param gate for an outer join, the part of ON that reads only the earlier terms, or null
 * @param on the whole ON condition, bound
 * @param after for an outer join, the part of WHERE that is tested after the join, because a row without a match must
 *     meet it too; or null
 * @param advised whether the join is planned only for ADVISE, so that an index may be missing
 * @param text the statement, for messages
 */
public record JoinStep(
        boolean outer,
        Access access,
        RowRequirements requirements,
        @Nullable Compiled gate,
        Expression on,
        @Nullable Compiled after,
        boolean advised,
        String text) {

    /**
     * Returns the plan that joins this term to the rows of the earlier terms.
     *
     * @throws QueryException if the term would have to be scanned in full for each of those rows
     */
    Plan over(Plan rows, Source source, Scope scope) {
        Plan inner = AccessChooser.choose(access, requirements, source, scope).rows();
        if (!advised && !access.mayBeScanned(source.indexes()) && isScan(inner)) {
            Term term = access.term();
            throw QueryException.at(
                    QUERY_EVALUATION,
                    "Joining to \"" + term.alias()
                            + "\" disallowed without appropriate index support. Please run ADVISE for recommendations.",
                    text,
                    term.at());
        }
        Plan joined = new Plan.Join(rows, inner, access.index(), outer, gate, on);
        return after == null ? joined : new Plan.Filter(joined, after, Restriction.OPAQUE_SHARE);
    }

    private static boolean isScan(Plan plan) {
        return switch (plan) {
            case Plan.Scan scan -> true;
            case Plan.Filter filter -> isScan(filter.input());
            default -> false;
        };
    }
}
