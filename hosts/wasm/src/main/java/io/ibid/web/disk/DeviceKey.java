package io.ibid.web.disk;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.platform.Hex;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;

/**
 * The P-256 key pair that names this device. The public point is stored too, because deriving it would delay each
 * opening.
 */
public final class DeviceKey implements Signatures {
    /** The DER that precedes the 32 bytes of a P-256 private key, and the 65 bytes of its point. */
    private static final String PKCS8_HEADER = "3041020100301306072a8648ce3d020106082a8648ce3d030107042730250201010420";

    private static final String X509_HEADER = "3059301306072a8648ce3d020106082a8648ce3d030107034200";

    private final HostCrypto crypto;
    private final byte[] privateKey;
    private final byte[] point;

    DeviceKey(HostCrypto crypto, byte[] stored) {
        this.crypto = crypto;
        ByteReader in = new ByteReader(stored);
        privateKey = in.blob();
        point = in.blob();
    }

    /** Returns the stored form of a new pair. */
    static byte[] generate(HostCrypto crypto) {
        byte[] privateKey = crypto.newPrivateKey();
        return new ByteWriter()
                .blob(privateKey)
                .blob(crypto.publicPoint(privateKey))
                .toByteArray();
    }

    /** Returns the private key as PKCS#8. */
    byte[] privateDer() {
        return new ByteWriter().bytes(Hex.parse(PKCS8_HEADER)).bytes(privateKey).toByteArray();
    }

    /** Returns the public key as X.509. */
    byte[] publicDer() {
        return new ByteWriter().bytes(Hex.parse(X509_HEADER)).bytes(point).toByteArray();
    }

    byte[] compressedPoint() {
        byte[] compressed = Arrays.copyOf(point, PeerKey.LENGTH);
        compressed[0] = (byte) (2 + (point[point.length - 1] & 1));
        return compressed;
    }

    public String peerKey() {
        return PeerKey.of(compressedPoint()).toString();
    }

    public byte[] signInDer(byte[] message) {
        return crypto.sign(privateKey, message, true);
    }

    @Override
    public byte[] sign(byte[] message) {
        return crypto.sign(privateKey, message, false);
    }

    @Override
    public boolean isSigned(PeerKey signer, byte[] message, byte[] signature) {
        return signature.length == BYTES && crypto.verify(signer.bytes(), message, signature);
    }
}
