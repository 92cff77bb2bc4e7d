package io.ibid.postgres.waiting;

import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.WaitingWrite;
import org.jspecify.annotations.Nullable;

/** Whether a write is attempted, waits or is rejected. The decision depends only on its arguments. */
sealed interface WaitDecision {
    record Attempt() implements WaitDecision {}

    record Wait(Refusal reason) implements WaitDecision {
        public Wait {
            if (!reason.mayPassLater() || reason.part() != null) {
                throw new AssertionError("a write waits whole, and only if it may pass later: " + reason);
            }
        }
    }

    record Reject(Refusal reason) implements WaitDecision {}

    enum TableState {
        FOLLOWED,
        PAUSED,
        /** PostgreSQL has no table of that name. */
        MISSING,
        /** The connector's settings no longer name the table. */
        REMOVED
    }

    /** Whether a write may wait after this push. */
    enum Allowance {
        MAY_WAIT,
        /** The write has waited for the configured time, or the operator has ended its wait. */
        LAST_ATTEMPT,
        /** The write does not wait yet, and the waiting writes have reached their limit. */
        NO_ROOM
    }

    /**
     * Decides on a write before an SQL transaction.
     *
     * @param isBehind whether an earlier write of its document waits, or in a log an earlier one of its device
     * @param refusal null unless an earlier attempt of this push has shown that the write must wait
     */
    static WaitDecision beforeAttempt(
            TableState table, boolean isBehind, @Nullable Refusal refusal, Allowance allowance) {
        if (table == TableState.REMOVED) {
            return new Reject(WaitingWrite.REMOVED);
        }
        Refusal obstacle = isBehind
                ? WaitingWrite.BEHIND
                : switch (table) {
                    case MISSING -> WaitingWrite.MISSING;
                    case PAUSED -> WaitingWrite.PAUSED;
                    case FOLLOWED, REMOVED -> refusal;
                };
        if (obstacle == null) {
            return new Attempt();
        }
        return switch (allowance) {
            case MAY_WAIT -> new Wait(obstacle);
            // A write that is behind another one has not had its last attempt.
            case LAST_ATTEMPT -> obstacle.equals(WaitingWrite.BEHIND) ? new Wait(obstacle) : new Reject(obstacle);
            case NO_ROOM -> new Reject(obstacle.equals(refusal) ? obstacle : WaitingWrite.FULL);
        };
    }

    /**
     * Decides on a write that PostgreSQL has refused.
     *
     * @param hasPausedSibling whether another write of its commit waits for a paused table
     */
    static WaitDecision afterRefusal(Refusal refusal, boolean isLastAttempt, boolean hasPausedSibling) {
        if (isLastAttempt) {
            return new Reject(refusal);
        }
        if (refusal.mayPassLater()) {
            // The whole event waits even if only a part was refused, since the ledger cannot skip a write.
            return new Wait(new Refusal(refusal.sqlState(), refusal.constraint(), refusal.message(), true));
        }
        return hasPausedSibling && refusal.mayDependOnOtherRows() ? new Wait(WaitingWrite.BEHIND) : new Reject(refusal);
    }
}
