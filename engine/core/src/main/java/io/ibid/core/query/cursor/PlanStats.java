package io.ibid.core.query.cursor;

import io.ibid.core.query.plan.Plan;
import org.jspecify.annotations.Nullable;

/** What the operators of one execution have done so far. Written by the thread that runs it, read by any. */
public final class PlanStats {
    private final Tally met = new Tally();
    private final Tally changed = new Tally();
    private volatile @Nullable Entry newest;

    /** @param fetches whether it is the part of a scan that reads the documents it leads to */
    private record Entry(
            Plan plan,
            boolean fetches,
            Tally tally,
            @Nullable Entry older) {}

    /**
     * Of an operator; one that has not begun has done nothing.
     *
     * @param in what the one before it handed on
     */
    public OperatorStats of(Plan plan, long in) {
        Tally tally = known(plan, false);
        return tally.stats(in, plan instanceof Plan.Project ? in : tally.rows());
    }

    /** Of a scan that leads to documents, the reading of these. */
    public OperatorStats ofFetching(Plan scan, long in) {
        Tally tally = known(scan, true);
        return tally.stats(in, tally.rows());
    }

    /** Of a mutation: the documents that it met, and those that it changed. */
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

    /** Equal operators may stand at two places. */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable Entry find(Plan plan, boolean fetches) {
        for (Entry entry = newest; entry != null; entry = entry.older()) {
            if (entry.plan() == plan && entry.fetches() == fetches) {
                return entry;
            }
        }
        return null;
    }

    /** Where an operator counts; the same when it is opened once more. */
    Tally tally(Plan plan, boolean fetches) {
        Entry entry = find(plan, fetches);
        if (entry == null) {
            entry = new Entry(plan, fetches, new Tally(), newest);
            newest = entry;
        }
        return entry.tally();
    }
}
