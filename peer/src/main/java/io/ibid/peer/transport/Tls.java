package io.ibid.peer.transport;

import static io.ibid.core.threshold.TransportThreshold.TLS_HANDSHAKE_MS;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.slf4j.Logger;

/**
 * TLS 1.3 in both directions between peers that share a key. This device's certificate is made when the database opens: its own public key,
 * signed with the shared one. It is valid for ever, since a device whose clock is wrong must find its partners too.
 */
public final class Tls {

    private static final Logger log = Logs.of(Tls.class);

    private static final String[] PROTOCOLS = {"TLSv1.3"};
    private static final Date NOT_BEFORE = Date.from(Instant.EPOCH);
    private static final Date NOT_AFTER = Date.from(Instant.parse("9999-12-31T23:59:59Z"));
    private static final X500Name GROUP = new X500Name("CN=ibid shared key");
    private static final int SERIAL_BITS = 127;

    private final SSLContext context;

    /**
     * @param device the key pair of this device, on P-256
     * @param peerKey its name
     */
    public Tls(SharedKey shared, KeyPair device, String peerKey) {
        try {
            context = SSLContext.getInstance("TLS");
            context.init(
                    keyManagers(device, certificate(shared, device, peerKey)),
                    new TrustManager[] {new GroupTrust(shared.publicKey())},
                    null);
        } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
            throw new IbidException(
                    ErrorCode.TRANSPORT_IDENTITY_REQUIRED,
                    "cannot create the certificate of this device: " + e.getMessage(),
                    e);
        }
    }

    private static X509Certificate certificate(SharedKey shared, KeyPair device, String peerKey)
            throws GeneralSecurityException, OperatorCreationException, IOException {
        byte[] encoded = new JcaX509v3CertificateBuilder(
                        GROUP,
                        new BigInteger(SERIAL_BITS, new SecureRandom()),
                        NOT_BEFORE,
                        NOT_AFTER,
                        new X500Name("CN=" + peerKey),
                        device.getPublic())
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(shared.privateKey()))
                .getEncoded();
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }

    private static KeyManager[] keyManagers(KeyPair device, X509Certificate certificate)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        char[] inMemory = new char[0];
        store.setKeyEntry("device", device.getPrivate(), inMemory, new X509Certificate[] {certificate});
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, inMemory);
        return factory.getKeyManagers();
    }

    /** Runs the handshake as the side that dialled. Blocks; the caller closes the socket when it fails. */
    SSLSocket client(Socket socket) throws IOException {
        SSLSocket secured = layered(socket);
        secured.setUseClientMode(true);
        return handshake(socket, secured);
    }

    /** Likewise, as the one who was dialled. */
    SSLSocket server(Socket socket) throws IOException {
        SSLSocket secured = layered(socket);
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setNeedClientAuth(true);
        secured.setSSLParameters(parameters);
        secured.setUseClientMode(false);
        return handshake(socket, secured);
    }

    private SSLSocket layered(Socket socket) throws IOException {
        InetSocketAddress remote = (InetSocketAddress) socket.getRemoteSocketAddress();
        return (SSLSocket) context.getSocketFactory()
                .createSocket(socket, remote.getAddress().getHostAddress(), remote.getPort(), true);
    }

    /** A read timeout would bound each read and not the handshake, so a timer closes the plain socket. */
    private static SSLSocket handshake(Socket plain, SSLSocket secured) throws IOException {
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        secured.setSSLParameters(parameters);
        CompletableFuture<Boolean> isLate = new CompletableFuture<>();
        var unused = isLate.completeOnTimeout(true, TLS_HANDSHAKE_MS.startTimer(), TimeUnit.MILLISECONDS)
                .thenAccept(late -> {
                    if (late) {
                        TLS_HANDSHAKE_MS.expired();
                        Transport.closeOrWarn(plain);
                    }
                });
        try {
            secured.startHandshake();
            return secured;
        } catch (IOException failed) {
            log.debug("TLS handshake with {} failed: {}", plain.getRemoteSocketAddress(), failed.toString());
            throw new IOException(
                    isLate.getNow(false)
                            ? "the TLS handshake did not finish within " + TLS_HANDSHAKE_MS.value() + " ms"
                            : describe(failed));
        } finally {
            isLate.complete(false);
        }
    }

    /** How a peer without TLS, or one that rejects our certificate, ends the handshake depends on timing. */
    private static String describe(IOException failed) {
        return NetworkErrors.find(failed, CertificateException.class) != null
                ? "wrong shared key: the remote peer's certificate is not signed with this peer's shared key (--shared-key)"
                : "the remote peer ended the TLS handshake; both peers need the same shared key (--shared-key)";
    }

    /** The public point that the partner has proven to own. */
    static byte[] partnerKey(SSLSocket socket) throws IOException {
        return PublicPoint.of(
                (ECPublicKey) socket.getSession().getPeerCertificates()[0].getPublicKey());
    }
}
