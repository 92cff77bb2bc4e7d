package io.ibid.core.sync.shared;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Value;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** What partners have subscribed to last. Most devices of an application ask for the same, so it is compiled and kept once. Loop only. */
public final class QueryCache {
    private final SequencedMap<QueryKey, SubscriptionQuery> byKey = new LinkedHashMap<>();

    /** Throws an {@link io.ibid.core.error.IbidException} for a text that is no such query. */
    public SubscriptionQuery get(String text, Value.Struct arguments) {
        QueryKey key = new QueryKey(text, arguments);
        SubscriptionQuery known = byKey.get(key);
        if (known == null) {
            known = SubscriptionQuery.ofCanonical(text, arguments);
            if (!SyncThreshold.COMPILED_QUERY_CHARS.isExceededBy(text.length()) && arguments.isEmpty()) {
                byKey.put(key, known);
            }
            if (SyncThreshold.COMPILED_QUERIES.isExceededBy(byKey.size())) {
                byKey.pollFirstEntry();
            }
        }
        return known;
    }
}
