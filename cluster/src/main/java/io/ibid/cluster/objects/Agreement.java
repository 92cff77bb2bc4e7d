package io.ibid.cluster.objects;

import org.jspecify.annotations.Nullable;

/** Named values that are set once, and are the same on all servers of a cluster. Thread-safe. */
public interface Agreement {
    /** The value as far as this server knows; null if it is not set. Does not block. */
    @Nullable
    String get(String name);

    /** Sets the value unless it is set, and returns the one that counts. */
    String propose(String name, String value);
}
