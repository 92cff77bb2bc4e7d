package io.ibid.core.mesh;

import io.ibid.core.env.PeerKey;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** What two neighbours say to each other about who is there. */
sealed interface PresenceMessage {

    /**
     * What the sender knows; the other side answers with what is missing or newer.
     *
     * @param versions of the records, by the {@link #nameOf short name} of their owners
     */
    record Known(SortedMap<Long, PeerRecord.Version> versions) implements PresenceMessage {
        public Known {
            versions = Collections.unmodifiableSortedMap(new TreeMap<>(versions));
        }
    }

    /** Something new. */
    record News(SignedRecord record) implements PresenceMessage {}

    /** The last eight bytes of the key: as good as random, and nobody can make a key that has another one's. */
    static long nameOf(PeerKey key) {
        return ByteBuffer.wrap(key.bytes()).getLong(PeerKey.LENGTH - Long.BYTES);
    }
}
