package io.ibid.core.sync.progress;

import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The newest resume token for each remote store. The copy on disk may be older, because a unit that changes nothing is
 * not written at once. The cache is bounded: the least recently updated store falls back to its token on disk. Loop
 * only.
 */
public final class TokenCache {
    private final Map<StoreId, ResumeToken> byStore = new LinkedHashMap<>();

    /** For each query, the number of tokens in which it is complete. */
    private final NavigableMap<QueryKey, Integer> completions = new TreeMap<>();
    /** The queries that were complete in a token that is gone. The application still relies on their order. */
    private final SortedSet<QueryKey> onceComplete = new TreeSet<>();

    /** Returns null if there is no token, or only on disk. */
    public @Nullable ResumeToken of(StoreId store) {
        return byStore.get(store);
    }

    public void put(StoreId store, ResumeToken token) {
        ResumeToken before = byStore.remove(store);
        if (SyncThreshold.CACHED_TOKENS.isReachedBy(byStore.size())) {
            remove(byStore.keySet().iterator().next());
        }
        byStore.put(store, token);
        if (before == null || !before.complete().equals(token.complete())) {
            count(before, -1);
            count(token, 1);
        }
    }

    private void count(@Nullable ResumeToken token, int change) {
        if (token == null) {
            return;
        }
        for (QueryKey query : token.complete()) {
            Integer tokens = completions.merge(query, change, (sum, added) -> sum + added == 0 ? null : sum + added);
            if (tokens == null) {
                onceComplete.add(query);
            } else if (tokens < 0) {
                throw new AssertionError("no cached token has completed the query " + query);
            }
        }
    }

    /** Returns whether some sender has completed the query, even if its token is no longer valid. */
    public boolean wasComplete(QueryKey query) {
        return completions.containsKey(query) || onceComplete.contains(query);
    }

    /** Keeps only the subscribed queries among those that were once complete. */
    public void retainOnceComplete(Predicate<QueryKey> isSubscribed) {
        onceComplete.removeIf(isSubscribed.negate());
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
        onceComplete.addAll(completions.keySet());
        completions.clear();
    }
}
