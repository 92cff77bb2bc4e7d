package io.ibid.core.sync.send;

/**
 * Decides when the lanes start to serve gained values. A gain joins the open unit, so that its documents arrive no later
 * than the changes that follow it. But all lanes wait for its lookup, so constant gains could keep a unit open for ever.
 * Each unit therefore has a budget, after which further gains wait for the next one. Loop only.
 */
final class Widening {
    private static final long BUDGET_MS = 250;
    private static final long LEAST_COST_MS = 10;
    private static final long NOT_PAUSED = Long.MAX_VALUE;

    private final SendContext context;
    private final SetFilter filter;
    private final SendLanes lanes;

    private long spentMs;

    /** When the lanes began to wait for a lookup. */
    private long pausedAtMs = NOT_PAUSED;

    Widening(SendContext context, SetFilter filter, SendLanes lanes) {
        this.context = context;
        this.filter = filter;
        this.lanes = lanes;
    }

    /** A widening voids the checkpoints, which a link that keeps breaking needs in order to complete its unit. */
    void deferUntilCut() {
        spentMs = BUDGET_MS;
    }

    void onCut() {
        spentMs = 0;
    }

    /** Charges the time for which the lanes wait. Returns whether a lookup is in flight. */
    boolean trackLookups() {
        if (lanes.all().stream().anyMatch(SendLane::isLookingUp)) {
            pausedAtMs = Math.min(pausedAtMs, context.nowMs());
            return true;
        }
        if (pausedAtMs != NOT_PAUSED) {
            spentMs += Math.max(LEAST_COST_MS, context.nowMs() - pausedAtMs);
            pausedAtMs = NOT_PAUSED;
        }
        return false;
    }

    void widenIfDue() {
        if (filter.sets.hasShifted() && spentMs < BUDGET_MS) {
            ServedSets.Shift shift = filter.widen();
            if (!shift.gained().isEmpty() && !context.tags().restricted().isEmpty()) {
                spentMs++; // the tags have changed, even if no lane needs a lookup
            }
            lanes.all().forEach(lane -> lane.onWidened(filter, shift));
        }
    }

    /** Returns whether a CUT is needed even for an empty unit: to renew the budget, or to store the new tags. */
    boolean awaitsCut() {
        return spentMs > 0 || !filter.isSettled();
    }

    /** See {@link SetFilter#announce}. */
    boolean announce() {
        return filter.announce();
    }
}
