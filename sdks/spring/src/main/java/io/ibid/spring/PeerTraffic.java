package io.ibid.spring;

import java.util.Map;

/** The sum of one counter of all remote peers. It never falls, although the database forgets an absent peer. Thread-safe. */
final class PeerTraffic {
    private Map<String, Long> last = Map.of();
    private long total;

    /** Adds what the counters, by peer, have gained since the last call, and returns the total. */
    synchronized long update(Map<String, Long> counters) {
        counters.forEach((peer, bytes) -> {
            long before = last.getOrDefault(peer, 0L);
            total += bytes >= before ? bytes - before : bytes; // a peer that was forgotten has begun at 0 again
        });
        last = counters;
        return total;
    }
}
