package io.ibid.peer.encryption;

import io.ibid.core.storage.file.FileCipher;

/** The primitives of encryption at rest, which a browser takes from other libraries than the JVM. */
public interface CipherProvider {
    int TAG_BYTES = 16;

    byte[] randomBytes(int count);

    /** HMAC-SHA256. */
    byte[] hmac(byte[] key, byte[] message);

    /** AES-256-GCM, whose nonce is the position as a big-endian number of 12 bytes. */
    FileCipher forBlocks(byte[] key);

    /** As {@link #forBlocks}, for a key that seals a single message. */
    default FileCipher forMessage(byte[] key) {
        return forBlocks(key);
    }
}
