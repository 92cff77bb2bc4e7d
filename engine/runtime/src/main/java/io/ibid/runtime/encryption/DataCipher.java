package io.ibid.runtime.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.storage.file.FileCipher;
import io.ibid.core.storage.file.StoreCipher;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Seals the data of one folder, backup or temporary file under a random data key. {@link #NONE} passes everything
 * through. Thread-safe.
 *
 * <p>The data key itself encrypts nothing. Each message and each file of a store has a key of its own, derived from a
 * random salt and from a context that identifies it. No counter is stored, so neither a crash nor a copy of the folder
 * can repeat a nonce.
 */
public final class DataCipher {
    public static final DataCipher NONE = new DataCipher(null, null);

    private static final int SALT_BYTES = StoreCipher.SALT_BYTES;

    /** The bytes that sealing adds to a message: the salt before it, and the tag after it. */
    public static final int OVERHEAD_BYTES = SALT_BYTES + CipherProvider.TAG_BYTES;

    private static final byte FOR_MESSAGE = 1;
    private static final byte FOR_STORE_FILE = 2;
    private static final byte FOR_NAME_SALT = 3;
    private static final String NAME_CONTEXT = "name";

    private final @Nullable CipherProvider provider;
    private final byte @Nullable [] key;

    DataCipher(@Nullable CipherProvider provider, byte @Nullable [] key) {
        this.provider = provider;
        this.key = key;
    }

    public static DataCipher random(CipherProvider provider) {
        return new DataCipher(provider, provider.randomBytes(EncryptionKey.BYTES));
    }

    /** Returns the provider. Only a cipher that encrypts has one. */
    public CipherProvider provider() {
        return Objects.requireNonNull(provider);
    }

    public boolean encrypts() {
        return key != null;
    }

    byte[] key() {
        return Objects.requireNonNull(key);
    }

    private FileCipher messageCipher(byte[] salt, String context) {
        return provider().forMessage(derive(FOR_MESSAGE, salt, context));
    }

    private byte[] derive(byte use, byte[] salt, String context) {
        return Hkdf.expand(provider(), key(), new byte[] {use}, salt, context.getBytes(UTF_8));
    }

    /** @param context must be given again to open the message */
    public byte[] seal(String context, byte[] plain) {
        return encrypts() ? seal(provider().randomBytes(SALT_BYTES), context, plain) : plain;
    }

    private byte[] seal(byte[] salt, String context, byte[] plain) {
        byte[] sealed = Arrays.copyOf(salt, plain.length + OVERHEAD_BYTES);
        messageCipher(salt, context).seal(0, plain, plain.length, sealed, SALT_BYTES);
        return sealed;
    }

    /** Returns null unless exactly these bytes were sealed with this key and context. */
    public byte @Nullable [] open(String context, byte[] sealed) {
        if (!encrypts()) {
            return sealed;
        }
        if (sealed.length < OVERHEAD_BYTES) {
            return null;
        }
        byte[] plain = new byte[sealed.length - OVERHEAD_BYTES];
        FileCipher cipher = messageCipher(Arrays.copyOf(sealed, SALT_BYTES), context);
        return cipher.open(0, sealed, SALT_BYTES, sealed.length - SALT_BYTES, plain) ? plain : null;
    }

    /** Returns a file name that hides the name, and is the same at each call: its salt is an HMAC of the name. */
    public String sealName(String name) {
        byte[] salt = Arrays.copyOf(derive(FOR_NAME_SALT, new byte[0], name), SALT_BYTES);
        return toText(seal(salt, NAME_CONTEXT, name.getBytes(UTF_8)));
    }

    /** Returns null for a file name that {@link #sealName} did not return. */
    public @Nullable String openName(String sealed) {
        return openText(NAME_CONTEXT, sealed);
    }

    public static String toText(byte[] sealed) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(sealed);
    }

    public @Nullable String openText(String context, String text) {
        byte[] sealed;
        try {
            sealed = Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
        // The decoder ignores the spare bits of the last character.
        byte[] plain = toText(sealed).equals(text) ? open(context, sealed) : null;
        return plain == null ? null : new String(plain, UTF_8);
    }

    public StoreCipher forStore() {
        if (!encrypts()) {
            return StoreCipher.NONE;
        }
        return new StoreCipher() {
            @Override
            public byte[] newSalt() {
                return provider().randomBytes(SALT_BYTES);
            }

            @Override
            public FileCipher forFile(String name, byte[] salt) {
                return provider().forBlocks(derive(FOR_STORE_FILE, salt, name));
            }
        };
    }
}
