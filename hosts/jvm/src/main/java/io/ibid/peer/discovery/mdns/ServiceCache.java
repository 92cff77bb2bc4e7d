package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.threshold.DiscoveryThreshold.ANNOUNCEMENT_TTL_MS;
import static io.ibid.peer.threshold.DiscoveryThreshold.MDNS_CACHED_SERVICES;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * When the services on one interface were last announced, this peer's and foreign ones included. A service is
 * <i>fresh</i> for half of its TTL, and <i>overdue</i> from 80% of it (RFC 6762, sections 7.1 and 5.2). Times are
 * monotonic. Not thread-safe.
 */
final class ServiceCache {
    /** Queries repeat the cached names, so only plain DNS labels are cached. */
    private static final Pattern LABEL = Pattern.compile("[a-z0-9-]{1,63}");

    /** A fresh service, with the rest of its TTL. */
    record KnownAnswer(String name, int ttlSeconds) {}

    private record Entry(long heardAtMs, long ttlMs) {
        boolean isFresh(long nowMs) {
            return nowMs < heardAtMs + ttlMs / 2;
        }

        long overdueAtMs() {
            return heardAtMs + ttlMs * 4 / 5;
        }

        long expiresAtMs() {
            return heardAtMs + ttlMs;
        }
    }

    private final Map<String, Entry> entries = new HashMap<>();

    static boolean isPlainLabel(String name) {
        return LABEL.matcher(name).matches();
    }

    /** Adds or renews a service, or removes it if {@code ttlMs} is 0. Returns whether it is new, or had expired. */
    boolean update(String name, long ttlMs, long nowMs) {
        if (ttlMs == 0) {
            entries.remove(name);
            return false;
        }
        if (!entries.containsKey(name) && (MDNS_CACHED_SERVICES.isReachedBy(entries.size()) || !isPlainLabel(name))) {
            return false;
        }
        Entry before = entries.put(name, new Entry(nowMs, ANNOUNCEMENT_TTL_MS.cap(ttlMs)));
        return before == null || before.expiresAtMs() <= nowMs;
    }

    /** Drops the expired services, and returns whether there were any. */
    boolean expire(long nowMs) {
        return entries.values().removeIf(entry -> entry.expiresAtMs() <= nowMs);
    }

    boolean isFresh(String name, long nowMs) {
        Entry entry = entries.get(name);
        return entry != null && entry.isFresh(nowMs);
    }

    /** Returns the fresh services, those with the longest TTL first. */
    List<KnownAnswer> knownAnswers(long nowMs) {
        return entries.entrySet().stream()
                .filter(entry -> entry.getValue().isFresh(nowMs))
                .map(entry ->
                        new KnownAnswer(entry.getKey(), (int) ((entry.getValue().expiresAtMs() - nowMs) / 1_000)))
                .sorted(Comparator.comparingInt(KnownAnswer::ttlSeconds).reversed())
                .toList();
    }

    /** Returns when the first service becomes or became overdue, or {@link Long#MAX_VALUE} if there is none. */
    long firstOverdueAtMs() {
        return entries.values().stream().mapToLong(Entry::overdueAtMs).min().orElse(Long.MAX_VALUE);
    }
}
