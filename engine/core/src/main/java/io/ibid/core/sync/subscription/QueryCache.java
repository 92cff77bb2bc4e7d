package io.ibid.core.sync.subscription;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Value;
import java.util.LinkedHashMap;

/**
 * Caches the compiled queries of remote subscriptions, since most devices of an application subscribe to the same ones.
 * Loop only.
 */
public final class QueryCache {
    private final LinkedHashMap<QueryKey, SubscriptionQuery> byKey = new LinkedHashMap<>();

    /** Throws an {@link io.ibid.core.error.IbidException} if the text is not a valid subscription query. */
    public SubscriptionQuery get(String text, Value.Struct arguments) {
        QueryKey key = new QueryKey(text, arguments);
        SubscriptionQuery query = byKey.get(key);
        if (query == null) {
            query = SubscriptionQuery.ofCanonical(text, arguments);
            if (!SyncThreshold.COMPILED_QUERY_CHARS.isExceededBy(text.length()) && arguments.isEmpty()) {
                byKey.put(key, query);
            }
            if (SyncThreshold.COMPILED_QUERIES.isExceededBy(byKey.size())) {
                byKey.pollFirstEntry();
            }
        }
        return query;
    }
}
