package io.ibid.core.sync.progress;

import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The newest resume token for each remote store. The copy on disk may be older, because a unit that changes nothing is
 * not written at once. The cache is bounded: the least recently updated store falls back to its token on disk. Loop
 * only.
 */
public final class ResumeTokenCache {
    private final Map<StoreId, Entry> byStore = new LinkedHashMap<>();

    /** For each query, the number of tokens in which it is complete. */
    private final NavigableMap<QueryKey, Integer> completions = new TreeMap<>();
    /** @param complete the queries that count as completed by this sender; none once its token is invalid */
    private record Entry(ResumeToken token, SortedSet<QueryKey> complete) {}

    /** Returns null if there is no token, or only on disk. */
    public @Nullable ResumeToken of(StoreId store) {
        Entry entry = byStore.get(store);
        return entry == null ? null : entry.token;
    }

    public void put(StoreId store, ResumeToken token) {
        Entry before = byStore.remove(store);
        if (SyncThreshold.CACHED_TOKENS.isReachedBy(byStore.size())) {
            remove(byStore.keySet().iterator().next());
        }
        Entry entry = new Entry(token, token.complete());
        byStore.put(store, entry);
        if (before == null || !before.complete.equals(entry.complete)) {
            count(before, -1);
            count(entry, 1);
        }
    }

    /**
     * Makes the token's queries incomplete, but keeps the token until a unit replaces it. The next session would
     * otherwise name the older one on disk, which the sender takes for a sign of a rollback.
     */
    public void invalidate(StoreId store) {
        Entry entry = byStore.get(store);
        if (entry != null) {
            byStore.put(store, new Entry(entry.token, Collections.emptySortedSet()));
            count(entry, -1);
        }
    }

    private void count(@Nullable Entry entry, int change) {
        if (entry == null) {
            return;
        }
        for (QueryKey query : entry.complete) {
            Integer tokens = completions.merge(query, change, (sum, added) -> sum + added == 0 ? null : sum + added);
            if (tokens != null && tokens < 0) {
                throw new AssertionError("no cached token has completed the query " + query);
            }
        }
    }

    /** Returns whether a valid token has completed the query. */
    public boolean isComplete(QueryKey query) {
        return completions.containsKey(query);
    }

    /** Returns the queries that some sender has completed. */
    public SortedSet<QueryKey> complete() {
        return new TreeSet<>(completions.navigableKeySet());
    }

    public void remove(StoreId store) {
        count(byStore.remove(store), -1);
    }

    public void clear() {
        byStore.clear();
        completions.clear();
    }
}
