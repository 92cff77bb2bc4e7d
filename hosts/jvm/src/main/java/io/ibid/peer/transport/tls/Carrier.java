package io.ibid.peer.transport.tls;

import io.ibid.core.env.LinkProfile;

/**
 * What lies below a TLS connection.
 *
 * @param remote on a network, the remote host. For the dialler of a radio, a name of the neighbour that outlasts its
 *     addresses
 */
public record Carrier(Kind kind, LinkProfile profile, String remote) {
    public enum Kind {
        /** A port that anybody may reach, peers of earlier releases included. */
        NETWORK,
        /** A stream whose other end the application has chosen. */
        STREAM,
        /** Anybody may connect, but no earlier release. Bytes are scarce. */
        RADIO
    }

    boolean isRadio() {
        return kind == Kind.RADIO;
    }
}
