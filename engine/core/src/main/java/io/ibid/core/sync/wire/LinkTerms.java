package io.ibid.core.sync.wire;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;

/**
 * What a peer adds to its HELLO so that both ends apply the same limits to a link. {@link #NONE} is not sent, and peers
 * that do not know the message skip it.
 *
 * @param origin why the sender has dialed; {@link Origin#CONFIGURED} if it has not
 */
public record LinkTerms(Origin origin, long syncGroup) {
    public static final LinkTerms NONE = new LinkTerms(Origin.CONFIGURED, 0);

    /** The number on the wire is the ordinal. Of two links between one pair, the one with the earlier origin stays. */
    public enum Origin {
        CONFIGURED,
        /** The address is that of a discovered peer that is marked as forced. */
        FORCED,
        /** The connection rule chose the discovered peer. */
        CHOSEN
    }

    byte[] encode() {
        return new ByteWriter().u8(origin.ordinal()).varint(syncGroup).toByteArray();
    }

    /** Ignores what follows the known fields. */
    static LinkTerms decode(byte[] body) {
        ByteReader in = new ByteReader(body);
        Origin[] origins = Origin.values();
        return new LinkTerms(origins[in.varint(origins.length - 1)], in.varint());
    }
}
