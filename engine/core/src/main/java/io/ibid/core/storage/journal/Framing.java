package io.ibid.core.storage.journal;

import io.ibid.core.platform.Crc32c;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/** Lays entries out in blocks, and writes these in large pieces. Confined to the thread that writes the journal. */
final class Framing {

    private static final int PIECE_BYTES = 64 << 10;

    private final byte[] piece = new byte[PIECE_BYTES + Segment.PAGE_BYTES];
    private final Crc32c crc = new Crc32c();
    /** The offset in the buffer of the block that is being filled. */
    private int block;
    /** The bytes of payload in that block so far. */
    private int content;

    private long number;
    private long firstUncertain;

    /** Writes entries, each as its length and its bytes, from the block {@code number} on. */
    void write(List<byte[]> entries, long number, long firstUncertain, Segment segment) throws IOException {
        this.number = number;
        this.firstUncertain = firstUncertain;
        block = 0; // a failed write may have left part of a piece
        content = 0;
        for (byte[] entry : entries) {
            writeLength(entry.length, segment);
            for (int written = 0; written < entry.length; ) {
                int length = Math.min(Block.CONTENT_BYTES - content, entry.length - written);
                System.arraycopy(entry, written, piece, block + Block.HEADER_BYTES + content, length);
                written += length;
                advance(length, segment);
            }
        }
        if (content > 0) {
            int from = block + Block.HEADER_BYTES + content;
            Arrays.fill(piece, from, block + Block.BYTES, (byte) 0);
            advance(Block.CONTENT_BYTES - content, segment);
        }
        flush(segment);
    }

    private void writeLength(int length, Segment segment) throws IOException {
        int rest = length;
        while (rest >= 0x80) {
            writeByte(rest | 0x80, segment);
            rest >>>= 7;
        }
        writeByte(rest, segment);
    }

    private void writeByte(int value, Segment segment) throws IOException {
        piece[block + Block.HEADER_BYTES + content] = (byte) value;
        advance(1, segment);
    }

    private void advance(int length, Segment segment) throws IOException {
        content += length;
        if (content == Block.CONTENT_BYTES) {
            Block.seal(piece, block, number, firstUncertain, crc);
            number++;
            content = 0;
            block += Block.BYTES;
            if (block == PIECE_BYTES) {
                flush(segment);
            }
        }
    }

    private void flush(Segment segment) throws IOException {
        if (block > 0) {
            int length = block;
            block = 0;
            segment.write(piece, length);
        }
    }

    /** Returns the number of bytes that an entry's length takes. */
    static int lengthBytes(int length) {
        return (38 - Integer.numberOfLeadingZeros(length | 1)) / 7;
    }
}
