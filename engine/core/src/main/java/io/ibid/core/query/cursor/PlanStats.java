package io.ibid.core.query.cursor;

import io.ibid.core.query.plan.Plan;
import org.jspecify.annotations.Nullable;

/**
 * The work that the operators of one execution have done so far. The executing thread writes it, and any thread may
 * read.
 */
public final class PlanStats {
    private final Tally met = new Tally();
    private final Tally changed = new Tally();
    private volatile @Nullable Entry newest;

    /** @param fetches whether the entry counts the part of a scan that fetches the documents */
    private record Entry(
            Plan plan,
            boolean fetches,
            Tally tally,
            @Nullable Entry older) {}

    /**
     * Returns the statistics of an operator, which are zero if it has not begun.
     *
     * @param in the rows that the previous operator passed on
     */
    public OperatorStats of(Plan plan, long in) {
        Tally tally = known(plan, false);
        return tally.stats(in, plan instanceof Plan.Project ? in : tally.rows());
    }

    /** Returns the statistics of fetching the documents that a scan has found. */
    public OperatorStats ofFetching(Plan scan, long in) {
        Tally tally = known(scan, true);
        return tally.stats(in, tally.rows());
    }

    /** Returns the statistics of a mutation: the documents that it matched, and those that it changed. */
    public OperatorStats ofChanges() {
        return changed.stats(met.rows(), changed.rows());
    }

    void met() {
        met.row();
    }

    Tally changed() {
        return changed;
    }

    private Tally known(Plan plan, boolean fetches) {
        Entry entry = find(plan, fetches);
        return entry == null ? new Tally() : entry.tally();
    }

    /** Finds an operator by identity, because equal operators may occur at two places in a plan. */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable Entry find(Plan plan, boolean fetches) {
        for (Entry entry = newest; entry != null; entry = entry.older()) {
            if (entry.plan() == plan && entry.fetches() == fetches) {
                return entry;
            }
        }
        return null;
    }

    /** Returns the counters of an operator, which stay the same if the operator is opened again. */
    Tally tally(Plan plan, boolean fetches) {
        Entry entry = find(plan, fetches);
        if (entry == null) {
            entry = new Entry(plan, fetches, new Tally(), newest);
            newest = entry;
        }
        return entry.tally();
    }
}
