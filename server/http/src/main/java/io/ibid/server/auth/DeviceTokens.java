package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.VERIFIED_TOKENS_BYTES;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.DeflateUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.Authorities;
import io.ibid.peer.transport.tls.PublicPoint;
import java.io.IOException;
import java.security.KeyPair;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the JSON web tokens (ES256) of one database's devices. The caller decides whether a token is still
 * valid. Thread-safe.
 */
final class DeviceTokens {
    private static final String USE = "use";
    private static final String DEVICE = "device";

    /** The use of a token with sets. Servers of earlier releases cannot evaluate sets, and reject this use. */
    private static final String MEMBER = "member";

    private static final String SETS = "sets";
    private static final String GRANT = "grant";
    private static final String DEVELOPMENT = "dev";
    private static final String OVERLAP = "overlap";

    private final String databaseId;

    /** The trusted keys by generation. */
    private final Map<Integer, Key> keys = new ConcurrentHashMap<>();

    /**
     * The cache of verified tokens, least recently used first. It is its own lock, which also guards
     * {@link #verifiedBytes}.
     */
    private final SequencedMap<String, Verified> verified = new LinkedHashMap<>(16, 0.75f, true);

    private long verifiedBytes;

    /**
     * The claims of a token.
     *
     * @param grant it has no permissions if the token has sets
     * @param development for a development login, the {@link DevelopmentLogins#fingerprint} at that time; otherwise
     *     null
     * @param generation the generation of the key that signs the token
     * @param isOfOverlap whether the token came with a certificate of the previous generation's CA
     */
    record LoginToken(
            String peerKey,
            Grant grant,
            @Nullable String development,
            @Nullable SetsClaim sets,
            int generation,
            boolean isOfOverlap) {
        LoginToken(String peerKey, Grant grant, @Nullable String development) {
            this(peerKey, grant, development, null, 0, false);
        }

        /** Returns null if the token has no sets. */
        @Nullable
        PermissionsTemplate template() {
            return sets == null ? null : sets.template();
        }

        LoginToken withSets(SetsClaim claim) {
            return new LoginToken(peerKey, grant.withoutPermissions(), development, claim, generation, isOfOverlap);
        }

        LoginToken signedBy(int generation, boolean isOfOverlap) {
            return new LoginToken(peerKey, grant, development, sets, generation, isOfOverlap);
        }
    }

    private static final class Key {
        private final KeyPair pair;

        /** Created on first use, so that a server starts without loading its classes. */
        private volatile @Nullable P256Key verifier;

        Key(KeyPair pair) {
            this.pair = pair;
        }

        boolean hasSigned(SignedJWT jwt) {
            P256Key key = verifier;
            if (key == null) {
                key = new P256Key(PublicPoint.of((ECPublicKey) pair.getPublic()));
                verifier = key;
            }
            return JWSAlgorithm.ES256.equals(jwt.getHeader().getAlgorithm())
                    && key.verifiesPlain(
                            jwt.getSigningInput(), jwt.getSignature().decode());
        }
    }

    private record Verified(LoginToken token, int bytes) {}

    /**
     * Creates the signer of a database.
     *
     * @param deviceKeys the database's keys on P-256, which sign until the first rotation
     */
    DeviceTokens(String databaseId, KeyPair deviceKeys) {
        this.databaseId = databaseId;
        keys.put(0, new Key(deviceKeys));
    }

    /**
     * Trusts only the generations of these authorities from now on. Every generation after the first signs with its
     * authority's key.
     */
    void trust(Authorities authorities) {
        keys.putIfAbsent(authorities.generation(), new Key(authorities.current().keys()));
        keys.putIfAbsent(
                authorities.oldestGeneration(), new Key(authorities.oldest().keys()));
        keys.keySet().removeIf(generation -> generation < authorities.oldestGeneration());
    }

    boolean trusts(int generation) {
        return keys.containsKey(generation);
    }

    /** Signs a token. The grant is compressed, so that a token with many rules still fits into an HTTP header. */
    String sign(LoginToken token) {
        Grant grant = token.grant();
        SetsClaim sets = token.sets();
        Key key = keys.get(token.generation());
        if (key == null) {
            throw new IbidException(
                    ErrorCode.AUTHENTICATION_FAILED, "cannot sign a token: its key was retired meanwhile");
        }
        try {
            JWTClaimsSet claims = new JWTClaimsSet.Builder()
                    .audience(databaseId)
                    .subject(token.peerKey())
                    .issueTime(Date.from(Instant.ofEpochMilli(grant.issuedAtMs())))
                    .expirationTime(Date.from(Instant.ofEpochMilli(grant.expiresAtMs())))
                    .claim(USE, sets == null ? DEVICE : MEMBER)
                    .claim(GRANT, compress(grant.encode()))
                    .claim(SETS, sets == null ? null : compress(sets.encode()))
                    .claim(DEVELOPMENT, token.development())
                    .claim(OVERLAP, token.isOfOverlap() ? true : null)
                    .build();
            JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256)
                    .keyID(keyId(token.generation()))
                    .build();
            SignedJWT jwt = new SignedJWT(header, claims);
            jwt.sign(new ECDSASigner((ECPrivateKey) key.pair.getPrivate()));
            return jwt.serialize();
        } catch (JOSEException | IOException e) {
            throw new IbidException(ErrorCode.AUTHENTICATION_FAILED, "cannot sign a token: " + e.getMessage(), e);
        }
    }

    private static String compress(byte[] claim) throws IOException {
        return Base64URL.encode(DeflateUtils.compress(claim)).toString();
    }

    private static byte[] decompress(String claim) throws IOException {
        return DeflateUtils.decompress(new Base64URL(claim).decode());
    }

    /** Returns whether a credential is a token with sets. This verifies nothing. */
    static boolean hasSets(String credential) {
        try {
            return Jwts.parse(credential).getJWTClaimsSet().getClaim(SETS) != null;
        } catch (ParseException noToken) {
            return false;
        }
    }

    /** Returns the key id of a generation. Tokens of the first generation have none. */
    private static @Nullable String keyId(int generation) {
        return generation == 0 ? null : Integer.toString(generation);
    }

    /** Returns the token's claims, or null unless a trusted key of this database has signed it. */
    @Nullable
    LoginToken verify(String text) {
        try {
            SignedJWT jwt = Jwts.parse(text);
            Integer generation = signerOf(jwt);
            if (generation == null) {
                return null;
            }
            JWTClaimsSet claims = jwt.getJWTClaimsSet();
            String sets = claims.getStringClaim(SETS);
            String use = sets == null ? DEVICE : MEMBER;
            if (!List.of(databaseId).equals(claims.getAudience()) || !use.equals(claims.getStringClaim(USE))) {
                return null;
            }
            String grant = claims.getStringClaim(GRANT);
            LoginToken token = grant == null
                    ? ofFirstRelease(claims)
                    : new LoginToken(
                            claims.getSubject(), Grant.decode(decompress(grant)), claims.getStringClaim(DEVELOPMENT));
            if (sets != null) {
                token = token.withSets(SetsClaim.decode(decompress(sets)));
            }
            return token.signedBy(generation, claims.getClaim(OVERLAP) != null);
        } catch (ParseException | IOException notOurs) {
            return null;
        }
    }

    /** Returns the generation of the trusted key that has signed the token, or null. */
    private @Nullable Integer signerOf(SignedJWT jwt) {
        for (Map.Entry<Integer, Key> key : keys.entrySet()) {
            if (Objects.equals(keyId(key.getKey()), jwt.getHeader().getKeyID())
                    && key.getValue().hasSigned(jwt)) {
                return key.getKey();
            }
        }
        return null;
    }

    /**
     * Reads a token of release 0.1, which had only development logins, and did not record whether they needed a token.
     */
    private static LoginToken ofFirstRelease(JWTClaimsSet claims) {
        Grant grant = new Grant(
                DevelopmentLogins.USER_ID,
                Permissions.ALL,
                Value.Struct.EMPTY,
                false,
                claims.getIssueTime().toInstant().toEpochMilli(),
                claims.getExpirationTime().toInstant().toEpochMilli());
        return new LoginToken(claims.getSubject(), grant, DevelopmentLogins.ANY_TOKEN);
    }

    /**
     * Works like {@link #verify}, with a cache. A token comes with every HTTP request, and checking its signature costs
     * more than most statements.
     */
    @Nullable
    LoginToken verifyCached(String text) {
        synchronized (verified) {
            Verified known = verified.get(text);
            if (known != null) {
                return known.token();
            }
        }
        LoginToken token = verify(text);
        if (token != null) {
            SetsClaim sets = token.sets();
            int setsBytes = sets == null ? 0 : sets.encode().length;
            remember(text, new Verified(token, text.length() + token.grant().encode().length + setsBytes));
        }
        return token;
    }

    private void remember(String text, Verified entry) {
        synchronized (verified) {
            if (verified.put(text, entry) == null) {
                verifiedBytes += entry.bytes();
            }
            while (VERIFIED_TOKENS_BYTES.isExceededBy(verifiedBytes)) {
                verifiedBytes -= verified.pollFirstEntry().getValue().bytes();
            }
        }
    }
}
