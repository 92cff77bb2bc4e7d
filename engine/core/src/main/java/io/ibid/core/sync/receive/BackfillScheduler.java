package io.ibid.core.sync.receive;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the backfill of a query that was never complete, while a more urgent query is incomplete in this session.
 * The sender knows no priorities, so the receiver uses the means that the protocol has:
 *
 * <ul>
 *   <li>Each priority gets its own SUBS, and so its own lane ({@link #admit}).
 *   <li>A lane that is held back gets no RECON OPEN and no credit. The sender still knows its queries, and so reports
 *       them as undelivered and remembers the content that our STAGED has named.
 *   <li>A lane that has only just begun has much credit left, and the sender would let it share the link. Its queries
 *       are cancelled and added again ({@link #takeRestarts}). A lane with more progress keeps its changes, and the
 *       sender prefers the new lane anyway, because that lane has sent less.
 * </ul>
 *
 * A priority whose backfill has stalled holds back nothing until its changes flow again. Loop only.
 */
final class BackfillScheduler {
    private final ReceiveContext context;
    private final LocalSubscriptions queries;
    private final ResumeTokenTracker tokens;
    private final ReceiveLanes lanes;

    /** The incomplete queries; empty if all of them have the normal priority. */
    private final SortedMap<QueryKey, Priority> incomplete = new TreeMap<>();

    /** For each incomplete priority that is not held back, the monotonic time of its last progress. */
    private final SortedMap<Priority, Long> progressMs = new TreeMap<>();

    /** A query restarts at most once in a session, so that a series of urgent queries cannot starve it. */
    private final Set<QueryKey> restarted = new TreeSet<>();

    /** The most urgent priority that is incomplete and has not stalled. It holds back the less urgent ones. */
    private @Nullable Priority leader;

    BackfillScheduler(
            ReceiveContext context, LocalSubscriptions queries, ResumeTokenTracker tokens, ReceiveLanes lanes) {
        this.context = context;
        this.queries = queries;
        this.tokens = tokens;
        this.lanes = lanes;
    }

    /** Returns whether priorities had any effect at the last {@link #update}. */
    boolean isActive() {
        return !incomplete.isEmpty();
    }

    /** Recomputes which lanes are held back. The caller must then resume the released lanes. */
    void update() {
        findIncomplete();
        findLeader();
        restarted.removeIf(
                key -> tokens.isComplete(key) || !context.host().subscriptions().contains(key));
        lanes.backfills().forEach(this::assign);
    }

    /** Applies the last decision to a backfill that the sender has opened. */
    void onOpened(ReceiveLane lane) {
        assign(lane);
        onProgress(lane);
    }

    private void assign(ReceiveLane lane) {
        Set<QueryKey> keys = isActive() ? queries.keysOf(lane.queries()) : Collections.emptySet();
        Priority priority = mostUrgent(keys);
        lane.priority().assign(priority, isBehindLeader(priority) && areNew(keys));
    }

    private void findIncomplete() {
        incomplete.clear();
        // A server receives everything from its devices in one backfill.
        if (!context.host().subscriptions().hasPriorities() || context.access().serves(context.remote())) {
            return;
        }
        for (QueryKey key : tokens.incomplete(queries.keys(context.wanted()))) {
            Priority priority = context.host().subscriptions().priorityOf(key);
            if (priority != null) {
                incomplete.put(key, priority);
            }
        }
        if (incomplete.values().stream().allMatch(priority -> priority == Priority.NORMAL)) {
            incomplete.clear();
        }
    }

    private void findLeader() {
        leader = null;
        long nowMs = context.monotonicMs();
        for (Priority priority : Priority.values()) {
            if (leader != null || !incomplete.containsValue(priority)) {
                progressMs.remove(priority);
            } else if (!SyncThreshold.PRIORITY_STALL_MS.isReachedBy(
                    nowMs - progressMs.computeIfAbsent(priority, first -> nowMs))) {
                leader = priority;
            }
        }
    }

    /** Called when the sender has sent changes on the lane, or has continued its reconciliation. */
    void onProgress(ReceiveLane lane) {
        Priority priority = lane.priority().priority();
        if (priority != null && progressMs.containsKey(priority)) {
            progressMs.put(priority, context.monotonicMs());
        }
    }

    private @Nullable Priority mostUrgent(Set<QueryKey> keys) {
        Priority first = null;
        for (QueryKey key : keys) {
            Priority priority = incomplete.get(key);
            if (priority != null && (first == null || priority.isMoreUrgentThan(first))) {
                first = priority;
            }
        }
        return first;
    }

    private boolean isBehindLeader(@Nullable Priority priority) {
        return leader != null && priority != null && leader.isMoreUrgentThan(priority);
    }

    /** Returns whether none of the queries has ever been complete. Only such queries may be overtaken. */
    private boolean areNew(Set<QueryKey> keys) {
        return keys.stream()
                .noneMatch(key -> tokens.isComplete(key) || context.registry().wasComplete(key));
    }

    private boolean isHeldBack(QueryKey key) {
        return isBehindLeader(incomplete.get(key)) && areNew(Collections.singleton(key));
    }

    private boolean hasFreeLane() {
        return lanes.backfills().size() < Limits.LANES - 1;
    }

    /**
     * Returns those of the wanted queries that SUBS may name now. A query that is held back follows once all more urgent
     * ones have their lanes, and a further lane is free.
     *
     * @param interrupted the backfills that RESUME is about to offer. Only RESUME can continue a backfill, so a
     *     backfill that has staged too much to start over is admitted at once
     */
    List<SubscriptionQuery> admit(List<SubscriptionQuery> wanted, List<InterruptedLane> interrupted) {
        if (leader == null) {
            return wanted;
        }
        SortedSet<QueryKey> admitted = queries.keys(queries.alreadySent(wanted));
        for (InterruptedLane lane : interrupted) {
            long stagedBytes =
                    lane.segments().stream().mapToLong(Segment::bytes).sum();
            if (SyncThreshold.PRIORITY_RESTART_BYTES.isExceededBy(stagedBytes)
                    || !lane.queries().stream().allMatch(this::isHeldBack)) {
                admitted.addAll(lane.queries());
            }
        }
        ResumeToken token = tokens.current();
        ResumeToken.Partial partial = token == null ? null : token.partial();
        if (partial != null && partial.checkpoint() != null) {
            admitted.addAll(partial.queries());
        }
        SortedSet<QueryKey> withoutLane = new TreeSet<>(incomplete.keySet());
        withoutLane.removeAll(queries.keysOf(lanes.backfillQueries()));
        Priority next = hasFreeLane() ? mostUrgent(withoutLane) : null;
        return wanted.stream()
                .filter(query -> {
                    QueryKey key = QueryKey.of(query);
                    return admitted.contains(key) || !isHeldBack(key) || incomplete.get(key) == next;
                })
                .toList();
    }

    /** Returns the queries of the lanes that should start over behind the leader. */
    Set<QueryKey> takeRestarts() {
        Set<QueryKey> restarts = new TreeSet<>();
        for (ReceiveLane lane : leader == null ? List.<ReceiveLane>of() : lanes.backfills()) {
            Set<QueryKey> keys = queries.keysOf(lane.queries());
            boolean sharesLink = !lane.priority().isWaiting() && keys.stream().anyMatch(this::isHeldBack);
            // Without a free lane, the sender adds new queries to its newest one.
            boolean occupiesLane = lane.priority().isWaiting() && !hasFreeLane() && isLeaderUnsent();
            if ((sharesLink || occupiesLane) && mayRestart(lane, keys)) {
                restarts.addAll(keys);
            }
        }
        restarted.addAll(restarts);
        return restarts;
    }

    private boolean isLeaderUnsent() {
        SortedSet<QueryKey> unsent = new TreeSet<>(incomplete.keySet());
        unsent.removeAll(queries.keys(queries.alreadySent(context.wanted())));
        return mostUrgent(unsent) == leader;
    }

    private boolean mayRestart(ReceiveLane lane, Set<QueryKey> keys) {
        for (QueryKey key : keys) {
            if (restarted.contains(key) || context.registry().progressiveSync().includes(key)) {
                return false;
            }
        }
        // A parked query needs no RECON OPEN, and so would run again at once.
        return areNew(keys)
                && lane.queries().stream().noneMatch(id -> queries.isWanted(id) && queries.wasParked(id))
                && !SyncThreshold.PRIORITY_RESTART_BYTES.isExceededBy(
                        lane.staging().bytes());
    }
}
