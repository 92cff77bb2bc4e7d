package io.ibid.runtime.login;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Stores the logins of a device for its next start, where no other user of the machine can read them. Its methods
 * block.
 */
public interface LoginStore {

    /** Returns the bytes that were written last; null if there are none, or if they cannot be read. */
    byte @Nullable [] read();

    /** Replaces the stored bytes. */
    void write(byte[] content) throws IOException;

    /** Rewrites a redundant file that is lost or damaged. The content is what {@link #read} has returned. */
    default void repair(byte[] content) throws IOException {}

    /** Removes all logins, which needs no free space. */
    void delete() throws IOException;
}
