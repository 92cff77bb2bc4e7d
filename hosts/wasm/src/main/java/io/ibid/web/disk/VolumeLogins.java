package io.ibid.web.disk;

import io.ibid.core.env.Logs;
import io.ibid.runtime.login.LoginStore;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Keeps the logins, or the time of the last logout, in the volume. */
record VolumeLogins(SmallFile file) implements LoginStore {
    private static final Logger LOG = Logs.of(VolumeLogins.class);

    @Override
    public byte @Nullable [] read() {
        try {
            byte[] content = file.read();
            if (content == null && file.exists()) {
                throw new IOException("it is damaged");
            }
            return content;
        } catch (IOException e) {
            LOG.warn("Cannot read the part {} of {}: {}", file.name(), this, e.getMessage());
            return null;
        }
    }

    @Override
    public void write(byte[] content) throws IOException {
        file.replace(content);
        file.volume().commit();
    }

    @Override
    public void delete() throws IOException {
        file.volume().delete(file.name());
        file.volume().commit();
    }

    @Override
    public String toString() {
        return file.volume().path;
    }
}
