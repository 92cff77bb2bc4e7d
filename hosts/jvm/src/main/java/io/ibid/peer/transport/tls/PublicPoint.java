package io.ibid.peer.transport.tls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.Hex;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.EllipticCurve;
import java.util.Arrays;
import javax.crypto.KeyAgreement;
import org.jspecify.annotations.Nullable;

/** Public keys on the curve P-256 as the 33 bytes that name a peer: SEC 1, compressed. */
public final class PublicPoint {
    /** Length of a compressed point. */
    public static final int BYTES = 33;

    private static final int COORDINATE_BYTES = BYTES - 1;

    /** The DER that precedes the two coordinates in the X.509 encoding of a key. */
    private static final byte[] X509_HEADER = Hex.parse("3059301306072a8648ce3d020106082a8648ce3d03010703420004");

    /** From FIPS 186. The JDK has the same numbers, but only after it has set up all of its curves. */
    private static final EllipticCurve P256 = curve(
            "ffffffff00000001000000000000000000000000ffffffffffffffffffffffff",
            "5ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604b");

    private PublicPoint() {}

    private static EllipticCurve curve(String prime, String b) {
        BigInteger p = new BigInteger(1, Hex.parse(prime));
        return new EllipticCurve(new ECFieldFp(p), p.subtract(BigInteger.valueOf(3)), new BigInteger(1, Hex.parse(b)));
    }

    /**
     * Returns the point of the X.509 key with which the bytes begin, or null unless that is a point of the curve. It
     * needs no security provider.
     */
    public static byte @Nullable [] ofEncoded(byte[] bytes) {
        int xAt = X509_HEADER.length;
        int yAt = xAt + COORDINATE_BYTES;
        if (bytes.length < yAt + COORDINATE_BYTES || !Arrays.equals(X509_HEADER, Arrays.copyOf(bytes, xAt))) {
            return null;
        }
        ECPoint w = new ECPoint(
                new BigInteger(1, Arrays.copyOfRange(bytes, xAt, yAt)),
                new BigInteger(1, Arrays.copyOfRange(bytes, yAt, yAt + COORDINATE_BYTES)));
        return isOnCurve(w, P256) ? compress(w) : null;
    }

    public static byte[] of(ECPublicKey key) {
        return compress(key.getW());
    }

    private static byte[] compress(ECPoint w) {
        BigInteger x = w.getAffineX();
        byte[] point = new byte[BYTES];
        point[0] = (byte) (w.getAffineY().testBit(0) ? 3 : 2);
        byte[] digits = x.toByteArray();
        int length = Math.min(digits.length, COORDINATE_BYTES);
        System.arraycopy(digits, digits.length - length, point, point.length - length, length);
        return point;
    }

    /**
     * Returns the key that a compressed point stands for.
     *
     * @throws IbidException {@code validation/invalid} if the point is not on the curve
     */
    public static ECPublicKey key(byte[] point, ECPublicKey sameCurve) {
        try {
            return key(decompress(point, sameCurve.getParams().getCurve()), sameCurve.getParams());
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            throw new IbidException(ErrorCode.VALIDATION, "the public key is not a point on the curve P-256", e);
        }
    }

    /** SEC 1, section 2.3.4. The prime of P-256 is 3 modulo 4, so one power gives the square root if there is one. */
    private static ECPoint decompress(byte[] point, EllipticCurve curve) {
        if (point.length != BYTES || (point[0] != 2 && point[0] != 3)) {
            throw new IllegalArgumentException("not a compressed point");
        }
        BigInteger p = prime(curve);
        BigInteger x = new BigInteger(1, Arrays.copyOfRange(point, 1, BYTES));
        BigInteger square = ySquared(curve, x);
        BigInteger y = square.modPow(p.add(BigInteger.ONE).shiftRight(2), p);
        if (x.compareTo(p) >= 0 || !y.pow(2).mod(p).equals(square)) {
            throw new IllegalArgumentException("no point has this x coordinate");
        }
        return new ECPoint(x, y.testBit(0) == (point[0] == 3) ? y : p.subtract(y));
    }

    private static BigInteger prime(EllipticCurve curve) {
        return ((ECFieldFp) curve.getField()).getP();
    }

    private static BigInteger ySquared(EllipticCurve curve, BigInteger x) {
        return x.pow(2).add(curve.getA()).multiply(x).add(curve.getB()).mod(prime(curve));
    }

    /**
     * Returns whether the key is a point of its curve, which a key with a flipped bit is not. Takes a few microseconds.
     */
    public static boolean isOnCurve(ECPublicKey key) {
        return isOnCurve(key.getW(), key.getParams().getCurve());
    }

    private static boolean isOnCurve(ECPoint w, EllipticCurve curve) {
        return w.getAffineY().pow(2).mod(prime(curve)).equals(ySquared(curve, w.getAffineX()));
    }

    /**
     * Derives the public key from a private one. The platform has no method for that. ECDH with the curve's generator
     * gives the x coordinate, and a signature shows which of the two points with that coordinate is the key.
     */
    public static ECPublicKey key(ECPrivateKey key) throws GeneralSecurityException {
        ECParameterSpec parameters = key.getParams();
        if (key.getS().signum() <= 0 || key.getS().compareTo(parameters.getOrder()) >= 0) {
            throw new InvalidKeyException("the private key is outside the curve's range");
        }
        KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
        agreement.init(key);
        agreement.doPhase(key(parameters.getGenerator(), parameters), true);
        byte[] point = new byte[BYTES];
        System.arraycopy(agreement.generateSecret(), 0, point, 1, COORDINATE_BYTES);
        point[0] = 2;
        ECPublicKey even = key(decompress(point, parameters.getCurve()), parameters);
        if (P256Signatures.verify(even, point, P256Signatures.sign(key, point))) {
            return even;
        }
        point[0] = 3;
        return key(decompress(point, parameters.getCurve()), parameters);
    }

    private static ECPublicKey key(ECPoint w, ECParameterSpec parameters) throws GeneralSecurityException {
        return (ECPublicKey) KeyFactory.getInstance("EC").generatePublic(new ECPublicKeySpec(w, parameters));
    }

    /** Returns the error for a runtime without elliptic curves, on which a valid key must not count as damaged. */
    public static IbidException missingCurves(NoSuchAlgorithmException cause) {
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "This Java runtime has no elliptic curves; link it with jlink --add-modules jdk.crypto.ec",
                cause);
    }
}
