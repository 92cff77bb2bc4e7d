package io.ibid.core.sync.session;

import io.ibid.core.threshold.SyncThreshold;

/** Judges a link by its silence alone: one that says nothing for a while is asked, one that does not answer is dead. Loop only. */
final class Keepalive {
    /** When the link began, or when the remote peer last got on with its handshake. */
    private long startedMs;

    private long receivedMs;
    private long askedMs;
    private long sentMs;

    Keepalive(long nowMs) {
        startedMs = nowMs;
        receivedMs = nowMs;
        askedMs = nowMs;
    }

    /** What a look at the link comes to. */
    sealed interface Verdict {
        /** Alive; to be asked now or not, and to be looked at again. */
        record Fine(boolean asks, long againMs) implements Verdict {}

        record Dead(String what) implements Verdict {}

        /** The handshake has not finished in time. That is no violation: the remote peer or the network may be slow. */
        record Overdue(String what) implements Verdict {}
    }

    /** A frame has come. */
    void received(long nowMs) {
        receivedMs = nowMs;
    }

    /** SUBS has come. On a slow link several large ones can take longer than one timeout before RESUME follows. */
    void handshakeAdvanced(long nowMs) {
        startedMs = nowMs;
    }

    /** A frame has left. */
    void sent(long nowMs) {
        sentMs = nowMs;
    }

    Verdict look(long nowMs, boolean isGreeted, boolean isResumed) {
        if (!isGreeted && SyncThreshold.HANDSHAKE_TIMEOUT_MS.isReachedBy(nowMs - startedMs)) {
            return new Verdict.Overdue("no HELLO within " + SyncThreshold.HANDSHAKE_TIMEOUT_MS.value() + " ms");
        }
        if (!isResumed && SyncThreshold.HANDSHAKE_TIMEOUT_MS.isReachedBy((nowMs - startedMs) / 2)) {
            return new Verdict.Overdue(
                    "no RESUME within " + SyncThreshold.HANDSHAKE_TIMEOUT_MS.value() + " ms after HELLO");
        }
        long silentMs = nowMs - receivedMs;
        if (SyncThreshold.KEEPALIVE_TIMEOUT_MS.isReachedBy(silentMs)) {
            return new Verdict.Dead("silent for " + silentMs + " ms");
        }
        // Who only listens must speak up too: on a slow link the partner's question waits behind all that it has sent.
        long intervalMs = SyncThreshold.KEEPALIVE_INTERVAL_MS.value();
        boolean asks = isGreeted
                && SyncThreshold.KEEPALIVE_INTERVAL_MS.isReachedBy(Math.max(silentMs, nowMs - sentMs))
                && nowMs - askedMs >= intervalMs;
        if (asks) {
            askedMs = nowMs;
        }
        long againMs = silentMs < intervalMs
                ? intervalMs - silentMs
                : Math.min(intervalMs, SyncThreshold.KEEPALIVE_TIMEOUT_MS.value() - silentMs);
        return new Verdict.Fine(asks, Math.max(againMs, 1));
    }
}
