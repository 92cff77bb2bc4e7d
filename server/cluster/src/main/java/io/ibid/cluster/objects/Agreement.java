package io.ibid.cluster.objects;

import org.jspecify.annotations.Nullable;

/** Named values that are set once, and are the same on all servers of a cluster. Thread-safe. */
public interface Agreement {
    /** Returns the value as far as this server knows, or null if it is not set. Does not block. */
    @Nullable
    String get(String name);

    /** Sets the value unless it is already set, and returns the value that the cluster has agreed on. */
    String propose(String name, String value);
}
