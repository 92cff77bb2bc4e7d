package io.ibid.peer.transport.link;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Inflow;
import io.ibid.peer.transport.stream.MessagePipe;

/** A connection whose messages are frames, and what it knows of who is at the other end. */
public interface Wire extends MessagePipe {
    /** The bytes on the network that a frame of this length took. */
    long bytesOf(byte[] frame);

    /** See {@link io.ibid.core.env.Link#inflow}. Loop only. */
    Inflow inflow();

    /** What the greeting shows the remote peer; empty: nothing. */
    default byte[] credential() {
        return new byte[0];
    }

    /** The remote peer does not accept what {@link #credential} shows. Must not block. */
    default void credentialRefused() {}

    /**
     * Verifies the remote peer's HELLO and returns its grant, as {@link io.ibid.core.env.Link#authenticate} describes.
     *
     * @throws io.ibid.core.error.IbidException with the reason, if the remote peer is rejected
     */
    Grant authenticate(byte[] peerKey, boolean claimsServer, byte[] credential);
}
