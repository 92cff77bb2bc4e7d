package io.ibid.runtime.login;

import io.ibid.core.env.PeerKey;
import io.ibid.core.value.MalformedException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The key and the extensions of a certificate that this peer's own server has sent. Nothing is verified. */
public final class CertificateFields {
    /** The tag of the list of extensions among the fields of a certificate. */
    public static final int EXTENSIONS_TAG = 0xa3;

    /** Version, serial number, algorithm, issuer, validity and subject; see RFC 5280, section 4.1. */
    private static final int FIELDS_BEFORE_KEY = 6;

    /** The count of unused bits, the form of the point, and its two coordinates. */
    private static final int KEY_BYTES = 66;

    private final byte[] signedPart;
    private final PeerKey publicKey;

    /** @throws MalformedException unless the PEM has a certificate with a P-256 key */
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
        byte[] compressed = Arrays.copyOfRange(key, 1, 1 + PeerKey.LENGTH);
        compressed[0] = (byte) (2 + (key[KEY_BYTES - 1] & 1));
        return PeerKey.of(compressed);
    }

    PeerKey publicKey() {
        return publicKey;
    }

    byte @Nullable [] extension(String oid) {
        return findExtension(signedPart, oid);
    }

    /**
     * Returns the DER of an extension's value; null if it is missing or the certificate is malformed. The identifiers
     * of Ibid's extensions have an arc of 128 bits, which Conscrypt's own lookup does not find.
     */
    public static byte @Nullable [] findExtension(byte[] signedPart, String oid) {
        try {
            for (ByteBuffer fields = Der.enter(ByteBuffer.wrap(signedPart)); fields.hasRemaining(); ) {
                int tag = fields.get(fields.position()) & 0xff;
                ByteBuffer field = Der.enter(fields);
                if (tag == EXTENSIONS_TAG) {
                    return findInList(Der.enter(field), Der.readContent(ByteBuffer.wrap(Der.oid(oid))));
                }
            }
            return null;
        } catch (BufferUnderflowException malformed) {
            return null;
        }
    }

    /** An extension is an identifier, perhaps the flag "critical", and the value. */
    private static byte @Nullable [] findInList(ByteBuffer extensions, byte[] identifier) {
        while (extensions.hasRemaining()) {
            ByteBuffer extension = Der.enter(extensions);
            if (Arrays.equals(Der.readContent(extension), identifier)) {
                byte[] second = Der.readContent(extension);
                return extension.hasRemaining() ? Der.readContent(extension) : second;
            }
        }
        return null;
    }
}
