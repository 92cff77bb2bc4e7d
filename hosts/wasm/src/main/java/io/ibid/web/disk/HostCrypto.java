package io.ibid.web.disk;

import io.ibid.runtime.encryption.CipherProvider;

/**
 * The host's cryptography. Signatures are ECDSA on P-256 with SHA-256, and a private key is a big-endian number of 32
 * bytes.
 */
public interface HostCrypto extends CipherProvider {
    byte[] newPrivateKey();

    /** Returns the uncompressed point, which has 65 bytes. */
    byte[] publicPoint(byte[] privateKey);

    /** @param isDer whether to return DER instead of two numbers of 32 bytes */
    byte[] sign(byte[] privateKey, byte[] message, boolean isDer);

    /** Returns whether the signature is valid. A malformed point or signature gives false. */
    boolean verify(byte[] compressedPoint, byte[] message, byte[] signature);
}
