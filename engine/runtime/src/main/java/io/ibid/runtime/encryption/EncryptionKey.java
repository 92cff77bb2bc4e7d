package io.ibid.runtime.encryption;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** The user's key. In a folder it only wraps the data key. Immutable. */
public final class EncryptionKey {
    public static final int BYTES = 32;

    private static final byte[] MAGIC = "ibid encryption\n".getBytes(US_ASCII);
    private static final int SCHEME = 1;
    private static final int HEADER_BYTES = MAGIC.length + 1;
    private static final String CONTEXT = "data key";

    private final DataCipher wrapping;

    /** @throws IbidException {@code validation/invalid} unless there are 32 bytes */
    public EncryptionKey(CipherProvider provider, byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "an encryption key needs exactly " + BYTES + " bytes, not " + bytes.length);
        }
        this.wrapping = new DataCipher(provider, Hkdf.extract(provider, MAGIC, bytes));
    }

    /** Returns the magic, the scheme, the sealed data key and a CRC-32, which distinguishes damage from a wrong key. */
    public byte[] wrap(DataCipher data) {
        byte[] sealed = wrapping.seal(CONTEXT, data.key());
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + sealed.length + Integer.BYTES);
        out.put(MAGIC).put((byte) SCHEME).put(sealed);
        return out.putInt(checksum(out.array())).array();
    }

    /**
     * @param subject begins the message of an error, such as "the database in /data"
     * @throws IbidException {@code encryption/metadata-corrupt}, {@code encryption/unsupported-scheme} or
     *     {@code encryption/key-invalid}
     */
    public DataCipher unwrap(byte[] wrapped, String subject) {
        int end = wrapped.length - Integer.BYTES;
        if (end < HEADER_BYTES
                || !Arrays.equals(Arrays.copyOf(wrapped, MAGIC.length), MAGIC)
                || ByteBuffer.wrap(wrapped).getInt(end) != checksum(wrapped)) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_METADATA_CORRUPT,
                    subject + " cannot be decrypted, because its ibid_encryption is damaged or missing;"
                            + " put an intact copy of that file back, restore a backup, or delete the database");
        }
        int scheme = wrapped[MAGIC.length] & 0xff;
        if (scheme != SCHEME) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_UNSUPPORTED_SCHEME,
                    subject + " is encrypted with scheme " + scheme + ", and this version of Ibid reads scheme "
                            + SCHEME + "; use the version that wrote it, or a newer one");
        }
        byte[] dataKey = wrapping.open(CONTEXT, Arrays.copyOfRange(wrapped, HEADER_BYTES, end));
        if (dataKey == null) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_INVALID, subject + " is encrypted with another key than the given one");
        }
        return new DataCipher(wrapping.provider(), dataKey);
    }

    /** Derives a secret of 32 bytes for a purpose. It is independent of the keys that wrap data keys. */
    public byte[] derive(String purpose) {
        return Hkdf.expand(wrapping.provider(), wrapping.key(), new byte[] {0}, purpose.getBytes(US_ASCII));
    }

    private static int checksum(byte[] wrapped) {
        CRC32 crc = new CRC32();
        crc.update(wrapped, 0, wrapped.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EncryptionKey that && MessageDigest.isEqual(wrapping.key(), that.wrapping.key());
    }

    /** Returns a constant, so that the hash code reveals nothing about the key. */
    @Override
    public int hashCode() {
        return BYTES;
    }
}
