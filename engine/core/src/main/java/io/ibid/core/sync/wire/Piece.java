package io.ibid.core.sync.wire;

import io.ibid.core.value.ByteReader;
import java.util.ArrayList;
import java.util.List;

/**
 * A piece of an encoded entry. Entries are cut by content-defined chunking with a gear hash, so a sender finds the
 * pieces of an interrupted entry again although the new session has other dictionaries, or a field of the document has
 * changed.
 *
 * @param offset counts from the first byte of the entry's length
 */
public record Piece(int offset, int length, ContentHash hash) {
    /** The least length of a piece is between 2^-8 and 2^-7 of its entry's length. */
    private static final int PIECES_LOG = 8;

    private static final int LENGTH_LOG_MIN = 7;
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    /** Cuts the first bytes of an entry, including its length. The bytes after the last boundary form no piece. */
    public static List<Piece> cut(byte[] bytes, int start, int end) {
        if (end - start <= 1 << LENGTH_LOG_MIN) {
            return List.of();
        }
        long entryBytes = new ByteReader(bytes, start, end).varint();
        int lengthLog = Math.max(LENGTH_LOG_MIN, Long.SIZE - Long.numberOfLeadingZeros(entryBytes) - PIECES_LOG);
        List<Piece> pieces = new ArrayList<>();
        long gear = 0;
        for (int at = start, from = start; at < end; ) {
            gear = (gear << 1) + scramble(bytes[at++]);
            int length = at - from;
            if (length >= 8 << lengthLog || (length >= 1 << lengthLog && gear >>> (Long.SIZE - lengthLog) == 0)) {
                pieces.add(new Piece(from - start, length, ContentHash.of(bytes, from, length)));
                from = at;
            }
        }
        return pieces;
    }

    private static long scramble(byte value) {
        long product = ((value & 0xff) + 1) * GOLDEN_RATIO;
        return (product ^ (product >>> Integer.SIZE)) * GOLDEN_RATIO;
    }
}
