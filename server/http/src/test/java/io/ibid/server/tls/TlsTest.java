package io.ibid.server.tls;

import static io.ibid.server.threshold.ListenerThreshold.HTTPS_HANDSHAKE_MS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.tls.Authorities;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.CertificateAuthority.HostCertificate;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.peer.transport.tls.TrustedCertificates;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * The listener's certificates and handshakes. {@code HttpsTest} of the command line tries them with curl and openssl.
 */
public class TlsTest {
    private static CertificateAuthority authority(Path folder) throws IOException {
        Files.createDirectories(folder.resolve("ditto_auth"));
        return CertificateAuthority.open(folder, "demo", DataCipher.NONE);
    }

    /** Writes {@code cert.pem} and {@code key.pem} into a new folder, and returns the certificate. */
    private static X509Certificate issue(CertificateAuthority authority, Path folder) throws IOException {
        HostCertificate issued = authority.issueForHosts(
                List.of("localhost"), Instant.EPOCH, Instant.now().plusSeconds(3_600));
        Files.createDirectories(folder);
        Files.writeString(
                folder.resolve("cert.pem"),
                Pem.of(issued.chain().getFirst()) + Pem.of(issued.chain().getLast()));
        Files.writeString(folder.resolve("key.pem"), Pem.of(issued.privateKey()));
        return issued.chain().getFirst();
    }

    private static SSLSocket connect(RealServer server, CertificateAuthority authority) throws Exception {
        return (SSLSocket) TrustedCertificates.trusting(List.of(authority.certificate()))
                .context()
                .getSocketFactory()
                .createSocket("127.0.0.1", server.http.port());
    }

    private static Certificate presented(RealServer server, CertificateAuthority authority) throws Exception {
        try (SSLSocket socket = connect(server, authority)) {
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    @Test
    @Tag("long")
    void a_client_that_trusts_any_earlier_ca_accepts_the_listener_after_rotations(@TempDir Path folder)
            throws Exception {
        try (RealServer server =
                new RealServer(folder, options -> options.tls(new TlsChoice.FromOwnAuthority(List.of())))) {
            List<X509Certificate> published = new CopyOnWriteArrayList<>();
            server.http.followAuthority(published::add);
            for (int rotation = 1; rotation <= 9; rotation++) {
                assertThat(post(server, published.getFirst(), "rotate")).isEqualTo(200);
                assertThat(post(server, published.getLast(), "retire")).isEqualTo(200);
            }
            assertThat(Set.copyOf(published)).hasSize(10);
            for (X509Certificate trusted : published) {
                assertThat(post(server, trusted, "retire")).isEqualTo(409);
            }
        }
    }

    @Test
    @Tag("slow")
    void only_the_operator_backs_up_the_ca_on_which_other_databases_rely(@TempDir Path folder) throws Exception {
        try (RealServer server =
                        new RealServer(folder, options -> options.tls(new TlsChoice.FromOwnAuthority(List.of())));
                HttpClient client = HttpClient.newBuilder()
                        .sslContext(TrustedCertificates.trusting(List.of(
                                        CertificateAuthority.open(server.database.directory(), "demo", DataCipher.NONE)
                                                .certificate()))
                                .context())
                        .build()) {
            String api = "https://127.0.0.1:" + server.http.port() + "/api/v5";
            String otherApi = api.replace("/api", "/other/api");
            String admin = adminKey(client, api);
            assertThat(backUp(client, api, admin).statusCode()).isEqualTo(200);

            server.http.databases().create("other");

            HttpResponse<String> refused = backUp(client, api, admin);
            assertThat(refused.statusCode()).isEqualTo(401);
            assertThat(refused.body()).contains("needs the operator key");
            assertThat(backUp(client, api, RealServer.KEY).statusCode()).isEqualTo(200);
            assertThat(backUp(client, otherApi, adminKey(client, otherApi)).statusCode())
                    .isEqualTo(200);
        }
    }

    private static String adminKey(HttpClient client, String api) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(api + "/keys"))
                .header("Authorization", RealServer.KEY)
                .POST(HttpRequest.BodyPublishers.ofString("{\"name\": \"ann\", \"role\": \"admin\"}"))
                .build();
        Value.Struct created = (Value.Struct) Json.parse(
                client.send(request, HttpResponse.BodyHandlers.ofString()).body());
        return ((Value.Text) created.get("key")).value();
    }

    private static HttpResponse<String> backUp(HttpClient client, String api, String key) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create(api + "/backup"))
                        .header("Authorization", key)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static int post(RealServer server, X509Certificate trusted, String step) throws Exception {
        try (HttpClient client = HttpClient.newBuilder()
                .sslContext(TrustedCertificates.trusting(List.of(trusted)).context())
                .build()) {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("https://127.0.0.1:" + server.http.port() + "/api/v5/auth/authority/" + step))
                    .header("Authorization", RealServer.KEY)
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }

    @Test
    public void changed_certificate_files_are_reloaded_only_if_valid(@TempDir Path folder) throws Exception {
        CertificateAuthority authority = authority(folder);
        X509Certificate first = issue(authority, folder.resolve("1"));
        X509Certificate second = issue(authority, folder.resolve("2"));
        Path live = Files.createSymbolicLink(folder.resolve("live"), Path.of("1"));
        Path certificate = live.resolve("cert.pem");
        Path key = live.resolve("key.pem");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(CertificateFiles.class);
        log.start();
        logger.addAppender(log);
        try (RealServer server =
                new RealServer(folder, options -> options.tls(new TlsChoice.FromFiles(certificate, key)))) {
            assertThat(presented(server, authority)).isEqualTo(first);

            Files.move(
                    Files.createSymbolicLink(folder.resolve("next"), Path.of("2")),
                    live,
                    StandardCopyOption.ATOMIC_MOVE);
            assertThat(presented(server, authority)).isEqualTo(second);

            String firstChain = Files.readString(folder.resolve("1/cert.pem"));
            for (String bad :
                    List.of(firstChain.substring(0, firstChain.length() - 99), "x".repeat(2 << 20), firstChain)) {
                Files.writeString(certificate, bad);
                assertThat(presented(server, authority)).isEqualTo(second);
            }
            Files.delete(key);
            assertThat(presented(server, authority)).isEqualTo(second);
            assertThat(presented(server, authority)).isEqualTo(second);

            Files.copy(folder.resolve("1/key.pem"), key);
            assertThat(presented(server, authority)).isEqualTo(first);
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list.stream().map(ILoggingEvent::getFormattedMessage).filter(line -> line.startsWith("Cannot")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("ends in the middle of a certificate"),
                        line -> assertThat(line).contains("is larger than"),
                        line -> assertThat(line).contains("the key does not belong"),
                        line -> assertThat(line).contains("key.pem does not exist"));
    }

    @Test
    public void an_issued_certificate_is_renewed_long_before_it_expires(@TempDir Path folder) throws IOException {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2030-01-01T00:00:00Z"));
        Authorities authorities = Authorities.of(authority(folder));
        IssuedCertificate issued = new IssuedCertificate(() -> authorities, List.of("localhost"), now::get);
        ServerCertificate first = issued.current();

        now.updateAndGet(time -> time.plus(Duration.ofDays(29)));
        assertThat(issued.current()).isSameAs(first);
        for (int days : new int[] {1, 400, -10}) {
            now.updateAndGet(time -> time.plus(Duration.ofDays(days)));
            assertThat(issued.current().expiry()).isEqualTo(now.get().plus(Duration.ofDays(90)));
        }
    }

    @Test
    @Tag("slow")
    public void a_connection_without_a_tls_handshake_is_turned_away(@TempDir Path folder) throws Exception {
        try (RealServer server =
                new RealServer(folder, options -> options.tls(new TlsChoice.FromOwnAuthority(List.of())))) {
            try (RawConnection plain = new RawConnection(server.http.port())) {
                assertThat(plain.send("GET /health HTTP/1.1\r\nHost: x\r\n\r\n").response())
                        .startsWith("HTTP/1.1 400")
                        .contains("use https://");
            }
            try (Tuning.Scope scope =
                            Tuning.production().with(HTTPS_HANDSHAKE_MS, 50).install();
                    RawConnection silent = new RawConnection(server.http.port());
                    RawConnection halfway = new RawConnection(server.http.port())) {
                assertThat(halfway.send("\u0016\u0003\u0001").awaitClose()).doesNotContain("HTTP");
                assertThat(silent.awaitClose()).isEmpty();
            }
        }
    }

    @Test
    @Tag("long")
    void a_completed_handshake_has_no_timeout_even_before_the_first_request(@TempDir Path folder) throws Exception {
        try (RealServer server =
                        new RealServer(folder, options -> options.tls(new TlsChoice.FromOwnAuthority(List.of())));
                SSLSocket secured = connect(server, authority(folder.resolve("demo")))) {
            secured.startHandshake();
            try (Socket later = new Socket(InetAddress.getLoopbackAddress(), server.http.port())) {
                assertThat(later.getInputStream().read())
                        .as("its timeout has expired")
                        .isNegative();
            }

            secured.getOutputStream().write("GET /health HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII));

            assertThat(secured.getInputStream().readNBytes(12))
                    .asString(US_ASCII)
                    .isEqualTo("HTTP/1.1 200");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::", "192.0.2.1"})
    void plain_http_is_for_loopback_only(String host) {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            assertThatThrownBy(() -> Server.start(database, new ServerOptions(host, 0).operatorKey(RealServer.KEY)))
                    .isInstanceOfSatisfying(
                            IbidException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.TRANSPORT_IDENTITY_REQUIRED))
                    .hasMessageContaining(host);
        }
    }
}
