package io.ibid.peer.transport.link;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Inflow;
import io.ibid.peer.transport.stream.MessagePipe;
import org.jspecify.annotations.Nullable;

/** A connection whose messages are frames, and which can authenticate its remote peer. */
public interface Wire extends MessagePipe {
    /** Returns the bytes that this frame took on the network. */
    long bytesOf(byte[] frame);

    /** See {@link io.ibid.core.env.Link#inflow}. Loop only. */
    Inflow inflow();

    /** Returns the credential that HELLO presents to the remote peer; empty for none. */
    default byte[] credential() {
        return new byte[0];
    }

    /** Returns the token that is the {@link #credential}; null unless this side has dialled a server. */
    default @Nullable ShownLoginToken token() {
        return null;
    }

    /**
     * Verifies the remote peer's HELLO and returns its grant, as {@link io.ibid.core.env.Link#authenticate} describes.
     *
     * @throws io.ibid.core.error.IbidException with the reason, if the remote peer is rejected
     */
    Grant authenticate(byte[] peerKey, boolean claimsServer, byte[] credential);
}
