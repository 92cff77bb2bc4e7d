package io.ibid.peer.transport.tls;

import static io.ibid.core.threshold.TransportThreshold.RESUMABLE_SESSIONS;

import io.ibid.peer.platform.Platform;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that a handshake presents and trusts, and the sessions that it may resume. A listener's context has
 * one credential, and may serve several handshakes at once. A dialler's context may have both, follows the listener's
 * certificate, and runs one handshake at a time.
 */
final class TlsContext {
    static final String WRONG_SHARED_KEY =
            "wrong shared key: the remote peer's certificate is not signed with this peer's shared key (--shared-key)";

    /** Sessions are cached by host and port. TLS does not send a host name without a dot. */
    private static final String HOST = "peer";

    /** The public half of the shared key, and a certificate under it. */
    record Group(PublicKey key, CertifiedKey own) {}

    private record Verified(X509Certificate remote, Proof proof) {}

    private final SSLContext context;
    private final Identity identity;
    private final @Nullable Group group;
    private final @Nullable CertifiedKey login;
    private volatile boolean isByLogin;

    /** Saves a second verification after a full handshake. */
    private volatile @Nullable Verified latest;

    /** @param login the device key with the certificate of the identity; null if this context does not use the login */
    TlsContext(Identity identity, @Nullable Group group, @Nullable CertifiedKey login) throws IOException {
        this.identity = identity;
        this.group = group;
        this.login = login;
        try {
            context = Platform.current().tls().newContext();
            context.init(
                    new KeyManager[] {new HandshakeKey(this::ownKey)},
                    new TrustManager[] {new PeerTrust(this::verify)},
                    null);
            context.getServerSessionContext().setSessionCacheSize(RESUMABLE_SESSIONS.intValue());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    SSLSocket newSocket(LayeredSocket below) throws IOException {
        return (SSLSocket) context.getSocketFactory().createSocket(below, HOST, below.getPort(), false);
    }

    /** Whether the latest remote certificate was treated as that of a login. */
    boolean isByLogin() {
        return isByLogin;
    }

    private @Nullable CertifiedKey ownKey() {
        if (group != null && !isByLogin) {
            return group.own();
        }
        return identity.linkKey() != null ? identity.linkKey() : login;
    }

    /**
     * Verifies the remote certificate. TLS does not call this when it resumes a session, so every handshake calls it at
     * its end.
     */
    Proof verify(X509Certificate remote) throws CertificateException {
        boolean isOfLogin = login != null && PeerCredential.isOfLogin(remote);
        isByLogin = isOfLogin;
        Verified verified = latest;
        if (verified == null || !verified.remote().equals(remote)) {
            verified = new Verified(remote, group != null && !isOfLogin ? bySharedKey(remote, group) : byLogin(remote));
            latest = verified;
        }
        return verified.proof();
    }

    private static Proof bySharedKey(X509Certificate remote, Group group) throws CertificateException {
        try {
            remote.verify(group.key());
            return new Proof.BySharedKey(remote);
        } catch (GeneralSecurityException e) {
            throw new CertificateException(WRONG_SHARED_KEY, e);
        }
    }

    private Proof byLogin(X509Certificate remote) throws CertificateException {
        if (login == null) {
            throw new CertificateException(identity.defect());
        }
        PeerCredential credential = Objects.requireNonNull(identity.credential());
        return new Proof.ByCertificate(credential.verify(remote), credential, identity);
    }
}
