package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.threshold.DiscoveryThreshold.MDNS_QUERY_INTERVAL_MS;

import java.util.Random;
import java.util.function.LongSupplier;

/**
 * Decides when to send on one interface. Times are monotonic. Not thread-safe.
 *
 * <p>A peer queries and announces itself at once, and after 1, 2 and 4 seconds. From then on the peers of a network
 * share their queries, and the interval keeps doubling (RFC 6762, section 5.2). It stops at a minute rather than an
 * hour, because only a query finds the peers behind a switch or an access point that has come back. It returns to five
 * seconds when a service has appeared or expired, and for as long as one is {@linkplain ServiceCache overdue}. Many
 * responses lengthen that interval.
 */
final class MdnsSchedule {
    private static final long FIRST_QUERY_INTERVAL_MS = 1_000;
    private static final long SHARED_QUERY_INTERVAL_MS = 5_000;
    private static final long QUERY_DELAY_PER_RESPONSE_MS = 100;
    /** Short enough to query before an overdue service expires. */
    private static final long MAX_QUERY_DELAY_MS = 25_000;
    /** RFC 6762, section 6: a record is multicast at most once a second, and 20 to 120 ms after the query. */
    private static final long ANNOUNCEMENT_INTERVAL_MS = 1_000;

    private static final long MIN_JITTER_MS = 20;
    private static final long MAX_JITTER_MS = 120;
    private static final long UNICAST_INTERVAL_MS = 50;
    private static final long NEVER = Long.MAX_VALUE;

    private final Random random;
    private final LongSupplier firstOverdueAtMs;
    private long lastQueryMs;
    /** 0 before the first query. */
    private long queryIntervalMs;
    /** Grows with each response since the last query. */
    private long queryDelayMs;

    private long queryJitterMs;

    private long announceAtMs;
    private long mayAnnounceAtMs;
    private long mayUnicastAtMs;

    MdnsSchedule(long nowMs, Random random, LongSupplier firstOverdueAtMs) {
        this.firstOverdueAtMs = firstOverdueAtMs;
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
        long atMs = lastQueryMs + queryIntervalMs;
        if (isShared()) {
            long earliestMs = lastQueryMs + SHARED_QUERY_INTERVAL_MS + queryDelayMs;
            atMs = Math.max(earliestMs, Math.min(atMs, firstOverdueAtMs.getAsLong()));
        }
        return atMs + queryJitterMs;
    }

    /** Returns whether a query is due, and if so counts it as sent. */
    boolean takeQuery(long nowMs) {
        if (nowMs < queryAtMs()) {
            return false;
        }
        if (!isShared()) {
            requestAnnouncement(nowMs);
        }
        backOff();
        restartQueryTimer(nowMs);
        return true;
    }

    private void backOff() {
        queryIntervalMs = MDNS_QUERY_INTERVAL_MS.cap(Math.max(2 * queryIntervalMs, FIRST_QUERY_INTERVAL_MS));
    }

    /** Restarts the backoff, because nothing could be sent, for example while a new IPv6 address is tentative. */
    void onSendFailed() {
        queryIntervalMs = FIRST_QUERY_INTERVAL_MS;
    }

    /** Lets another peer's query replace ours (RFC 6762, section 7.3). */
    void onQueryHeard(long nowMs) {
        if (isShared()) {
            if (nowMs - lastQueryMs >= queryIntervalMs / 2) {
                backOff();
            }
            restartQueryTimer(nowMs);
        }
    }

    void onResponseHeard() {
        queryDelayMs = Math.min(queryDelayMs + QUERY_DELAY_PER_RESPONSE_MS, MAX_QUERY_DELAY_MS);
    }

    /**
     * Announces and queries again. The new service may have responded from behind a switch that has come back, so its
     * peer may not know ours yet.
     */
    void onServiceAppeared(long nowMs) {
        requestAnnouncement(nowMs);
        if (queryIntervalMs > SHARED_QUERY_INTERVAL_MS) {
            queryIntervalMs = SHARED_QUERY_INTERVAL_MS;
            restartQueryTimer(nowMs);
        }
    }

    /** Restarts the backoff, because the network between the peers may have failed, and most outages are short. */
    void onServiceExpired() {
        queryIntervalMs = Math.min(queryIntervalMs, SHARED_QUERY_INTERVAL_MS);
    }

    /** Whether the initial queries are over. Only later queries may be replaced by those of other peers, or delayed. */
    private boolean isShared() {
        return queryIntervalMs >= SHARED_QUERY_INTERVAL_MS;
    }

    private void restartQueryTimer(long nowMs) {
        lastQueryMs = nowMs;
        queryDelayMs = 0;
        queryJitterMs = jitterMs();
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

    long jitterMs() {
        return random.nextLong(MIN_JITTER_MS, MAX_JITTER_MS);
    }
}
