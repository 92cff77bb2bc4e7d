package io.ibid.web.disk;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;

/**
 * The P-256 key pair that names this device. The public point is stored too, because deriving it would delay each
 * opening.
 */
public final class DeviceKey implements Signatures {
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
