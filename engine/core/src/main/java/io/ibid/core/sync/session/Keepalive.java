package io.ibid.core.sync.session;

import io.ibid.core.env.Inflow;
import io.ibid.core.env.Link;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.TransportThreshold;
import org.jspecify.annotations.Nullable;

/**
 * The timeouts of a link: a quiet link is probed with PING, a silent one is dead, and the handshake has a deadline. The
 * timeouts follow the link's {@link Inflow}: every byte ends a silence, and the bytes of a handshake extend its
 * deadline. While either peer runs in the background profile, {@link IdleProbes} take over whenever the link is idle.
 * Loop only.
 */
final class Keepalive {
    sealed interface Verdict {}

    record Alive(boolean needsPing, long nextCheckMs) implements Verdict {}

    record Dead(String cause) implements Verdict {
        static Dead after(long silentMs) {
            return new Dead("silent for " + silentMs + " ms");
        }
    }

    /**
     * The handshake has taken too long. That is no protocol violation, since the remote peer or the network may just be
     * slow.
     */
    record HandshakeTimeout(String cause) implements Verdict {}

    /** This peer's part in probing an idle link. */
    enum IdleRole {
        /** Both peers run in the foreground, so the link never counts as idle. */
        NONE,
        /** This peer probes at each background tick. */
        LEADER,
        /** This peer probes only when it has missed the leader's probe. */
        FOLLOWER
    }

    /** A crowded peer checks its links at the starts of these slots, unless a timeout ends sooner. */
    private static final int SLOTS_PER_INTERVAL = 20;

    private final Link link;
    private long handshakeStartMs;

    /** The link's inflow at {@link #handshakeStartMs}. */
    private long bytesBeforeHandshake;

    private long lastReceivedMs;
    private long lastSentMs;
    private long lastPingMs;

    /**
     * The factor by which the interval is stretched. It never decreases, since a link that was rightly silent would
     * then count as dead.
     */
    private int factor = 1;

    /** What has crossed the link since the last check, apart from PINGs. */
    private enum Traffic {
        NONE,
        ANSWERED,
        /** Nothing has arrived since this peer last sent. A check does not reset this state. */
        UNANSWERED
    }

    private Traffic traffic = Traffic.UNANSWERED;

    /** Null while the link is in use, or both peers are in the foreground. */
    private @Nullable IdleProbes idle;

    Keepalive(Link link, long nowMs) {
        this.link = link;
        restartHandshakeTimeout(nowMs);
        lastReceivedMs = nowMs;
        lastPingMs = nowMs;
    }

    void onFrameReceived(long nowMs) {
        lastReceivedMs = nowMs;
        if (traffic == Traffic.UNANSWERED) {
            traffic = Traffic.ANSWERED;
        }
        if (idle != null) {
            idle.onFrameReceived();
        }
    }

    /** Notes an incoming message other than PING. If the link {@linkplain #isIdle was idle}, {@link #wake} must follow. */
    void onReceived() {
        traffic = Traffic.ANSWERED;
    }

    /** As {@link #onReceived}, for an outgoing message. */
    void onSent() {
        traffic = Traffic.UNANSWERED;
        link.onResponseExpected();
    }

    boolean isIdle() {
        return idle != null;
    }

    /** Returns to the short timeouts, which count from now, and returns the delay of the next check. */
    long wake(long nowMs) {
        idle = null;
        lastReceivedMs = nowMs;
        return scaled(SyncThreshold.KEEPALIVE_INTERVAL_MS);
    }

    void onFrameSent(long nowMs) {
        lastSentMs = nowMs;
    }

    /** Returns the factor for the interval that bounds the cost of probing so many sessions. */
    static int factorFor(int sessions) {
        SyncThreshold step = SyncThreshold.KEEPALIVE_SESSIONS;
        return step.isExceededBy(sessions)
                ? (int) Math.min(Math.ceilDiv(sessions, step.value()), Limits.KEEPALIVE_FACTOR)
                : 1;
    }

    /** Stretches the interval, and returns whether that is a change. A probe keeps the same time for its response. */
    boolean stretchTo(int multiple) {
        boolean isLonger = multiple > factor;
        factor = Math.max(factor, multiple);
        return isLonger;
    }

    /**
     * Returns whether a frame that arrives now needs a PING as its response: the remote peer may be unaware of the
     * stretch, and receives nothing else.
     */
    boolean isPingDue(long nowMs) {
        return factor > 1 && SyncThreshold.KEEPALIVE_INTERVAL_MS.isReachedBy(toStandard(nowMs - lastSentMs));
    }

    /**
     * Called for each SUBS: on a slow link, several large ones can take longer than the timeout before RESUME follows.
     */
    void restartHandshakeTimeout(long nowMs) {
        handshakeStartMs = nowMs;
        bytesBeforeHandshake = link.inflow().bytes();
    }

    /**
     * The caller must send a PING, or another message that demands a response, if the verdict needs one.
     *
     * @param isCrowded whether this peer has many sessions. It then probes a little early, so that the remote peer's
     *     PING never crosses its own, and checks many links at the same moment, so that its threads wake once for all
     *     of them
     */
    Verdict check(long nowMs, boolean hasHello, boolean hasResume, boolean isCrowded, IdleRole role) {
        if (idle != null && traffic != Traffic.NONE) {
            throw new AssertionError("traffic has not woken the idle link to " + link.remoteAddress());
        }
        Inflow inflow = link.inflow();
        HandshakeTimeout late = hasResume ? null : checkHandshake(nowMs, hasHello, inflow);
        if (late != null) {
            return late;
        }
        boolean isInsideFrame = inflow.silentMs() < nowMs - lastReceivedMs;
        if (isInsideFrame) {
            lastReceivedMs = idle == null ? nowMs - inflow.silentMs() : nowMs;
        }
        long silentMs = nowMs - lastReceivedMs;
        IdleProbes probes = updateIdle(nowMs, hasResume && !isInsideFrame && role != IdleRole.NONE);
        if (probes != null) {
            return probes.check(nowMs, silentMs, role == IdleRole.LEADER);
        }
        long stretchMs = hasResume ? (factor - 1) * scaled(SyncThreshold.KEEPALIVE_INTERVAL_MS) : 0;
        if (SyncThreshold.KEEPALIVE_TIMEOUT_MS.isReachedBy(toStandard(silentMs - stretchMs))) {
            return Dead.after(silentMs);
        }
        long slotMs = isCrowded ? scaled(SyncThreshold.KEEPALIVE_INTERVAL_MS) / SLOTS_PER_INTERVAL : 0;
        // A probe may leave one slot after it is due, and must still be one slot ahead of the remote peer's.
        long leadMs = 2 * slotMs;
        long intervalMs = scaled(SyncThreshold.KEEPALIVE_INTERVAL_MS) + stretchMs - leadMs;
        // A peer that only receives must ping too: on a slow link, the remote peer's PING queues behind its changes.
        boolean needsPing = (hasHello || isInsideFrame)
                && SyncThreshold.KEEPALIVE_INTERVAL_MS.isReachedBy(
                        toStandard(Math.max(silentMs, nowMs - lastSentMs) + leadMs - stretchMs))
                && nowMs - lastPingMs >= intervalMs;
        if (needsPing) {
            lastPingMs = nowMs;
        }

        long untilProbeMs = silentMs < intervalMs ? intervalMs - silentMs : intervalMs;
        long untilDeadMs = scaled(SyncThreshold.KEEPALIVE_TIMEOUT_MS) + stretchMs - silentMs;
        long latestMs = Math.max(1, Math.min(untilProbeMs + slotMs, untilDeadMs));
        long untilSlotMs = latestMs - Math.floorMod(nowMs + latestMs, Math.max(1, slotMs));
        return new Alive(needsPing, untilSlotMs > 0 ? untilSlotMs : latestMs);
    }

    /** A link becomes idle when all that was sent is answered, and only PINGs have crossed it between two checks. */
    private @Nullable IdleProbes updateIdle(long nowMs, boolean mayRest) {
        if (!mayRest || traffic != Traffic.NONE) {
            idle = null;
        } else if (idle == null) {
            idle = new IdleProbes(
                    nowMs, scaled(SyncThreshold.KEEPALIVE_INTERVAL_MS), scaled(SyncThreshold.KEEPALIVE_TIMEOUT_MS));
        }
        if (traffic == Traffic.ANSWERED) {
            traffic = Traffic.NONE;
        }
        return idle;
    }

    /**
     * Returns a timeout if HELLO or RESUME is late. The remote peer is unauthenticated until its HELLO, so slow bytes
     * extend that deadline only up to a bound. Its RESUME also has to wait for our own HELLO to cross the link.
     */
    private @Nullable HandshakeTimeout checkHandshake(long nowMs, boolean hasHello, Inflow inflow) {
        SyncThreshold timeout = SyncThreshold.HANDSHAKE_TIMEOUT_MS;
        long elapsedMs = nowMs - handshakeStartMs;
        long inflowMs = Inflow.transferMs(inflow.bytes() - bytesBeforeHandshake);
        if (!hasHello) {
            return timeout.isReachedBy(toStandard(elapsedMs - TransportThreshold.HANDSHAKE_EXTENSION_MS.cap(inflowMs)))
                    ? new HandshakeTimeout("no HELLO within " + scaled(timeout) + " ms")
                    : null;
        }
        long ownHelloMs = Inflow.transferMs(link.credential().length);
        return timeout.isReachedBy(toStandard(elapsedMs - inflowMs - ownHelloMs) / 2)
                ? new HandshakeTimeout("no RESUME within " + scaled(timeout) + " ms after HELLO")
                : null;
    }

    /** Returns the time that the threshold allows on this link. */
    private long scaled(SyncThreshold standard) {
        return Math.ceilDiv(standard.value() * link.profile().keepalivePercent(), 100);
    }

    /** Converts a time on this link for comparison with a threshold. */
    private long toStandard(long ms) {
        return ms * 100 / link.profile().keepalivePercent();
    }

    /**
     * The probes of an idle link while one of its peers runs in the background profile. They follow a tick that all
     * links of a peer share. The link is dead only when a probe goes unanswered, so the peers need not agree on any
     * time. Loop only.
     */
    private static final class IdleProbes {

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

        /**
         * @param leads whether this peer probes at each tick; the other peer probes only when it has missed that probe
         */
        Verdict check(long nowMs, long silentMs, boolean leads) {
            long responseMs = timeoutMs - intervalMs;
            if (probedAtMs != NONE) {
                long leftMs = probedAtMs + responseMs - nowMs;
                return leftMs > 0 ? new Alive(false, leftMs) : Dead.after(silentMs);
            }
            if (SyncThreshold.BACKGROUND_TICK_MS.observe(nowMs >= nextTickMs)) {
                nextTickMs = tickAfter(nowMs);
                if (silentMs >= (leads ? intervalMs : SyncThreshold.BACKGROUND_TICK_MS.value() + timeoutMs)) {
                    probedAtMs = nowMs;
                    return new Alive(true, responseMs);
                }
            }
            return new Alive(false, nextTickMs - nowMs);
        }
    }
}
