package io.ibid.server.auth;

import static io.ibid.core.threshold.LoginThreshold.LOGIN_USED_CHALLENGES;
import static io.ibid.core.threshold.ServerThreshold.LOGIN_CHALLENGE_LIFE_MS;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.ibid.core.env.PeerKey;
import io.ibid.peer.transport.PublicPoint;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.text.ParseException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.UUID;

/**
 * The challenges by which a device proves at its login that it has the private half of its peer key. Each can be used once.
 *
 * <p>Anybody may ask for a challenge, so issuing one costs an HMAC and no memory. The key lives in memory, like the list of used challenges,
 * so a restart cannot make a used one valid again. Thread-safe.
 */
final class Challenges {
    private final byte[] key = new byte[32];
    private final ECPublicKey curve;
    private final InstantSource clock;
    /** The expiry of each used challenge by its id, in the order of use. */
    private final SequencedMap<String, Instant> used = new LinkedHashMap<>();

    /** @param curve any key on the curve of peer keys */
    Challenges(ECPublicKey curve, InstantSource clock) {
        this.curve = curve;
        this.clock = clock;
        new SecureRandom().nextBytes(key);
    }

    String issue() {
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .jwtID(UUID.randomUUID().toString())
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

    /** Checks a device's signature of a challenge, and marks the challenge as used. */
    void redeem(String challenge, String signature, PeerKey device) throws LoginException {
        JWTClaimsSet claims = verify(challenge);
        if (!isSigned(challenge, signature, device)) {
            throw LoginException.rejected("the challenge is not signed with the peer key");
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

    private boolean isSigned(String challenge, String signature, PeerKey device) {
        try {
            Signature verifier = Signature.getInstance("SHA256withECDSA");
            verifier.initVerify(PublicPoint.key(device.bytes(), curve));
            verifier.update(challenge.getBytes(StandardCharsets.UTF_8));
            return verifier.verify(Base64.getUrlDecoder().decode(signature));
        } catch (GeneralSecurityException | IllegalArgumentException malformed) {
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
