package io.ibid.server.tls;

import io.helidon.common.tls.Tls;
import io.helidon.common.tls.TlsClientAuth;
import io.helidon.common.tls.TlsConfig;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Gives the web server an {@link SSLContext} whose sockets come from an {@link AcceptingSocketFactory}, and whose
 * certificate follows a {@link CertificateSource}. The web server must use blocking sockets, not NIO.
 */
public final class ListenerTls extends SSLContextSpi {
    private final CertificateSource certificates;
    private final SSLSocketFactory sockets;

    private ListenerTls(CertificateSource certificates, HandshakeQueue queue) {
        this.certificates = certificates;
        this.sockets = new AcceptingSocketFactory(certificates, queue);
    }

    public static Tls of(CertificateSource certificates, HandshakeQueue queue) {
        ListenerTls tls = new ListenerTls(certificates, queue);
        TlsConfig.Builder builder = Tls.builder();
        if (certificates.requiresClientCertificate()) {
            builder.clientAuth(TlsClientAuth.REQUIRED)
                    .endpointIdentificationAlgorithm(Tls.ENDPOINT_IDENTIFICATION_NONE);
        }
        return builder.sslContext(new SSLContext(tls, tls.current().getProvider(), "TLS") {})
                .build();
    }

    private SSLContext current() {
        return certificates.current().context();
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
        return sockets;
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
        throw new UnsupportedOperationException("the listener's context is initialized already");
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
        return current().getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
        return current().createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
        return current().createSSLEngine(host, port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
        return current().getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
        return current().getClientSessionContext();
    }
}
