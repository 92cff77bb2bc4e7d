package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.threshold.DiscoveryThreshold.MDNS_QUERY_INTERVAL_MS;

import java.util.random.RandomGenerator;

/**
 * When to send on one interface. Times are monotonic. Not thread-safe.
 *
 * <p>A peer queries at once and then after 1, 2 and 4 seconds. From then on the peers of a network share one query every five seconds, or
 * less often when many respond. The repetition finds peers after a switch or an access point has come back, which no interface notices.
 */
final class MdnsSchedule {
    private static final long FIRST_QUERY_INTERVAL_MS = 1_000;
    private static final long STEADY_QUERY_INTERVAL_MS = 5_000;
    private static final long QUERY_DELAY_PER_RESPONSE_MS = 100;
    /** RFC 6762, section 6: a record is multicast at most once a second, and 20 to 120 ms after the query. */
    private static final long ANNOUNCEMENT_INTERVAL_MS = 1_000;

    private static final long MIN_JITTER_MS = 20;
    private static final long MAX_JITTER_MS = 120;
    private static final long UNICAST_INTERVAL_MS = 50;
    private static final long NEVER = Long.MAX_VALUE;

    private final RandomGenerator random;
    private long lastQueryMs;
    /** 0 before the first query. */
    private long queryIntervalMs;
    /** Jitter, plus a delay for each response since the last query. */
    private long queryDelayMs;

    private long announceAtMs;
    private long mayAnnounceAtMs;
    private long mayUnicastAtMs;

    MdnsSchedule(long nowMs, RandomGenerator random) {
        this.random = random;
        this.lastQueryMs = nowMs;
        this.announceAtMs = nowMs;
        this.mayAnnounceAtMs = nowMs;
        this.mayUnicastAtMs = nowMs;
    }

    long nextEventMs() {
        return Math.min(queryAtMs(), announceAtMs);
    }

    private long queryAtMs() {
        return lastQueryMs + MDNS_QUERY_INTERVAL_MS.cap(queryIntervalMs + queryDelayMs);
    }

    /** Returns whether a query is due, and if so counts it as sent. This peer answers its own query too. */
    boolean takeQuery(long nowMs) {
        if (nowMs < queryAtMs()) {
            return false;
        }
        queryIntervalMs = Math.clamp(2 * queryIntervalMs, FIRST_QUERY_INTERVAL_MS, STEADY_QUERY_INTERVAL_MS);
        restartQueryTimer(nowMs);
        requestAnnouncement(nowMs);
        return true;
    }

    /** Nothing could be sent, as while a new IPv6 address is tentative. The backoff starts again. */
    void onSendFailed() {
        queryIntervalMs = FIRST_QUERY_INTERVAL_MS;
    }

    /** Another peer's query does the work of ours (RFC 6762, section 7.3). */
    void onQueryHeard(long nowMs) {
        if (isSteady()) {
            restartQueryTimer(nowMs);
        }
    }

    void onResponseHeard() {
        if (isSteady()) {
            queryDelayMs += QUERY_DELAY_PER_RESPONSE_MS;
        }
    }

    private boolean isSteady() {
        return queryIntervalMs == STEADY_QUERY_INTERVAL_MS;
    }

    private void restartQueryTimer(long nowMs) {
        lastQueryMs = nowMs;
        queryDelayMs = jitterMs();
    }

    void requestAnnouncement(long nowMs) {
        if (announceAtMs == NEVER) {
            announceAtMs = Math.max(nowMs + jitterMs(), mayAnnounceAtMs);
        }
    }

    /** Returns whether an announcement is due, and if so counts it as sent. */
    boolean takeAnnouncement(long nowMs) {
        if (nowMs < announceAtMs) {
            return false;
        }
        announceAtMs = NEVER;
        mayAnnounceAtMs = nowMs + ANNOUNCEMENT_INTERVAL_MS;
        return true;
    }

    /** Returns whether a unicast response may be sent now, and if so counts it as sent. */
    boolean takeUnicastResponse(long nowMs) {
        if (nowMs < mayUnicastAtMs) {
            return false;
        }
        mayUnicastAtMs = nowMs + UNICAST_INTERVAL_MS;
        return true;
    }

    private long jitterMs() {
        return random.nextLong(MIN_JITTER_MS, MAX_JITTER_MS);
    }
}
