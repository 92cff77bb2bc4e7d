package io.ibid.core.mesh;

import io.ibid.core.env.PeerKey;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** The messages that two neighbours exchange about the peers of the mesh. */
sealed interface PresenceMessage {

    /**
     * Lists the records that the sender has. The receiver responds with those that are missing or newer.
     *
     * @param versions the records' versions, by the {@link #nameOf short name} of their owners
     */
    record Known(SortedMap<Long, PeerRecord.Version> versions) implements PresenceMessage {
        public Known {
            versions = Collections.unmodifiableSortedMap(new TreeMap<>(versions));
        }
    }

    /** A record that the receiver probably lacks. */
    record News(SignedRecord record) implements PresenceMessage {}

    /**
     * Returns the last eight bytes of the key. They are practically random, and it is infeasible to generate a key that
     * matches another peer's.
     */
    static long nameOf(PeerKey key) {
        return ByteBuffer.wrap(key.bytes()).getLong(PeerKey.LENGTH - Long.BYTES);
    }
}
