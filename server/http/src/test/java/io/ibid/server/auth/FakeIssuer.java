package io.ibid.server.auth;

import static io.ibid.server.auth.FakeProvider.json;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** An OpenID Connect issuer on loopback that can rotate its key and go down. */
final class FakeIssuer implements AutoCloseable {
    final FakeProvider service = new FakeProvider();
    volatile ECKey key = newKey("first");

    FakeIssuer() throws IOException, JOSEException {
        comeUp();
    }

    static ECKey newKey(String id) throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    }

    static OidcProvider provider(String issuer, String audience, Duration lifetime) {
        return provider(issuer, null, List.of(audience), lifetime);
    }

    static OidcProvider provider(String issuer, String discoveryUrl, List<String> audiences, Duration lifetime) {
        Value template = Json.parse(json("{'read':{'queriesByCollection':{'orders':['_id.shop IN {{shops}}']}}}"));
        return new OidcProvider(
                "sso",
                new OidcProvider.Options(
                        issuer, discoveryUrl, audiences, "aud", "sub", "demo", (Value.Struct) template, lifetime),
                FakeProvider.TIMEOUT);
    }

    OidcProvider provider() {
        return provider(service.url(), "ibid", null);
    }

    void comeUp() {
        service.script = request -> new FakeProvider.Reply(
                200,
                request.path().equals("/keys")
                        ? new JWKSet(key).toString()
                        : json("{'issuer':'" + service.url() + "','jwks_uri':'" + service.url() + "/keys'}"));
    }

    void goDown() {
        service.replies(502, "");
    }

    JWTClaimsSet.Builder claims() {
        long now = Instant.now().getEpochSecond();
        return new JWTClaimsSet.Builder()
                .issuer(service.url())
                .audience("ibid")
                .subject("ann")
                .claim("iat", now)
                .claim("exp", now + 600)
                .claim("shops", "north");
    }

    String token() throws JOSEException {
        return sign(claims(), key);
    }

    static String sign(JWTClaimsSet.Builder claims, ECKey key) throws JOSEException {
        SignedJWT jwt = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(), claims.build());
        jwt.sign(new ECDSASigner(key));
        return jwt.serialize();
    }

    @Override
    public void close() {
        service.close();
    }
}
