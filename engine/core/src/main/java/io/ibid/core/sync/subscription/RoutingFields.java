package io.ibid.core.sync.subscription;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.decision.HintFields;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The fields that the subscriptions of this database and its remote peers filter on. Tombstones keep the last values of
 * these fields, so that a deletion reaches the peers that subscribed to the document. Updated on the loop, read by any
 * thread.
 */
public final class RoutingFields implements HintFields {
    private volatile SortedMap<String, SortedSet<String>> byCollection = Collections.emptySortedMap();

    /** Adds the query's fields. Beyond the limits the first ones win, because a tombstone's hint is small. */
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
