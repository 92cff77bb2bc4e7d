package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.transport.LoginStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The logins in a file that its owner alone may read. */
public record LoginFile(Path file) implements LoginStore {
    private static final Logger LOG = Logs.of(LoginFile.class);

    @Override
    public byte @Nullable [] read() {
        if (!Files.exists(file)) {
            return null;
        }
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            LOG.warn("Cannot read the saved login in {}; a new login is needed: {}", file, e.getMessage());
            return null;
        }
    }

    @Override
    public void write(byte[] content) {
        try {
            DurableFile.write(file, content, true);
        } catch (IOException e) {
            LOG.warn("Cannot save the login in {}; it lasts only until this process ends: {}", file, e.getMessage());
        }
    }
}
