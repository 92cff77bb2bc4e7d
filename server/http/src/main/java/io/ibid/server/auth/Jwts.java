package io.ibid.server.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jwt.SignedJWT;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.EdECPoint;
import java.security.spec.EdECPublicKeySpec;
import java.security.spec.NamedParameterSpec;
import java.text.ParseException;
import org.bouncycastle.util.Arrays;

/** Parses and verifies the JSON web tokens of clients that are not authenticated yet. */
final class Jwts {
    private Jwts() {}

    /**
     * Parses a token. The library throws unchecked exceptions for some malformed headers, such as the JSON
     * {@code null}, which this method converts.
     */
    static SignedJWT parse(String text) throws ParseException {
        try {
            return SignedJWT.parse(text);
        } catch (RuntimeException e) {
            ParseException malformed = new ParseException("the header of the token is malformed", 0);
            malformed.initCause(e);
            throw malformed;
        }
    }

    /**
     * Returns whether the token is signed with RSA, ECDSA or EdDSA. With HMAC, an attacker could use the issuer's
     * public key as the secret.
     */
    static boolean isAsymmetric(SignedJWT jwt) {
        return JWSAlgorithm.Family.SIGNATURE.contains(jwt.getHeader().getAlgorithm());
    }

    static boolean isSignedWith(SignedJWT jwt, JWK key) {
        try {
            return switch (key) {
                case OctetKeyPair edwards -> verifyEdDsa(jwt, edwards);
                case AsymmetricJWK other ->
                    jwt.verify(new DefaultJWSVerifierFactory().createJWSVerifier(jwt.getHeader(), other.toPublicKey()));
                default -> false;
            };
        } catch (JOSEException | GeneralSecurityException keyDoesNotFitAlgorithm) {
            return false;
        }
    }

    /**
     * Verifies with the JDK, because Nimbus needs another library for EdDSA. Like Nimbus, it rejects every critical
     * header.
     */
    private static boolean verifyEdDsa(SignedJWT jwt, OctetKeyPair key) throws GeneralSecurityException {
        if (jwt.getHeader().getCriticalParams() != null) {
            return false;
        }
        Signature signature = Signature.getInstance("EdDSA");
        signature.initVerify(publicKey(key));
        signature.update(jwt.getSigningInput());
        return signature.verify(jwt.getSignature().decode());
    }

    /** RFC 8032 encodes a point as y in little-endian order, with the parity of x in the highest bit. */
    private static PublicKey publicKey(OctetKeyPair key) throws GeneralSecurityException {
        byte[] encoded = key.getDecodedX();
        BigInteger bits = new BigInteger(1, Arrays.reverse(encoded));
        int parityBit = Math.max(0, 8 * encoded.length - 1);
        EdECPoint point = new EdECPoint(bits.testBit(parityBit), bits.clearBit(parityBit));
        return KeyFactory.getInstance("EdDSA")
                .generatePublic(new EdECPublicKeySpec(
                        new NamedParameterSpec(key.getCurve().getName()), point));
    }
}
