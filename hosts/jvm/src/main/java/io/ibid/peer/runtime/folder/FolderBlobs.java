package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Blobs;
import io.ibid.peer.encryption.DataCipher;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The attachment files in a database's folder. */
public interface FolderBlobs extends Blobs {
    String FOLDER = "ditto_attachments";

    static FolderBlobs of(DatabaseOptions database) {
        return inDatabase(Objects.requireNonNull(database.directory()), DatabaseDirectory.cipherOf(database));
    }

    /** @param folder locked by this process */
    static FolderBlobs inDatabase(Path folder, DataCipher cipher) {
        return in(folder.resolve(FOLDER), cipher);
    }

    static FolderBlobs in(Path directory, DataCipher cipher) {
        FileBlobs files = new FileBlobs(directory);
        return cipher.encrypts() ? new SealedBlobs(files, cipher) : files;
    }

    /** Returns the names of the finished and the partial files. */
    List<String> names();
}
