package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.peer.transport.http.HttpConnection;
import io.ibid.peer.transport.http.WebClient;
import io.ibid.peer.transport.stream.NetworkErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A certificate of a trusted CA is good only for the names in it. */
@Tag("slow")
class ServerNameTest {
    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1"})
    void the_certificate_must_name_the_host_of_the_url(String host) throws Exception {
        assertThat(status(host, host)).isEqualTo(204);
        assertThatThrownBy(() -> status(host, "other.example"))
                .satisfies(failure -> assertThat(NetworkErrors.describe(failure))
                        .contains("the server's certificate is not trusted"));
    }

    private static int status(String dialled, String certified) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        KeyPair authority = generator.generateKeyPair();
        KeyPair server = generator.generateKeyPair();
        WebClient client = new WebClient();
        client.trust(TrustedCertificates.trusting(
                List.of(certificate("ca", authority).asAuthority().sign(authority.getPrivate()))));
        X509Certificate shown = certificate("server", server)
                .asEndEntity(CertificateBuilder.SERVER_AUTH)
                .hosts(List.of(certified))
                .sign(authority.getPrivate());
        try (ServerSocket port = listen(server, shown);
                HttpConnection connection = client.newConnection()) {
            Thread.ofVirtual().start(new FutureTask<>(() -> respond(port)));
            return connection
                    .exchange(
                            URI.create("https://" + dialled + ":" + port.getLocalPort() + "/"),
                            null,
                            OutputStream.nullOutputStream())
                    .status();
        }
    }

    private static CertificateBuilder certificate(String subject, KeyPair keys) {
        return new CertificateBuilder(
                CertificateBuilder.name("ca"),
                CertificateBuilder.name(subject),
                keys.getPublic(),
                Instant.EPOCH,
                Instant.now().plus(Duration.ofDays(1)));
    }

    private static ServerSocket listen(KeyPair keys, X509Certificate certificate) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("server", keys.getPrivate(), new char[0], new X509Certificate[] {certificate});
        KeyManagerFactory managers = KeyManagerFactory.getInstance("SunX509");
        managers.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        return context.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static byte[] respond(ServerSocket port) throws IOException {
        try (Socket socket = port.accept()) {
            socket.getOutputStream().write("HTTP/1.1 204\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().readAllBytes();
        }
    }
}
