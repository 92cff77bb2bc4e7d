package io.ibid.core.sync.session;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.threshold.SyncThreshold;

/** The timeouts of a link: a quiet link is probed with PING, a silent one is dead, and the handshake has a deadline. Loop only. */
final class Keepalive {
    sealed interface Verdict {}

    record Alive(boolean needsPing, long nextCheckMs) implements Verdict {}

    record Dead(String cause) implements Verdict {}

    /** Not a protocol violation: the remote peer or the network may just be slow. */
    record HandshakeTimeout(String cause) implements Verdict {}

    private final LinkProfile profile;
    private long handshakeStartMs;
    private long lastReceivedMs;
    private long lastSentMs;
    private long lastPingMs;

    Keepalive(LinkProfile profile, long nowMs) {
        this.profile = profile;
        handshakeStartMs = nowMs;
        lastReceivedMs = nowMs;
        lastPingMs = nowMs;
    }

    void onFrameReceived(long nowMs) {
        lastReceivedMs = nowMs;
    }

    void onFrameSent(long nowMs) {
        lastSentMs = nowMs;
    }

    /** Called for each SUBS: on a slow link, several large ones can take longer than the timeout before RESUME follows. */
    void restartHandshakeTimeout(long nowMs) {
        handshakeStartMs = nowMs;
    }

    /** The caller must send a PING if the verdict needs one. */
    Verdict check(long nowMs, boolean hasHello, boolean hasResume) {
        SyncThreshold handshakeTimeout = SyncThreshold.HANDSHAKE_TIMEOUT_MS;
        if (!hasHello && handshakeTimeout.isReachedBy(toStandard(nowMs - handshakeStartMs))) {
            return new HandshakeTimeout("no HELLO within " + scaled(handshakeTimeout) + " ms");
        }
        if (!hasResume && handshakeTimeout.isReachedBy(toStandard(nowMs - handshakeStartMs) / 2)) {
            return new HandshakeTimeout("no RESUME within " + scaled(handshakeTimeout) + " ms after HELLO");
        }
        long silentMs = nowMs - lastReceivedMs;
        if (SyncThreshold.KEEPALIVE_TIMEOUT_MS.isReachedBy(toStandard(silentMs))) {
            return new Dead("silent for " + silentMs + " ms");
        }
        // A peer that only receives must ping too: on a slow link, the remote peer's PING queues behind its changes.
        long intervalMs = scaled(SyncThreshold.KEEPALIVE_INTERVAL_MS);
        boolean needsPing = hasHello
                && SyncThreshold.KEEPALIVE_INTERVAL_MS.isReachedBy(toStandard(Math.max(silentMs, nowMs - lastSentMs)))
                && nowMs - lastPingMs >= intervalMs;
        if (needsPing) {
            lastPingMs = nowMs;
        }
        long nextCheckMs = silentMs < intervalMs
                ? intervalMs - silentMs
                : Math.min(intervalMs, scaled(SyncThreshold.KEEPALIVE_TIMEOUT_MS) - silentMs);
        return new Alive(needsPing, Math.max(nextCheckMs, 1));
    }

    /** The time that the threshold allows on this link. */
    private long scaled(SyncThreshold standard) {
        return Math.ceilDiv(standard.value() * profile.keepalivePercent(), 100);
    }

    /** Converts a time on this link for comparison with a threshold. */
    private long toStandard(long ms) {
        return ms * 100 / profile.keepalivePercent();
    }
}
