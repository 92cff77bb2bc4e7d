package io.ibid.core.sync.send;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.RoutingFields;
import io.ibid.core.sync.shared.QueryCache;
import io.ibid.core.sync.shared.QueryTable;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The queries of a partner by their numbers, whatever lane they travel on. Loop only. */
final class RemoteSubscriptions {
    private final QueryCache known;
    /** In the order of their numbers. */
    private List<RemoteSubscription> all = List.of();

    private long revision;

    RemoteSubscriptions(QueryCache known) {
        this.known = known;
    }

    /** The last SUBS that was taken. */
    long revision() {
        return revision;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** The partner changes what it wants. Gives what is new. */
    List<RemoteSubscription> revise(
            Message.Subs subs, RemotePeer partner, FilterTags tags, RoutingFields routing, Published published) {
        if (subs.revision() != revision + 1) {
            throw new ProtocolException("SUBS of revision " + subs.revision() + " after " + revision);
        }
        revision = subs.revision();
        SortedMap<Long, RemoteSubscription> byId = new TreeMap<>();
        all.forEach(wanted -> byId.put(wanted.id, wanted));
        for (long id : subs.removed()) {
            if (byId.remove(id) == null) {
                throw new ProtocolException("SUBS removes the unknown query " + id);
            }
        }
        List<RemoteSubscription> added = new ArrayList<>();
        for (Message.Query query : subs.added()) {
            if (SyncThreshold.SUBSCRIPTIONS.isReachedBy(byId.size())) {
                throw new ProtocolException(
                        FaultCode.LIMIT, "SUBS with more than " + SyncThreshold.SUBSCRIPTIONS.value() + " queries");
            }
            if (query.id() == Message.Query.EVERYTHING && !partner.isServer()) {
                throw new ProtocolException("SUBS for all collections from a peer that is no server");
            }
            SubscriptionQuery prepared = prepared(query);
            if (prepared != null) {
                routing.add(prepared);
            }
            RemoteSubscription wanted = new RemoteSubscription(
                    query.id(), prepared, since(query, prepared, tags, published), published.commitId());
            if (byId.putIfAbsent(query.id(), wanted) != null) {
                throw new ProtocolException("SUBS adds query " + query.id() + " again");
            }
            added.add(wanted);
        }
        all = List.copyOf(byId.values());
        return added;
    }

    /** The session begins at this commit. Without a token nobody knows whether the partner still has what it brought before. */
    void begin(long head) {
        all.stream().filter(wanted -> !wanted.isComplete).forEach(wanted -> wanted.originsFrom = head);
    }

    /** Where a query that the partner has parked goes on, 0 where it cannot. */
    private static long since(
            Message.Query query, @Nullable SubscriptionQuery prepared, FilterTags tags, Published published) {
        Message.Place place = query.since();
        if (prepared == null || place.commit() == 0) {
            return 0;
        }
        String collection = prepared.collection();
        boolean isGood = isOurs(published, place.commit(), place.chain())
                && published
                        .reapedSince(place.commit(), new TreeSet<>(List.of(collection)))
                        .isEmpty()
                && place.tag() == tags.now(collection);
        return isGood ? place.commit() : 0;
    }

    private @Nullable SubscriptionQuery prepared(Message.Query query) {
        if (query.id() == Message.Query.EVERYTHING) {
            return null;
        }
        try {
            return known.get(query.text(), query.arguments());
        } catch (IbidException e) {
            throw new ProtocolException("SUBS with a query that cannot be: " + e.getMessage());
        }
    }

    /** Whether a commit that a partner remembers is one of this store's history. */
    static boolean isOurs(Published published, long commit, int chain) {
        OptionalInt ours = commit <= published.commitId() ? published.chainTail(commit) : OptionalInt.empty();
        return ours.isPresent() && ours.getAsInt() == chain;
    }

    @Nullable
    RemoteSubscription find(long id) {
        return QueryTable.find(all, wanted -> wanted.id, id);
    }

    /** The first one of which the partner has said what it has, and that is not looked up yet. */
    @Nullable
    RemoteSubscription opened() {
        for (RemoteSubscription wanted : all) {
            if (wanted.opened != null) {
                return wanted;
            }
        }
        return null;
    }

    /** Whether the partner has all that the query selects. */
    boolean isComplete(long id) {
        RemoteSubscription wanted = find(id);
        return wanted != null && wanted.isComplete;
    }

    /** What the partner calls by this number; null: everything. */
    @Nullable
    SubscriptionQuery query(long id) {
        RemoteSubscription wanted = find(id);
        if (wanted == null) {
            throw new AssertionError("no query " + id);
        }
        return wanted.query;
    }
}
