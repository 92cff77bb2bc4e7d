package io.ibid.core.sync.peer;

import io.ibid.core.env.Timers;
import io.ibid.core.query.SubscriptionQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What this database wants to have from its partners: a set of queries, each counted by how many have asked for it. Equal queries,
 * however written, are one. Not persistent: who wants documents says so after every start. Loop only.
 */
public final class Subscriptions {
    private final TreeMap<QueryKey, Counted> queries = new TreeMap<>();
    private final SubscriptionQuota quota = new SubscriptionQuota();
    private final RoutingFields routing;
    private final Timers timers;
    private final Runnable onChange;
    private @Nullable SubscriptionQuery ofServers;
    private boolean isChangeTold = true;

    private static final class Counted {
        final SubscriptionQuery query;
        int holders;

        Counted(SubscriptionQuery query) {
            this.query = query;
        }
    }

    /** @param onChange told of several changes of one moment together */
    public Subscriptions(RoutingFields routing, Timers timers, Runnable onChange) {
        this.routing = routing;
        this.timers = timers;
        this.onChange = onChange;
    }

    /** Any thread. A query from a user is admitted here before it is {@link #add added}. */
    public SubscriptionQuota quota() {
        return quota;
    }

    /** Wants the query; to be {@link #remove removed} as often as added. */
    public void add(SubscriptionQuery query) {
        Counted counted = queries.computeIfAbsent(QueryKey.of(query), key -> new Counted(query));
        counted.holders++;
        if (counted.holders == 1) {
            routing.add(query);
            changed();
        }
    }

    /** Wants it once less. What was received stays; it is no longer kept up to date when nobody wants it. */
    public void remove(SubscriptionQuery query) {
        QueryKey key = QueryKey.of(query);
        Counted counted = queries.get(key);
        if (counted == null) {
            throw new AssertionError("a subscription was removed more often than added: " + key);
        }
        counted.holders--;
        if (counted.holders == 0) {
            queries.remove(key);
            changed();
        }
    }

    /** Wants this of servers besides, and no longer what was said here before. Others do not hear of it, and no list shows it. */
    public void wantOfServers(@Nullable SubscriptionQuery query) {
        if (!Objects.equals(query, ofServers)) {
            ofServers = query;
            changed();
        }
    }

    private void changed() {
        if (isChangeTold) {
            isChangeTold = false;
            timers.after(0, () -> {
                isChangeTold = true;
                onChange.run();
            });
        }
    }

    /** The queries, each once, in a fixed order; those on system collections, which select nothing, are left out. */
    public List<SubscriptionQuery> wanted() {
        List<SubscriptionQuery> wanted = new ArrayList<>();
        for (Counted counted : queries.values()) {
            if (!counted.query.isSystem()) {
                wanted.add(counted.query);
            }
        }
        return wanted;
    }

    /** What is wanted of this partner. */
    public List<SubscriptionQuery> wantedOf(RemotePeer partner) {
        List<SubscriptionQuery> wanted = wanted();
        if (ofServers != null && partner.isServer()) {
            wanted.add(ofServers);
        }
        return wanted;
    }
}
