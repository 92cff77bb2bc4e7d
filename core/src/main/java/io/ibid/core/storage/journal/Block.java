package io.ibid.core.storage.journal;

import io.ibid.core.platform.ArrayViews;
import io.ibid.core.platform.Crc32c;

/**
 * The unit of a journal's files: a sector, which most disks write whole or not at all.
 *
 * <p>So a block that a power cut has kept from the disk is what was there before: zeros, or a block of earlier use that
 * still fits its checksum. One that is neither is torn or damaged. Layout: checksum of everything behind it (4 bytes),
 * how many blocks before this one the first lies that was not certain to be on disk when this one was written (4),
 * number (8), content.
 *
 * <p>Numbers are never given twice. A position in the journal is a block's number times {@link #CONTENT_BYTES} and a
 * place in its content.
 */
final class Block {

    static final int BYTES = 512;
    static final int HEADER_BYTES = 16;
    static final int CONTENT_BYTES = BYTES - HEADER_BYTES;

    private static final int BLANK_BITS_MAX = 4;

    private Block() {}

    /** Writes the header of the block at {@code at}, whose content is complete. */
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

    /** Whether the block was never written. A few flipped bits do not change that: a checksum alone has about 16. */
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

    /** The first block that was not certain to be on disk when this one was written: all before it were. */
    static long firstUncertain(byte[] blocks, int at) {
        return number(blocks, at) - ArrayViews.getInt(blocks, at + 4);
    }

    /** The first position at or behind this one where a block begins. */
    static long boundary(long position) {
        return Math.ceilDiv(position, CONTENT_BYTES) * CONTENT_BYTES;
    }
}
