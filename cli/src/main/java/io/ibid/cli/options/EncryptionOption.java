package io.ibid.cli.options;

import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.encryption.EncryptionKey;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The key of an encrypted data folder or backup. */
public final class EncryptionOption {
    @Option(
            names = "--encryption-key",
            paramLabel = "FILE",
            description = "The key that encrypts the data folder and its backups, as keygen --encryption creates it:"
                    + " 32 bytes, raw, in hexadecimal or in base64. Keep it apart from the data.")
    private @Nullable Path file;

    private @Nullable EncryptionKey key;

    public boolean isGiven() {
        return file != null;
    }

    /** Returns the key, or null without the option. The file is read at the first call. */
    public @Nullable EncryptionKey key() {
        if (key == null && file != null) {
            key = EncryptionKeyFile.read("--encryption-key", file);
        }
        return key;
    }

    /** Returns the options with which a command opens a folder. */
    public DatabaseOptions forFolder(Path folder, String databaseId) {
        return DatabaseOptions.peer(folder, databaseId).encryptedWith(key());
    }
}
