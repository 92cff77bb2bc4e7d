package io.ibid.core.channel;

import io.ibid.core.value.MalformedException;

/** A protocol that runs beside sync on the link of every session. Loop only. */
public interface SideChannel {

    ChannelId id();

    /**
     * Returns the bytes to send with this peer's HELLO, for a remote application that approves connections. They may be
     * empty.
     */
    default byte[] introduction() {
        return new byte[0];
    }

    /**
     * Starts the protocol with a remote peer whose handshake is complete. If this throws, the channel must keep no
     * reference to the link.
     */
    Handler open(ChannelLink link);

    /** The protocol's state for one remote peer, for as long as the session lasts. */
    interface Handler {
        /** Drops every frame, for a remote peer with which the protocol is not run. */
        Handler IGNORING = new Handler() {
            @Override
            public void received(byte[] frame) {}

            @Override
            public void closed() {}
        };

        /**
         * Handles one whole frame of the channel.
         *
         * @throws MalformedException when the frame violates the protocol; the session then ends
         */
        void received(byte[] frame);

        /** The link has sent everything that was queued on it, on any channel. */
        default void drained() {}

        /** The rights of either peer, or the sync scopes of this one, have changed within the session. */
        default void onRightsChanged() {}

        /** The session has ended. No call follows. */
        void closed();
    }
}
