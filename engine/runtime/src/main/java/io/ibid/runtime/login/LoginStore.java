package io.ibid.runtime.login;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Keeps the logins of a device for its next start, where nobody else reads them. Blocks. */
public interface LoginStore {

    /** What was written last; null when nothing was, or when it cannot be read. */
    byte @Nullable [] read();

    /** Replaces what is there. */
    void write(byte[] content) throws IOException;

    /** Removes all logins, which needs no free space. */
    void delete() throws IOException;
}
