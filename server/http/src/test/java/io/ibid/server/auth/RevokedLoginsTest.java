package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The logins that a revocation affects, and when. A webhook and an issuer both have a user "ann". */
@Tag("slow")
final class RevokedLoginsTest {
    private final FakeProvider webhook = new FakeProvider();
    private final FakeIssuer issuer = new FakeIssuer();
    private final TestDevice lost = new TestDevice();
    private final TestDevice kept = new TestDevice();

    @TempDir
    Path folder;

    private RealServer server;

    RevokedLoginsTest() throws Exception {
        webhook.script = request -> FakeProvider.accept("ann", "north");
    }

    @BeforeEach
    void start() {
        server = new RealServer(
                folder.resolve("server"),
                options -> options.providers(List.of(webhook.webhook(FakeProvider.TIMEOUT), issuer.provider())));
    }

    @AfterEach
    void stop() {
        server.close();
        issuer.close();
        webhook.close();
    }

    private String revoke(String filter) {
        String body = Json.write(
                Value.Struct.builder().put("filter", Value.of(filter)).build());
        HttpResponse<String> response = server.send("POST", "/api/v5/auth/revocations", RealServer.KEY, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private boolean isValid(String jwt) {
        return server.send("GET", "/api/v5/whoami", jwt, null).statusCode() == 200;
    }

    @Test
    void revoking_a_device_bars_only_that_device() throws Exception {
        String ofLost = lost.jwt(server, "shops", "t");
        String ofKept = kept.jwt(server, "shops", "t");

        assertThat(revoke("peerKey = '" + lost.peerKey + "'")).contains("\"matchedDevices\":1", "\"warnings\":[]");
        server.close();
        start();

        assertThat(isValid(ofLost)).isFalse();
        assertThat(isValid(ofKept)).isTrue();
        assertThat(lost.logIn(server, "shops", "t").body()).contains("this device was revoked");
        assertThat(isValid(kept.jwt(server, "shops", "t"))).isTrue();
        assertThat(server.call("GET", "/api/v5/auth/revocations", null).body()).contains("\"filter\":\"peerKey = '");
    }

    private String findings() {
        String body = "{'statement': 'SELECT cause, message FROM system:sync_diagnosis'}";
        return server.call("POST", "/api/v5/store/execute", body).body();
    }

    @Test
    void a_revoked_user_whom_the_provider_rejects_is_diagnosed_as_revoked() throws Exception {
        lost.jwt(server, "shops", "t");
        webhook.script = request -> new FakeProvider.Reply(401, "{}");
        revoke("userID = 'ann'");

        assertThat(lost.logIn(server, "shops", "t").body()).contains("\"code\":\"revoked\"");

        Wait.untilAsserted(
                () -> assertThat(findings()).contains("login_revoked").doesNotContain("login_rejected"));
    }

    @Test
    void a_failing_provider_is_diagnosed_until_it_decides_a_login() throws Exception {
        webhook.script = request -> new FakeProvider.Reply(500, "");
        assertThat(lost.logIn(server, "shops", "t").statusCode()).isEqualTo(503);
        Wait.untilAsserted(() -> assertThat(findings()).contains("provider_failing", "the provider shops", "500"));

        webhook.script = request -> FakeProvider.accept("ann", "north");
        lost.jwt(server, "shops", "t");

        Wait.untilAsserted(() -> assertThat(findings()).doesNotContain("provider_failing"));
    }

    @Test
    void a_filter_that_spares_one_device_bars_no_other_for_good() throws Exception {
        String ofLost = lost.jwt(server, "shops", "t");
        String ofKept = kept.jwt(server, "shops", "t");

        revoke("userID = 'ann' AND peerKey != '" + kept.peerKey + "'");

        assertThat(isValid(ofLost)).isFalse();
        assertThat(isValid(ofKept)).isTrue();
        assertThat(isValid(lost.jwt(server, "shops", "t"))).isTrue();
    }

    @Test
    void a_filter_tells_providers_apart() throws Exception {
        String ofWebhook = lost.jwt(server, "shops", "t");
        String ofIssuer = kept.jwt(server, "sso", issuer.token());

        assertThat(revoke("userID = 'ann' AND provider IN ('shops', '')")).contains("\"matchedDevices\":1");

        assertThat(isValid(ofWebhook)).isFalse();
        assertThat(isValid(ofIssuer)).isTrue();
        assertThat(isValid(kept.jwt(server, "sso", issuer.token()))).isTrue();
    }

    @Test
    void a_revocation_without_effect_warns() throws Exception {
        lost.jwt(server, "shops", "t");
        for (String filter : List.of("identityServiceMetadata.shpo = 'north'", "userID = 42", "userID = 'Ann'")) {
            assertThat(revoke(filter)).contains("\"matchedDevices\":0", "matches no device");
        }
        server.execute("ALTER SYSTEM SET peer_certificate_revocation_check_enabled = false");
        assertThat(revoke("userID = 'ann'")).contains("\"matchedDevices\":1", "obeys no revocation");
    }

    @Test
    void a_token_counts_as_older_than_a_revocation_unless_it_is_later_by_more_than_the_skew() throws Exception {
        String ahead =
                FakeIssuer.sign(issuer.claims().claim("iat", Instant.now().getEpochSecond() + 45), issuer.key);
        assertThat(lost.logIn(server, "sso", ahead).statusCode()).isEqualTo(200);

        revoke("userID = 'ann'");

        assertThat(lost.logIn(server, "sso", ahead).body()).contains("get a new token");
        Wait.until(() -> {
            long latest = Instant.now().plus(Identity.CLOCK_SKEW).getEpochSecond();
            String token = FakeIssuer.sign(issuer.claims().claim("iat", latest), issuer.key);
            return lost.logIn(server, "sso", token).statusCode() == 200;
        });
    }

    @Test
    void a_login_is_refused_while_its_revocation_waits_for_the_write_lock() throws Exception {
        String jwt = lost.jwt(server, "shops", "t");
        CompletableFuture<String> response;
        try (HeldWriteLock lock = new HeldWriteLock(server.database)) {
            response = CompletableFuture.supplyAsync(() -> revoke("userID = 'ann'"), Thread::startVirtualThread);
            Wait.until(() -> !isValid(jwt));
            assertThat(response).isNotDone();
        }
        response.join();
    }

    @Test
    void an_offline_device_counts_after_a_restart_by_its_own_report() {
        try (Ditto till = ShopFixture.till(folder, ShopFixture.url(server))) {
            ShopFixture.logIn(till);
            till.sync.start();
            Wait.until(() -> !rows(server, "SELECT _id FROM __small_peer_info WHERE user_id = 'ann'")
                    .isEmpty());
        }
        server.close();
        start();

        assertThat(revoke("identityServiceMetadata.shop = 'north'")).contains("\"matchedDevices\":1");
    }

    @Test
    void a_revoked_device_that_is_found_again_delivers_its_work_under_a_new_key() throws Exception {
        String peerKey;
        try (Ditto till = ShopFixture.till(folder, ShopFixture.url(server))) {
            ShopFixture.logIn(till);
            till.sync.start();
            rows(till, "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'north', 'n': 1}})");
            Wait.until(() -> rows(server, "SELECT * FROM orders").size() == 1);
            peerKey = till.getPresence().getGraph().getLocalPeer().getPeerKey();

            revoke("peerKey = '" + peerKey + "'");

            Wait.until(() -> rows(till, "SELECT cause FROM system:sync_diagnosis")
                    .toString()
                    .contains("login_revoked"));
            rows(till, "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'north', 'n': 2}})");
        }
        assertThat(rows(server, "SELECT * FROM orders")).hasSize(1);

        try (Stream<Path> files = Files.walk(folder.resolve(ShopFixture.TILL))) {
            for (Path file : files.filter(path -> path.toString().contains("ditto_auth"))
                    .sorted(Comparator.reverseOrder())
                    .toList()) {
                Files.delete(file);
            }
        }
        assertThat(server.call("DELETE", "/api/v5/mesh/" + peerKey, null).statusCode())
                .isEqualTo(200);
        try (Ditto till = ShopFixture.till(folder, ShopFixture.url(server))) {
            ShopFixture.logIn(till);
            till.sync.start();
            Wait.until(() -> rows(server, "SELECT * FROM orders").size() == 2);
        }
    }
}
