package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.disk.FolderFence;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.login.LoginStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Stores the logins in a file that only its owner may read. */
public record LoginFile(Path file, DataCipher cipher) implements LoginStore {
    private static final Logger LOG = Logs.of(LoginFile.class);

    @Override
    public byte @Nullable [] read() {
        if (!Files.exists(file)) {
            return null;
        }
        try {
            return SealedFile.readWhole(cipher, file);
        } catch (IOException e) {
            LOG.warn("Cannot read the saved login in {}: {}", file, e.getMessage());
            return null;
        }
    }

    @Override
    public void write(byte[] content) throws IOException {
        SealedFile.writeWhole(cipher, file, content);
    }

    @Override
    public void delete() throws IOException {
        FolderFence.check(file);
        FileOperations.delete(file);
        DurableDirectory.sync(Objects.requireNonNull(file.getParent()));
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
