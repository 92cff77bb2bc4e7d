package io.ibid.core.sync.receive;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.progress.CompleteQueries;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.subscription.QueryTable;
import io.ibid.core.sync.wire.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The ids that our queries have in one session, and the revisions of SUBS that held each query. Loop only. */
final class LocalSubscriptions {
    private final SyncConfig config;
    private final boolean wantsEverything;

    /** Ordered by id. Holds the wanted queries, and the cancelled ones that a coming CUT may still cover. */
    private List<Subscription> subscriptions = List.of();

    /** The wanted queries of the current revision, which most units complete; null until they are needed. */
    private @Nullable CompleteQueries allWanted;

    private long revision;
    private long lastId;

    /**
     * @param query null for a server's query for all collections
     * @param wasParked whether SUBS named a position at which the query was complete before
     */
    private record Subscription(
            long id, QueryKey key, @Nullable SubscriptionQuery query, boolean wasParked, long addedIn, long removedIn) {
        static final long NEVER = Long.MAX_VALUE;

        boolean isWanted() {
            return removedIn == NEVER;
        }

        Subscription remove(long revision) {
            return new Subscription(id, key, query, wasParked, addedIn, revision);
        }
    }

    /**
     * @param wantsEverything whether this peer is the remote peer's server, and so subscribes to all user collections
     */
    LocalSubscriptions(SyncConfig config, boolean wantsEverything) {
        this.config = config;
        this.wantsEverything = wantsEverything;
    }

    /** Returns the revision of the last SUBS. */
    long revision() {
        return revision;
    }

    /** Returns the keys of these queries, and on a server the key for all collections. */
    SortedSet<QueryKey> keys(List<SubscriptionQuery> queries) {
        SortedSet<QueryKey> keys = new TreeSet<>();
        queries.forEach(query -> keys.add(QueryKey.of(query)));
        if (wantsEverything) {
            keys.add(QueryKey.EVERYTHING);
        }
        return keys;
    }

    /**
     * Returns the messages that bring the sender from the previous set of queries to this one, with the token's
     * position for each new query. Each message is one revision and fits into a frame. There is none when nothing has
     * changed, except at the start of a session.
     */
    List<Message.Subs> update(List<SubscriptionQuery> wanted, @Nullable ResumeToken token) {
        SortedMap<QueryKey, @Nullable SubscriptionQuery> missing = new TreeMap<>();
        wanted.forEach(query -> missing.put(QueryKey.of(query), query));
        if (wantsEverything) {
            missing.put(QueryKey.EVERYTHING, null);
        }

        List<Long> removed = new ArrayList<>();
        List<Subscription> next = new ArrayList<>();
        for (Subscription subscription : subscriptions) {
            if (subscription.isWanted() && !missing.keySet().remove(subscription.key)) {
                removed.add(subscription.id);
                next.add(subscription.remove(revision + 1));
            } else {
                next.add(subscription);
            }
        }
        List<Message.Subs> messages = new ArrayList<>();
        while (revision == 0 || !missing.isEmpty() || !removed.isEmpty()) {
            revision++;
            allWanted = null;
            messages.add(new Message.Subs(revision, addFitting(missing, token, next), removed));
            removed = List.of();
        }
        for (int i = 1; i < next.size(); i++) {
            if (next.get(i - 1).id >= next.get(i).id) {
                throw new AssertionError(
                        "query " + next.get(i).id + " is repeated or out of order in revision " + revision);
            }
        }
        subscriptions = List.copyOf(next);
        return messages;
    }

    /** Moves as many of the missing queries into the current revision as one message holds. */
    private List<Message.Query> addFitting(
            SortedMap<QueryKey, @Nullable SubscriptionQuery> missing,
            @Nullable ResumeToken token,
            List<Subscription> into) {
        List<Message.Query> added = new ArrayList<>();
        ListBudget budget = new ListBudget(config);
        while (!missing.isEmpty()) {
            QueryKey key = missing.firstKey();
            SubscriptionQuery query = missing.get(key);
            if (!budget.tryAdd(query == null ? 0 : query.sizeBytes())) {
                break;
            }
            missing.remove(key);
            long id = key.isEverything() ? Message.Query.EVERYTHING : ++lastId;
            ResumeToken.ParkedPosition parked =
                    token == null ? null : token.parked().get(key);
            into.add(
                    key.isEverything() ? 0 : into.size(),
                    new Subscription(id, key, query, parked != null, revision, Subscription.NEVER));
            added.add(new Message.Query(
                    id,
                    query == null ? key.text() : query.canonicalText(),
                    query == null ? key.arguments() : query.arguments(),
                    parked == null
                            ? Message.Position.NONE
                            : new Message.Position(parked.commit(), parked.chain(), parked.tag())));
        }
        return added;
    }

    /** Returns those of the queries that are in the current revision. */
    List<SubscriptionQuery> alreadySent(List<SubscriptionQuery> queries) {
        SortedSet<QueryKey> sent = wantedAt(revision, Collections.emptySortedSet());
        return queries.stream()
                .filter(query -> sent.contains(QueryKey.of(query)))
                .toList();
    }

    /**
     * Returns the queries that a revision held and that are still wanted. Changes for cancelled queries are not
     * accepted, so no CUT advances those.
     */
    SortedSet<QueryKey> wantedAt(long someRevision, SortedSet<Long> exceptIds) {
        if (someRevision == revision && exceptIds.isEmpty()) {
            if (allWanted == null) {
                allWanted = CompleteQueries.of(collectWantedAt(revision, exceptIds));
            }
            return allWanted;
        }
        return collectWantedAt(someRevision, exceptIds);
    }

    private SortedSet<QueryKey> collectWantedAt(long someRevision, SortedSet<Long> exceptIds) {
        SortedSet<QueryKey> keys = new TreeSet<>();
        for (Subscription subscription : subscriptions) {
            if (subscription.addedIn <= someRevision
                    && subscription.isWanted()
                    && !exceptIds.contains(subscription.id)) {
                keys.add(subscription.key);
            }
        }
        return keys;
    }

    /** Returns the ids of those of the queries that are wanted. */
    List<Long> idsOf(SortedSet<QueryKey> keys) {
        return subscriptions.stream()
                .filter(subscription -> subscription.isWanted() && keys.contains(subscription.key))
                .map(Subscription::id)
                .toList();
    }

    /** Returns the keys of those of the queries that are wanted. */
    SortedSet<QueryKey> keysOf(Collection<Long> ids) {
        SortedSet<QueryKey> keys = new TreeSet<>();
        ids.stream().filter(this::isWanted).forEach(id -> keys.add(get(id).key));
        return keys;
    }

    boolean isWanted(long id) {
        Subscription subscription = QueryTable.find(subscriptions, Subscription::id, id);
        return subscription != null && subscription.isWanted();
    }

    /** Returns whether changes for a cancelled query may have arrived since the last applied unit. */
    boolean hasCancelled() {
        return !subscriptions.stream().allMatch(Subscription::isWanted);
    }

    /** Returns whether any SUBS of this session has used the id. */
    boolean wasSent(long id) {
        return id == Message.Query.EVERYTHING ? wantsEverything : id <= lastId;
    }

    /** Returns whether the wanted query was complete once, then cancelled, and is now wanted again. */
    boolean wasParked(long id) {
        return get(id).wasParked;
    }

    /** Returns the wanted query with this id; null for a server's query for all collections. */
    @Nullable
    SubscriptionQuery query(long id) {
        return get(id).query;
    }

    private Subscription get(long id) {
        return Objects.requireNonNull(QueryTable.find(subscriptions, Subscription::id, id), "unknown query id");
    }

    /** Returns our queries on the collection, including cancelled ones that a coming CUT may still cover. */
    List<SubscriptionQuery> on(String collection) {
        List<SubscriptionQuery> queries = new ArrayList<>();
        for (Subscription subscription : subscriptions) {
            if (subscription.query != null && subscription.query.collection().equals(collection)) {
                queries.add(subscription.query);
            }
        }
        return queries;
    }

    /** Returns those of the queries {@link #on} the collection that have these ids. */
    List<SubscriptionQuery> on(String collection, List<Long> ids) {
        List<SubscriptionQuery> queries = new ArrayList<>();
        for (long id : ids) {
            Subscription subscription = QueryTable.find(subscriptions, Subscription::id, id);
            if (subscription != null
                    && subscription.query != null
                    && subscription.query.collection().equals(collection)) {
                queries.add(subscription.query);
            }
        }
        return queries;
    }

    /** Drops the queries that only earlier revisions held, since the sender will not name those revisions again. */
    void dropRevisionsBefore(long someRevision) {
        if (hasCancelled()) {
            subscriptions = subscriptions.stream()
                    .filter(subscription -> subscription.removedIn > someRevision)
                    .toList();
        }
    }
}
