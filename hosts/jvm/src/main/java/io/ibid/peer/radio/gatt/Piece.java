package io.ibid.peer.radio.gatt;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One GATT write or notification: two bytes of channel, one of sequence, two bits of kind, six of credit, and the
 * payload.
 *
 * @param channel the dialler's random choice, because BlueZ sends each notification to all subscribers
 * @param sequence counts all pieces of one direction
 * @param credit how many further DATA pieces the receiver may send
 */
record Piece(short channel, byte sequence, Kind kind, int credit, byte[] payload) {
    static final int HEADER_BYTES = 4;
    static final int CREDIT_MAX = 63;

    /** The ordinals are on the wire. */
    enum Kind {
        /** The dialler's first piece. Its payload is the size of the largest piece, in two bytes. */
        OPEN,
        DATA,
        CREDIT,
        CLOSE
    }

    /** Returns null if the bytes are too few. */
    static @Nullable Piece parse(byte[] bytes) {
        if (bytes.length < HEADER_BYTES) {
            return null;
        }
        return new Piece(
                ByteBuffer.wrap(bytes).getShort(),
                bytes[2],
                Kind.values()[(bytes[3] & 0xff) >> 6],
                bytes[3] & CREDIT_MAX,
                Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
    }

    byte[] toBytes() {
        return ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .putShort(channel)
                .put(sequence)
                .put((byte) (kind.ordinal() << 6 | credit))
                .put(payload)
                .array();
    }
}
