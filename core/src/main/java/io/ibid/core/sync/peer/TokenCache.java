package io.ibid.core.sync.peer;

import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.SyncThreshold;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The newest resume token for each remote store. The copy on disk may be older, because a unit that changes nothing is not written at once.
 * The cache is bounded: the least recently updated store falls back to its token on disk. Loop only.
 */
public final class TokenCache {
    private final Map<StoreId, ResumeToken> byStore = new LinkedHashMap<>();

    /** Returns null if there is no token, or only on disk. */
    public @Nullable ResumeToken of(StoreId store) {
        return byStore.get(store);
    }

    public void put(StoreId store, ResumeToken token) {
        byStore.remove(store);
        if (SyncThreshold.CACHED_TOKENS.isReachedBy(byStore.size())) {
            byStore.remove(byStore.keySet().iterator().next());
        }
        byStore.put(store, token);
    }

    /** The queries that some sender has completed. */
    public SortedSet<QueryKey> complete() {
        SortedSet<QueryKey> complete = new TreeSet<>();
        byStore.values().forEach(token -> complete.addAll(token.complete()));
        return complete;
    }

    public void remove(StoreId store) {
        byStore.remove(store);
    }

    public void clear() {
        byStore.clear();
    }
}
