package io.ibid.core.sync.connection;

import io.ibid.core.env.PeerKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.TreeMap;

/**
 * How long a peer that broke the protocol is rejected. The penalty doubles with each violation, and resets after {@link
 * SyncThreshold#PENALTY_MEMORY_MS} without one. Loop only.
 */
final class ViolationBackoff {
    private static final long FIRST_PENALTY_MS = 1_000;

    private final TreeMap<PeerKey, Penalty> byPeer = new TreeMap<>();

    private record Penalty(long lengthMs, long untilMs, String cause) {}

    void add(PeerKey peer, String cause, long nowMs) {
        byPeer.values().removeIf(penalty -> SyncThreshold.PENALTY_MEMORY_MS.isExceededBy(nowMs - penalty.untilMs()));
        Penalty last = byPeer.get(peer);
        long lengthMs = last == null ? FIRST_PENALTY_MS : SyncThreshold.PENALTY_MS.cap(2 * last.lengthMs());
        if (last != null || !SyncThreshold.PENALIZED_PEERS.isReachedBy(byPeer.size())) {
            byPeer.put(peer, new Penalty(lengthMs, nowMs + lengthMs, cause));
        }
    }

    /** Returns 0 if the peer may connect. */
    long remainingMs(PeerKey peer, long nowMs) {
        Penalty penalty = byPeer.get(peer);
        return penalty == null ? 0 : Math.max(0, penalty.untilMs() - nowMs);
    }

    /** Returns the peer's last violation, or an empty string. */
    String cause(PeerKey peer) {
        Penalty penalty = byPeer.get(peer);
        return penalty == null ? "" : penalty.cause();
    }
}
