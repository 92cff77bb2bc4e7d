package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.OIDC_KEYS_FETCH_INTERVAL_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.ibid.core.threshold.Tuning;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class OidcProviderTest {
    private final Tuning.Scope tuning =
            Tuning.production().with(OIDC_KEYS_FETCH_INTERVAL_MS, 1).install();
    private final FakeIssuer issuer = new FakeIssuer();
    private final OidcProvider provider = issuer.provider();

    OidcProviderTest() throws Exception {}

    @AfterEach
    void close() {
        issuer.close();
        tuning.close();
    }

    private void assertFails(String token, int status, String cause) {
        LoginException failure = catchThrowableOfType(LoginException.class, () -> provider.authenticate("demo", token));
        assertThat(failure).hasMessageContaining(cause).hasMessageNotContaining(token);
        assertThat(failure.status().code()).isEqualTo(status);
    }

    private void assertRejected(JWTClaimsSet.Builder claims, String cause) throws Exception {
        assertFails(FakeIssuer.sign(claims, issuer.key), 401, cause);
    }

    @Test
    @Tag("slow")
    void a_token_of_a_real_server_is_verified_through_discovery() throws Exception {
        MockOAuth2Server real = new MockOAuth2Server();
        real.start(InetAddress.getLoopbackAddress(), 0);
        try {
            OidcProvider sso = FakeIssuer.provider(real.issuerUrl("chain").toString(), "ibid", Duration.ofDays(7));
            Map<String, Object> claims = Map.of("shops", List.of("north", "south"));
            Identity ann = sso.authenticate(
                    "demo", real.issueToken("chain", "ann", "ibid", claims).serialize());
            assertThat(ann.userId()).isEqualTo("ann");
            assertThat(ann.lifetime()).isEqualTo(Duration.ofDays(7));
            assertThat(ann.permissions().toString()).contains("north", "south");
            String foreign = real.issueToken("other", "ann", "ibid", claims).serialize();
            assertThatThrownBy(() -> sso.authenticate("demo", foreign))
                    .hasMessageContaining("not signed with a key of the issuer");
        } finally {
            real.shutdown();
        }
    }

    @Test
    void a_login_lasts_as_long_as_its_token() throws Exception {
        assertThat(provider.authenticate("demo", issuer.token()).lifetime())
                .isBetween(Duration.ofMinutes(8), Duration.ofMinutes(10));
    }

    @Test
    void wrong_claims_are_rejected() throws Exception {
        long now = Instant.now().getEpochSecond();
        assertRejected(issuer.claims().claim("exp", now - 1), "has expired");
        assertRejected(issuer.claims().claim("exp", null), "lacks one of the claims");
        assertRejected(issuer.claims().subject(null), "lacks one of the claims");
        assertRejected(issuer.claims().claim("nbf", now + 300), "not valid yet");
        assertRejected(issuer.claims().claim("iat", now + 90), "in the future");
        assertRejected(issuer.claims().audience("other"), "another audience");
        assertRejected(issuer.claims().issuer(issuer.service.url() + "/other"), "another issuer");
        assertRejected(issuer.claims().audience((String) null), "--oidc-audience-claim");
        assertRejected(issuer.claims().issuer(issuer.service.url().replace("http://", "")), "another issuer");
    }

    @Test
    void wrong_signatures_are_rejected() throws Exception {
        assertFails("two.parts", 401, "not a signed JSON web token");
        assertFails("bnVsbA.e30.AA", 401, "not a signed JSON web token"); // the header is null
        assertFails(new PlainJWT(issuer.claims().build()).serialize(), 401, "not a signed JSON web token");
        SignedJWT hmac = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("first").build(),
                issuer.claims().build());
        hmac.sign(new MACSigner(issuer.key.toPublicKey().getEncoded()));
        assertFails(hmac.serialize(), 401, "not signed with RSA, ECDSA or EdDSA");
        assertFails(
                FakeIssuer.sign(issuer.claims(), FakeIssuer.newKey("first")),
                401,
                "not signed with a key of the issuer");
    }

    @Test
    void the_key_cache_follows_a_rotation() throws Exception {
        String old = issuer.token();
        provider.authenticate("demo", old);
        provider.authenticate("demo", old);
        assertThat(issuer.service.requests).hasSize(2);
        issuer.key = FakeIssuer.newKey("second");
        provider.authenticate("demo", issuer.token());
        assertFails(old, 401, "not signed with a key of the issuer");
    }

    @Test
    void an_issuer_that_is_down_at_first_is_tried_again() throws Exception {
        issuer.goDown();
        assertFails(issuer.token(), 503, "HTTP status 502");
        issuer.service.replies(200, "{'issuer':'other'}");
        assertFails(issuer.token(), 503, "names another \"issuer\"");
        issuer.comeUp();
        assertThat(provider.authenticate("demo", issuer.token()).userId()).isEqualTo("ann");
    }

    @Test
    void a_token_opens_one_database() throws Exception {
        assertThatThrownBy(() -> provider.authenticate("other", issuer.token())).hasMessageContaining("main database");
        OidcProvider each = FakeIssuer.provider(issuer.service.url(), "ibid/{database}", null);
        String token = FakeIssuer.sign(issuer.claims().audience("ibid/other"), issuer.key);
        assertThat(each.authenticate("other", token).userId()).isEqualTo("ann");
        assertThatThrownBy(() -> each.authenticate("demo", token)).hasMessageContaining("another audience");
    }

    @Test
    void an_audience_without_the_database_opens_only_the_main_one() throws Exception {
        OidcProvider mixed = FakeIssuer.provider(issuer.service.url(), null, List.of("ibid", "ibid/{database}"), null);
        assertThat(mixed.authenticate("demo", issuer.token()).userId()).isEqualTo("ann");
        assertThatThrownBy(() -> mixed.authenticate("other", issuer.token())).hasMessageContaining("another audience");
    }

    @Test
    void a_missing_slash_is_reported_with_both_names() {
        String url = issuer.service.url();
        issuer.service.replies(200, "{'issuer':'" + url + "/'}");
        LoginException failure =
                catchThrowableOfType(LoginException.class, () -> provider.authenticate("demo", issuer.token()));
        assertThat(failure.logMessage()).contains('"' + url + '"', '"' + url + "/\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/policy/.well-known/openid-configuration?p=1", "/keys"})
    void the_discovery_document_or_the_keys_may_be_elsewhere(String path) throws Exception {
        String name = "https://sso.invalid/tenant/";
        OidcProvider inner = FakeIssuer.provider(name, issuer.service.url() + path, List.of("ibid"), null);
        assertThat(inner.authenticate("demo", FakeIssuer.sign(issuer.claims().issuer(name), issuer.key))
                        .userId())
                .isEqualTo("ann");
        assertThatThrownBy(() -> inner.authenticate("demo", issuer.token()))
                .hasMessageContainingAll("another issuer", name, issuer.service.url());
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"Ed25519, 32, EdDSA", "Ed25519, 32, Ed25519", "Ed448, 57, EdDSA"})
    void tokens_may_be_signed_with_eddsa(String curve, int keyBytes, String algorithm) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(curve);
        for (int i = 0; i < 8; i++) { // half of all keys have the highest bit set
            KeyPair pair = generator.generateKeyPair();
            byte[] x509 = pair.getPublic().getEncoded();
            Base64URL x = Base64URL.encode(Arrays.copyOfRange(x509, x509.length - keyBytes, x509.length));
            issuer.service.replies(200, "{'keys':[{'kty':'OKP','use':'sig','crv':'" + curve + "','x':'" + x + "'}]}");
            OidcProvider sso = FakeIssuer.provider(issuer.service.url(), issuer.service.url(), List.of("ibid"), null);
            assertThat(sso.authenticate("demo", signWithEdDsa(algorithm, pair)).userId())
                    .isEqualTo("ann");
            if (i == 0) {
                String forged = signWithEdDsa(algorithm, generator.generateKeyPair());
                assertThatThrownBy(() -> sso.authenticate("demo", forged))
                        .hasMessageContaining("not signed with a key");
            }
        }
    }

    private String signWithEdDsa(String algorithm, KeyPair pair) throws Exception {
        String input = new JWSHeader(JWSAlgorithm.parse(algorithm)).toBase64URL() + "."
                + Base64URL.encode(issuer.claims().build().toString());
        Signature signature = Signature.getInstance("EdDSA");
        signature.initSign(pair.getPrivate());
        signature.update(input.getBytes(StandardCharsets.US_ASCII));
        return input + "." + Base64URL.encode(signature.sign());
    }

    @Test
    void an_issuer_on_another_host_needs_tls() {
        assertThatThrownBy(() -> FakeIssuer.provider("http://sso.invalid", "ibid", null))
                .hasMessageContaining("https://");
    }
}
