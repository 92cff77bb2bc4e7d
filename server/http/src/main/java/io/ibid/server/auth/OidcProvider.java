package io.ibid.server.auth;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Accepts the JSON web tokens of an OpenID Connect issuer, and derives permissions from their claims. */
public final class OidcProvider implements IdentityProvider {
    public static final String DEFAULT_AUDIENCE_CLAIM = "aud";
    public static final String DEFAULT_USER_CLAIM = "sub";

    /** Google documents that its tokens name the issuer with or without the scheme. */
    private static final String GOOGLE = "accounts.google.com";

    private static final String DATABASE_PLACEHOLDER = "{database}";

    private final String name;
    private final Options options;
    private final PermissionsTemplate template;
    private final IssuerKeys keys;

    /**
     * The configuration of an issuer.
     *
     * @param issuer the {@code iss} of its tokens
     * @param discoveryUrl the URL of the discovery document or of the key set; null for the standard URL below the
     *     issuer
     * @param audiences a token must have one of them. In each, <code>{database}</code> stands for the id of the
     *     database
     * @param audienceClaim the claim that holds the audience
     * @param userClaim the claim that becomes the user id
     * @param databaseId the only database to which an audience without that placeholder gives access
     * @param permissions see {@link PermissionsTemplate}
     * @param lifetime the lifetime of the device's credentials; null to end them when the token expires
     */
    public record Options(
            String issuer,
            @Nullable String discoveryUrl,
            List<String> audiences,
            String audienceClaim,
            String userClaim,
            String databaseId,
            Value.Struct permissions,
            @Nullable Duration lifetime) {}

    /**
     * Validates the options, and makes no request.
     *
     * @throws IbidException if a URL or the template is invalid
     */
    public OidcProvider(String name, Options options, Duration timeout) {
        this.name = name;
        this.options = options;
        this.keys = new IssuerKeys(
                "the issuer of provider \"" + name + "\"", options.issuer(), options.discoveryUrl(), timeout);
        try {
            this.template = PermissionsTemplate.parse(options.permissions());
        } catch (IbidException e) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot use the permissions template of provider \"" + name + "\": " + e.getMessage(),
                    e);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isConfidential() {
        return keys.isConfidential();
    }

    @Override
    public boolean serves(String databaseId) {
        return !audiencesOf(databaseId).isEmpty();
    }

    private List<Value> audiencesOf(String databaseId) {
        return options.audiences().stream()
                .filter(audience -> audience.contains(DATABASE_PLACEHOLDER) || databaseId.equals(options.databaseId()))
                .<Value>map(audience -> Value.of(audience.replace(DATABASE_PLACEHOLDER, databaseId)))
                .toList();
    }

    @Override
    public Value.Struct describe() {
        List<Value> audiences =
                options.audiences().stream().<Value>map(Value::of).toList();
        Duration lifetime = options.lifetime();
        return Value.Struct.builder()
                .put("name", Value.of(name))
                .put("type", Value.of("oidc"))
                .put("issuer", Value.of(options.issuer()))
                .put("origin", options.discoveryUrl() == null ? Value.MISSING : Value.of(keys.origin()))
                .put("audience", audiences.size() == 1 ? audiences.getFirst() : new Value.Array(audiences))
                .put("audienceClaim", Value.of(options.audienceClaim()))
                .put("userClaim", Value.of(options.userClaim()))
                .put("lifetimeSeconds", lifetime == null ? Value.MISSING : Value.of(lifetime.toSeconds()))
                .put("permissions", options.permissions())
                .build();
    }

    @Override
    public Identity authenticate(String databaseId, String token) throws LoginException {
        if (!serves(databaseId)) {
            throw rejected("its audience does not contain " + DATABASE_PLACEHOLDER
                    + ", so it serves only the server's main database");
        }
        try {
            SignedJWT jwt = Jwts.parse(token);
            verifySignature(jwt);
            JWTClaimsSet claims = jwt.getJWTClaimsSet();
            Value.Struct payload = (Value.Struct) Json.parse(jwt.getPayload().toBytes());
            verifyIssuer(claims.getIssuer());
            verifyAudience(payload, databaseId);
            Instant now = Instant.now();
            verifyTimes(claims, now);
            Duration lifetime = options.lifetime();
            String userId = userId(payload);
            PermissionsTemplate ofUser = template.withClaims(payload);
            return new Identity(
                    userId,
                    ofUser.withEmptySets(),
                    lifetime != null
                            ? lifetime
                            : Duration.between(now, claims.getExpirationTime().toInstant()),
                    Value.Struct.builder().put("provider", Value.of(name)).build(),
                    Value.NULL,
                    claims.getIssueTime().toInstant(),
                    ofUser.hasSets() ? ofUser : null);
        } catch (ParseException | MalformedException e) {
            throw rejected("the token is not a signed JSON web token");
        } catch (IbidException e) {
            throw rejected(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the claims on which the permissions depend, except the one that is the user id. */
    List<String> claimsBesideUser() {
        return template.claimNames().stream()
                .filter(claim -> !claim.equals(options.userClaim()))
                .toList();
    }

    /**
     * Returns the permissions of a token of the user that has these claims too.
     *
     * @throws IbidException if they would fail a login
     */
    PermissionsTemplate templateFor(String userId, Value.Struct claims) {
        boolean namesUser = !(claims.get(options.userClaim()) instanceof Value.Missing);
        return template.withClaims(namesUser ? claims : claims.with(options.userClaim(), Value.of(userId)));
    }

    private void verifySignature(SignedJWT jwt) throws LoginException {
        if (!Jwts.isAsymmetric(jwt)) {
            throw rejected("the token is not signed with RSA, ECDSA or EdDSA");
        }
        List<JWK> candidates =
                keys.find(JWKMatcher.forJWSHeader(jwt.getHeader())).getKeys();
        if (candidates.stream().noneMatch(key -> Jwts.isSignedWith(jwt, key))) {
            throw rejected("the token is not signed with a key of the issuer");
        }
    }

    private void verifyIssuer(@Nullable String issuer) throws LoginException {
        if (!options.issuer().equals(GOOGLE.equals(issuer) ? "https://" + GOOGLE : issuer)) {
            Value named = issuer == null ? Value.MISSING : Value.of(issuer);
            throw rejected("the token is from another issuer: its iss is " + IssuerKeys.quote(named)
                    + ", and the configured one is " + IssuerKeys.quote(Value.of(options.issuer())));
        }
    }

    private void verifyAudience(Value.Struct claims, String databaseId) throws LoginException {
        Value claim = claims.get(options.audienceClaim());
        List<Value> audiences = claim instanceof Value.Array(List<Value> several) ? several : List.of(claim);
        if (Collections.disjoint(audiences, audiencesOf(databaseId))) {
            throw rejected("the token is for another audience: its " + options.audienceClaim() + " is "
                    + IssuerKeys.quote(claim)
                    + (claim instanceof Value.Missing ? "; --oidc-audience-claim can name another claim" : ""));
        }
    }

    private String userId(Value.Struct claims) throws LoginException {
        return switch (claims.get(options.userClaim())) {
            case Value.Text(String id) when !id.isEmpty() -> id;
            case Value.Int(long id) -> Long.toString(id);
            default -> throw lacksClaim();
        };
    }

    private LoginException lacksClaim() {
        return rejected("the token lacks one of the claims " + options.userClaim() + ", iat and exp");
    }

    private void verifyTimes(JWTClaimsSet claims, Instant now) throws LoginException {
        if (claims.getIssueTime() == null || claims.getExpirationTime() == null) {
            throw lacksClaim();
        }
        if (!now.isBefore(claims.getExpirationTime().toInstant())) {
            throw rejected("the token has expired");
        }
        if (claims.getNotBeforeTime() != null
                && now.plus(Identity.CLOCK_SKEW)
                        .isBefore(claims.getNotBeforeTime().toInstant())) {
            throw rejected("the token is not valid yet");
        }
        if (now.plus(Identity.CLOCK_SKEW).isBefore(claims.getIssueTime().toInstant())) {
            throw rejected(
                    "the token was issued more than a minute in the future; correct the clock of the issuer or of this server");
        }
    }

    private LoginException rejected(String reason) {
        return LoginException.rejected("provider \"" + name + "\" rejected the token: " + reason);
    }
}
