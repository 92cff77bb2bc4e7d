package io.ibid.core.sync.send;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.subscription.QueryCache;
import io.ibid.core.sync.subscription.QueryTable;
import io.ibid.core.sync.subscription.RoutingFields;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.ParseLimitException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** All subscriptions of the remote peer, as its SUBS messages define them. Loop only. */
final class RemoteSubscriptions {
    private static final Logger log = Logs.of(RemoteSubscriptions.class);

    /**
     * The approximate memory of a compiled query for each character of its text. A character in quotes is only stored
     * twice.
     */
    private static final int BYTES_PER_CHAR = 16;

    private static final int BYTES_PER_QUOTED_CHAR = 2;

    /**
     * A query this short without arguments is not charged, because the sessions of a whole fleet share it through the
     * {@link QueryCache}.
     */
    private static final int SHARED_CHARS = 256;

    private final SendContext context;
    private final ParseBudget budget;
    private final RoutingFields routing;
    private final QueryCache queryCache;

    /** By ascending id. */
    private List<RemoteSubscription> all = List.of();

    /** The application's queries among {@link #all}. Kept as a list, because each refresh of the status reads it. */
    private List<SubscriptionQuery> queries = List.of();

    private List<SubscriptionQuery> allQueries = List.of();
    private long revision;

    RemoteSubscriptions(SendContext context, QueryCache queryCache, RoutingFields routing) {
        this.context = context;
        this.budget = ParseBudget.ofShare(
                "the subscriptions",
                context.env().memory().of(MemoryUse.REMOTE_SUBSCRIPTIONS),
                4 * SyncThreshold.ALL_SUBSCRIPTIONS_BYTES.value());
        this.routing = routing;
        this.queryCache = queryCache;
    }

    /** Returns the revision of the last SUBS; 0 before the first. */
    long revision() {
        return revision;
    }

    @Nullable
    RemoteSubscription find(long id) {
        return QueryTable.find(all, RemoteSubscription::id, id);
    }

    List<RemoteSubscription> all() {
        return all;
    }

    List<RemoteSubscription> withoutLane() {
        return all.stream()
                .filter(subscription -> subscription.phase() == RemoteSubscription.Phase.NEW)
                .toList();
    }

    /** Validates and applies a SUBS. */
    void revise(Message.Subs subs, Published snapshot) {
        if (subs.revision() != revision + 1) {
            throw new ProtocolException("SUBS of revision " + subs.revision() + " after " + revision);
        }
        revision = subs.revision();
        SortedMap<Long, RemoteSubscription> byId = new TreeMap<>();
        all.forEach(subscription -> byId.put(subscription.id(), subscription));
        for (long id : subs.removed()) {
            RemoteSubscription removed = byId.remove(id);
            if (removed == null) {
                throw new ProtocolException("SUBS removes the unknown query " + id);
            }
            budget.refund(memoryBytes(removed.query()));
        }
        for (Message.Query added : subs.added()) {
            if (SyncThreshold.SUBSCRIPTIONS.isReachedBy(byId.size())) {
                throw new ProtocolException(
                        FaultCode.LIMIT, "SUBS with more than " + SyncThreshold.SUBSCRIPTIONS.value() + " queries");
            }
            RemoteSubscription created = create(added, snapshot);
            charge(created);
            if (byId.putIfAbsent(added.id(), created) != null) {
                throw new ProtocolException("SUBS adds query " + added.id() + " again");
            }
        }
        all = List.copyOf(byId.values());
        allQueries = all.stream()
                .flatMap(subscription -> Stream.ofNullable(subscription.query()))
                .toList();
        queries = allQueries.stream()
                .filter(query -> !query.collection().equals(DocumentKey.SMALL_PEER_INFO))
                .toList();
    }

    private void charge(RemoteSubscription subscription) {
        try {
            budget.charge(memoryBytes(subscription.query()));
        } catch (ParseLimitException e) {
            throw ProtocolException.of("SUBS", e);
        }
    }

    private static long memoryBytes(@Nullable SubscriptionQuery query) {
        if (query == null) {
            return 0;
        }
        int chars = query.canonicalText().length();
        return query.arguments().isEmpty() && chars <= SHARED_CHARS
                ? 0
                : Sizes.of(query.arguments()) + compiledBytes(query.canonicalText());
    }

    private static long compiledBytes(String text) {
        long bytes = 0;
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            bytes += quote == 0 ? BYTES_PER_CHAR : BYTES_PER_QUOTED_CHAR;
            if (quote == 0) {
                quote = next == '\'' || next == '"' || next == '`' ? next : 0;
            } else if (next == '\\') {
                i++;
            } else if (next == quote) {
                quote = 0;
            }
        }
        return bytes;
    }

    /** The session has ended. Idempotent. */
    void close() {
        budget.close();
    }

    List<SubscriptionQuery> queries() {
        return queries;
    }

    List<SubscriptionQuery> allQueries() {
        return allQueries;
    }

    /** Returns whether the remote peer subscribes to all collections, as a server does. */
    boolean hasWildcard() {
        return all.size() > allQueries.size();
    }

    private RemoteSubscription create(Message.Query added, Published snapshot) {
        if (added.id() == Message.Query.EVERYTHING) {
            // A server that cannot prove its role subscribes to everything too. It is served like a device.
            boolean isUnprovenServer = context.remote().claimsServer()
                    && context.remote().grant().permissions().readsEverything();
            if (!context.remote().isServer() && !isUnprovenServer) {
                throw new ProtocolException("SUBS for all collections from a peer that is not a server");
            }
            return new RemoteSubscription(context.remote(), added.id(), null, 0, snapshot.commitId());
        }
        SubscriptionQuery query;
        try {
            query = queryCache.get(added.text(), added.arguments());
        } catch (IbidException e) {
            throw new ProtocolException("invalid subscription query " + added.id() + " in SUBS: " + e.getMessage());
        }
        routing.add(query);
        if (!query.isSystem() && context.tags().include(query.collection())) {
            log.warn(
                    "Remote peer {} subscribes to collection {}, which it may not read: the subscription matches nothing",
                    context.remote().peerKey(),
                    query.collection());
        }
        Message.Position parked = added.since();
        long since =
                Resumption.mayResumeParked(parked, query.collection(), context.tags(), snapshot) ? parked.commit() : 0;
        return new RemoteSubscription(context.remote(), added.id(), query, since, snapshot.commitId());
    }

    /** Resumes and returns the subscriptions that the token covers. */
    List<RemoteSubscription> resume(Message.Resume token) {
        List<RemoteSubscription> resumed = new ArrayList<>();
        for (long id : token.queries()) {
            RemoteSubscription subscription = find(id);
            if (subscription == null || subscription.isComplete()) {
                throw new ProtocolException("RESUME names query " + id + ", which is unknown or named twice");
            }
            subscription.resumeAt(token.commit());
            resumed.add(subscription);
        }
        return resumed;
    }

    /** Resets all subscriptions, but lets those that the token covers keep its position in the other collections. */
    void resetCollections(List<String> changed, Message.Resume token, long head) {
        KeptPosition position = new KeptPosition(token.commit(), new TreeSet<>(changed));
        all.forEach(subscription -> subscription.reset(head));
        RemoteSubscription.withIds(all, token.queries()).forEach(subscription -> subscription.keep(position));
    }

    void distrustOriginsUpTo(long head, long uncovered) {
        all.forEach(subscription -> subscription.distrustOriginUpTo(head, uncovered));
    }

    /** Returns how many subscriptions are in each phase. */
    @Override
    public String toString() {
        SortedMap<RemoteSubscription.Phase, Integer> counts = new TreeMap<>();
        all.forEach(subscription -> counts.merge(subscription.phase(), 1, Integer::sum));
        return counts.toString();
    }
}
