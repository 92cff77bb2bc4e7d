package io.ibid.core.query;

import io.ibid.core.query.access.Selection;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.execution.CorrelationKey;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.preparation.PlannedSubquery;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The lookups of an observed query whose subqueries can be followed document by document. A lookup is a long that
 * combines the position of a subquery with a hash of its {@link CorrelationKey}. A changed document can affect only the runs
 * that have made its lookup. Immutable.
 */
public final class LiveLookups {
    private final List<PlannedSubquery> subqueries;
    private final List<CorrelationKey> keys;

    private LiveLookups(List<PlannedSubquery> subqueries, List<CorrelationKey> keys) {
        this.subqueries = subqueries;
        this.keys = keys;
    }

    /** Returns null unless each outer document yields one row or none, and each correlated subquery has a key. */
    static @Nullable LiveLookups of(Statement statement) {
        Selection selection = statement.selection();
        Plan.Ids ids = selection.access().ids();
        if (statement.subqueries().isEmpty()
                || statement.isJoin()
                || statement.hasNestedSubquery()
                || statement.isVolatile()
                || !statement.systemCollections().isEmpty()
                || selection.grouping() != null
                || selection.distinct()
                || ids instanceof Plan.Ids.Hinted
                || ids instanceof Plan.Ids.HintedList) {
            return null;
        }
        List<CorrelationKey> keys = new ArrayList<>();
        for (PlannedSubquery subquery : statement.subqueries()) {
            keys.add(new CorrelationKey(subquery.selection().access()));
            if (subquery.isCorrelated() && keys.getLast().isEmpty()) {
                return null;
            }
        }
        return new LiveLookups(statement.subqueries(), keys);
    }

    /** Returns the lookup by which the subquery at this position finds a document. */
    public long of(int subquery, Row document) {
        return subqueries.get(subquery).isCorrelated()
                ? keys.get(subquery).hashOf(document) | subquery
                : ofUncorrelated(subquery);
    }

    /** Returns the only lookup of an uncorrelated subquery. */
    static long ofUncorrelated(int subquery) {
        return subquery;
    }

    /** Visits the lookups that a correlated subquery makes for the outer values of a scope. */
    void forEachOfRun(int subquery, Scope run, Consumer<Long> visitor) {
        keys.get(subquery).wantedHashes(run).forEach(hash -> visitor.accept(hash | subquery));
    }
}
