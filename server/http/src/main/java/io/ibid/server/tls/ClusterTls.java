package io.ibid.server.tls;

import io.ibid.peer.transport.tls.PublicPoint;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Socket;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Mutual TLS between the servers of a cluster. Each derives the same P-256 key from a secret, signs a certificate with
 * it, and trusts only that key. So no certificate is distributed, none expires, and host names do not matter.
 */
public final class ClusterTls implements CertificateSource {
    private static final X500Name NAME = new X500Name("CN=Ibid cluster");
    private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

    private final ServerCertificate certificate;

    public ClusterTls(byte[] secret) {
        try {
            ECPrivateKey key = privateKey(secret);
            X509Certificate own = selfSigned(key);
            KeyStore anchors = KeyStore.getInstance("JKS");
            anchors.load(null, null);
            anchors.setCertificateEntry("cluster", own);
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(anchors);
            this.certificate = new ServerCertificate(key, List.of(own), trust.getTrustManagers());
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new IllegalStateException("cannot derive a certificate from the cluster key", e);
        }
    }

    private static ECPrivateKey privateKey(byte[] secret) throws GeneralSecurityException {
        AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
        named.init(new ECGenParameterSpec("secp256r1"));
        ECParameterSpec curve = named.getParameterSpec(ECParameterSpec.class);
        BigInteger scalar = new BigInteger(1, secret)
                .mod(curve.getOrder().subtract(BigInteger.ONE))
                .add(BigInteger.ONE);
        return (ECPrivateKey) KeyFactory.getInstance("EC").generatePrivate(new ECPrivateKeySpec(scalar, curve));
    }

    @SuppressWarnings("JavaUtilDate") // Bouncy Castle takes dates
    private static X509Certificate selfSigned(ECPrivateKey key)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        return new JcaX509CertificateConverter()
                .getCertificate(new JcaX509v3CertificateBuilder(
                                NAME, BigInteger.ONE, new Date(0), Date.from(NEVER), NAME, PublicPoint.key(key))
                        // ECDSA signatures differ from server to server, so each certificate must be a CA that can
                        // vouch for the others.
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
    }

    @Override
    public ServerCertificate current() {
        return certificate;
    }

    @Override
    public boolean requiresClientCertificate() {
        return true;
    }

    /** Wraps a connection as a TLS client, without beginning the handshake. */
    public SSLSocket secure(Socket plain) throws IOException {
        SSLSocket secured = (SSLSocket) certificate
                .context()
                .getSocketFactory()
                .createSocket(plain, plain.getInetAddress().getHostAddress(), plain.getPort(), true);
        secured.setEnabledProtocols(new String[] {"TLSv1.3"});
        return secured;
    }
}
