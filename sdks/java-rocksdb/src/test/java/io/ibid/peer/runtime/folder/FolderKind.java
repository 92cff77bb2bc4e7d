package io.ibid.peer.runtime.folder;

import io.ibid.peer.encryption.JcaProvider;
import io.ibid.runtime.encryption.EncryptionKey;
import java.nio.file.Path;

/** The three ways in which a folder keeps its data. */
public enum FolderKind {
    ROCKSDB,
    SORTED_FILES,
    ENCRYPTED;

    /** Returns the options of the database {@code shop} on a device. */
    public DatabaseOptions options(Path folder) {
        return chosenIn(DatabaseOptions.peer(folder, "shop"));
    }

    public DatabaseOptions chosenIn(DatabaseOptions options) {
        return switch (this) {
            case ROCKSDB -> StoreKind.ROCKSDB.chosenIn(options);
            case SORTED_FILES -> StoreKind.SORTED_FILES.chosenIn(options);
            case ENCRYPTED ->
                options.encryptedWith(new EncryptionKey(JcaProvider.INSTANCE, new byte[EncryptionKey.BYTES]));
        };
    }
}
