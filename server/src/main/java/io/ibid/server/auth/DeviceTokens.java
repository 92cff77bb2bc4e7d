package io.ibid.server.auth;

import static io.ibid.core.threshold.LoginThreshold.VERIFIED_TOKENS_BYTES;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.DeflateUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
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
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Writes and reads the JSON web tokens (ES256) of one database's devices. Whether a token is still valid is decided by the caller. Thread-safe. */
final class DeviceTokens {
    private static final String USE = "use";
    private static final String DEVICE = "device";
    private static final String GRANT = "grant";
    private static final String DEVELOPMENT = "dev";

    private final String databaseId;
    private final JWSSigner signer;
    private final byte[] publicPoint;

    /** Made on first use, so that a server starts without loading its classes. */
    private volatile @Nullable P256Key publicKey;
    /** Least recently used first. Guarded by itself, like {@link #verifiedBytes}. */
    private final SequencedMap<String, Verified> verified = new LinkedHashMap<>(16, 0.75f, true);

    private long verifiedBytes;

    /** @param development for a development login, the {@link DevelopmentLogins#fingerprint} at that time; else null */
    record Token(String peerKey, Grant grant, @Nullable String development) {}

    private record Verified(Token token, int bytes) {}

    /** @param keys of the database, on P-256 */
    DeviceTokens(String databaseId, KeyPair keys) {
        this.databaseId = databaseId;
        this.publicPoint = PublicPoint.of((ECPublicKey) keys.getPublic());
        try {
            signer = new ECDSASigner((ECPrivateKey) keys.getPrivate());
        } catch (JOSEException e) {
            throw new IbidException(ErrorCode.AUTHENTICATION_FAILED, "the server's key cannot sign tokens", e);
        }
    }

    /** The grant is compressed, so that a token with many rules still fits into an HTTP header. */
    String sign(Token token) {
        Grant grant = token.grant();
        try {
            JWTClaimsSet claims = new JWTClaimsSet.Builder()
                    .audience(databaseId)
                    .subject(token.peerKey())
                    .issueTime(Date.from(Instant.ofEpochMilli(grant.issuedAtMs())))
                    .expirationTime(Date.from(Instant.ofEpochMilli(grant.expiresAtMs())))
                    .claim(USE, DEVICE)
                    .claim(
                            GRANT,
                            Base64URL.encode(DeflateUtils.compress(grant.encode()))
                                    .toString())
                    .claim(DEVELOPMENT, token.development())
                    .build();
            SignedJWT jwt = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims);
            jwt.sign(signer);
            return jwt.serialize();
        } catch (JOSEException | IOException e) {
            throw new IbidException(ErrorCode.AUTHENTICATION_FAILED, "cannot sign a token: " + e.getMessage(), e);
        }
    }

    /** Null if this database did not sign the text. */
    @Nullable
    Token verify(String text) {
        try {
            SignedJWT jwt = Jwts.parse(text);
            if (!isSigned(jwt)) {
                return null;
            }
            JWTClaimsSet claims = jwt.getJWTClaimsSet();
            if (!List.of(databaseId).equals(claims.getAudience()) || !DEVICE.equals(claims.getStringClaim(USE))) {
                return null;
            }
            String grant = claims.getStringClaim(GRANT);
            return grant == null
                    ? ofFirstRelease(claims)
                    : new Token(
                            claims.getSubject(),
                            Grant.decode(DeflateUtils.decompress(new Base64URL(grant).decode())),
                            claims.getStringClaim(DEVELOPMENT));
        } catch (ParseException | IOException notOurs) {
            return null;
        }
    }

    private boolean isSigned(SignedJWT jwt) {
        P256Key key = publicKey;
        if (key == null) {
            key = new P256Key(publicPoint);
            publicKey = key;
        }
        return JWSAlgorithm.ES256.equals(jwt.getHeader().getAlgorithm())
                && key.verifiesPlain(jwt.getSigningInput(), jwt.getSignature().decode());
    }

    /** Version 0.1 had development logins only, and did not record whether they needed a token. */
    private static Token ofFirstRelease(JWTClaimsSet claims) {
        Grant grant = new Grant(
                DevelopmentLogins.USER_ID,
                Permissions.ALL,
                Value.Struct.EMPTY,
                false,
                claims.getIssueTime().toInstant().toEpochMilli(),
                claims.getExpirationTime().toInstant().toEpochMilli());
        return new Token(claims.getSubject(), grant, DevelopmentLogins.ANY_TOKEN);
    }

    /** As {@link #verify}, for a token that comes with every HTTP request: checking the signature costs more than most statements. */
    @Nullable
    Token verifyCached(String text) {
        synchronized (verified) {
            Verified known = verified.get(text);
            if (known != null) {
                return known.token();
            }
        }
        Token token = verify(text);
        if (token != null) {
            remember(text, new Verified(token, text.length() + token.grant().encode().length));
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
