package io.ibid.server.auth;

import static io.ibid.runtime.login.Logins.DEVELOPMENT;
import static io.ibid.server.auth.FakeProvider.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.helidon.http.WritableHeaders;
import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.RealServer;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins, the credentials that they yield, and how those end. */
@Tag("slow")
final class LoginTest {
    private static final String REVOCATIONS = "/api/v4/auth/revocations";
    private static final Headers DIRECT = WritableHeaders.create();

    private final FakeProvider service = new FakeProvider();
    private final TestDevice device = new TestDevice();
    private final AtomicReference<Duration> elapsed = new AtomicReference<>(Duration.ZERO);
    private final InstantSource clock = () -> Instant.now().plus(elapsed.get());

    @TempDir
    Path data;

    LoginTest() throws Exception {
        service.script = request -> request.body().contains("ann-token")
                ? FakeProvider.accept("ann", "north")
                : FakeProvider.accept("bob", "south");
    }

    @AfterEach
    void close() {
        service.close();
    }

    private RealServer withWebhook() {
        return new RealServer(
                data,
                options -> options.clock(clock).providers(List.of(service.webhook(FakeProvider.TIMEOUT, "c2VjcmV0"))));
    }

    private static String summary(HttpResponse<String> response) {
        return response.statusCode() + " " + response.body();
    }

    private static String execute(RealServer server, String credential, String statement) {
        return summary(server.send("POST", "/api/v5/store/execute", credential, RealServer.body(statement, "{}")));
    }

    private static String read(RealServer server, String credential) {
        return execute(server, credential, "SELECT * FROM orders");
    }

    private DeviceCredentials credentials(OpenDatabase database, String developmentToken, boolean isLoopback) {
        return new DeviceCredentials(database, new IdentityProviders(List.of(), developmentToken, isLoopback), clock);
    }

    private static Grant hello(DeviceCredentials credentials, Headers upgrade, PeerKey sender, String jwt) {
        return credentials.verifierFor(upgrade).verify(sender, jwt.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void the_response_tells_accepted_from_rejected_from_try_again() throws Exception {
        try (RealServer server = withWebhook()) {
            String request = device.request(server, "shops", "ann-token");
            assertThat(summary(server.send("POST", "/_ditto/auth/login", null, request)))
                    .startsWith("200 ")
                    .contains(
                            json("'certificate':'-----BEGIN"),
                            json("'caCertificates':['-----BEGIN"),
                            json("'userID':'ann'"))
                    .contains(json("'expirationSeconds':3600"), json("'clientInfo':{'hello':1}"), "_id.shop == 'north'")
                    .doesNotContain("PRIVATE");
            assertThat(summary(server.send("POST", "/_ditto/auth/login", null, request)))
                    .startsWith("401 ")
                    .contains("already used");
            String impostor =
                    device.request(server, "shops", "t").replace(device.peerKey.toString(), server.database.peerKey());
            assertThat(summary(server.send("POST", "/_ditto/auth/login", null, impostor)))
                    .contains("not signed with the peer key");
            assertThat(summary(device.logIn(server, "other", "t")))
                    .startsWith("401 ")
                    .contains("unknown authentication provider");
            assertThat(service.requests).hasSize(1);

            service.replies(200, "{'authenticated':false,'clientInfo':'locked'}");
            assertThat(summary(device.logIn(server, "shops", "t")))
                    .startsWith("401 ")
                    .contains(json("'clientInfo':'locked'"));
            service.replies(500, "");
            HttpResponse<String> unavailable = device.logIn(server, "shops", "t");
            assertThat(summary(unavailable)).startsWith("503 ").contains("try again");
            assertThat(unavailable.headers().firstValue("Retry-After")).isPresent();

            assertThat(summary(server.call("GET", "/api/v5/auth/providers", null)))
                    .contains(json("'name':'shops'"), service.url())
                    .doesNotContain("hidden", "c2VjcmV0", DEVELOPMENT);
        }
    }

    @Test
    void a_token_whose_header_is_null_is_rejected() throws Exception {
        String token = "bnVsbA.e30.AA";
        try (RealServer server = withWebhook()) {
            assertThat(read(server, token)).startsWith("401 ");
            String login = json("{'databaseID':'demo','peerKey':'" + device.peerKey + "','challenge':'" + token + "'}");
            assertThat(summary(server.send("POST", "/_ditto/auth/login", null, login)))
                    .startsWith("401 ")
                    .contains("not issued by this server");
        }
    }

    @Test
    void a_small_body_of_very_many_values_gets_413() throws Exception {
        try (RealServer server = withWebhook()) {
            String login = device.request(server, "shops", "ann-token");
            IntFunction<String> padded =
                    strings -> "{\"pad\":[" + "\"a\",".repeat(strings) + "0]," + login.substring(1);
            assertThat(summary(server.send("POST", "/_ditto/auth/login", null, padded.apply(4_000))))
                    .startsWith("413 ")
                    .contains("limit of 256 KiB");
            assertThat(summary(server.send("POST", "/_ditto/auth/login", null, padded.apply(3_000))))
                    .startsWith("200 ");
        }
    }

    @Test
    void a_device_token_opens_the_http_api_with_its_permissions_until_it_expires() throws Exception {
        try (RealServer server = withWebhook()) {
            server.execute("INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'north'}}), ({'_id': {'shop': 'south'}})");
            String ann = device.jwt(server, "shops", "ann-token");
            assertThat(read(server, ann)).startsWith("200 ").contains("north").doesNotContain("south");
            assertThat(server.send("GET", REVOCATIONS, ann, null).statusCode()).isEqualTo(401);

            String bob = device.jwt(server, "shops", "bob-token");
            String mixed = bob.substring(0, bob.lastIndexOf('.')) + ann.substring(ann.lastIndexOf('.'));
            assertThat(read(server, mixed)).startsWith("401 ");
            assertThat(read(server, new PlainJWT(SignedJWT.parse(bob).getJWTClaimsSet()).serialize()))
                    .startsWith("401 ");
            server.call("POST", "/api/v5/databases", "{'id':'other'}");
            assertThat(server.send(
                                    "POST",
                                    "/other/api/v5/store/execute",
                                    ann,
                                    RealServer.body("SELECT * FROM orders", "{}"))
                            .statusCode())
                    .isEqualTo(401);

            elapsed.set(Duration.ofHours(1));
            assertThat(read(server, ann)).startsWith("401 ").contains("the login has expired");
        }
    }

    @Test
    void a_revocation_ends_earlier_logins_for_good() throws Exception {
        String ann;
        try (RealServer server = withWebhook()) {
            ann = device.jwt(server, "shops", "ann-token");
            String bob = device.jwt(server, "shops", "bob-token");
            assertThat(read(server, ann)).startsWith("200 ");
            for (String invalid : List.of(
                    "[]", "{'filter':'name = 1'}", "{'filter':'true','args':1}", "{'filter':'true','arg':{}}")) {
                assertThat(server.call("POST", REVOCATIONS, invalid).statusCode())
                        .as(invalid)
                        .isEqualTo(400);
            }
            String revocation = "{'filter':'identityServiceMetadata.shop = :s','args':{'s':'north'},'reason':'sold'}";
            assertThat(summary(server.call("POST", REVOCATIONS, revocation)))
                    .startsWith("200 ")
                    .contains("_id", "createdAt");
            assertThat(read(server, ann)).startsWith("401 ").contains("revoked");
            assertThat(read(server, bob)).startsWith("200 ");
        }
        try (RealServer server = withWebhook()) {
            assertThat(server.call("GET", REVOCATIONS, null).body()).containsOnlyOnce("sold");
            assertThat(read(server, ann)).startsWith("401 ").contains("revoked");
            assertThat(read(server, device.jwt(server, "shops", "ann-token"))).startsWith("200 ");
        }
    }

    @Test
    void an_oidc_token_from_before_a_revocation_cannot_log_in_again() throws Exception {
        try (FakeIssuer issuer = new FakeIssuer();
                RealServer server = new RealServer(data, options -> options.providers(List.of(issuer.provider())))) {
            String token = issuer.token();
            assertThat(device.logIn(server, "sso", token).statusCode()).isEqualTo(200);
            server.call("POST", REVOCATIONS, "{'filter':'userID = :u','args':{'u':'ann'}}");
            assertThat(summary(device.logIn(server, "sso", token)))
                    .startsWith("401 ")
                    .contains("get a new token");
        }
    }

    @Test
    void a_development_login_without_a_token_must_come_from_this_machine() throws Exception {
        try (RealServer server = new RealServer(data)) {
            for (String header : List.of(
                    "Forwarded",
                    "X-Forwarded-For",
                    "x-forwarded-proto",
                    "X-Real-IP",
                    "Via",
                    "CF-Connecting-IP",
                    "Origin")) {
                assertThat(summary(device.logIn(server, DEVELOPMENT, "any", header, "http://localhost.invalid")))
                        .as(header)
                        .startsWith("401 ")
                        .contains("--dev-token");
            }
            assertThat(device.logIn(server, DEVELOPMENT, "any", "Origin", "http://localhost:3000")
                            .statusCode())
                    .isEqualTo(200);
            String jwt = device.jwt(server, DEVELOPMENT, "any");
            assertThat(read(server, jwt)).startsWith("401 ").contains("--dev-token");

            DeviceCredentials local = credentials(server.database, null, true);
            assertThat(hello(local, DIRECT, device.peerKey, jwt).userId()).isEqualTo("development");
            Headers proxied = WritableHeaders.create().add(HeaderNames.X_FORWARDED_FOR, "unknown");
            assertThatThrownBy(() -> hello(local, proxied, device.peerKey, jwt)).hasMessageContaining("--dev-token");
            assertThatThrownBy(() -> hello(local, DIRECT, new TestDevice().peerKey, jwt))
                    .hasMessageContaining("another device");

            DeviceCredentials exposed = credentials(server.database, null, false);
            assertThatThrownBy(() -> exposed.logIn(
                            device.peerKey,
                            DEVELOPMENT,
                            "any",
                            new DeviceCredentials.Wanted("", 0, false, null),
                            DIRECT))
                    .hasMessageContainingAll("beyond loopback", "--dev-token");
            assertThatThrownBy(() -> hello(exposed, DIRECT, device.peerKey, jwt))
                    .hasMessageContaining("--dev-token");
        }
    }

    @Test
    void development_logins_end_with_their_configuration() throws Exception {
        String jwt;
        try (RealServer server = new RealServer(data, options -> options.developmentToken("first"))) {
            jwt = TestDevice.field(device.logIn(server, DEVELOPMENT, "first", "Via", "1.1 proxy"), "jwt");
        }
        try (RealServer server = new RealServer(data, options -> options.developmentToken("first"))) {
            assertThat(read(server, jwt)).startsWith("200 ");
            assertThat(execute(server, jwt, "CREATE INDEX by_n ON orders (n)")).startsWith("400 ");
            assertThat(server.send("GET", REVOCATIONS, jwt, null).statusCode()).isEqualTo(401);
            assertThat(server.call("GET", REVOCATIONS, null).body()).doesNotContain("development");
        }
        try (RealServer server = withWebhook()) {
            assertThat(read(server, jwt)).startsWith("401 ").contains("log in again");
            assertThat(summary(device.logIn(server, DEVELOPMENT, "first")))
                    .startsWith("401 ")
                    .contains("--dev-token");
            assertThat(server.call("GET", REVOCATIONS, null).body()).containsOnlyOnce("userID = 'development'");
        }
    }

    @Test
    void a_token_of_the_first_release_counts_as_a_development_login_without_a_token() throws Exception {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(data, "demo"))) {
            long now = Instant.now().getEpochSecond();
            JWTClaimsSet claims = JWTClaimsSet.parse(json("{'aud':'demo','use':'device','sub':'%s','iat':%d,'exp':%d}")
                    .formatted(device.peerKey, now, now + 600));
            SignedJWT old = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims);
            old.sign(new ECDSASigner((ECPrivateKey) database.deviceKeys().getPrivate()));
            assertThat(hello(credentials(database, null, true), DIRECT, device.peerKey, old.serialize())
                            .permissions()
                            .writesEverything())
                    .isTrue();
            assertThatThrownBy(() -> hello(credentials(database, "new", true), DIRECT, device.peerKey, old.serialize()))
                    .hasMessageContaining("log in again");
            assertThat(new DeviceTokens("other", database.deviceKeys()).verify(old.serialize()))
                    .isNull();
        }
    }
}
