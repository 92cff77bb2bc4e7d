package io.ibid.core.store;

import io.ibid.core.store.read.Published;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists one kind of undelivered work, such as documents or blobs. Any thread may call it. */
public interface UndeliveredSource {
    /** Returns all undelivered work in a snapshot. */
    List<Undelivered> list(Published now);

    /** Returns a cheap value that equals an earlier one only if the {@link #list} does. */
    Object stamp(Published now);

    /**
     * Returns the greatest commit that may be reported as synced to a remote peer of this role, or
     * {@link Long#MAX_VALUE} if nothing is held back.
     */
    long syncedUpTo(Published now, boolean isServer);

    /**
     * Whether a wait for this commit to reach a server must continue although {@link #syncedUpTo} has passed it,
     * because another user made the commit.
     */
    default boolean holdsBack(Published now, long commit) {
        return false;
    }

    /** Returns false only if no commit has an {@link #obstacle}. */
    default boolean mayHaveObstacle() {
        return false;
    }

    /**
     * Returns work that keeps this commit from reaching a server until a person acts, or null. The documents that a
     * server has refused are in its set-aside list instead.
     */
    default @Nullable Undelivered obstacle(Published now, long commit) {
        return null;
    }
}
