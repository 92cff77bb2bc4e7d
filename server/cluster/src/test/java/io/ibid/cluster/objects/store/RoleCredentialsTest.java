package io.ibid.cluster.objects.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every service is a mock on the loopback interface, which each test names. */
class RoleCredentialsTest {
    private static final S3Credentials ISSUED =
            new S3Credentials("id", "secret", "token", Instant.parse("2999-01-01T00:00:00Z"));
    private static final String JSON = """
            {"AccessKeyId": "id", "SecretAccessKey": "secret", "Token": "token", "Expiration": "2999-01-01T00:00:00Z"}""";

    private final Queue<String> replies = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer mock;
    private String url;

    @BeforeEach
    void start() throws IOException {
        mock = HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
        mock.createContext("/", exchange -> {
            String secret = Objects.requireNonNullElse(
                    exchange.getRequestHeaders().getFirst("Authorization"),
                    Objects.requireNonNullElse(
                            exchange.getRequestHeaders().getFirst("X-aws-ec2-metadata-token"),
                            new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            requests.add((exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + secret).strip());
            String reply = replies.remove();
            exchange.sendResponseHeaders(reply.contains("<Error>") ? 403 : 200, 0);
            exchange.getResponseBody().write(reply.getBytes(UTF_8));
            exchange.close();
        });
        mock.start();
        url = "http://127.0.0.1:" + mock.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        mock.stop(0);
    }

    @Test
    void aWebIdentityIsExchangedAndItsTokenFileIsReadAgain(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("token"), "first\n");
        S3Credentials.Source source = new RoleCredentials(Map.of(
                        "AWS_ENDPOINT_URL_STS",
                        url,
                        "AWS_ROLE_ARN",
                        "arn:role/a",
                        "AWS_WEB_IDENTITY_TOKEN_FILE",
                        file.toString()))
                .webIdentity("eu-west-1");
        assertThat(requests).isEmpty();
        replies.add("""
                <AssumeRoleWithWebIdentityResponse xmlns="urn:sts"><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>id</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken>
                <Expiration>2999-01-01T00:00:00Z</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""");
        assertThat(List.of(source.get(), source.get())).containsOnly(ISSUED);
        assertThat(requests)
                .singleElement()
                .asString()
                .contains("RoleArn=arn%3Arole%2Fa")
                .endsWith("WebIdentityToken=first");

        Files.writeString(file, "second");
        replies.add("<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>");
        assertThat(source.onRejected(ISSUED)).isTrue();
        assertThatThrownBy(source::get).hasMessageContainingAll(url, "403 AccessDenied");
        assertThat(requests.getLast()).endsWith("WebIdentityToken=second");
    }

    @Test
    void aContainersAgentGetsItsToken() {
        S3Credentials.Source source = new RoleCredentials(Map.of(
                        "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                        url + "/v1/hidden",
                        "AWS_CONTAINER_AUTHORIZATION_TOKEN",
                        "pod"))
                .container();
        replies.addAll(List.of("{\"SecretAccessKey\": hidden", JSON));
        assertThatThrownBy(source::get).hasMessageContaining("no AccessKeyId").hasMessageNotContaining("hidden");
        assertThat(source.get()).isEqualTo(ISSUED);
        assertThat(requests).containsOnly("GET /v1/hidden pod");
    }

    @Test
    void anInstanceIsAskedWithASessionToken() {
        replies.addAll(List.of("session", "app-role\n", JSON));
        assertThat(new RoleCredentials(Map.of("AWS_EC2_METADATA_SERVICE_ENDPOINT", url))
                        .instance()
                        .get())
                .isEqualTo(ISSUED);
        assertThat(requests)
                .containsExactly(
                        "PUT /latest/api/token",
                        "GET /latest/meta-data/iam/security-credentials/ session",
                        "GET /latest/meta-data/iam/security-credentials/app-role session");
    }

    @Test
    void credentialsAreRenewedAtHalfTimeAndServeUntilTheyExpire() {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
        AtomicInteger issued = new AtomicInteger();
        AtomicBoolean isDown = new AtomicBoolean();
        RenewedCredentials source = new RenewedCredentials(
                () -> {
                    if (isDown.get()) {
                        throw new TransientFailure("down", null);
                    }
                    return new S3Credentials(
                            "id" + issued.incrementAndGet(), "s", "t", now.get().plusSeconds(100));
                },
                now::get);
        source.get();
        now.set(Instant.ofEpochSecond(49));
        assertThat(source.get().accessKey()).isEqualTo("id1");
        now.set(Instant.ofEpochSecond(50));
        assertThat(source.get().accessKey()).isEqualTo("id2");

        isDown.set(true);
        now.set(Instant.ofEpochSecond(149));
        assertThat(source.get().accessKey()).isEqualTo("id2");
        now.set(Instant.ofEpochSecond(150));
        assertThatThrownBy(source::get).hasMessage("down");
    }
}
