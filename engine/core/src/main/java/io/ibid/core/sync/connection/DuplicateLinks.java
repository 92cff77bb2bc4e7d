package io.ibid.core.sync.connection;

import io.ibid.core.env.PeerKey;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.wire.FaultCode;
import java.util.List;

/**
 * Decides which of several links between two peers stays: the one with the best profile, and among equals the one that
 * the peer with the smaller key dialed. Both peers must reach the same decision, or each would close the link that the
 * other keeps. Loop only.
 */
final class DuplicateLinks {
    static final String DUPLICATE = "there is another link between the two peers";
    private static final String REPLACED = "the two peers have moved to a better link";

    private DuplicateLinks() {}

    /**
     * Fails the session that has just received HELLO, or older ones with the same peer. A worse link stays until
     * {@link #replaceWorse}.
     *
     * @param ofPeer all sessions with the remote peer
     */
    static void resolve(PeerKey self, Session newer, RemotePeer remote, List<Session> ofPeer) {
        for (Session older : ofPeer) {
            if (older != newer && !older.isEnded() && !newer.isEnded() && !replaces(newer, older)) {
                resolve(self, newer, older, remote);
            }
        }
    }

    /**
     * If one peer dialed both links, only that peer knows whether the older is alive. The other peer serves both until
     * it has decided.
     */
    private static void resolve(PeerKey self, Session newer, Session older, RemotePeer remote) {
        boolean dialedNewer = newer.link().isDialler();
        if (dialedNewer == older.link().isDialler()) {
            if (dialedNewer) {
                newer.fail(FaultCode.DUPLICATE, DUPLICATE);
            }
        } else if (replaces(older, newer)) {
            newer.fail(FaultCode.DUPLICATE, DUPLICATE);
        } else {
            boolean hasSmallerKey = self.compareTo(remote.peerKey()) < 0;
            (dialedNewer == hasSmallerKey ? older : newer).fail(FaultCode.DUPLICATE, DUPLICATE);
        }
    }

    static boolean hasWorse(Session session, RemotePeer remote, List<Session> ofPeer) {
        return ofPeer.stream()
                .anyMatch(other -> !other.isEnded() && (replaces(session, other) || isRedial(session, other, remote)));
    }

    static void replaceWorse(Session session, RemotePeer remote, List<Session> ofPeer) {
        for (Session other : ofPeer) {
            if (replaces(session, other)) {
                other.fail(FaultCode.DUPLICATE, REPLACED);
            } else if (isRedial(session, other, remote)) {
                other.fail(FaultCode.DUPLICATE, DUPLICATE);
            }
        }
    }

    /**
     * Returns whether the newer link replaces a half-open one. A dialer admits a second link only if the first is dead
     * at its end. The first is then half open here, and holds the transfers that the new link resumes.
     */
    private static boolean isRedial(Session newer, Session older, RemotePeer remote) {
        RemotePeer olderRemote = older.remote();
        return older.isOpen()
                && !older.link().isDialler()
                && !newer.link().isDialler()
                && older.link().profile() == newer.link().profile()
                && olderRemote != null
                && olderRemote.storeId().equals(remote.storeId());
    }

    private static boolean replaces(Session better, Session worse) {
        return better.link().profile().rank() > worse.link().profile().rank();
    }
}
