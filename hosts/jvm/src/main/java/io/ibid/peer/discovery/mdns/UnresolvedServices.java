package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.discovery.Discovery.SERVICE_TYPE;
import static io.ibid.peer.threshold.DiscoveryThreshold.MDNS_UNRESOLVED_SERVICES;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The services whose TXT record must be queried, because a response has only named them (RFC 6763, section 12). Each is
 * queried three times with a backoff, and all of them share at most one packet a second. Times are monotonic. Not
 * thread-safe.
 */
final class UnresolvedServices {
    private static final int ATTEMPTS = 3;
    private static final long INTERVAL_MS = 1_000;
    /** So many questions fit into a packet, even with the longest names. */
    private static final int QUESTIONS_MAX = 20;

    private record Pending(long dueAtMs, int attempts) {}

    /** By name, in the order of their turns. */
    private final Map<String, Pending> pending = new LinkedHashMap<>();

    private long mayQueryAtMs = Long.MIN_VALUE;

    void add(String name, long dueAtMs) {
        if (ServiceCache.isPlainLabel(name) && !MDNS_UNRESOLVED_SERVICES.isReachedBy(pending.size())) {
            pending.putIfAbsent(name, new Pending(dueAtMs, 0));
        }
    }

    void remove(String name) {
        pending.remove(name);
    }

    /** Returns when the next query is due, or {@link Long#MAX_VALUE} if there is none. */
    long nextQueryMs() {
        long dueAtMs =
                pending.values().stream().mapToLong(Pending::dueAtMs).min().orElse(Long.MAX_VALUE);
        return Math.max(dueAtMs, mayQueryAtMs);
    }

    /** Returns the questions that are due, and counts them as sent. */
    List<DnsMessage.Question> takeDue(long nowMs) {
        if (nowMs < nextQueryMs()) {
            return List.of();
        }
        mayQueryAtMs = nowMs + INTERVAL_MS;
        List<DnsMessage.Question> questions = new ArrayList<>();
        new LinkedHashMap<>(pending).forEach((name, service) -> {
            if (service.dueAtMs() <= nowMs && questions.size() < QUESTIONS_MAX) {
                questions.add(new DnsMessage.Question(name + "." + SERVICE_TYPE, DnsRecord.TXT));
                pending.remove(name);
                if (service.attempts() + 1 < ATTEMPTS) {
                    pending.put(name, new Pending(nowMs + (INTERVAL_MS << service.attempts()), service.attempts() + 1));
                }
            }
        });
        return questions;
    }
}
