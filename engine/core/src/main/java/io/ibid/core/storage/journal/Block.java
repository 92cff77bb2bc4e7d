package io.ibid.core.storage.journal;

import io.ibid.core.platform.ArrayViews;
import io.ibid.core.platform.Crc32c;

/**
 * The unit of a journal's files. It is one sector, which most disks write whole or not at all.
 *
 * <p>So a block whose write a power cut has prevented keeps its earlier bytes: zeros, or an older block that still
 * matches its checksum. A block that is neither is torn or damaged.
 *
 * <p>Layout: the checksum of the rest of the block (4 bytes); the distance back to the first block that was not known
 * to be durable when this one was written (4); the block's number (8); the payload.
 *
 * <p>Block numbers are never reused. A position in the journal is a block's number times {@link #CONTENT_BYTES}, plus
 * an offset in its payload.
 */
final class Block {

    static final int BYTES = 512;
    static final int HEADER_BYTES = 16;
    static final int CONTENT_BYTES = BYTES - HEADER_BYTES;

    private static final int BLANK_BITS_MAX = 4;

    private Block() {}

    /** Writes the header of the block at {@code at}, whose payload is complete. */
    static void seal(byte[] blocks, int at, long number, long firstUncertain, Crc32c crc) {
        ArrayViews.putInt(blocks, at + 4, Math.toIntExact(number - firstUncertain));
        ArrayViews.putLong(blocks, at + 8, number);
        ArrayViews.putInt(blocks, at, checksum(blocks, at, crc));
    }

    static boolean isWhole(byte[] blocks, int at, Crc32c crc) {
        return ArrayViews.getInt(blocks, at) == checksum(blocks, at, crc);
    }

    private static int checksum(byte[] blocks, int at, Crc32c crc) {
        crc.reset();
        crc.update(blocks, at + 4, BYTES - 4);
        return (int) crc.getValue();
    }

    /**
     * Whether the block was never written. A few flipped bits are tolerated, since a checksum alone has about 16 bits
     * set.
     */
    static boolean isBlank(byte[] blocks, int at) {
        int bits = 0;
        for (int i = at; i < at + BYTES && bits <= BLANK_BITS_MAX; i++) {
            bits += Integer.bitCount(blocks[i] & 0xff);
        }
        return bits <= BLANK_BITS_MAX;
    }

    static long number(byte[] blocks, int at) {
        return ArrayViews.getLong(blocks, at + 8);
    }

    /** Returns the first block that was not known to be durable when this one was written. All earlier blocks were. */
    static long firstUncertain(byte[] blocks, int at) {
        return number(blocks, at) - ArrayViews.getInt(blocks, at + 4);
    }

    /** Returns the first block boundary at or after this position. */
    static long boundary(long position) {
        return Math.ceilDiv(position, CONTENT_BYTES) * CONTENT_BYTES;
    }
}
