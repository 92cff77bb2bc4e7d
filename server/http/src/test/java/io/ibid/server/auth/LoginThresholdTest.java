package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_USED_CHALLENGES;
import static io.ibid.core.threshold.TransportThreshold.OIDC_KEYS_CACHE_MS;
import static io.ibid.core.threshold.TransportThreshold.OIDC_KEYS_FETCH_INTERVAL_MS;
import static io.ibid.core.threshold.TransportThreshold.OIDC_KEYS_MAX_AGE_MS;
import static io.ibid.core.threshold.TransportThreshold.PROVIDER_REQUESTS;
import static io.ibid.core.threshold.TransportThreshold.VERIFIED_TOKENS_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Revocation;
import io.ibid.core.env.Signatures;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Crosses every threshold of the server's side of a login. */
final class LoginThresholdTest {
    private final ThresholdCoverage coverage = new ThresholdCoverage();
    private final Tuning production = Tuning.production().recordingTo(coverage);

    @TempDir
    Path data;

    @Test
    @Tag("slow")
    void both_sides_of_every_threshold_give_the_right_result() throws Exception {
        slowAndLongResponsesAreCutOff();
        furtherRequestsWaitForASlot();
        keysOutliveAnOutageForAWhile();
        usedChallengesAndVerifiedTokensAreBounded();
        permissionsAndRevocationsAreBounded();
        aLoginBringsTheNewestRevocations();
        KeyLifeTest.usesAreStoredTogetherAndDelayNoStop(data.resolve("uses"), production);
        onlyRecentLoginsAreCounted();
        aDatabaseHasFewProviders();
        evaluatedSetsAreCachedWithinABound();
        assertThat(coverage.gaps(ThresholdGroup.LOGIN.members())).isEmpty();
    }

    private void evaluatedSetsAreCachedWithinABound() {
        PermissionsTemplate template =
                PermissionsTemplate.parseWithoutClaims((Value.Struct) Json.parse(JobsWebhook.PERMISSIONS));
        for (int bytes : List.of(1 << 20, 1)) {
            try (Tuning.Scope scope = production
                            .with(TransportThreshold.CACHED_SETS_BYTES, bytes)
                            .install();
                    OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(data.resolve("sets"), "demo"))) {
                Memberships memberships = new Memberships(database, InstantSource.system());
                WeakReference<FilledSets> unused =
                        new WeakReference<>(memberships.evaluate(template, Grant.UNRESTRICTED));
                System.gc();
                assertThat(unused.get() != null).isEqualTo(bytes > 1);

                Membership ofSession = memberships.of(template, Grant.UNRESTRICTED);
                memberships.evaluate(template, Grant.UNRESTRICTED);
                System.gc();
                assertThat(memberships.of(template, Grant.UNRESTRICTED)).isSameAs(ofSession);
            }
        }
    }

    private void aDatabaseHasFewProviders() {
        String webhook = "{'type':'webhook','url':'http://127.0.0.1:1','name':'NAME'}";
        try (Tuning.Scope scope = production
                        .with(TransportThreshold.DATABASE_PROVIDERS, 1)
                        .install();
                RealServer server = new RealServer(data.resolve("providers"))) {
            assertThat(Stream.of("first", "first", "second"))
                    .map(name -> server.call("POST", "/api/v5/auth/providers", webhook.replace("NAME", name))
                            .statusCode())
                    .containsExactly(200, 200, 409);
        }
    }

    private void onlyRecentLoginsAreCounted() throws Exception {
        try (Tuning.Scope scope =
                        production.with(TransportThreshold.RECENT_LOGINS, 2).install();
                OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(data.resolve("logins"), "demo"))) {
            KnownLogins known = new KnownLogins(database);
            for (int i = 0; i < 3; i++) {
                known.addShown(
                        new DeviceTokens.LoginToken(new TestDevice().peerKey.toString(), Grant.UNRESTRICTED, null));
            }
            assertThat(known.effectOf(revocationWithReason("")).matchedDevices())
                    .isEqualTo(2);
            int bytes = known.newestFirst().getFirst().bytes();
            try (Tuning.Scope small = production
                    .with(TransportThreshold.RECENT_LOGINS_BYTES, bytes)
                    .install()) {
                known.addShown(
                        new DeviceTokens.LoginToken(new TestDevice().peerKey.toString(), Grant.UNRESTRICTED, null));
                assertThat(known.newestFirst()).hasSize(1);
            }
        }
    }

    private void slowAndLongResponsesAreCutOff() throws Exception {
        try (Tuning.Scope scope = production.with(PROVIDER_REQUESTS, 1).install();
                FakeProvider service = new FakeProvider()) {
            service.script = request -> {
                Thread.sleep(Duration.ofMinutes(5));
                return FakeProvider.accept("ann", "north");
            };
            assertThatThrownBy(() -> service.webhook(Duration.ofMillis(50)).authenticate("demo", "t"))
                    .hasMessageContaining("did not respond within 50 ms; try again");

            WebhookProvider webhook = service.webhook(FakeProvider.TIMEOUT);
            service.replies(200, " ".repeat(300_000));
            assertThatThrownBy(() -> webhook.authenticate("demo", "t")).hasMessageContaining("more than 262144 bytes");
            service.replies(200, "[" + "[[[[0]]]],".repeat(20_000) + "0]");
            assertThatThrownBy(() -> webhook.authenticate("demo", "t"))
                    .hasMessageContaining("need more memory than the limit of 4 MiB");
            service.script = request -> FakeProvider.accept("ann", "north");
            assertThat(webhook.authenticate("demo", "t").userId()).isEqualTo("ann");
        }
    }

    private void furtherRequestsWaitForASlot() throws Exception {
        try (Tuning.Scope scope = production.with(PROVIDER_REQUESTS, 1).install();
                FakeProvider service = new FakeProvider();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            Semaphore arrived = new Semaphore(0);
            Semaphore released = new Semaphore(0);
            service.script = request -> {
                arrived.release();
                released.acquire();
                return FakeProvider.accept("ann", "north");
            };
            WebhookProvider webhook = service.webhook(FakeProvider.TIMEOUT);
            Future<Identity> first = threads.submit(() -> webhook.authenticate("demo", "t"));
            arrived.acquire();
            Future<Identity> second = threads.submit(() -> webhook.authenticate("demo", "t"));
            Wait.until(() -> coverage.gaps(PROVIDER_REQUESTS).isEmpty());
            assertThat(service.requests).hasSize(1);
            released.release(2);
            assertThat(second.get()).isEqualTo(first.get());
        }
    }

    private void keysOutliveAnOutageForAWhile() throws Exception {
        Tuning stale = production.with(OIDC_KEYS_CACHE_MS, 0).with(OIDC_KEYS_FETCH_INTERVAL_MS, 0);
        try (FakeIssuer issuer = new FakeIssuer()) {
            OidcProvider provider = issuer.provider();
            String token = issuer.token();
            try (Tuning.Scope scope = production.install()) {
                provider.authenticate("demo", token);
                provider.authenticate("demo", token);
            }
            issuer.goDown();
            try (Tuning.Scope scope = stale.install()) {
                assertThat(provider.authenticate("demo", token).userId()).isEqualTo("ann");
            }
            try (Tuning.Scope scope = stale.with(OIDC_KEYS_MAX_AGE_MS, 0)
                    .with(OIDC_KEYS_FETCH_INTERVAL_MS, 200)
                    .install()) {
                while (!coverage.gaps(OIDC_KEYS_FETCH_INTERVAL_MS, OIDC_KEYS_MAX_AGE_MS)
                        .isEmpty()) {
                    assertThatThrownBy(() -> provider.authenticate("demo", token))
                            .hasMessageContaining("HTTP status 502");
                }
            }
        }
    }

    private void usedChallengesAndVerifiedTokensAreBounded() throws Exception {
        try (Tuning.Scope scope = production
                .with(LOGIN_USED_CHALLENGES, 1)
                .with(VERIFIED_TOKENS_BYTES, 1_000)
                .install()) {
            TestDevice device = new TestDevice();
            Challenges challenges = new Challenges(new byte[32], InstantSource.system());
            DeviceTokens tokens = new DeviceTokens("demo", device.keys);
            for (int i = 0; i < 4; i++) {
                String challenge = challenges.issue();
                challenges.redeem(challenge, device.sign(challenge), device.peerKey, 0);
                assertThatThrownBy(() -> challenges.redeem(challenge, device.sign(challenge), device.peerKey, 0))
                        .hasMessageContaining("already used");
                DeviceTokens.LoginToken token = new DeviceTokens.LoginToken("device " + i, Grant.UNRESTRICTED, null);
                assertThat(tokens.verifyCached(tokens.sign(token))).isEqualTo(token);
            }
        }
    }

    private void permissionsAndRevocationsAreBounded() {
        try (Tuning.Scope scope = production.install()) {
            assertThat(permissionsWithId("x".repeat(65_000)).mayReadSome("a")).isTrue();
            assertThatThrownBy(() -> permissionsWithId("x".repeat(65_536))).hasMessageContaining("the limit is 65536");
            assertThat(revocationWithReason("x".repeat(8_000)).encode()).hasSizeBetween(8_000, 8_192);
            assertThatThrownBy(() -> revocationWithReason("x".repeat(8_192))).hasMessageContaining("exceed 8192 bytes");
        }
    }

    private static Permissions permissionsWithId(String id) {
        return Permissions.parse("{\"read\":{\"queriesByCollection\":{\"a\":[\"_id == '" + id + "'\"]}}}");
    }

    private static Revocation revocationWithReason(String reason) {
        return Revocation.create("true", Value.Struct.EMPTY, reason, 1, signed -> new byte[Signatures.BYTES]);
    }

    private void aLoginBringsTheNewestRevocations() {
        try (Tuning.Scope scope = production
                        .with(TransportThreshold.LOGIN_REVOCATIONS_BYTES, 2_500)
                        .install();
                OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            for (int createdAtMs = 1; createdAtMs <= 3; createdAtMs++) {
                database.revoke(Revocation.create(
                        "true",
                        Value.Struct.EMPTY,
                        "x".repeat(1_000),
                        createdAtMs,
                        signed -> new byte[Signatures.BYTES]));
            }
            assertThat(database.revocations().forLogin(Long.MAX_VALUE))
                    .extracting(encoded -> Revocation.decode(encoded).createdAtMs())
                    .containsExactly(3L, 2L);
            assertThat(database.revocations().forLogin(2_000)).hasSize(1);
        }
    }
}
