package io.ibid.core.channel;

import io.ibid.core.auth.Grant;
import io.ibid.core.crdt.Actor;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import java.util.function.Predicate;

/** The link to one remote peer, as the side channels see it. Loop only. */
public interface ChannelLink {

    /** The key of the remote peer. */
    PeerKey peerKey();

    /** What the transport has verified about the remote peer. */
    Grant grant();

    default boolean isServer() {
        return grant().isServer();
    }

    /** Whether this peer is a regional server, and the remote peer its upstream. */
    default boolean isUpstream() {
        return false;
    }

    /** Whether the remote peer exchanges revocations, and vouches for references to attachments. */
    boolean usesLogins();

    /** Whether the remote peer relays circuits and, if it is a server, accepts reports of the mesh. */
    boolean supportsRouting();

    /** Whether the remote peer answers offers of attachments with receipts, and sends the rest of a chunk. */
    default boolean sendsReceipts() {
        return false;
    }

    /** Whether the remote peer has the channel of losses. */
    default boolean reportsLosses() {
        return false;
    }

    /** Whether this side dialled, and so chose the remote peer. */
    boolean isDialler();

    /** See {@link io.ibid.core.env.Link#transport}. */
    String transport();

    /** Queues one frame; no effect after the session has ended. */
    void send(byte[] frame);

    /** The bytes queued on the link, on all channels. */
    long queuedBytes();

    /**
     * The most bytes that the next piece of bulk data may have, so that documents do not wait behind it. If it is 0,
     * the handler gets {@code drained} once there is capacity.
     */
    default int bulkAllowance() {
        return Integer.MAX_VALUE;
    }

    /** As {@link #send}, and counts the frame against {@link #bulkAllowance}. */
    default void sendBulk(byte[] frame) {
        send(frame);
    }

    /** Whether the sync scope of the collection includes the remote peer. */
    boolean isInScope(String collection);

    /** Whether the remote peer may read the document. */
    boolean mayRead(DocumentKey key);

    /** Whether the remote peer may change the document. */
    boolean mayWrite(DocumentKey key);

    /** The store that the remote peer's changes come from. */
    StoreId storeId();

    /** Accepts the actors under which that store writes. It is costly, so keep the result. */
    default Predicate<Actor> deriveActors() {
        return actor -> false;
    }

    /**
     * Records a fault of the remote peer that does not end the session. The peer's status shows it as the last error.
     */
    void reportFault(String description);
}
