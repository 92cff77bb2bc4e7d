package io.ibid.peer.transport.tls;

import io.ibid.core.env.PeerKey;
import io.ibid.core.value.MalformedException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The key and the extensions of a certificate that this peer's own server has sent. Nothing is verified. */
final class CertificateFields {
    /** Version, serial number, algorithm, issuer, validity and subject; see RFC 5280, section 4.1. */
    private static final int FIELDS_BEFORE_KEY = 6;

    /** The count of unused bits, the form of the point, and its two coordinates. */
    private static final int KEY_BYTES = 66;

    private final byte[] signedPart;
    private final PeerKey publicKey;

    /** @throws MalformedException unless the string has a certificate with a P-256 key */
    CertificateFields(String pem) {
        try {
            List<byte[]> blocks = PemBlocks.read(PemBlocks.CERTIFICATE, pem);
            if (blocks.isEmpty()) {
                throw new MalformedException("it holds no PEM certificate");
            }
            signedPart = Der.readContent(ByteBuffer.wrap(blocks.getFirst()));
            publicKey = keyIn(Der.enter(ByteBuffer.wrap(signedPart)));
        } catch (IllegalArgumentException | BufferUnderflowException damaged) {
            throw new MalformedException("it holds a damaged certificate");
        }
    }

    private static PeerKey keyIn(ByteBuffer fields) {
        for (int i = 0; i < FIELDS_BEFORE_KEY; i++) {
            Der.readContent(fields);
        }
        ByteBuffer keyInfo = Der.enter(fields);
        Der.readContent(keyInfo); // the algorithm
        byte[] key = Der.readContent(keyInfo);
        if (key.length != KEY_BYTES) {
            throw new MalformedException("a certificate has no P-256 key");
        }
        byte[] compressed = Arrays.copyOfRange(key, 1, 1 + PublicPoint.BYTES);
        compressed[0] = (byte) (2 + (key[KEY_BYTES - 1] & 1));
        return PeerKey.of(compressed);
    }

    PeerKey publicKey() {
        return publicKey;
    }

    byte @Nullable [] extension(String oid) {
        return CertificateExtensions.find(signedPart, oid);
    }
}
