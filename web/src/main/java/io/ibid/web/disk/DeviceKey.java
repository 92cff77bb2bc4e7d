package io.ibid.web.disk;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;
import java.util.Base64;

/** The P-256 key pair that names this device. The public point is stored too, because deriving it would delay each opening. */
public final class DeviceKey implements Signatures {
    /** What precedes an uncompressed point of P-256 in X.509's SubjectPublicKeyInfo. */
    private static final String KEY_INFO_PREFIX = "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgA=";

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

    /** The public key in X.509's form. */
    public byte[] publicKeyInfo() {
        return new ByteWriter()
                .bytes(Base64.getDecoder().decode(KEY_INFO_PREFIX))
                .bytes(point)
                .toByteArray();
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
