package io.ibid.core.sync.send;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.reconcile.Fingerprint;
import org.jspecify.annotations.Nullable;

/** One query of a partner, and up to which commit the partner has what it selects. Loop only. */
final class RemoteSubscription {
    final long id;
    /** Null: everything. */
    final @Nullable SubscriptionQuery query;

    long since;
    long originsFrom;
    boolean isComplete;
    /** All that happened since the last CUT is known in both images. */
    boolean isCurrent;
    /** The partner was told that it begins from nothing, and has not said yet what it has. */
    boolean isReconciling;

    boolean wasReconciled;
    /** What the partner has of it, said while another query was looked up. */
    @Nullable
    Fingerprint opened;
    /** When it may be compared again while it is complete. */
    long comparableFromMs = Long.MIN_VALUE;

    /**
     * @param since the commit of ours up to which the partner has what the query selects, 0 for nothing
     * @param originsFrom what the partner itself brought after this commit it has for certain; of what it brought before, it may have
     *     evicted something without telling
     */
    RemoteSubscription(long id, @Nullable SubscriptionQuery query, long since, long originsFrom) {
        this.id = id;
        this.query = query;
        this.since = since;
        this.originsFrom = originsFrom;
    }

    boolean isUnfiltered() {
        return query == null || query.isUnfiltered();
    }

    /** The partner's token is good for it. */
    void resume(long commit) {
        since = commit;
        originsFrom = commit;
        isComplete = true;
    }

    /** The partner has nothing of it that is known here. */
    void restart(long head) {
        since = 0;
        originsFrom = head;
        isComplete = false;
        isCurrent = false;
        wasReconciled = false;
    }

    /** From now on the partner has, or will have with the unit under way, everything up to the commit. */
    void caughtUp(long commit) {
        since = commit;
        isComplete = true;
        isCurrent = true;
    }
}
