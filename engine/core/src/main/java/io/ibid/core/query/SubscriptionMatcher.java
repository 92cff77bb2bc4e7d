package io.ibid.core.query;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tests whether any of a collection's subscriptions selects a document. Equalities and ranges on one field are looked up
 * together, so a test evaluates only the conditions that may hold. Confined to one thread at a time.
 */
public final class SubscriptionMatcher {
    private final List<SubscriptionQuery> queries;

    /** Filled by the first test of several queries. */
    private final Map<Typing, PredicateIndex<SubscriptionQuery>> byTyping = new LinkedHashMap<>();

    public SubscriptionMatcher(List<SubscriptionQuery> queries) {
        this.queries = queries;
    }

    public List<SubscriptionQuery> queries() {
        return queries;
    }

    /** Returns whether a query matches the stored document, as that query's own typing shows it. */
    public boolean matches(Row row) {
        if (queries.size() == 1) {
            SubscriptionQuery only = queries.getFirst();
            return only.matches(row.withTyping(only.typing()));
        }
        if (byTyping.isEmpty()) {
            byTyping.putAll(indexOf(queries));
        }
        for (Map.Entry<Typing, PredicateIndex<SubscriptionQuery>> index : byTyping.entrySet()) {
            Row typed = row.withTyping(index.getKey());
            List<SubscriptionQuery> candidates = new ArrayList<>();
            index.getValue().find(null, typed, candidates::add);
            if (candidates.stream().anyMatch(query -> query.matches(typed))) {
                return true;
            }
        }
        return false;
    }

    private static Map<Typing, PredicateIndex<SubscriptionQuery>> indexOf(List<SubscriptionQuery> queries) {
        Map<Typing, PredicateIndex<SubscriptionQuery>> indexes = new LinkedHashMap<>();
        for (SubscriptionQuery query : queries) {
            PredicateIndex<SubscriptionQuery> index =
                    indexes.computeIfAbsent(query.typing(), typing -> new PredicateIndex<>());
            index.add(query, index.leastShared(query.criteria()));
        }
        return indexes;
    }
}
