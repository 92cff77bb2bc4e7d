package io.ibid.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.CertificateAuthority.HostCertificate;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.peer.transport.tls.TrustedCertificates;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.testkit.FreePort;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The SDK's {@code tlsKeyPath}, {@code tlsCertificatePath} and {@code staticContentPath}. */
class SdkHttpListenerTest {
    @TempDir
    private Path folder;

    private static String get(HttpClient client, String url) throws Exception {
        HttpResponse<String> response =
                client.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
        return response.statusCode() + " "
                + response.headers().firstValue("Content-Type").orElse("") + " " + response.body();
    }

    @Test
    void an_application_serves_its_files_over_tls() throws Exception {
        Files.createDirectories(folder.resolve("ditto_auth"));
        CertificateAuthority authority = CertificateAuthority.open(folder, "shop", DataCipher.NONE);
        HostCertificate issued = authority.issueForHosts(
                List.of("127.0.0.1"), Instant.EPOCH, Instant.now().plusSeconds(3_600));
        String pem = Files.writeString(
                        folder.resolve("tls.pem"), Pem.of(issued.chain().getFirst()) + Pem.of(issued.privateKey()))
                .toString();
        Path pages = folder.resolve("pages");
        Files.createDirectories(pages.resolve("menu"));
        for (String name : List.of("index.html", "menu/index.html", "a b.css", "app.mjs", "logo.svg", "data", ".env")) {
            Files.writeString(pages.resolve(name), name);
        }
        Files.createSymbolicLink(pages.resolve("link.txt"), Path.of(pem));
        int port = FreePort.choose();

        try (Ditto ditto = DittoFactory.create(new DittoConfig.Builder("shop")
                        .persistenceDirectory(folder.resolve("app"))
                        .build());
                HttpClient client = HttpClient.newBuilder()
                        .sslContext(TrustedCertificates.trusting(List.of(authority.certificate()))
                                .context())
                        .followRedirects(HttpClient.Redirect.NORMAL)
                        .build()) {
            ditto.updateTransportConfig(config -> config.listen()
                    .http()
                    .isEnabled(true)
                    .interfaceIp("127.0.0.1")
                    .port(port)
                    .tlsKeyPath(pem)
                    .staticContentPath(pages.toString()));
            assertThatThrownBy(ditto.sync::start)
                    .isInstanceOf(DittoException.class)
                    .hasMessageContaining("tlsCertificatePath");
            ditto.updateTransportConfig(config -> config.listen().http().tlsCertificatePath(pem));
            ditto.sync.start();

            String url = "https://127.0.0.1:" + port;
            assertThat(get(client, url + "/")).isEqualTo("200 text/html; charset=utf-8 index.html");
            assertThat(get(client, url + "/menu")).isEqualTo("200 text/html; charset=utf-8 menu/index.html");
            assertThat(get(client, url + "/a%20b.css")).isEqualTo("200 text/css; charset=utf-8 a b.css");
            assertThat(get(client, url + "/app.mjs")).startsWith("200 text/javascript");
            assertThat(get(client, url + "/logo.svg")).startsWith("200 image/svg+xml");
            assertThat(get(client, url + "/data")).startsWith("200 application/octet-stream");
            assertThat(get(client, url + "/health")).contains("ok");
            for (String path :
                    List.of("/.env", "/link.txt", "/../tls.pem", "/%2e%2e%2ftls.pem", "/" + pem, "/a%00", "/none")) {
                assertThat(get(client, url + path)).as(path).startsWith("40");
            }
        }
    }
}
