package io.ibid.core.storage.file;

/**
 * Protects every block, manifest and journal entry of a store: with authenticated encryption, or with a checksum alone.
 * Thread-safe.
 */
public interface StoreCipher {
    int SALT_BYTES = 16;

    /** Detects damage, and hides nothing. */
    StoreCipher NONE = new Checksums();

    /**
     * Returns {@link #SALT_BYTES} bytes, which are stored in the clear. A cipher that encrypts draws them at random.
     */
    byte[] newSalt();

    /** Returns the cipher of one file. Its sealed blocks open only under the same name and salt. */
    FileCipher forFile(String name, byte[] salt);
}
