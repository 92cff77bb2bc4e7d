package io.ibid.core.mesh;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.PeerKey;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The links of a peer, as far as the {@link ConnectionChooser} reads and changes them. Loop only. */
public interface MeshLinks {

    /** Returns whether sync is started. */
    boolean isRunning();

    /** Returns one neighbor for each remote peer with an open link. */
    List<Neighbor> neighbors();

    boolean hasDiscoveredLinks();

    /** Sets the listener that runs when a link has opened or closed, and when sync has started or stopped. */
    void whenChanged(Runnable listener);

    /** Sets the limits and the sync group that the handshakes of discovered links check from now on. */
    void configure(ChooserSettings settings, long syncGroup);

    /** Makes one attempt to connect. The listener is never called before this method returns. */
    void dial(Candidate candidate, DialListener listener);

    /** Closes the discovered link to this peer, and tells the peer that the mesh has no use for it. */
    void drop(PeerKey peer, String reason);

    /**
     * Closes the discovered links of these transports. Unlike {@link #drop}, this does not tell the peers to stay away.
     */
    void disconnect(Predicate<String> transports, String reason);

    /** Follows one attempt to connect. */
    interface DialListener {
        /** The peer at this address has authenticated. Returns whether the link is still wanted. */
        boolean identified(PeerKey peer, String address, String transport);

        /** The attempt has failed, or its link has closed. This is the last call. */
        void ended(Outcome outcome);
    }

    /**
     * How an attempt ended.
     *
     * @param failure null if the link worked, or was closed for a routine reason
     * @param isDeclined whether the remote peer has no capacity or no use for the link
     * @param retryAfterMs the least delay before the next attempt
     * @param hasBroken whether the link worked until the network ended it
     */
    record Outcome(@Nullable ConnectionFailure failure, boolean isDeclined, long retryAfterMs, boolean hasBroken) {
        /** The attempt has failed, or one of the peers has ended its link. */
        public Outcome(@Nullable ConnectionFailure failure, boolean isDeclined, long retryAfterMs) {
            this(failure, isDeclined, retryAfterMs, false);
        }
    }
}
