package io.ibid.core.sync.session;

import io.ibid.core.threshold.SyncThreshold;

/**
 * The probes of an idle link while one of its peers runs in the background profile. They follow a tick that all links
 * of a peer share. The link is dead only when a probe goes unanswered, so the peers need not agree on any time. Loop
 * only.
 */
final class IdleProbes {

    private static final long NONE = Long.MIN_VALUE;

    private final long intervalMs;
    private final long timeoutMs;

    private long nextTickMs;

    /** When the unanswered probe was sent. */
    private long probedAtMs = NONE;

    /**
     * Takes the keepalive interval and timeout of a link in use. The response to a probe must arrive within their
     * difference.
     */
    IdleProbes(long nowMs, long intervalMs, long timeoutMs) {
        this.intervalMs = intervalMs;
        this.timeoutMs = timeoutMs;
        this.nextTickMs = tickAfter(nowMs);
    }

    private static long tickAfter(long nowMs) {
        long tickMs = SyncThreshold.BACKGROUND_TICK_MS.value();
        return nowMs - Math.floorMod(nowMs, tickMs) + tickMs;
    }

    void onFrameReceived() {
        probedAtMs = NONE;
    }

    /** @param leads whether this peer probes at each tick; the other peer probes only when it has missed that probe */
    Keepalive.Verdict check(long nowMs, long silentMs, boolean leads) {
        long responseMs = timeoutMs - intervalMs;
        if (probedAtMs != NONE) {
            long leftMs = probedAtMs + responseMs - nowMs;
            return leftMs > 0 ? new Keepalive.Alive(false, leftMs) : Keepalive.Dead.after(silentMs);
        }
        if (SyncThreshold.BACKGROUND_TICK_MS.observe(nowMs >= nextTickMs)) {
            nextTickMs = tickAfter(nowMs);
            if (silentMs >= (leads ? intervalMs : SyncThreshold.BACKGROUND_TICK_MS.value() + timeoutMs)) {
                probedAtMs = nowMs;
                return new Keepalive.Alive(true, responseMs);
            }
        }
        return new Keepalive.Alive(false, nextTickMs - nowMs);
    }
}
