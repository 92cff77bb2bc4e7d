package io.ibid.core.sync.send;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.subscription.Selection;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.DocumentId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One subscription of the remote peer, and how far its backfill has come. Every subscription ends up LIVE, by one of
 * these paths:
 *
 * <pre>
 * covered by the resume token:     NEW, RESUMED, LIVE
 * parked, or backfill interrupted: NEW, BACKFILLING, LIVE
 * unchanged by new rights:         NEW, BACKFILLING, LIVE
 * no known position:               NEW, RECONCILING, RECONCILED or BACKFILLING, LIVE
 * our store is empty:              NEW, UNRECONCILED, LIVE
 * </pre>
 *
 * <p>A LIVE or RESUMED subscription keeps its phase while a reopened collection is sent again, which
 * {@link LaneSubscriptions} tracks, and during anti-entropy. Loop only, except {@link #query} and {@link #selects}.
 */
final class RemoteSubscription {
    enum Phase implements CheckedPhase<Phase> {
        /** The subscription is on no lane yet. */
        NEW,
        /**
         * The subscription's lane opened while our store was empty. The subscription is reconciled only if the lane is
         * opened again before its CUT.
         */
        UNRECONCILED,
        /** The subscription waits for {@link SendReconciliation}. Its lane does not scan, and gets no CUT. */
        RECONCILING,
        /**
         * The lane sends the differences that the reconciliation found, and the changes since. All later departures
         * were tracked.
         */
        RECONCILED,
        /** The lane sends all changes after {@link #since}. Documents may have left the subscription untracked. */
        BACKFILLING,
        /** Complete up to the resume token. Documents may have left it between the sessions. */
        RESUMED,
        /** Complete up to the last CUT. All later departures were tracked. */
        LIVE;

        @Override
        public boolean canBecome(Phase next) {
            return switch (this) {
                case NEW -> next == UNRECONCILED || next == RECONCILING || next == BACKFILLING || next == RESUMED;
                case UNRECONCILED -> next == RECONCILING || next == LIVE;
                case RECONCILING -> next == RECONCILED || next == BACKFILLING;
                case RECONCILED, BACKFILLING, RESUMED -> next == LIVE;
                case LIVE -> false;
            };
        }

        @Override
        public boolean isOnHotPath() {
            return true;
        }
    }

    private final RemotePeer remote;
    private final long id;
    private final @Nullable SubscriptionQuery query;
    private Phase phase = Phase.NEW;

    /**
     * Our commit up to which the remote peer has the query's documents, counting the unit in flight; 0 if it has none.
     */
    private long since;

    /**
     * The remote peer still has the versions that it sent us after this commit. It may have evicted earlier ones
     * without a report.
     */
    private long originTrustedAfter;

    /**
     * Set from a change of rights until the next CUT, if the position covers a collection of this subscription. For the
     * wildcard, the phase and {@link #since} then describe only the changed collections.
     */
    private @Nullable KeptPosition kept;

    private long nextAntiEntropyMs = Long.MIN_VALUE;

    /** @param query null for all user collections */
    RemoteSubscription(RemotePeer remote, long id, @Nullable SubscriptionQuery query, long since, long head) {
        this.remote = remote;
        this.id = id;
        this.query = query;
        this.since = since;
        this.originTrustedAfter = head;
    }

    private void transitionTo(Phase next) {
        phase = phase.transitionTo(next, this);
    }

    private void assertPhase(Phase expected, String action) {
        if (phase != expected) {
            throw new AssertionError(this + " cannot " + action);
        }
    }

    // ---- transitions

    /** Accepts the commit of the resume token. */
    void resumeAt(long commit) {
        transitionTo(Phase.RESUMED);
        since = commit;
        originTrustedAfter = commit;
    }

    /** Discards the parked position, because the resume token was rejected. */
    void reset(long head) {
        assertPhase(Phase.NEW, "be reset");
        since = 0;
        originTrustedAfter = head;
    }

    /** Follows {@link #reset} if the token covered this subscription, and only filter tags have changed. */
    void keep(KeptPosition position) {
        assertPhase(Phase.NEW, "keep the position of a token");
        if (query == null) {
            kept = position;
        } else if (position.covers(query.collection())) {
            kept = position;
            since = position.commit();
        }
    }

    /**
     * Starts the backfill when the lane opens, unless it has started before. Returns whether it starts with a
     * reconciliation.
     */
    boolean startBackfill(long head) {
        if (phase != Phase.NEW && phase != Phase.UNRECONCILED) {
            return false;
        }
        if (since > 0) {
            transitionTo(Phase.BACKFILLING);
        } else if (head > 0) {
            transitionTo(Phase.RECONCILING);
        } else if (phase == Phase.NEW) {
            transitionTo(Phase.UNRECONCILED);
        }
        return isReconciling();
    }

    /** Continues an interrupted backfill, which needs no reconciliation. */
    void resumeBackfill() {
        assertPhase(Phase.NEW, "resume a backfill");
        transitionTo(Phase.BACKFILLING);
    }

    /**
     * @param commit the remote peer has, or is queued to get, every document that the query selected at this commit; 0
     *     if it has none
     */
    void finishReconciliation(long commit) {
        assertPhase(Phase.RECONCILING, "finish a reconciliation");
        transitionTo(commit > 0 ? Phase.RECONCILED : Phase.BACKFILLING);
        since = commit;
    }

    void onCut(long commit) {
        if (commit < since) {
            throw new AssertionError(this + " cannot go back to commit " + commit);
        }
        if (phase != Phase.LIVE) {
            transitionTo(Phase.LIVE);
        }
        kept = null;
        since = commit;
    }

    /**
     * Stops assuming that the remote peer still has the versions that it sent us before this session, unless both
     * directions have a resume token. The peer's token shows that it has reported its evictions, and our token would
     * reveal that the peer was rolled back.
     *
     * @param uncovered our last commit whose changes our token may not cover; 0 for none
     */
    void distrustOriginUpTo(long head, long uncovered) {
        originTrustedAfter = Math.max(isComplete() ? originTrustedAfter : head, uncovered);
    }

    /**
     * Returns whether the pause after the last anti-entropy request is over, and starts the next pause in either case.
     */
    boolean admitAntiEntropy(long nowMs) {
        boolean isAdmitted = SyncThreshold.ANTI_ENTROPY_PAUSE_MS.observe(nowMs >= nextAntiEntropyMs);
        nextAntiEntropyMs = nowMs + SyncThreshold.ANTI_ENTROPY_PAUSE_MS.value();
        return isAdmitted;
    }

    // ---- state

    /** Returns the subscriptions that have one of the ids. Both lists may have thousands of elements. */
    static List<RemoteSubscription> withIds(List<RemoteSubscription> subscriptions, List<Long> ids) {
        Set<Long> wanted = new TreeSet<>(ids);
        return subscriptions.stream()
                .filter(subscription -> wanted.contains(subscription.id))
                .toList();
    }

    long id() {
        return id;
    }

    /** Returns null for all user collections. */
    @Nullable
    SubscriptionQuery query() {
        return query;
    }

    Phase phase() {
        return phase;
    }

    boolean isReconciling() {
        return phase == Phase.RECONCILING;
    }

    boolean isComplete() {
        return phase == Phase.RESUMED || phase == Phase.LIVE;
    }

    @Nullable
    KeptPosition kept() {
        return kept;
    }

    boolean keepsPositionOf(String collection) {
        return kept != null && kept.covers(collection);
    }

    /** Returns whether its backfill brings every selected document that the remote peer lacks, however old. */
    boolean isInFullBackfill(String collection) {
        return !keepsPositionOf(collection) && (phase == Phase.RECONCILED || (since == 0 && !isComplete()));
    }

    /**
     * Returns the commit after which the scan must look for changes; {@link Long#MAX_VALUE} while it must ignore the
     * subscription.
     */
    long since() {
        return kept == null ? sinceUnlessReconciling() : Math.min(kept.commit(), sinceUnlessReconciling());
    }

    /** Like {@link #since()}, for one of the subscription's collections. */
    long since(String collection) {
        return kept != null && kept.covers(collection) ? kept.commit() : sinceUnlessReconciling();
    }

    private long sinceUnlessReconciling() {
        return isReconciling() ? Long.MAX_VALUE : since;
    }

    /**
     * Returns the commit after which a changed document may have left the subscription untracked;
     * {@link Long#MAX_VALUE} if none can have.
     */
    long departuresUnknownAfter() {
        return phase == Phase.RECONCILED || phase == Phase.LIVE ? Long.MAX_VALUE : since();
    }

    long originTrustedAfter() {
        return originTrustedAfter;
    }

    boolean isUnfiltered() {
        return query == null || query.isUnfiltered();
    }

    /** Returns false if the query can select no version of the document with this id. */
    boolean maySelect(DocumentId id) {
        return query == null || IdLookup.filterOf(List.of(query)).test(id);
    }

    /** Returns whether the query selects this document of its collection. */
    boolean selects(Record record) {
        return query == null || Selection.selects(query, record);
    }

    @Override
    public String toString() {
        return "subscription " + id + " of " + remote.peerKey() + " " + phase + " since=" + since;
    }
}
