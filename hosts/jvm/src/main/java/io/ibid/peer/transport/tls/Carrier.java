package io.ibid.peer.transport.tls;

import io.ibid.core.env.LinkProfile;

/**
 * The medium below a TLS connection.
 *
 * @param remote on a network, the remote host. For the dialler of a radio, a name of the neighbour that outlasts its
 *     addresses
 */
public record Carrier(Kind kind, LinkProfile profile, String remote) {
    public enum Kind {
        /** A port that any client may reach, including peers of earlier releases. */
        NETWORK,
        /** A stream whose other end the application has chosen. */
        STREAM,
        /** A radio, to which any device may connect, but no earlier release does. Bandwidth is scarce. */
        RADIO
    }

    boolean isRadio() {
        return kind == Kind.RADIO;
    }
}
