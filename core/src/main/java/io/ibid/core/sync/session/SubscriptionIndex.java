package io.ibid.core.sync.session;

import io.ibid.core.query.Criterion;
import io.ibid.core.query.PredicateIndex;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.subscription.Selection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Finds the remote subscriptions that may select a document, at a cost that follows the hits and not the sessions. Loop only. */
final class SubscriptionIndex {
    /** Not a record, because comparing by value would scan long lists of criteria. */
    private static final class Entry {
        private final Session session;
        private final SubscriptionQuery query;
        private final @Nullable List<Criterion> criteria;

        Entry(Session session, SubscriptionQuery query, @Nullable List<Criterion> criteria) {
            this.session = session;
            this.query = query;
            this.criteria = criteria;
        }
    }

    private record Registration(List<SubscriptionQuery> queries, List<Entry> entries, List<Subscribers> collections) {}

    /** The subscriptions to one collection. */
    private static final class Subscribers {
        private final Map<Typing, PredicateIndex<Entry>> byTyping = new LinkedHashMap<>();
        private long changes;
    }

    private final Map<String, Subscribers> byCollection = new TreeMap<>();
    private final Map<Session, Registration> bySession = new LinkedHashMap<>();

    /** Replaces the session's subscriptions, unless they are the same. */
    void put(Session session, List<SubscriptionQuery> queries) {
        Registration known = bySession.get(session);
        if (known == null || !known.queries.equals(queries)) {
            remove(session);
            List<Entry> entries = queries.stream()
                    .filter(query -> !query.isSystem())
                    .map(query -> add(session, query))
                    .toList();
            List<Subscribers> collections = entries.stream()
                    .map(entry -> subscribersOf(entry.query.collection()))
                    .distinct()
                    .toList();
            bySession.put(session, new Registration(queries, entries, collections));
        }
    }

    private Entry add(Session session, SubscriptionQuery query) {
        PredicateIndex<Entry> index = byCollection
                .computeIfAbsent(query.collection(), name -> new Subscribers())
                .byTyping
                .computeIfAbsent(query.typing(), typing -> new PredicateIndex<>());
        Entry entry = new Entry(session, query, index.leastShared(query.criteria()));
        index.add(entry, entry.criteria);
        return entry;
    }

    void remove(Session session) {
        Registration known = bySession.remove(session);
        if (known != null) {
            known.entries.forEach(this::remove);
        }
    }

    private void remove(Entry entry) {
        Subscribers subscribers = subscribersOf(entry.query.collection());
        subscribers.byTyping.computeIfPresent(entry.query.typing(), (typing, index) -> {
            index.remove(entry, entry.criteria);
            return index.isEmpty() ? null : index;
        });
        if (subscribers.byTyping.isEmpty()) {
            byCollection.remove(entry.query.collection());
        }
    }

    private Subscribers subscribersOf(String collection) {
        return Objects.requireNonNull(byCollection.get(collection));
    }

    boolean covers(String collection) {
        return byCollection.containsKey(collection);
    }

    /**
     * Passes on every subscription that selects one of the two versions of a document, and possibly others. The collection must be
     * {@linkplain #covers covered}.
     *
     * @return how many were passed on
     */
    int find(
            String collection,
            @Nullable Record before,
            @Nullable Record after,
            BiConsumer<Session, SubscriptionQuery> found) {
        int count = 0;
        for (Map.Entry<Typing, PredicateIndex<Entry>> group :
                subscribersOf(collection).byTyping.entrySet()) {
            Typing typing = group.getKey();
            count += group.getValue()
                    .find(row(before, typing), row(after, typing), entry -> found.accept(entry.session, entry.query));
        }
        return count;
    }

    private static @Nullable Row row(@Nullable Record record, Typing typing) {
        return record == null ? null : Selection.row(record, typing);
    }

    /** Adds to {@link #changesFor}. The collection must be {@linkplain #covers covered}. */
    void countChanges(String collection, int documents) {
        subscribersOf(collection).changes += documents;
    }

    /** A running total of the changed documents in the session's collections. Only differences mean something. */
    long changesFor(Session session) {
        long changes = 0;
        for (Subscribers subscribers : Objects.requireNonNull(bySession.get(session)).collections) {
            changes += subscribers.changes;
        }
        return changes;
    }
}
