package io.ibid.core.mesh;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.PeerKey;
import org.jspecify.annotations.Nullable;

/**
 * The connection state of a discovered peer. Immutable.
 *
 * @param source the discovery that reported the candidate, such as {@code mdns}
 * @param peer the peer's key, once a handshake or the presence graph has shown it
 * @param address the address of the last successful dial; empty if there was none
 * @param failure why the last attempt failed; null if it did not
 */
public record CandidateStatus(
        String source,
        Candidate candidate,
        @Nullable PeerKey peer,
        State state,
        String address,
        @Nullable ConnectionFailure failure) {

    public enum State {
        /** A link to the peer is open, whichever end dialed it. */
        CONNECTED,
        /** The mesh reaches the peer through others. */
        RELAYED,
        /** The peer is not in the mesh, and its dial is in flight or scheduled. */
        PENDING,
        /** The peer is not in the mesh, and no connection to its addresses could be made. It is retried. */
        UNREACHABLE,
        /** The peer is not in the mesh, and the handshake failed. It is retried. */
        REJECTED,
        /** The peer is not in the mesh, and it or this peer has as many discovered links as its settings allow. */
        AT_CAPACITY,
        /** The peer is in another sync group. */
        OTHER_GROUP,
        /** The candidate is this peer itself. */
        SELF
    }
}
