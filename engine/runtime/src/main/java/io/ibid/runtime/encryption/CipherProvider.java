package io.ibid.runtime.encryption;

import io.ibid.core.storage.file.FileCipher;

/** The primitives of encryption at rest. A browser gets them from other libraries than the JVM. */
public interface CipherProvider {
    int TAG_BYTES = 16;

    byte[] randomBytes(int count);

    /** Returns the HMAC-SHA256 of the message. */
    byte[] hmac(byte[] key, byte[] message);

    /** Returns an AES-256-GCM cipher, whose nonce is the position as a big-endian number of 12 bytes. */
    FileCipher forBlocks(byte[] key);

    /** Works like {@link #forBlocks}, for a key that seals a single message. */
    default FileCipher forMessage(byte[] key) {
        return forBlocks(key);
    }
}
