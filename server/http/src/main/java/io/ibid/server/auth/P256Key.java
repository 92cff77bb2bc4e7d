package io.ibid.server.auth;

import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.signers.DSADigestSigner;
import org.bouncycastle.crypto.signers.DSAEncoding;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.PlainDSAEncoding;
import org.bouncycastle.crypto.signers.StandardDSAEncoding;

/**
 * A public key on P-256 that verifies ECDSA signatures over SHA-256. Bouncy Castle does that several times as fast as
 * the JDK, which decides how fast a fleet can log in and reconnect. Thread-safe.
 */
final class P256Key {
    private static final ECDomainParameters CURVE = new ECDomainParameters(CustomNamedCurves.getByName("P-256"));
    private static final int DER_BYTES_MAX = 72;

    private final ECPublicKeyParameters key;

    /**
     * Decodes a public key.
     *
     * @throws IllegalArgumentException if the bytes are not a point of the curve
     */
    P256Key(byte[] point) {
        key = new ECPublicKeyParameters(CURVE.getCurve().decodePoint(point), CURVE);
    }

    /** Verifies a signature in DER, as {@code SHA256withECDSA} writes it. */
    boolean verifiesDer(byte[] message, byte[] signature) {
        return signature.length <= DER_BYTES_MAX && verifies(message, signature, StandardDSAEncoding.INSTANCE);
    }

    /** Verifies a signature of 64 bytes, as in a JSON web token. */
    boolean verifiesPlain(byte[] message, byte[] signature) {
        return verifies(message, signature, PlainDSAEncoding.INSTANCE);
    }

    private boolean verifies(byte[] message, byte[] signature, DSAEncoding encoding) {
        DSADigestSigner verifier = new DSADigestSigner(new ECDSASigner(), new SHA256Digest(), encoding);
        verifier.init(false, key);
        verifier.update(message, 0, message.length);
        return verifier.verifySignature(signature);
    }
}
