package io.ibid.peer.transport.tls;

import io.ibid.core.env.LinkProfile;

/**
 * The medium below a TLS connection.
 *
 * @param remote the remote address. For the dialler of a radio, a name of the neighbour that outlasts its
 *     addresses
 */
public record Carrier(Kind kind, LinkProfile profile, String remote) {
    public enum Kind {
        /** A port that any client may reach, or a stream that the application provides. */
        NETWORK,
        /** A radio, to which any device may connect. Bandwidth is scarce. */
        RADIO
    }

    boolean isRadio() {
        return kind == Kind.RADIO;
    }
}
