package io.ibid.core.sync;

import io.ibid.core.env.PeerKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.TreeMap;

/** How long peers that broke the protocol are kept away: longer each time, forgotten after an hour without. Loop only. */
final class ViolationBackoff {
    private static final long FIRST_MS = 1_000;

    private final TreeMap<PeerKey, Penalty> byPeer = new TreeMap<>();

    private record Penalty(long lengthMs, long untilMs, String reason) {}

    void add(PeerKey peer, String reason, long nowMs) {
        byPeer.values().removeIf(penalty -> SyncThreshold.PENALTY_MEMORY_MS.isExceededBy(nowMs - penalty.untilMs()));
        Penalty last = byPeer.get(peer);
        long lengthMs = last == null ? FIRST_MS : SyncThreshold.PENALTY_MS.cap(2 * last.lengthMs());
        if (last != null || !SyncThreshold.PENALIZED_PEERS.isReachedBy(byPeer.size())) {
            byPeer.put(peer, new Penalty(lengthMs, nowMs + lengthMs, reason));
        }
    }

    /** Milliseconds that the peer has still to wait, 0 for none. */
    long leftMs(PeerKey peer, long nowMs) {
        Penalty penalty = byPeer.get(peer);
        return penalty == null ? 0 : Math.max(0, penalty.untilMs() - nowMs);
    }

    /** What it had done. */
    String reason(PeerKey peer) {
        Penalty penalty = byPeer.get(peer);
        return penalty == null ? "" : penalty.reason();
    }
}
