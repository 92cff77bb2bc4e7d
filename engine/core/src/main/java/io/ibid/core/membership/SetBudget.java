package io.ibid.core.membership;

import io.ibid.core.threshold.SyncThreshold;

/** Counts the documents and values that one update of sets handles, so that the loop can leave a long one to a worker. */
final class SetBudget {
    private final long limit;
    private long spent;

    /** Abandons an update. The sets are immutable, so nothing needs undoing. */
    static final class ExhaustedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    SetBudget(long limit) {
        this.limit = limit;
    }

    static SetBudget unlimited() {
        return new SetBudget(Long.MAX_VALUE);
    }

    void spend(long steps) {
        if (SyncThreshold.SET_LOOP_STEPS.observe(steps > limit - spent)) {
            throw new ExhaustedException();
        }
        spent += steps;
    }

    long spent() {
        return spent;
    }
}
