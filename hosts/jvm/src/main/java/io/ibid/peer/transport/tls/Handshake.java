package io.ibid.peer.transport.tls;

import static io.ibid.core.threshold.TransportThreshold.TLS_HANDSHAKE_MS;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.platform.SlimTls;
import io.ibid.peer.transport.stream.InflowMeter;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.runtime.link.ConnectionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;

/**
 * The part of a {@link Tls} handshake that both sides share: it runs within a time limit, and names the cause of a
 * failure.
 */
abstract sealed class Handshake permits DiallerHandshake, ListenerHandshake {
    private static final Logger log = Logs.of(Handshake.class);

    static final String BY_SHARED_KEY = "ibid-shared-key";
    static final String BY_LOGIN = "ibid-login-2";

    private static final String[] VERSIONS = {"TLSv1.3"};

    final Socket plain;
    final Carrier carrier;
    final Credentials own;
    final InputStream input;
    final OutputStream output;
    private final InflowMeter meter = new InflowMeter();

    Handshake(Socket plain, Carrier carrier, Credentials own) throws IOException {
        this.plain = plain;
        this.carrier = carrier;
        this.own = own;
        this.input =
                meter.counting(carrier.isRadio() ? Interruptions.of(plain.getInputStream()) : plain.getInputStream());
        this.output = carrier.isRadio() ? Interruptions.of(plain.getOutputStream()) : plain.getOutputStream();
    }

    abstract Tls.Secured shakeHands() throws IOException;

    /** Whether the listener has chosen the certificates of logins, as far as this side knows. */
    abstract boolean isByLogin();

    abstract boolean hasPassedChallenge();

    SSLSocket newSocket(TlsContext context, LayeredSocket below, boolean isDialler, List<String> protocols)
            throws IOException {
        SSLSocket socket = context.newSocket(below);
        socket.setUseClientMode(isDialler);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(VERSIONS);
        parameters.setNeedClientAuth(!isDialler);
        socket.setSSLParameters(parameters);
        if (carrier.isRadio()) {
            SlimTls.apply(socket);
        }
        if (!protocols.isEmpty()) {
            Platform.current().tls().offer(socket, protocols.toArray(new String[0]));
        }
        return socket;
    }

    Tls.Secured complete(TlsContext context, SSLSocket socket) throws IOException {
        socket.startHandshake();
        try {
            X509Certificate remote = (X509Certificate) socket.getSession().getPeerCertificates()[0];
            return new Tls.Secured(socket, context.verify(remote), meter);
        } catch (CertificateException rejected) {
            throw new ConnectionException(kindOfRejection(), String.valueOf(rejected.getMessage()));
        }
    }

    /**
     * Runs the handshake. A read timeout would bound each read and not the whole handshake, so a timer closes the plain
     * socket instead.
     */
    Tls.Secured run() throws IOException {
        CompletableFuture<Boolean> isLate = new CompletableFuture<>();
        Platform.current().startIo("ibid-tls-timeout", () -> closeIfLate(isLate));
        try {
            return shakeHands();
        } catch (ConnectionException described) {
            throw described;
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
                        "the TLS handshake did not finish within "
                                + TLS_HANDSHAKE_MS.value() * carrier.profile().keepalivePercent() / 100 + " ms");
            }
            if (isCutOff(failed)) {
                throw new ConnectionException(Kind.ABANDONED, NetworkErrors.CLOSED_DURING_TLS);
            }
            throw mayBeRejection(failed)
                    ? new ConnectionException(kindOfRejection(), describeRemoteRejection())
                    : Challenge.damaged();
        } finally {
            isLate.complete(false);
        }
    }

    private void closeIfLate(CompletableFuture<Boolean> isLate) {
        try {
            if (!meter.awaitInTime(isLate, TLS_HANDSHAKE_MS, carrier.profile().keepalivePercent())
                    && isLate.complete(true)) {
                NetworkErrors.closeOrWarn(plain);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Lets the remote peer read our alert. Closing at once would reset the connection while that peer still writes, and
     * it could not distinguish a rejection from an abandoned handshake. The handshake's timer bounds the wait.
     */
    void awaitRemoteClose() {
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

    /**
     * Returns whether the failure may be a rejection. Once a challenge has verified the credentials, and always on a
     * radio, only an alert that names a certificate is one.
     */
    private boolean mayBeRejection(IOException failed) {
        String message = String.valueOf(failed.getMessage()).toLowerCase(Locale.ROOT);
        return (!hasPassedChallenge() && !carrier.isRadio())
                || (message.contains("alert") && message.contains("certificate"));
    }

    /** Returns the failure for two peers that have no discovery secret in common. */
    ConnectionException otherCredential() {
        String cause = TlsContext.WRONG_SHARED_KEY;
        if (isByLogin() || own.shared() == null) {
            cause = own.login() == null ? String.valueOf(own.identity().defect()) : PeerCredential.OTHER_AUTHORITY;
        }
        return new ConnectionException(kindOfRejection(), cause);
    }

    private Kind kindOfRejection() {
        if (own.shared() == null && own.login() == null) {
            return Kind.NO_CREDENTIAL;
        }
        return isByLogin() ? Kind.OTHER_AUTHORITY : Kind.OTHER_KEY;
    }

    private String describeRemoteRejection() {
        if (own.login() != null) {
            return "the remote peer ended the TLS handshake; both peers need a valid login at the same server (--login)"
                    + (own.shared() == null ? "" : ", or the same shared key (--shared-key)");
        }
        return own.shared() == null
                ? String.valueOf(own.identity().defect())
                : "the remote peer ended the TLS handshake; both peers need the same shared key (--shared-key)";
    }
}
