package io.ibid.core.sync.subscription;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Timers;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.peer.RemotePeer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The queries that this database asks of remote peers, with a reference count each. Queries with the same canonical
 * form are one. Nothing is stored: applications subscribe again after every start. Loop only.
 */
public final class Subscriptions {
    private static final int QUERIES_PER_DELAY_MS = 32;

    /** @param references how often the query was added with each priority; no count is 0 */
    private record Counted(SubscriptionQuery query, TreeMap<Priority, Integer> references) {}

    /** A query that a user has registered with a priority. */
    public record Registered(SubscriptionQuery query, Priority priority) {}

    /** The distinct queries that select something. Every unit and every status reads them, so they are listed only after a change. */
    private record ListedQueries(
            List<SubscriptionQuery> all,
            List<Registered> withPriorities,
            SortedMap<String, List<SubscriptionQuery>> byCollection) {}

    /** How often each query of a synced collection is admitted and not released; no count is 0. Any thread. */
    private final ConcurrentMap<Registered, Integer> registered = new ConcurrentHashMap<>();

    private final TreeMap<QueryKey, Counted> queries = new TreeMap<>();
    private final AtomicLong admissions = new AtomicLong();
    private final SubscriptionQuota quota = new SubscriptionQuota();
    private final RoutingFields routing;
    private final Runnable onAdmitted;
    private final CoalescingTimer notification;
    private volatile Runnable admissionListener = () -> {};
    private volatile boolean hasEverAdmitted;
    private @Nullable Supplier<SubscriptionQuery> serverQuery;

    /** Null after a change. */
    private @Nullable ListedQueries listed;

    /** The number of references whose priority is not the normal one. */
    private int prioritized;

    /**
     * @param onAdmitted called by the thread that admits a query of a synced collection
     * @param onChange called once for all changes that one task of the loop makes, and with many queries for those of a few milliseconds
     */
    public Subscriptions(RoutingFields routing, Timers timers, Runnable onAdmitted, Runnable onChange) {
        this.routing = routing;
        this.onAdmitted = onAdmitted;
        this.notification = new CoalescingTimer(timers, onChange);
    }

    /**
     * Admits a user's query, which the loop {@link #add adds} later. The store counts as one that syncs from this moment,
     * so that the caller's next EVICT already retains undelivered changes. Any thread.
     *
     * @throws io.ibid.core.error.IbidException {@code query/unsupported} beyond the limits of subscriptions
     */
    public void admit(SubscriptionQuery query, Priority priority) {
        quota.acquire(query);
        if (!query.isSystem()) {
            registered.compute(new Registered(query, priority), (same, count) -> count == null ? 1 : count + 1);
            admissions.incrementAndGet();
            hasEverAdmitted = true;
            onAdmitted.run();
            admissionListener.run();
        }
    }

    /** Frees the capacity that one call of {@link #admit} took. Any thread. */
    public void release(SubscriptionQuery query, Priority priority) {
        registered.computeIfPresent(new Registered(query, priority), (same, count) -> count == 1 ? null : count - 1);
        admissions.incrementAndGet();
        quota.release(query);
        admissionListener.run();
    }

    /** Returns the admitted queries of a collection, even if the loop has not added them yet. Any thread. */
    public List<SubscriptionQuery> admitted(String collection) {
        return quota.queries(collection);
    }

    /** Returns all admitted queries in any order, even if the loop has not added them yet. Any thread. */
    public List<Registered> registered() {
        return new ArrayList<>(registered.keySet());
    }

    /** Returns a number that grows whenever {@link #registered} changes. Any thread. */
    public long admissions() {
        return admissions.get();
    }

    /** Returns whether a query was admitted since the database was opened. Any thread. */
    public boolean hasEverAdmitted() {
        return hasEverAdmitted;
    }

    /** Sets the listener that runs on the thread that has admitted or released a query. */
    public void whenAdmittedChange(Runnable listener) {
        admissionListener = listener;
    }

    /** Subscribes with the normal priority. */
    public void add(SubscriptionQuery query) {
        add(query, Priority.NORMAL);
    }

    /** Subscribes until the query is {@link #remove removed} as often as it was added. */
    public void add(SubscriptionQuery query, Priority priority) {
        QueryKey key = QueryKey.of(query);
        Counted counted = queries.get(key);
        if (counted == null) {
            counted = new Counted(query, new TreeMap<>());
            queries.put(key, counted);
            routing.add(query);
        }
        prioritized += priority == Priority.NORMAL ? 0 : 1;
        if (counted.references().merge(priority, 1, Integer::sum) == 1) {
            onChanged();
        }
    }

    /** Drops one reference of the normal priority. */
    public void remove(SubscriptionQuery query) {
        remove(query, Priority.NORMAL);
    }

    /** Drops one reference. After the last, the received documents stay but are no longer updated. */
    public void remove(SubscriptionQuery query, Priority priority) {
        QueryKey key = QueryKey.of(query);
        Counted counted = queries.get(key);
        if (counted == null || !counted.references().containsKey(priority)) {
            throw new AssertionError("a subscription was removed more often than added: " + key);
        }
        prioritized -= priority == Priority.NORMAL ? 0 : 1;
        if (counted.references().merge(priority, -1, Integer::sum) == 0) {
            counted.references().remove(priority);
            if (counted.references().isEmpty()) {
                queries.remove(key);
            }
            onChanged();
        }
    }

    /** A notification visits all queries, so an app that registers thousands one by one must not cause one for each. */
    private void onChanged() {
        listed = null;
        notification.schedule(queries.size() / QUERIES_PER_DELAY_MS);
    }

    /** Returns whether any subscription has another priority than the normal one. */
    public boolean hasPriorities() {
        return prioritized > 0;
    }

    /** Returns the most urgent priority of the query's references; null for a cancelled or an internal query. */
    public @Nullable Priority priorityOf(QueryKey query) {
        Counted counted = queries.get(query);
        return counted == null ? null : counted.references().firstKey();
    }

    /**
     * Sets or clears the one internal query that is sent to servers only. It is not listed in {@link #queries}. The
     * supplier is first called when a server is connected.
     */
    public void setServerQuery(@Nullable Supplier<SubscriptionQuery> query) {
        if (!Objects.equals(query, serverQuery)) {
            serverQuery = query;
            notification.schedule(0);
        }
    }

    public boolean contains(QueryKey query) {
        return queries.containsKey(query);
    }

    /** Returns the distinct queries in a fixed order, without those on system collections, which select nothing. */
    public List<SubscriptionQuery> queries() {
        return listed().all();
    }

    /** Returns the {@link #queries}, each with its most urgent priority. */
    public List<Registered> queriesWithPriorities() {
        return listed().withPriorities();
    }

    private ListedQueries listed() {
        if (listed == null) {
            List<Registered> distinct = queries.values().stream()
                    .filter(counted -> !counted.query().isSystem())
                    .map(counted ->
                            new Registered(counted.query(), counted.references().firstKey()))
                    .toList();
            List<SubscriptionQuery> all =
                    distinct.stream().map(Registered::query).toList();
            SortedMap<String, List<SubscriptionQuery>> byCollection = new TreeMap<>();
            all.forEach(query -> byCollection
                    .computeIfAbsent(query.collection(), name -> new ArrayList<>())
                    .add(query));
            byCollection.replaceAll((name, ofCollection) -> Collections.unmodifiableList(ofCollection));
            listed = new ListedQueries(all, distinct, byCollection);
        }
        return listed;
    }

    /** Returns the queries to send to this remote peer. */
    public List<SubscriptionQuery> queriesFor(RemotePeer remote) {
        return serverQuery != null && remote.isServer() ? with(queries(), serverQuery.get()) : queries();
    }

    /** Returns {@link #queriesFor} by collection, in a new map. */
    public SortedMap<String, List<SubscriptionQuery>> queriesByCollectionFor(RemotePeer remote) {
        SortedMap<String, List<SubscriptionQuery>> result = new TreeMap<>(listed().byCollection());
        if (serverQuery != null && remote.isServer()) {
            SubscriptionQuery query = serverQuery.get();
            result.put(query.collection(), with(result.getOrDefault(query.collection(), List.of()), query));
        }
        return result;
    }

    private static List<SubscriptionQuery> with(List<SubscriptionQuery> others, SubscriptionQuery last) {
        List<SubscriptionQuery> result = new ArrayList<>(others);
        result.add(last);
        return result;
    }
}
