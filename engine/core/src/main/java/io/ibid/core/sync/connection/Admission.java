package io.ibid.core.sync.connection;

import io.ibid.core.auth.Revocation;
import io.ibid.core.env.Clock;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.PeerRegistry;
import io.ibid.core.sync.progress.StoreIdRenewal;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides after the remote peer's HELLO whether a session may continue. It rejects connections to this peer itself,
 * revoked logins, peers that recently broke the protocol, and duplicate connections. Loop only.
 */
final class Admission {
    private static final Logger log = Logs.of(Admission.class);

    private final PeerKey self;
    private final Clock clock;
    private final StoreIdRenewal storeIdRenewal;
    private final ViolationBackoff violations = new ViolationBackoff();
    private final PeerRegistry peers;
    private Revocation.Lookup revocations = (device, grant) -> null;

    Admission(PeerKey self, Clock clock, StoreIdRenewal storeIdRenewal, PeerRegistry peers) {
        this.peers = peers;
        this.self = self;
        this.clock = clock;
        this.storeIdRenewal = storeIdRenewal;
    }

    void setRevocations(Revocation.Lookup revocations) {
        this.revocations = revocations;
    }

    /** Fails the session if the revocation is not null. */
    static void rejectIfRevoked(Session session, @Nullable Revocation revocation) {
        if (revocation != null) {
            String reason = revocation.reason().isEmpty() ? "" : " (" + revocation.reason() + ")";
            String text = "the login was revoked" + reason + "; log in again";
            session.failing(new ConnectionFailure(ConnectionFailure.Kind.LOGIN_REVOKED, text));
            session.fail(FaultCode.AUTH, text);
        }
    }

    /** Rejects the peer's sessions for a while, because the peer broke the protocol. */
    void penalize(PeerKey peer, String cause) {
        violations.add(peer, cause, clock.monotonicMs());
    }

    /** Fails the new session, or an older one with the same peer, if it must not continue. */
    void check(
            Session session, RemotePeer remote, byte[] remoteNonce, List<Session> ofPeer, Supplier<List<Session>> all) {
        PeerKey peer = remote.peerKey();
        if (peer.equals(self)) {
            rejectOwnKey(session, remoteNonce, all.get());
            return;
        }
        rejectIfRevoked(session, revocations.find(peer, remote.grant()));
        rejectIfStoreIsTaken(session, remote);
        if (session.isEnded()) {
            return;
        }
        long penaltyMs = violations.remainingMs(peer, clock.monotonicMs());
        if (penaltyMs > 0) {
            session.fail(
                    FaultCode.BUSY,
                    "rejected for a while after a protocol violation: " + violations.cause(peer),
                    penaltyMs);
            return;
        }
        DuplicateLinks.resolve(self, session, remote, ofPeer);
    }

    /**
     * Resume tokens are kept by store id. A peer that took another's id could move that token past changes that it may
     * not write.
     */
    private void rejectIfStoreIsTaken(Session session, RemotePeer remote) {
        if (!remote.grant().permissions().writesEverything() && peers.isStoreTaken(remote)) {
            session.fail(FaultCode.DENIED, "store id " + remote.storeId() + " belongs to another peer");
        }
    }

    /**
     * If one of our own sessions sent the nonce, this peer has dialed itself. Otherwise a copy of its folder is
     * running.
     */
    private void rejectOwnKey(Session session, byte[] remoteNonce, List<Session> all) {
        if (all.stream().anyMatch(other -> Arrays.equals(other.nonce(), remoteNonce))) {
            session.fail(
                    FaultCode.SELF,
                    "this peer has dialled itself; remove its own address from those that it connects to");
            return;
        }
        log.error(
                "Rejected a remote peer that has this device's key {}: one of the two database folders is a copy of the other."
                        + " Delete ditto_auth in the copy, so that it gets a key of its own",
                self);
        session.fail(
                FaultCode.COPY,
                "two peers run with the same device key " + self + "; delete ditto_auth in the copied folder");
        storeIdRenewal.request("another process runs with its device key");
    }

    /**
     * How long a peer that broke the protocol is rejected. The penalty doubles with each violation, and resets after
     * {@link SyncThreshold#PENALTY_MEMORY_MS} without one. Loop only.
     */
    static final class ViolationBackoff {
        private static final long FIRST_PENALTY_MS = 1_000;

        private final TreeMap<PeerKey, Penalty> byPeer = new TreeMap<>();

        private record Penalty(long lengthMs, long untilMs, String cause) {}

        void add(PeerKey peer, String cause, long nowMs) {
            byPeer.values()
                    .removeIf(penalty -> SyncThreshold.PENALTY_MEMORY_MS.isExceededBy(nowMs - penalty.untilMs()));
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
}
