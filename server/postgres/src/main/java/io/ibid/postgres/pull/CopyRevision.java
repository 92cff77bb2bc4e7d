package io.ibid.postgres.pull;

import io.ibid.core.store.image.Outbox;
import io.ibid.postgres.session.HistoryCheck.Continuity;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.CopyPlan;
import io.ibid.postgres.store.PullPosition;
import java.util.Objects;

/** What a copy must do about the history that it finds in PostgreSQL. Pure. */
enum CopyRevision {
    /** The plan holds, and so does its progress. */
    RESUME,
    /** The copied rows may be outdated, but PostgreSQL's position still tells which events it has. */
    RESTART,
    /** PostgreSQL has lost pushes, whose writes only the documents still have. */
    LIST_LOST_PUSHES,
    /** The store is behind PostgreSQL. A new generation inherits the pending events, and the ledger removes duplicates. */
    INHERIT_EVENTS,
    /** PostgreSQL's position proves nothing, so it may both have pending events and lack confirmed ones. */
    INHERIT_AND_LIST,
    /** The store is behind PostgreSQL, and no ledger tells which pending events were applied. */
    DROP_EVENTS,
    /** Writes are at stake, and no operator has chosen a side. */
    HALT;

    static CopyRevision decide(CopyPlan plan, Continuity history, boolean hasLedger) {
        boolean isUnrelated = history == Continuity.NO_POSITION || history == Continuity.OTHER_GENERATION;
        boolean mayLackPushes = isUnrelated || history == Continuity.POSTGRES_LACKS_PUSHES;
        if (plan.kind() != CopyPlan.Kind.KEEP_POSTGRES) {
            if (history == Continuity.IBID_LACKS_PUSHES || (mayLackPushes && plan.isLossless())) {
                return HALT;
            }
        } else if (plan.feed() == CopyPlan.FeedState.RESTORED
                || history == Continuity.IBID_LACKS_PUSHES
                || history == Continuity.IBID_LACKS_TRANSACTIONS) {
            return !hasLedger ? DROP_EVENTS : mayLackPushes ? INHERIT_AND_LIST : INHERIT_EVENTS;
        } else if (mayLackPushes) {
            return isUnrelated ? INHERIT_AND_LIST : LIST_LOST_PUSHES;
        }
        return history == Continuity.CONTINUOUS ? RESUME : RESTART;
    }

    /** Returns the revised checkpoint, given an unused generation and the end of the feed. */
    ConnectorCheckpoint applyTo(ConnectorCheckpoint stored, String generation, Outbox.Position end) {
        CopyPlan plan = Objects.requireNonNull(stored.copy()).withoutProgress();
        CopyPlan incomplete = plan.with(CopyPlan.FeedState.INCOMPLETE);
        ConnectorCheckpoint restarted = stored.withPull(PullPosition.NONE);
        ConnectorCheckpoint inherited = restarted.inheritedBy(generation, end.sequence());
        return switch (this) {
            case RESUME, HALT -> stored;
            case RESTART -> restarted.withCopy(plan);
            case LIST_LOST_PUSHES -> restarted.withCopy(plan.withAtLeast(CopyPlan.Undelivered.BY_LEDGER));
            case INHERIT_EVENTS -> inherited.withCopy(incomplete);
            case INHERIT_AND_LIST ->
                inherited.withCopy((plan.feed() == CopyPlan.FeedState.INTACT ? plan : incomplete)
                        .withAtLeast(CopyPlan.Undelivered.BY_LEDGER));
            case DROP_EVENTS -> inherited.withConfirmed(end).withCopy(incomplete.with(CopyPlan.Undelivered.UNKNOWN));
        };
    }
}
