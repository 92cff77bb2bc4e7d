package io.ibid.core.sync.peer;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.wire.Message;

/**
 * The other end of a session, as its HELLO says. Immutable.
 *
 * @param tombstoneTtlHours how long it keeps what is left of deleted documents; 0: for ever
 * @param capabilities the bits of its HELLO
 */
public record RemotePeer(
        PeerKey peerKey, StoreId storeId, boolean isServer, long tombstoneTtlHours, long capabilities) {
    private static final long HOUR_MS = 3_600_000;

    /** Whether what it wants anew can come beside what is live. */
    public boolean takesLanes() {
        return has(Message.Hello.LANES);
    }

    /** Whether it can be asked to send digests instead of changes. */
    public boolean canBeLazy() {
        return has(Message.Hello.LAZY);
    }

    /** Whether it reports the changes that it refuses, and understands such reports. */
    public boolean reportsRefusals() {
        return has(Message.Hello.REFUSALS);
    }

    /** Whether it reads entries with any number of actors and dots. */
    public boolean takesLargeVectors() {
        return has(Message.Hello.LARGE_VECTORS);
    }

    /** Whether its stale copies of deleted documents shall be taken. */
    public boolean resurrects() {
        return has(Message.Hello.RESURRECTS);
    }

    private boolean has(long capability) {
        return (capabilities & capability) != 0;
    }

    /** The hour since 1970 of the oldest tombstones that it keeps; 0 when it keeps all. */
    public long keepsTombstonesFrom(long wallMs) {
        return tombstoneTtlHours == 0 ? 0 : Math.max(0, wallMs / HOUR_MS - tombstoneTtlHours);
    }
}
