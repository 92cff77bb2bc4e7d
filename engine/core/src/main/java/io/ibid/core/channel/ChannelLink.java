package io.ibid.core.channel;

import io.ibid.core.auth.Grant;
import io.ibid.core.crdt.Actor;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import java.util.function.Predicate;

/** The link to one remote peer, as the side channels see it. Loop only. */
public interface ChannelLink {

    PeerKey peerKey();

    /** Returns the identity and the rights that the transport has verified for the remote peer. */
    Grant grant();

    default boolean isServer() {
        return grant().isServer();
    }

    /** Returns whether this peer is a regional server, and the remote peer is its upstream. */
    default boolean isUpstream() {
        return false;
    }

    /** Returns whether the remote peer exchanges revocations, and vouches for references to attachments. */
    boolean usesLogins();

    /** Returns whether this side dialled, and so chose the remote peer. */
    boolean isDialler();

    /** See {@link io.ibid.core.env.Link#transport}. */
    String transport();

    /** Queues one frame. Does nothing after the session has ended. */
    void send(byte[] frame);

    /** Returns the bytes that are queued on the link, for all channels. */
    long queuedBytes();

    /**
     * Returns the largest size of the next piece of bulk data that keeps documents from waiting behind it. If that is
     * 0, {@code drained} is called on the handler once there is capacity.
     */
    default int bulkAllowance() {
        return Integer.MAX_VALUE;
    }

    /** Works like {@link #send}, and counts the frame against {@link #bulkAllowance}. */
    default void sendBulk(byte[] frame) {
        send(frame);
    }

    /** Returns whether the sync scope of the collection includes the remote peer. */
    boolean isInScope(String collection);

    /** Returns whether the remote peer may read the document. */
    boolean mayRead(DocumentKey key);

    /** Returns whether the remote peer may change the document. */
    boolean mayWrite(DocumentKey key);

    /** Returns whether the remote peer passes on other devices' changes of the documents that it may only read. */
    default boolean relaysAsReader() {
        return false;
    }

    /** Returns the id of the remote peer's store. */
    StoreId storeId();

    /**
     * Returns a test for the actors under which the remote peer's store writes. The call is costly, so keep its result.
     */
    default Predicate<Actor> deriveActors() {
        return actor -> false;
    }

    /**
     * Records a fault of the remote peer that does not end the session. The peer's status shows it as the last error.
     */
    void reportFault(String description);
}
