package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_USED_CHALLENGES;
import static io.ibid.server.threshold.ServerThreshold.LOGIN_CHALLENGE_LIFE_MS;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.ibid.core.env.PeerKey;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.UUID;

/**
 * The challenges with which a device proves at its login that it has the private half of its peer key. Each challenge
 * can be used once.
 *
 * <p>Requesting a challenge needs no credential, so issuing one costs only an HMAC and no memory. The used challenges
 * are kept in memory. A single server generates its key at each start, so a restart cannot make a used challenge valid
 * again. The servers of a cluster share one key, so a leader rejects challenges from before its term. Thread-safe.
 */
final class Challenges {
    private static final String ISSUED_AT_MS = "ms";

    private final byte[] key;
    private final InstantSource clock;
    /** The expiry of each used challenge by its id, in the order of use. */
    private final SequencedMap<String, Instant> used = new LinkedHashMap<>();

    Challenges(byte[] key, InstantSource clock) {
        this.key = key.clone();
        this.clock = clock;
    }

    String issue() {
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .jwtID(UUID.randomUUID().toString())
                .claim(ISSUED_AT_MS, clock.millis())
                .expirationTime(Date.from(clock.instant().plusMillis(LOGIN_CHALLENGE_LIFE_MS.value())))
                .build();
        SignedJWT challenge = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims);
        try {
            challenge.sign(new MACSigner(key));
        } catch (JOSEException e) {
            throw new IllegalStateException("cannot sign a challenge", e);
        }
        return challenge.serialize();
    }

    /**
     * Checks a device's signature of a challenge, and marks the challenge as used.
     *
     * @param termStartMs when this server began to lead the database; 0 on a single server
     */
    void redeem(String challenge, String signature, PeerKey device, long termStartMs) throws LoginException {
        JWTClaimsSet claims = verify(challenge);
        if (!isSigned(challenge, signature, device)) {
            throw LoginException.rejected("the challenge is not signed with the peer key");
        }
        if (claims.getClaim(ISSUED_AT_MS) instanceof Number issuedAtMs && issuedAtMs.longValue() < termStartMs) {
            throw LoginException.unavailable("the challenge is older than the database's leader; request a new one");
        }
        markUsed(claims.getJWTID(), claims.getExpirationTime().toInstant());
    }

    private JWTClaimsSet verify(String challenge) throws LoginException {
        try {
            SignedJWT jwt = Jwts.parse(challenge);
            if (jwt.verify(new MACVerifier(key))) {
                return jwt.getJWTClaimsSet();
            }
            throw unknown();
        } catch (ParseException | JOSEException e) {
            throw unknown();
        }
    }

    private static boolean isSigned(String challenge, String signature, PeerKey device) {
        try {
            return new P256Key(device.bytes())
                    .verifiesDer(
                            challenge.getBytes(StandardCharsets.UTF_8),
                            Base64.getUrlDecoder().decode(signature));
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    private synchronized void markUsed(String id, Instant expiry) throws LoginException {
        Instant now = clock.instant();
        if (LOGIN_CHALLENGE_LIFE_MS.observe(!now.isBefore(expiry))) {
            throw unknown();
        }
        if (used.put(id, expiry) != null) {
            throw LoginException.rejected("the challenge was already used; request a new one for each login");
        }
        while (!now.isBefore(used.firstEntry().getValue()) || LOGIN_USED_CHALLENGES.isExceededBy(used.size())) {
            used.pollFirstEntry();
        }
    }

    private static LoginException unknown() {
        return LoginException.rejected("the challenge was not issued by this server, or is older than a minute");
    }
}
