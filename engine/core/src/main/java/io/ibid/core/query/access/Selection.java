package io.ibid.core.query.access;

import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Projector;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.query.plan.Term;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The logical plan of a statement's rows, from the conditions on its FROM terms to its result rows. Immutable. The
 * {@link Plan} is derived for each execution, because the source and the arguments decide where the rows come from, and
 * whether they come sorted.
 *
 * @param access how the rows of the first term are found
 * @param joins how the rows of the other terms are found
 * @param grouping null for a statement that does not group
 * @param having the condition on groups
 * @param projector computes the result rows; null in a mutation, which uses the documents as they are
 * @param settled the whole plan, if no source and no argument can change it
 */
public record Selection(
        Access access,
        RowRequirements requirements,
        List<JoinStep> joins,
        @Nullable Groups grouping,
        @Nullable Compiled having,
        @Nullable Projector projector,
        boolean distinct,
        List<Plan.SortKey> sortKeys,
        Plan.Bounds bounds,
        @Nullable Plan settled) {

    /** GROUP BY and the aggregates. */
    public record Groups(List<Compiled> keys, List<Plan.Aggregation> aggregations) {}

    /** Returns the FROM terms, in the order of their numbers. */
    public List<Term> terms() {
        List<Term> terms = new ArrayList<>();
        terms.add(access.term());
        joins.forEach(join -> terms.add(join.access().term()));
        return terms;
    }

    /** Returns whether the written values of {@code system:undelivered} may be read. */
    public boolean readsOwnValues() {
        boolean reads = access.readsOwnValues(requirements.use());
        for (JoinStep join : joins) {
            reads |= join.access().readsOwnValues(join.requirements().use());
        }
        return reads;
    }

    /** Returns the plan of the first term's documents that meet its conditions. */
    public Plan documents(Source source, Scope scope) {
        return AccessChooser.choose(access, requirements, source, scope).rows();
    }

    public Plan plan(Source source, Scope scope) {
        return settled != null ? settled : plan(choose(null, source, scope), source, scope);
    }

    /**
     * Chooses the access path of the first term.
     *
     * @param candidates ids among which all of its matching documents are, or null if none are known
     */
    public AccessChooser.Choice choose(Plan.@Nullable Ids candidates, Source source, Scope scope) {
        return AccessChooser.choose(
                candidates == null ? access : access.narrowedTo(candidates), requirements, source, scope);
    }

    /** Returns the whole plan above an access path of the first term. */
    public Plan plan(AccessChooser.Choice choice, Source source, Scope scope) {
        Plan rows = choice.rows();
        for (JoinStep join : joins) {
            rows = join.over(rows, source, scope);
        }
        return over(rows, choice.ordered(), choice.presorted());
    }

    /**
     * Adds grouping, sorting, bounds and projection above the rows that meet the conditions. The rows are already
     * sorted by {@code presorted} sort keys, which is 0 if the statement groups.
     */
    private Plan over(Plan rows, boolean ordered, int presorted) {
        Plan plan = grouping == null || rows instanceof Plan.CountScan
                ? rows
                : new Plan.Group(rows, grouping.keys(), grouping.aggregations(), ordered && requirements.extreme());
        if (having != null) {
            plan = new Plan.Filter(plan, having, Restriction.OPAQUE_SHARE);
        }
        if (distinct && projector != null) {
            plan = new Plan.Distinct(new Plan.Project(plan, projector));
        }
        if (!sortKeys.isEmpty() && (grouping != null || !ordered)) {
            plan = new Plan.Sort(plan, sortKeys, bounds, presorted);
        }
        if (!bounds.areOpen()) {
            plan = new Plan.Slice(plan, bounds);
        }
        return distinct || projector == null ? plan : new Plan.Project(plan, projector);
    }

    /** Returns this selection with its whole plan, if there is no access path to choose, as for a lookup of ids. */
    public Selection settledIfFixed() {
        if (settled != null || !joins.isEmpty() || !access.isSettled()) {
            return this;
        }
        AccessChooser.Choice choice = AccessChooser.fixed(access, requirements);
        return withPlan(over(choice.rows(), choice.ordered(), choice.presorted()));
    }

    /** Returns whether the plan reads the collection's count instead of its documents. */
    public boolean readsStoredCount() {
        return settled != null && !access.isSettled();
    }

    /** Returns this selection with a fixed plan for its rows. */
    public Selection settledOn(Plan rows) {
        return withPlan(over(rows, false, 0));
    }

    private Selection withPlan(Plan whole) {
        return new Selection(
                access, requirements, joins, grouping, having, projector, distinct, sortKeys, bounds, whole);
    }
}
