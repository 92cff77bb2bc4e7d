package io.ibid.core.sync.peer;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.decision.HintFields;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The fields by which this database and the partners that it has met select documents. Tombstones keep their last values, so that a deletion finds
 * its way to who would have wanted the document. Added to on the loop, read by any thread.
 */
public final class RoutingFields implements HintFields {
    private volatile SortedMap<String, SortedSet<String>> byCollection = Collections.emptySortedMap();

    /** Somebody selects by this query. Of too many fields the first ones count: a hint has little room. */
    public void add(SubscriptionQuery query) {
        SortedSet<String> known = of(query.collection());
        SortedSet<String> more = new TreeSet<>(known);
        for (String field : query.fields()) {
            if (!SyncThreshold.ROUTING_FIELDS.isReachedBy(more.size())) {
                more.add(field);
            }
        }
        if (more.size() > known.size()
                && (!known.isEmpty() || !SyncThreshold.ROUTED_COLLECTIONS.isReachedBy(byCollection.size()))) {
            SortedMap<String, SortedSet<String>> changed = new TreeMap<>(byCollection);
            changed.put(query.collection(), Collections.unmodifiableSortedSet(more));
            byCollection = changed;
        }
    }

    @Override
    public SortedSet<String> of(String collection) {
        return byCollection.getOrDefault(collection, Collections.emptySortedSet());
    }
}
