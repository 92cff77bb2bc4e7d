package io.ibid.core.storage.journal;

import io.ibid.core.platform.Crc32c;
import io.ibid.core.storage.file.FlippedBit;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The blocks that an earlier process has left in one file of a journal. */
final class SegmentScan {
    private static final int PIECE_BYTES = 64 << 10;

    /** At most this many bad blocks of a file are searched for a flipped bit. More suggest damage of another kind. */
    private static final int SEARCHED_BLOCKS = 16;

    final String name;
    final List<Run> runs = new ArrayList<>();
    long length;

    /** By their index in the file, the blocks that are neither whole nor blank, even with one bit flipped. */
    private final BitSet bad = new BitSet();

    private final Crc32c crc = new Crc32c();
    private int searchedBlocks;

    SegmentScan(Folder folder, String name) throws IOException {
        this.name = name;
        try (OpenFile file = folder.open(name)) {
            byte[] piece = new byte[PIECE_BYTES];
            for (int read = piece.length; read == piece.length; length += read) {
                read = file.read(length, piece, piece.length);
                for (int at = 0; at + Block.BYTES <= read; at += Block.BYTES) {
                    scan(piece, at);
                }
            }
        }
    }

    private void scan(byte[] piece, int at) {
        if (Block.isWhole(piece, at, crc)) {
            add(Run.ofBlock(name, length + at, piece, at, FlippedBit.NONE));
        } else if (!Block.isBlank(piece, at)) {
            int bit = ++searchedBlocks > SEARCHED_BLOCKS
                    ? FlippedBit.NONE
                    : FlippedBit.find(piece, at, Block.BYTES, () -> Block.isWhole(piece, at, crc));
            if (bit == FlippedBit.NONE) {
                bad.set(index(length + at));
            } else {
                FlippedBit.flip(piece, at, bit);
                add(Run.ofBlock(name, length + at, piece, at, bit));
            }
        }
    }

    private void add(Run block) {
        if (!runs.isEmpty() && runs.getLast().isContinuedBy(block)) {
            runs.add(runs.removeLast().with(block));
        } else {
            runs.add(block);
        }
    }

    private static int index(long offset) {
        return Math.toIntExact(offset / Block.BYTES);
    }

    /** Returns the number of consecutive bad blocks at this offset. */
    int badBlocksAt(long offset) {
        return bad.nextClearBit(index(offset)) - index(offset);
    }

    /** Returns the block before which all blocks were durable when the file was last written. */
    long certain() {
        return runs.stream().mapToLong(Run::certain).reduce(0, Math::max);
    }
}
