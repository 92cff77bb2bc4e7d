package io.ibid.core.store;

import io.ibid.core.store.read.Published;
import java.util.List;

/** Knows one kind of undelivered work, such as documents or the contents of attachments. Any thread. */
public interface UndeliveredSource {
    /** The work in this snapshot. The source bounds the list. */
    List<Undelivered> list(Published now);

    /**
     * The greatest commit that may be reported as synced to a remote peer of this role; {@link Long#MAX_VALUE} if
     * nothing is held back.
     */
    long syncedUpTo(Published now, boolean isServer);

    /**
     * Whether a wait for this commit at a server must continue although {@link #syncedUpTo} has passed it: it is a
     * commit of another user.
     */
    default boolean holdsBack(Published now, long commit) {
        return false;
    }
}
