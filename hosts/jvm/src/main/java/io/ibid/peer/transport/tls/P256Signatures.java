package io.ibid.peer.transport.tls;

import io.ibid.core.env.Signatures;
import io.ibid.runtime.login.Der;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Arrays;

/**
 * ECDSA with SHA-256. Peers exchange a signature as two numbers of 32 bytes (IEEE P1363), but Conscrypt offers only
 * DER.
 */
public final class P256Signatures {
    private static final String ALGORITHM = "SHA256withECDSA";
    private static final int NUMBER_BYTES = Signatures.BYTES / 2;

    private P256Signatures() {}

    public static byte[] signInDer(PrivateKey key, byte[] message) throws GeneralSecurityException {
        Signature signer = Signature.getInstance(ALGORITHM);
        signer.initSign(key);
        signer.update(message);
        return signer.sign();
    }

    public static byte[] sign(PrivateKey key, byte[] message) throws GeneralSecurityException {
        ByteBuffer numbers = ByteBuffer.wrap(Der.readContent(ByteBuffer.wrap(signInDer(key, message))));
        byte[] signature = new byte[Signatures.BYTES];
        for (int end = NUMBER_BYTES; end <= signature.length; end += NUMBER_BYTES) {
            byte[] digits = Der.readContent(numbers);
            int length = Math.min(digits.length, NUMBER_BYTES);
            System.arraycopy(digits, digits.length - length, signature, end - length, length);
        }
        return signature;
    }

    public static boolean verify(PublicKey key, byte[] message, byte[] signature) throws GeneralSecurityException {
        if (signature.length != Signatures.BYTES) {
            return false;
        }
        Signature verifier = Signature.getInstance(ALGORITHM);
        verifier.initVerify(key);
        verifier.update(message);
        return verifier.verify(Der.sequence(numberAt(signature, 0), numberAt(signature, NUMBER_BYTES)));
    }

    private static byte[] numberAt(byte[] signature, int from) {
        return Der.integer(new BigInteger(1, Arrays.copyOfRange(signature, from, from + NUMBER_BYTES)));
    }
}
