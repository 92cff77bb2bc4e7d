package io.ibid.peer.transport.tls;

import static io.ibid.core.threshold.TransportThreshold.TLS_HANDSHAKE_MS;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.platform.TlsProvider;
import io.ibid.peer.transport.stream.ConnectionException;
import io.ibid.peer.transport.stream.InflowMeter;
import io.ibid.peer.transport.stream.NetworkErrors;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Mutual TLS 1.3 between peers. Both present their device key, certified either with the shared key or by their server's CA. Two peers that
 * both have a shared key use it. The choice is negotiated by ALPN; a peer that has only a shared key names no protocol.
 *
 * <p>Conscrypt does not tell the protocol during the handshake. So the listener reads the offer itself ({@link ClientHello}), and the
 * dialler sees the choice in the listener's certificate.
 */
public final class Tls {
    private static final Logger log = Logs.of(Tls.class);

    private static final String[] VERSIONS = {"TLSv1.3"};
    private static final String BY_SHARED_KEY = "ibid-shared-key";
    private static final String BY_LOGIN = "ibid-login";

    /** The same between peers that know {@linkplain Authorities#serverIdentity link keys}. */
    private static final String BY_LOGIN_2 = "ibid-login-2";

    private static final byte[] UNEXPECTED_MESSAGE_ALERT = {21, 3, 3, 0, 2, 2, 10};

    private final KeyPair device;
    private final @Nullable Group group;

    /** The public half of the shared key, and this device's certificate under it. */
    private record Group(PublicKey key, X509Certificate certificate) {}

    /**
     * A connection whose handshake has succeeded.
     *
     * @param meter counts below TLS, which delivers only whole records
     */
    public record Secured(SSLSocket socket, Proof proof, InflowMeter meter) {}

    /**
     * @param device the key pair of this device, on P-256
     * @param peerKey its name
     */
    public Tls(KeyPair device, String peerKey, @Nullable SharedKey shared) {
        this.device = device;
        this.group = shared == null ? null : new Group(shared.publicKey(), shared.certify(device.getPublic(), peerKey));
    }

    public boolean hasSharedKey() {
        return group != null;
    }

    /** Runs the handshake. Blocks; the caller closes the socket when it fails. */
    public Secured secure(Socket plain, boolean isDialler, Identity identity) throws IOException {
        return new Handshake(plain, isDialler, identity).run();
    }

    /** One handshake. It has a TLS context of its own, so no session is resumed under a certificate that has been replaced since. */
    private final class Handshake {
        private final Socket plain;
        private final boolean isDialler;
        private final Identity identity;
        private final @Nullable PeerCredential credential;
        private final InflowMeter meter = new InflowMeter();
        private final TlsProvider provider = Platform.current().tls();
        private final SSLContext context;
        private boolean isLoginNegotiated;

        /** The protocol of a handshake by login. A dialler must ask its socket, and only a server needs to. */
        private Supplier<@Nullable String> loginProtocol = () -> null;

        /** The remote certificate that a trusted CA has signed; null until a handshake by login has verified one. */
        private @Nullable X509Certificate verified;

        Handshake(Socket plain, boolean isDialler, Identity identity) throws IOException {
            this.isDialler = isDialler;
            this.plain = plain;
            this.identity = identity;
            // A group with a shared key stays closed to peers that know only the development token.
            this.credential =
                    group != null && identity.mode() != Identity.Mode.CERTIFIED ? null : identity.credential();
            try {
                this.context = provider.newContext();
                context.init(
                        new KeyManager[] {new HandshakeKey(this::ownKey)},
                        new TrustManager[] {new PeerTrust(this::verify)},
                        null);
            } catch (GeneralSecurityException e) {
                throw new IOException("cannot set up TLS: " + e.getMessage(), e);
            }
        }

        Secured run() throws IOException {
            SSLSocket socket = completeInTime();
            X509Certificate remote = (X509Certificate) socket.getSession().getPeerCertificates()[0];
            return new Secured(
                    socket,
                    chosenGroup() != null
                            ? new Proof.BySharedKey(remote)
                            : new Proof.ByCertificate(
                                    Objects.requireNonNull(verified), Objects.requireNonNull(credential), identity),
                    meter);
        }

        private SSLSocket shakeHands() throws IOException {
            InputStream input = meter.counting(plain.getInputStream());
            if (!isDialler) {
                input = negotiate(input);
            }
            SSLSocket socket = (SSLSocket)
                    context.getSocketFactory().createSocket(new LayeredSocket(plain, input), null, 0, false);
            socket.setUseClientMode(isDialler);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setProtocols(VERSIONS);
            parameters.setNeedClientAuth(!isDialler);
            socket.setSSLParameters(parameters);
            if (isLoginNegotiated) {
                provider.offer(socket, Objects.requireNonNull(loginProtocol.get()));
            } else if (isDialler && credential != null) {
                loginProtocol = () -> TlsProvider.negotiating(socket);
                provider.offer(
                        socket,
                        group == null
                                ? new String[] {BY_LOGIN_2, BY_LOGIN}
                                : new String[] {BY_SHARED_KEY, BY_LOGIN_2, BY_LOGIN});
            }
            socket.startHandshake();
            return socket;
        }

        /** Chooses the credential by the dialler's offer, and returns the input with the bytes that this has read put back. */
        private InputStream negotiate(InputStream input) throws IOException {
            byte[] received = new byte[0];
            byte[] buffer = new byte[4 << 10];
            List<String> offered = null;
            while (offered == null) {
                int count = input.read(buffer);
                if (count < 0) {
                    throw new EOFException();
                }
                received = Arrays.copyOf(received, received.length + count);
                System.arraycopy(buffer, 0, received, received.length - count, count);
                offered = ClientHello.offeredProtocols(received);
            }
            if (received[0] != ClientHello.HANDSHAKE_RECORD) {
                // The alert tells a peer without TLS what it lacks. Conscrypt would send none.
                plain.getOutputStream().write(UNEXPECTED_MESSAGE_ALERT);
                throw new SSLException("the first bytes are not a TLS handshake");
            }
            boolean bothHaveSharedKey = group != null && offered.contains(BY_SHARED_KEY);
            String protocol = offered.contains(BY_LOGIN_2) ? BY_LOGIN_2 : BY_LOGIN;
            loginProtocol = () -> protocol;
            isLoginNegotiated = credential != null && offered.contains(protocol) && !bothHaveSharedKey;
            return new SequenceInputStream(new ByteArrayInputStream(received), input);
        }

        /** The shared key, unless this handshake uses the certificates of logins. */
        private @Nullable Group chosenGroup() {
            return isLoginNegotiated ? null : group;
        }

        private @Nullable CertifiedKey ownKey() {
            Group chosen = chosenGroup();
            if (chosen != null) {
                return new CertifiedKey(device.getPrivate(), chosen.certificate());
            }
            if (identity.linkKey() != null && !BY_LOGIN.equals(loginProtocol.get())) {
                return identity.linkKey();
            }
            return credential == null ? null : new CertifiedKey(device.getPrivate(), credential.certificate());
        }

        private void verify(X509Certificate remote) throws CertificateException {
            if (isDialler) {
                isLoginNegotiated = credential != null && PeerCredential.isOfLogin(remote);
            }
            Group chosen = chosenGroup();
            if (chosen != null) {
                requireSigned(
                        remote,
                        chosen.key(),
                        "wrong shared key: the remote peer's certificate is not signed with this peer's shared key (--shared-key)");
            } else if (credential == null) {
                throw new CertificateException(identity.defect());
            } else {
                verified = credential.verify(remote);
            }
        }

        /** A read timeout would bound each read and not the handshake, so a timer closes the plain socket. */
        private SSLSocket completeInTime() throws IOException {
            CompletableFuture<Boolean> isLate = new CompletableFuture<>();
            Platform.current().startIo("ibid-tls-timeout", () -> closeIfLate(isLate));
            try {
                return shakeHands();
            } catch (IOException failed) {
                log.debug("TLS handshake with {} failed: {}", plain, failed.toString());
                Throwable rejection = NetworkErrors.find(failed, CertificateException.class);
                if (rejection != null) {
                    awaitRemoteClose();
                    throw new ConnectionException(kindOfRejection(), String.valueOf(rejection.getMessage()));
                }
                if (isLate.getNow(false)) {
                    throw new ConnectionException(
                            Kind.ABANDONED,
                            "the TLS handshake did not finish within " + TLS_HANDSHAKE_MS.value() + " ms");
                }
                throw isCutOff(failed)
                        ? new ConnectionException(Kind.ABANDONED, NetworkErrors.CLOSED_DURING_TLS)
                        : new ConnectionException(kindOfRejection(), describeRemoteRejection());
            } finally {
                isLate.complete(false);
            }
        }

        private void closeIfLate(CompletableFuture<Boolean> isLate) {
            try {
                if (!meter.awaitInTime(isLate, TLS_HANDSHAKE_MS) && isLate.complete(true)) {
                    NetworkErrors.closeOrWarn(plain);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        /**
         * Lets the remote peer read our alert. Closing at once would reset the connection while that peer still writes, and it could not tell
         * a rejection from an abandoned handshake. The handshake's timer bounds the wait.
         */
        private void awaitRemoteClose() {
            try {
                plain.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException closed) {
                log.debug("the rejected connection {} has ended: {}", plain, closed.toString());
            }
        }

        /** Whether the connection has ended without an alert, and without bytes that show a peer without TLS. */
        private static boolean isCutOff(IOException failed) {
            return !(failed instanceof SSLException)
                    || (failed.getCause() instanceof IOException cause && !(cause instanceof SSLException))
                    || String.valueOf(failed.getMessage()).contains("close_notify");
        }

        private Kind kindOfRejection() {
            if (group == null && credential == null) {
                return Kind.NO_CREDENTIAL;
            }
            return isLoginNegotiated ? Kind.OTHER_AUTHORITY : Kind.OTHER_KEY;
        }

        private String describeRemoteRejection() {
            if (credential != null) {
                return "the remote peer ended the TLS handshake; both peers need a valid login at the same server (--login)"
                        + (group == null ? "" : ", or the same shared key (--shared-key)");
            }
            return group == null
                    ? String.valueOf(identity.defect())
                    : "the remote peer ended the TLS handshake; both peers need the same shared key (--shared-key)";
        }
    }

    private static void requireSigned(X509Certificate certificate, PublicKey signer, String otherwise)
            throws CertificateException {
        try {
            certificate.verify(signer);
        } catch (GeneralSecurityException e) {
            throw new CertificateException(otherwise, e);
        }
    }
}
