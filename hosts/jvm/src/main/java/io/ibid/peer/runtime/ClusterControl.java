package io.ibid.peer.runtime;

import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.folder.Leadership;
import org.jspecify.annotations.Nullable;

/**
 * The part of an {@link OpenDatabase} that only a cluster uses. It checks that this server still leads the database. Thread-safe.
 */
public final class ClusterControl {

    /** Null unless the database is replicated. */
    private final @Nullable Leadership leadership;

    ClusterControl(@Nullable Leadership leadership) {

        this.leadership = leadership;
    }

    /**
     * Calls {@link Leadership#barrier} on the leader of a replicated database, and otherwise returns at once.
     *
     * @throws IbidException {@code cluster/unavailable}
     */
    public void barrier() {
        if (leadership != null) {
            leadership.barrier();
        }
    }

    /**
     * Calls {@link Leadership#checkAvailable} on the leader of a replicated database, and otherwise does nothing.
     *
     * @throws IbidException {@code cluster/unavailable}
     */
    public void checkAvailable() {
        if (leadership != null) {
            leadership.checkAvailable();
        }
    }
}
