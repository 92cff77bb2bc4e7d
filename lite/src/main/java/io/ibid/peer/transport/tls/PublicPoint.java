package io.ibid.peer.transport.tls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.EllipticCurve;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/** Public keys on the curve P-256 as the 33 bytes that name a peer: SEC 1, compressed. */
public final class PublicPoint {
    /** Length of a compressed point. */
    public static final int BYTES = 33;

    private static final int COORDINATE_BYTES = BYTES - 1;

    private PublicPoint() {}

    /** A class of its own, because loading the first class of Bouncy Castle verifies the signature of its jar, which is slow. */
    private static final class Curve {
        private static final X9ECParameters P256 = CustomNamedCurves.getByName("secp256r1");

        static ECPoint timesGenerator(BigInteger factor) {
            org.bouncycastle.math.ec.ECPoint product =
                    new FixedPointCombMultiplier().multiply(P256.getG(), factor).normalize();
            return new ECPoint(
                    product.getAffineXCoord().toBigInteger(),
                    product.getAffineYCoord().toBigInteger());
        }
    }

    public static byte[] of(ECPublicKey key) {
        BigInteger x = key.getW().getAffineX();
        byte[] point = new byte[BYTES];
        point[0] = (byte) (key.getW().getAffineY().testBit(0) ? 3 : 2);
        byte[] digits = x.toByteArray();
        int length = Math.min(digits.length, COORDINATE_BYTES);
        System.arraycopy(digits, digits.length - length, point, point.length - length, length);
        return point;
    }

    /**
     * The key that a compressed point stands for.
     *
     * @throws IbidException {@code validation/invalid} when it is no point of the curve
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
        BigInteger x = new BigInteger(1, point, 1, COORDINATE_BYTES);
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

    /** Whether it is a point of its curve, as it is not with a wrong bit; takes a few microseconds. */
    public static boolean isOnCurve(ECPublicKey key) {
        EllipticCurve curve = key.getParams().getCurve();
        ECPoint w = key.getW();
        return w.getAffineY().pow(2).mod(prime(curve)).equals(ySquared(curve, w.getAffineX()));
    }

    /** The public key that belongs to a private one. */
    public static ECPublicKey key(ECPrivateKey key) throws GeneralSecurityException {
        return key(Curve.timesGenerator(key.getS()), key.getParams());
    }

    private static ECPublicKey key(ECPoint w, ECParameterSpec parameters) throws GeneralSecurityException {
        return (ECPublicKey) KeyFactory.getInstance("EC").generatePublic(new ECPublicKeySpec(w, parameters));
    }
}
