package io.ibid.core.sync.receive;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What this database takes from its partners besides the documents that it holds: those that its own subscriptions select, and as a
 * server everything. Nobody can push what was not asked for. Immutable.
 */
final class AcceptancePolicy implements Reception {
    private final Predicate<DocumentKey> mayWrite;
    private final Predicate<DocumentKey> mayRead;
    private final boolean takesEverything;
    private final boolean hasEverything;
    private final boolean resurrects;
    private final TreeSet<String> settled = new TreeSet<>();
    private final TreeMap<String, List<SubscriptionQuery>> queries = new TreeMap<>();

    /**
     * @param mayWrite what the supplier may change
     * @param complete by some supplier
     */
    AcceptancePolicy(
            Predicate<DocumentKey> mayWrite,
            Predicate<DocumentKey> mayRead,
            boolean takesEverything,
            boolean resurrects,
            List<SubscriptionQuery> wanted,
            SortedSet<QueryKey> complete) {
        this.mayWrite = mayWrite;
        this.mayRead = mayRead;
        this.takesEverything = takesEverything;
        this.resurrects = resurrects;
        this.hasEverything = complete.contains(QueryKey.EVERYTHING);
        for (SubscriptionQuery query : wanted) {
            if (query.isUnfiltered() && complete.contains(QueryKey.of(query))) {
                settled.add(query.collection());
            }
            queries.computeIfAbsent(query.collection(), name -> new ArrayList<>())
                    .add(query);
        }
    }

    @Override
    public boolean admits(DocumentKey key) {
        return mayWrite.test(key);
    }

    @Override
    public boolean mayReveal(DocumentKey key) {
        return mayRead.test(key);
    }

    @Override
    public boolean resurrects() {
        return resurrects;
    }

    @Override
    public Interest interest(String collection) {
        if (takesEverything && DocumentKey.isUserCollection(collection)) {
            return Interest.ALL;
        }
        List<SubscriptionQuery> some = queries.getOrDefault(collection, List.of());
        boolean takesAll = some.stream().anyMatch(SubscriptionQuery::isUnfiltered);
        return takesAll ? Interest.ALL : some.isEmpty() ? Interest.NONE : Interest.SOME;
    }

    @Override
    public boolean isSettled(String collection) {
        return settled.contains(collection)
                || (takesEverything && hasEverything && DocumentKey.isUserCollection(collection));
    }

    @Override
    public boolean selects(String collection, Row row) {
        return queries.getOrDefault(collection, List.of()).stream().anyMatch(query -> query.matches(row));
    }

    @Override
    public boolean selectsDeleted(DocumentKey key, Value.Struct last) {
        return queries.getOrDefault(key.collection(), List.of()).stream()
                .anyMatch(query -> query.matchesDeleted(key.id(), last));
    }
}
