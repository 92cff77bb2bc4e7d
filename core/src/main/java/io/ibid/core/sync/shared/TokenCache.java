package io.ibid.core.sync.shared;

import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.peer.ResumeToken;
import io.ibid.core.threshold.SyncThreshold;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Where this process stands with each supplier, from one session to the next. The store knows it too, but only as of the last unit that
 * changed something or was saved for its own sake; of many suppliers the ones that were heard of longest ago are left to it. Loop only.
 */
public final class TokenCache {
    private final Map<StoreId, ResumeToken> bySupplier = new LinkedHashMap<>();

    /** The newest token that is true of what is durable here; null when only the store may know one. */
    @Nullable
    public ResumeToken of(StoreId supplier) {
        return bySupplier.get(supplier);
    }

    public void put(StoreId supplier, ResumeToken token) {
        bySupplier.remove(supplier);
        if (SyncThreshold.CACHED_TOKENS.isReachedBy(bySupplier.size())) {
            bySupplier.remove(bySupplier.keySet().iterator().next());
        }
        bySupplier.put(supplier, token);
    }

    /** The queries that are complete by some supplier. */
    public SortedSet<QueryKey> complete() {
        SortedSet<QueryKey> complete = new TreeSet<>();
        bySupplier.values().forEach(token -> complete.addAll(token.complete()));
        return complete;
    }

    public void remove(StoreId supplier) {
        bySupplier.remove(supplier);
    }

    public void clear() {
        bySupplier.clear();
    }
}
