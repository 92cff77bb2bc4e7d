package io.ibid.server.tls;

import static io.ibid.server.threshold.ListenerThreshold.HTTPS_HANDSHAKE_MS;

import io.ibid.peer.platform.Watchdog;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Layers TLS over accepted connections. The web server calls this factory on the connection's own thread and then runs
 * the handshake, for which it has no time limit of its own. A client that speaks plain HTTP gets an error in plain
 * HTTP.
 */
final class AcceptingSocketFactory extends SSLSocketFactory {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptingSocketFactory.class);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    /** The first byte of every TLS connection. */
    private static final int HANDSHAKE_RECORD = 0x16;

    private static final String USE_HTTPS =
            "{\"error\":{\"code\":\"transport/tls-required\",\"description\":\"this port requires TLS; use https:// or wss://\"}}";

    private final CertificateSource certificates;
    private final HandshakeQueue queue;

    AcceptingSocketFactory(CertificateSource certificates, HandshakeQueue queue) {
        this.queue = queue;
        this.certificates = certificates;
    }

    /**
     * Wraps a connection in TLS. Closing the result always closes the connection, because TLS 1.2 would otherwise wait
     * for the client's {@code close_notify}.
     */
    @Override
    public Socket createSocket(Socket plain, @Nullable InputStream consumed, boolean autoClose) throws IOException {
        awaitFirstByte(plain);
        awaitAdmission();
        TlsHandshakeTimeout.start(() -> close(plain));
        SSLSocket secured = (SSLSocket)
                current().createSocket(plain, new ByteArrayInputStream(new byte[] {HANDSHAKE_RECORD}), true);
        secured.setEnabledProtocols(PROTOCOLS);
        secured.setNeedClientAuth(certificates.requiresClientCertificate());
        return secured;
    }

    private static void awaitFirstByte(Socket plain) throws IOException {
        try (Watchdog timeout = new Watchdog(HTTPS_HANDSHAKE_MS, () -> close(plain))) {
            int first = plain.getInputStream().read();
            if (first != HANDSHAKE_RECORD) {
                throw first < 0 ? new EOFException("closed before the TLS handshake") : rejectPlainHttp(plain);
            }
        }
    }

    private void awaitAdmission() throws IOException {
        try {
            if (!queue.awaitAdmission()) {
                throw new SSLException(HandshakeQueue.OVERLOADED);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before the TLS handshake");
        }
    }

    private static void close(Socket plain) {
        try {
            plain.close();
        } catch (IOException e) {
            LOG.warn("Cannot close the connection of a stalled TLS handshake: {}", e.getMessage());
        }
    }

    /**
     * Tells a plain HTTP client to use TLS. Pages of any origin may read this constant response, since a browser would
     * otherwise report a CORS error instead.
     */
    private static SSLException rejectPlainHttp(Socket plain) throws IOException {
        String response = "HTTP/1.1 400 Bad Request\r\nContent-Type: application/json\r\nContent-Length: "
                + USE_HTTPS.length() + "\r\nAccess-Control-Allow-Origin: *\r\nConnection: close\r\n\r\n" + USE_HTTPS;
        plain.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
        plain.shutdownOutput();
        // Closing with the request unread would reset the connection, and the client could lose the response.
        plain.getInputStream().transferTo(OutputStream.nullOutputStream());
        return new SSLException("the client does not speak TLS");
    }

    private SSLSocketFactory current() {
        return certificates.current().context().getSocketFactory();
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return current().getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return current().getSupportedCipherSuites();
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean autoClose) {
        throw cannotDial();
    }

    @Override
    public Socket createSocket(String host, int port) {
        throw cannotDial();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
        throw cannotDial();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        throw cannotDial();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
        throw cannotDial();
    }

    private static UnsupportedOperationException cannotDial() {
        return new UnsupportedOperationException("a listener's socket factory does not dial");
    }
}
