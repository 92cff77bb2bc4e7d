package io.ibid.core.sync.session;

import io.ibid.core.threshold.SyncThreshold;

/** The timeouts of a link: a quiet link is probed with PING, a silent one is dead, and the handshake has a deadline. Loop only. */
final class Keepalive {
    sealed interface Verdict {}

    record Alive(boolean needsPing, long nextCheckMs) implements Verdict {}

    record Dead(String cause) implements Verdict {}

    /** Not a protocol violation: the remote peer or the network may just be slow. */
    record HandshakeTimeout(String cause) implements Verdict {}

    private long handshakeStartMs;
    private long lastReceivedMs;
    private long lastSentMs;
    private long lastPingMs;

    Keepalive(long nowMs) {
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
        if (!hasHello && handshakeTimeout.isReachedBy(nowMs - handshakeStartMs)) {
            return new HandshakeTimeout("no HELLO within " + handshakeTimeout.value() + " ms");
        }
        if (!hasResume && handshakeTimeout.isReachedBy((nowMs - handshakeStartMs) / 2)) {
            return new HandshakeTimeout("no RESUME within " + handshakeTimeout.value() + " ms after HELLO");
        }
        long silentMs = nowMs - lastReceivedMs;
        if (SyncThreshold.KEEPALIVE_TIMEOUT_MS.isReachedBy(silentMs)) {
            return new Dead("silent for " + silentMs + " ms");
        }
        // A peer that only receives must ping too: on a slow link, the remote peer's PING queues behind its changes.
        long intervalMs = SyncThreshold.KEEPALIVE_INTERVAL_MS.value();
        boolean needsPing = hasHello
                && SyncThreshold.KEEPALIVE_INTERVAL_MS.isReachedBy(Math.max(silentMs, nowMs - lastSentMs))
                && nowMs - lastPingMs >= intervalMs;
        if (needsPing) {
            lastPingMs = nowMs;
        }
        long nextCheckMs = silentMs < intervalMs
                ? intervalMs - silentMs
                : Math.min(intervalMs, SyncThreshold.KEEPALIVE_TIMEOUT_MS.value() - silentMs);
        return new Alive(needsPing, Math.max(nextCheckMs, 1));
    }
}
