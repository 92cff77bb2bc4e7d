package io.ibid;

import io.ibid.core.error.IbidException;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.runtime.encryption.EncryptionKey;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The key that encrypts a database at rest; see {@link DittoConfig.Builder#encryptionKey}. Immutable. */
public final class DittoEncryptionKey {
    private final EncryptionKey key;

    private DittoEncryptionKey(EncryptionKey key) {
        this.key = key;
    }

    /**
     * Makes a key from 32 random bytes, such as {@link java.security.SecureRandom} gives. A password is not suitable.
     * The array is not kept, so the caller may clear it.
     *
     * @throws DittoException {@code validation/invalid} for another length
     */
    public static DittoEncryptionKey raw(byte[] bytes) {
        try {
            return new DittoEncryptionKey(
                    new EncryptionKey(JcaProvider.INSTANCE, Objects.requireNonNull(bytes, "bytes")));
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    EncryptionKey key() {
        return key;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoEncryptionKey that && key.equals(that.key);
    }

    @Override
    public int hashCode() {
        return key.hashCode();
    }

    @Override
    public String toString() {
        return "DittoEncryptionKey[REDACTED]";
    }
}
