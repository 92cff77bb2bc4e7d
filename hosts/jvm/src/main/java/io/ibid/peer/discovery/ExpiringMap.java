package io.ibid.peer.discovery;

import io.ibid.core.threshold.Threshold;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A bounded map whose entries expire. When it is full it rejects new keys, so a flood never displaces an entry. Not
 * thread-safe.
 */
final class ExpiringMap<K, V> {
    private record Entry<V>(V value, long expiresAtMs) {}

    private final Threshold capacity;
    private final Map<K, Entry<V>> entries = new LinkedHashMap<>();

    ExpiringMap(Threshold capacity) {
        this.capacity = capacity;
    }

    /** Adds or renews an entry, or removes it if {@code ttlMs} is 0. Returns whether the set of keys has changed. */
    boolean update(K key, V value, long nowMs, long ttlMs) {
        if (ttlMs == 0) {
            return entries.remove(key) != null;
        }
        if (!entries.containsKey(key) && capacity.isReachedBy(entries.size())) {
            return false;
        }
        return entries.put(key, new Entry<>(value, nowMs + ttlMs)) == null;
    }

    /** Drops the expired entries, and returns the others in the order in which they were added. */
    List<V> values(long nowMs) {
        entries.values().removeIf(entry -> entry.expiresAtMs() <= nowMs);
        return entries.values().stream().map(Entry::value).toList();
    }
}
