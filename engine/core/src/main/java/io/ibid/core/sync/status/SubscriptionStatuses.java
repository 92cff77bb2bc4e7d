package io.ibid.core.sync.status;

import io.ibid.core.env.PeerKey;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.progress.BackfillCounts.ArrivedShare;
import io.ibid.core.sync.progress.CompletedPosition;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.subscription.Subscriptions.Registered;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The state of all subscriptions at one moment. The loop takes it after each unit, so it shares the lists of queries,
 * and only a reader pays for each subscription. Immutable.
 *
 * @param sources the connected remote peers that get the subscriptions
 * @param partial the queries of a progressive initial sync that is still running
 * @param awaitsDial whether a configured address is pending
 * @param backfills the queries with an unfinished backfill
 */
record SubscriptionStatuses(
        List<Registered> registered,
        SortedMap<PeerKey, CompletedPosition> sources,
        SortedSet<QueryKey> partial,
        boolean awaitsDial,
        SortedMap<QueryKey, ArrivedShare> backfills) {

    /** Loop only. */
    static SubscriptionStatuses of(SortedMap<PeerKey, Session> open, boolean awaitsDial, SyncHost host) {
        List<Registered> registered = host.subscriptions().queriesWithPriorities();
        SortedMap<PeerKey, CompletedPosition> sources = new TreeMap<>();
        if (!registered.isEmpty()) { // a server has no subscriptions, and thousands of sessions
            open.forEach((key, session) -> {
                if (host.access().sendsSubscriptionsTo(Objects.requireNonNull(session.remote()))) {
                    sources.put(key, session.receiver().completed());
                }
            });
        }
        return new SubscriptionStatuses(
                registered,
                sources,
                host.progressiveSync().queries(),
                awaitsDial,
                host.backfillCounts().furthest());
    }

    List<SubscriptionStatus> all() {
        return registered.stream().map(this::statusOf).toList();
    }

    boolean areComplete() {
        return registered.stream().map(this::statusOf).allMatch(SubscriptionStatus::isComplete);
    }

    /** Returns whether there are sources, none is still to come, and each has completed some query. */
    boolean areSourcesCaughtUp() {
        return !sources.isEmpty()
                && !awaitsDial
                && sources.values().stream().noneMatch(each -> each.queries().isEmpty());
    }

    boolean isCompleteAtAllSources(QueryKey query) {
        return !partial.contains(query)
                && sources.values().stream().allMatch(each -> each.queries().contains(query));
    }

    private SubscriptionStatus statusOf(Registered subscription) {
        QueryKey query = QueryKey.of(subscription.query());
        List<SubscriptionStatus.Source> links = new ArrayList<>(sources.size());
        sources.forEach((peer, completed) -> links.add(
                new SubscriptionStatus.Source(peer, completed.queries().contains(query) ? completed.commit() : -1)));
        ArrivedShare arrived = backfills.getOrDefault(query, ArrivedShare.NOTHING);
        return new SubscriptionStatus(
                subscription.query(),
                subscription.priority(),
                links,
                partial.contains(query),
                awaitsDial,
                arrived.documents(),
                arrived.fraction());
    }
}
