package io.ibid.core.query.cursor;

import io.ibid.core.query.plan.Plan;
import org.jspecify.annotations.Nullable;

/**
 * The work that the operators of one execution have done so far. The executing thread writes it, and any thread may
 * read.
 */
public final class PlanStats {
    private final OperatorCounters met = new OperatorCounters();
    private final OperatorCounters changed = new OperatorCounters();
    private volatile @Nullable Entry newest;

    /** @param fetches whether the entry counts the part of a scan that fetches the documents */
    private record Entry(
            Plan plan,
            boolean fetches,
            OperatorCounters counters,
            @Nullable Entry older) {}

    /**
     * Returns the statistics of an operator, which are zero if it has not begun.
     *
     * @param in the rows that the previous operator passed on
     */
    public OperatorStats of(Plan plan, long in) {
        OperatorCounters counters = known(plan, false);
        return counters.stats(in, plan instanceof Plan.Project ? in : counters.rows());
    }

    /** Returns the statistics of fetching the documents that a scan has found. */
    public OperatorStats ofFetching(Plan scan, long in) {
        OperatorCounters counters = known(scan, true);
        return counters.stats(in, counters.rows());
    }

    /** Returns the statistics of a mutation: the documents that it matched, and those that it changed. */
    public OperatorStats ofChanges() {
        return changed.stats(met.rows(), changed.rows());
    }

    void met() {
        met.row();
    }

    OperatorCounters changed() {
        return changed;
    }

    private OperatorCounters known(Plan plan, boolean fetches) {
        Entry entry = find(plan, fetches);
        return entry == null ? new OperatorCounters() : entry.counters();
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
    OperatorCounters counters(Plan plan, boolean fetches) {
        Entry entry = find(plan, fetches);
        if (entry == null) {
            entry = new Entry(plan, fetches, new OperatorCounters(), newest);
            newest = entry;
        }
        return entry.counters();
    }
}
