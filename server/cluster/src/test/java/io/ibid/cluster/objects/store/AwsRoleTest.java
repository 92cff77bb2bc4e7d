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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every service is a mock on the loopback interface. Each test must name that mock in its variables, so that no default
 * address is used; {@link AwsRole} never lets the SDK choose one.
 */
@Tag("slow")
class AwsRoleTest {
    private static final S3Credentials ISSUED = new S3Credentials("id", "secret", "token");
    private static final Instant FAR_FUTURE = Instant.parse("2999-01-01T00:00:00Z");
    private static final String AGENT = "/v1/hidden";
    private static final String SESSION = "/latest/api/token";
    private static final String ROLES = "/latest/meta-data/iam/security-credentials/";

    /** The response to each path. One that contains {@code <Error>} has the status 403, and a missing one 404. */
    private final Map<String, String> responses = new ConcurrentHashMap<>();

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer mock;
    private String url;

    @TempDir
    Path folder;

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
            String response = responses.getOrDefault(exchange.getRequestURI().getPath(), "");
            exchange.sendResponseHeaders(response.isEmpty() ? 404 : response.contains("<Error>") ? 403 : 200, 0);
            exchange.getResponseBody().write(response.getBytes(UTF_8));
            exchange.close();
        });
        mock.start();
        url = "http://127.0.0.1:" + mock.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        mock.stop(0);
    }

    private static String json(String accessKey, Instant expiry) {
        return """
                {"AccessKeyId": "%s", "SecretAccessKey": "secret", "Token": "token", "Expiration": "%s"}""".formatted(accessKey, expiry);
    }

    private AwsRole webIdentity(Path tokenFile) {
        return AwsRole.webIdentity(
                Map.of(
                        "AWS_ENDPOINT_URL_STS",
                        url,
                        "AWS_ROLE_ARN",
                        "arn:role/a",
                        "AWS_WEB_IDENTITY_TOKEN_FILE",
                        tokenFile.toString()),
                "eu-west-1");
    }

    private AwsRole container() {
        return AwsRole.container(
                Map.of("AWS_CONTAINER_CREDENTIALS_FULL_URI", url + AGENT, "AWS_CONTAINER_AUTHORIZATION_TOKEN", "pod"));
    }

    private AwsRole instance() {
        return AwsRole.instance(Map.of("AWS_EC2_METADATA_SERVICE_ENDPOINT", url));
    }

    @Test
    void aWebIdentityIsExchangedAndItsTokenFileIsReadAgain() throws IOException {
        Path file = Files.writeString(folder.resolve("token"), "first\n");
        AwsRole role = webIdentity(file);
        assertThat(requests).isEmpty();
        responses.put("/", """
                <AssumeRoleWithWebIdentityResponse xmlns="urn:sts"><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>id</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken>
                <Expiration>2999-01-01T00:00:00Z</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""");
        assertThat(List.of(role.get(), role.get())).containsOnly(ISSUED);
        assertThat(requests)
                .singleElement()
                .asString()
                .contains("RoleArn=arn%3Arole%2Fa", "RoleSessionName=ibid")
                .endsWith("WebIdentityToken=first");

        Files.writeString(file, "second");
        responses.put("/", "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>");
        assertThat(role.onRejected(ISSUED)).isTrue();
        assertThatThrownBy(role::get).hasMessageContainingAll(url, "403 AccessDenied");
        assertThat(requests.getLast()).endsWith("WebIdentityToken=second");

        Files.delete(file);
        assertThatThrownBy(webIdentity(file)::get).hasMessageContaining(file.toString());
    }

    @Test
    void aContainersAgentGetsItsTokenAndNoErrorQuotesASecret() {
        AwsRole role = container();
        assertThat(requests).isEmpty();
        assertThatThrownBy(role::get).hasMessageContaining(url).hasMessageNotContaining("hidden");
        responses.put(AGENT, "{\"SecretAccessKey\": hidden");
        assertThatThrownBy(role::get).hasMessageContaining("no AccessKeyId").hasMessageNotContaining("hidden");
        responses.put(AGENT, json("id", FAR_FUTURE));
        assertThat(role.get()).isEqualTo(ISSUED);
        assertThat(requests).containsOnly("GET /v1/hidden pod");
        assertThat(System.getProperties().values()).doesNotContain("pod", AGENT);
    }

    @Test
    void aContainersTokenFileWinsAndMayEndWithALineBreak() throws IOException {
        Path file = Files.writeString(folder.resolve("token"), "from-file\n");
        AwsRole role = AwsRole.container(Map.of(
                "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                url + AGENT + "?role=a",
                "AWS_CONTAINER_AUTHORIZATION_TOKEN",
                "pod",
                "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
                file.toString()));
        responses.put(AGENT, json("id", FAR_FUTURE));
        assertThat(role.get()).isEqualTo(ISSUED);
        assertThat(requests).containsOnly("GET /v1/hidden?role=a from-file");

        Files.writeString(file, "hidden\nlines");
        assertThatThrownBy(role::get).hasMessageContaining("invalid characters").hasMessageNotContaining("hidden");
    }

    @Test
    void anAgentMayLeaveOutThePathAndTheExpiry() {
        responses.put("/", """
                {"AccessKeyId": "id", "SecretAccessKey": "secret", "Token": "token"}""");
        assertThat(AwsRole.container(Map.of("AWS_CONTAINER_CREDENTIALS_FULL_URI", url))
                        .get())
                .isEqualTo(ISSUED);
    }

    @Test
    void anInstanceIsAskedWithASessionToken() {
        responses.putAll(Map.of(SESSION, "session", ROLES, "app-role\n", ROLES + "app-role", json("id", FAR_FUTURE)));
        AwsRole role = instance();
        assertThat(requests).isEmpty();
        assertThat(role.get()).isEqualTo(ISSUED);
        assertThat(requests)
                .containsExactly("PUT " + SESSION, "GET " + ROLES + " session", "GET " + ROLES + "app-role session");
    }

    @Test
    void anInstanceIsNeverAskedWithoutASessionToken() {
        responses.putAll(Map.of(SESSION, "<Error>", ROLES, "app-role", ROLES + "app-role", json("id", FAR_FUTURE)));
        assertThatThrownBy(instance()::get).hasMessageContainingAll(url, "status 403");
        assertThat(requests).containsOnly("PUT " + SESSION);
    }

    @Test
    void credentialsAreRenewedBeforeTheyExpireAndServeWhileTheAgentFails() {
        AwsRole role = container();
        responses.put(AGENT, json("first", Instant.now().plusSeconds(50)));
        assertThat(role.get().accessKey()).isEqualTo("first");
        responses.put(AGENT, json("second", Instant.now().plusSeconds(50)));
        assertThat(role.get().accessKey()).isEqualTo("second");

        responses.put(AGENT, "<Error>");
        S3Credentials cached = role.get();
        assertThat(cached.accessKey()).isEqualTo("second");

        // Once S3 rejects them, the failure shows, and the first request after the agent's recovery succeeds.
        role.onRejected(cached);
        assertThatThrownBy(role::get).hasMessageContaining("status 403");
        responses.put(AGENT, json("id", FAR_FUTURE));
        assertThat(role.get()).isEqualTo(ISSUED);
    }

    @Test
    void aLateRejectionOfOlderCredentialsKeepsTheNewOnes() {
        AwsRole role = container();
        responses.put(AGENT, json("id", FAR_FUTURE));
        role.get();
        responses.clear();
        role.onRejected(new S3Credentials("older", "secret", "token"));
        assertThat(role.get()).isEqualTo(ISSUED);
    }

    @Test
    void anUnreachableServiceIsNamed() {
        mock.removeContext("/");
        mock.createContext("/", exchange -> exchange.close());
        assertThatThrownBy(container()::get).hasMessageContainingAll(url, "java.net.");
    }
}
