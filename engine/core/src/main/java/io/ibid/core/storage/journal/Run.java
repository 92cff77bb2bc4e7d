package io.ibid.core.storage.journal;

import io.ibid.core.storage.file.FlippedBit;

/**
 * Whole blocks in sequence, {@code first <= number < behind}, from the byte {@code at} of a file on.
 *
 * @param certain all blocks before this one were on the disk when the last block of the run was written
 * @param groupStart the first block of the run that is known to begin with an entry, or {@link Long#MAX_VALUE}
 * @param flippedBit in a run of one block, the bit that must be flipped back; else {@link FlippedBit#NONE}
 */
record Run(String file, long at, long first, long limit, long certain, long groupStart, int flippedBit) {

    /**
     * Returns the run of the whole block at {@code offset} of the array. An fsync ends a group, so the first uncertain
     * block begins one.
     */
    static Run ofBlock(String file, long at, byte[] blocks, int offset, int flippedBit) {
        long number = Block.number(blocks, offset);
        long certain = Block.firstUncertain(blocks, offset);
        return new Run(file, at, number, number + 1, certain, certain == number ? number : Long.MAX_VALUE, flippedBit);
    }

    long end() {
        return at + (limit - first) * Block.BYTES;
    }

    boolean isContinuedBy(Run next) {
        return next.first == limit
                && next.at == end()
                && flippedBit == FlippedBit.NONE
                && next.flippedBit == FlippedBit.NONE;
    }

    Run with(Run next) {
        long start = next.certain >= first ? Math.min(groupStart, next.certain) : groupStart;
        return new Run(file, at, first, next.limit, Math.max(certain, next.certain), start, flippedBit);
    }
}
