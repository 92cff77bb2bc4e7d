package io.ibid.peer.transport.tls;

import org.jspecify.annotations.Nullable;

/**
 * The certificate that this peer can currently present, apart from that of a shared key, and the authentication that it
 * demands of other peers.
 *
 * @param credential the newest credential, even if it is no longer valid
 * @param isValid whether there is a credential that has not expired and that the server has not rejected
 * @param linkKey the link key of a server that has rotated its CA, and otherwise null; see
 *     {@link Authorities#serverIdentity}
 */
public record Identity(
        Mode mode,
        @Nullable PeerCredential credential,
        boolean isValid,
        @Nullable CertifiedKey linkKey) {
    public static final Identity ANONYMOUS = new Identity(Mode.ANONYMOUS, null, false);

    public enum Mode {
        /** There is no server. Peers connect on loopback only, without authentication. */
        ANONYMOUS,
        /** The server has no provider. Peers on loopback are not authenticated, and others need a certificate. */
        DEVELOPMENT,
        /** The server has a provider, or may have one. Every peer needs a certificate. */
        CERTIFIED
    }

    public Identity(Mode mode, @Nullable PeerCredential credential, boolean isValid) {
        this(mode, credential, isValid, null);
    }

    public boolean allowsPlainTcp(boolean isLoopback) {
        return mode != Mode.CERTIFIED && isLoopback;
    }

    /** Returns why this peer cannot authenticate by certificate, or null if it can. */
    @Nullable
    public String defect() {
        if (isValid) {
            return null;
        }
        return credential == null
                ? "this peer has no certificate; it gets one when it logs in at its server"
                : "the certificate of this peer has expired or was revoked; it must log in again";
    }
}
