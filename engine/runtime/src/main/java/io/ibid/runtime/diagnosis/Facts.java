package io.ibid.runtime.diagnosis;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.CandidateStatus;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.sync.status.SyncFacts;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.runtime.radio.RadioStatus;
import io.ibid.runtime.sync.LanStatus;
import java.util.List;
import java.util.function.Function;

/**
 * The input of all checks.
 *
 * @param collections the user collections that have or had documents here
 * @param names returns the name of a remote peer, for use in a sentence
 */
record Facts(
        PeerKey self,
        boolean isServer,
        boolean isListening,
        OwnLogin login,
        long syncGroup,
        List<String> collections,
        SyncFacts sync,
        PresenceGraph graph,
        List<CandidateStatus> candidates,
        LanStatus lan,
        List<RadioStatus> radios,
        Function<PeerKey, String> names) {

    enum OwnLogin {
        /** The login is valid, the peer has a shared key, or it has never logged in. */
        NO_DEFECT,
        EXPIRED,
        /** The server has stopped accepting the login before its expiry. */
        REVOKED
    }

    String name(PeerKey peer) {
        return names.apply(peer);
    }

    boolean isNeighbour(PeerKey peer) {
        return sync.neighbours().stream()
                .anyMatch(neighbour -> neighbour.peer().peerKey().equals(peer));
    }

    /** Returns whether the peer is connected to this one, directly or through relays. */
    boolean isInMesh(PeerKey peer) {
        return isNeighbour(peer) || graph.member(peer) != null;
    }

    /** Returns whether sync has run so briefly that it is normal to have discovered no peer. */
    boolean isFirstSearch() {
        return !SyncThreshold.FIRST_SEARCH_MS.isReachedBy(sync.runningMs());
    }

    /** Returns whether this peer listens, dials or searches by any other means than a radio. */
    boolean usesNetwork() {
        return isServer
                || isListening
                || !sync.addresses().isEmpty()
                || lan.state() != LanStatus.State.DISABLED
                || lan.port() != 0;
    }

    boolean isAlone() {
        return sync.neighbours().isEmpty();
    }
}
