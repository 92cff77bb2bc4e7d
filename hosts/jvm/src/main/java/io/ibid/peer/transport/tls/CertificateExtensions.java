package io.ibid.peer.transport.tls;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds Ibid's extensions in a certificate. Their identifiers have an arc of 128 bits, which Conscrypt's own lookup
 * does not find.
 */
final class CertificateExtensions {
    /** The tag of the list of extensions among the fields of a certificate. */
    static final int TAG = 0xa3;

    private CertificateExtensions() {}

    /**
     * Returns the DER of the extension's value. Null if it is missing or the certificate is malformed; then it proves
     * no grant.
     */
    static byte @Nullable [] find(X509Certificate certificate, String oid) {
        try {
            return find(certificate.getTBSCertificate(), oid);
        } catch (CertificateEncodingException malformed) {
            return null;
        }
    }

    static byte @Nullable [] find(byte[] signedPart, String oid) {
        try {
            for (ByteBuffer fields = Der.enter(ByteBuffer.wrap(signedPart)); fields.hasRemaining(); ) {
                int tag = fields.get(fields.position()) & 0xff;
                ByteBuffer field = Der.enter(fields);
                if (tag == TAG) {
                    return find(Der.enter(field), Der.readContent(ByteBuffer.wrap(Der.oid(oid))));
                }
            }
            return null;
        } catch (BufferUnderflowException malformed) {
            return null;
        }
    }

    /** An extension is an identifier, perhaps the flag "critical", and the value. */
    private static byte @Nullable [] find(ByteBuffer extensions, byte[] identifier) {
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
