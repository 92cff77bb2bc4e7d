package io.ibid.core.env;

/**
 * Why a connection could not be made, or was rejected. Programs decide by the kind, and never by the text.
 *
 * @param text the cause for people; it may quote the remote peer
 */
public record ConnectionFailure(Kind kind, String text) {
    /** The kinds that have different remedies. */
    public enum Kind {
        /** The host name does not resolve. */
        UNKNOWN_HOST,
        /** The host refused the connection: nothing listens on the port, or a firewall rejects it. */
        REFUSED,
        /** The host did not respond, or there is no route to it. */
        NO_RESPONSE,
        /** The other side does not speak the sync protocol. */
        NOT_A_PEER,
        /** The server's TLS certificate is not trusted. */
        UNTRUSTED_SERVER,
        /** The two peers do not have the same shared key, or only one has a key. */
        OTHER_KEY,
        /** The certificates of the two peers are from different servers or databases. */
        OTHER_AUTHORITY,
        /** This peer has neither a shared key nor a valid certificate. */
        NO_CREDENTIAL,
        /** A login or a credential was rejected, for a reason that no other kind names. */
        LOGIN_REJECTED,
        LOGIN_EXPIRED,
        LOGIN_REVOKED,
        /** A credential was rejected, and the clocks of the two peers differ by enough to explain it. */
        WRONG_CLOCK,
        OTHER_DATABASE,
        OTHER_SYNC_GROUP,
        /** The remote peer speaks another version of the protocol, or has broken its rules. */
        INCOMPATIBLE,
        /** The address leads back to this peer. */
        SELF,
        /** The remote peer has this peer's device key. */
        COPY,
        AT_CAPACITY,
        /** An application has denied the connection. */
        DENIED,
        /**
         * The remote peer closed the connection during the handshake and gave no reason, as it does when its
         * application denies it.
         */
        CLOSED,
        /**
         * The TLS handshake was cut off or took too long, as when a device sleeps or is busy. That implies nothing
         * about keys or logins.
         */
        ABANDONED,
        OTHER
    }

    /** Whether the address did not respond at all. */
    public boolean isUnreachable() {
        return kind == Kind.UNKNOWN_HOST || kind == Kind.REFUSED || kind == Kind.NO_RESPONSE;
    }
}
