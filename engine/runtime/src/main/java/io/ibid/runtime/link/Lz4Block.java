package io.ibid.runtime.link;

import io.ibid.core.platform.ArrayViews;

/**
 * The LZ4 block format. A block is a series of sequences, each with a token of two lengths, literal bytes, and the
 * distance back to a match. The last sequence has only literals. The existing libraries carry native code or use
 * {@code Unsafe}, so this class replaces them, and the tests compare it with lz4-java.
 */
final class Lz4Block {
    /** The result if the output does not fit, or the input is malformed. */
    static final int FAILED = -1;

    private static final int MATCH_MIN = 4;
    private static final int DISTANCE_MAX = 0xffff;
    /** The length in a token which means that further length bytes follow. */
    private static final int EXTENDED = 15;
    /** The format demands that a block ends with this many literals. */
    private static final int LAST_LITERALS = 5;
    /** The format demands that the last match begins at least this far from the end. */
    private static final int LAST_MATCH_MARGIN = 12;

    private static final int HASH_BITS_MAX = 12;

    private final byte[] in;
    private final byte[] out;
    private final int outEnd;
    private int inAt;
    private int outAt;

    private Lz4Block(byte[] in, int inFrom, byte[] out, int outFrom, int outEnd) {
        this.in = in;
        this.inAt = inFrom;
        this.out = out;
        this.outAt = outFrom;
        this.outEnd = outEnd;
    }

    /** Compresses the rest of {@code in}, and returns the end of the block in {@code out}, or {@link #FAILED}. */
    static int compress(byte[] in, int inFrom, byte[] out, int outFrom, int outEnd) {
        Lz4Block block = new Lz4Block(in, inFrom, out, outFrom, outEnd);
        return block.compress() ? block.outAt : FAILED;
    }

    /** Expands the rest of {@code in}, and returns the end of the data in {@code out}, or {@link #FAILED}. */
    static int expand(byte[] in, int inFrom, byte[] out, int outFrom) {
        Lz4Block block = new Lz4Block(in, inFrom, out, outFrom, out.length);
        return block.expand() ? block.outAt : FAILED;
    }

    private boolean compress() {
        int start = inAt;
        int hashBits = Math.min(HASH_BITS_MAX, Integer.SIZE - Integer.numberOfLeadingZeros(in.length | 1));
        int[] lastSeen = new int[1 << hashBits];
        int at = start;
        while (at <= in.length - LAST_MATCH_MARGIN) {
            int word = wordAt(at);
            int slot = (word * 0x9e3779b1) >>> (Integer.SIZE - hashBits);
            int match = start + lastSeen[slot];
            lastSeen[slot] = at - start;
            if (match == at || at - match > DISTANCE_MAX || wordAt(match) != word) {
                at += 1 + ((at - inAt) >>> 6); // longer steps through data that does not compress
                continue;
            }
            int distance = at - match;
            int end = at + MATCH_MIN;
            while (end < in.length - LAST_LITERALS && in[end] == in[end - distance]) {
                end++;
            }
            while (at > inAt && at - distance > start && in[at - 1] == in[at - 1 - distance]) {
                at--;
            }
            if (!writeSequence(at - inAt, distance, end - at)) {
                return false;
            }
            at = end;
        }
        return writeSequence(in.length - inAt, 0, MATCH_MIN);
    }

    private int wordAt(int at) {
        return (in[at] & 0xff) | (in[at + 1] & 0xff) << 8 | (in[at + 2] & 0xff) << 16 | in[at + 3] << 24;
    }

    /** @param distance 0 in the last sequence, which has no match */
    private boolean writeSequence(int literals, int distance, int matchLength) {
        int extraLength = matchLength - MATCH_MIN;
        int size = 1 + extensionBytes(literals) + literals + (distance == 0 ? 0 : 2 + extensionBytes(extraLength));
        if (size > outEnd - outAt) {
            return false;
        }
        out[outAt++] = (byte) (Math.min(literals, EXTENDED) << 4 | Math.min(extraLength, EXTENDED));
        writeExtension(literals);
        copyLiterals(literals);
        if (distance != 0) {
            out[outAt++] = (byte) distance;
            out[outAt++] = (byte) (distance >>> 8);
            writeExtension(extraLength);
            inAt += matchLength;
        }
        return true;
    }

    private static int extensionBytes(int length) {
        return length < EXTENDED ? 0 : 1 + (length - EXTENDED) / 255;
    }

    private void writeExtension(int length) {
        for (int rest = length - EXTENDED; rest >= 0; rest -= 255) {
            out[outAt++] = (byte) Math.min(rest, 255);
        }
    }

    private void copyLiterals(int count) {
        ArrayViews.copy(in, inAt, out, outAt, count);
        inAt += count;
        outAt += count;
    }

    private boolean expand() {
        int start = outAt;
        while (inAt < in.length) {
            int token = in[inAt++] & 0xff;
            long literals = readLength(token >>> 4);
            if (literals > in.length - inAt || literals > outEnd - outAt) {
                return false;
            }
            copyLiterals((int) literals);
            if (in.length - inAt < 2) {
                return inAt == in.length;
            }
            int distance = (in[inAt] & 0xff) | (in[inAt + 1] & 0xff) << 8;
            inAt += 2;
            long length = MATCH_MIN + readLength(token & EXTENDED);
            if (distance == 0 || distance > outAt - start || length > outEnd - outAt) {
                return false;
            }
            copyMatch(outAt - distance, outAt + (int) length);
        }
        return false;
    }

    /** Reads a length. The caller rejects a truncated one, because the bytes that it announces are missing too. */
    private long readLength(int inToken) {
        long length = inToken;
        boolean continues = inToken == EXTENDED;
        while (continues && inAt < in.length) {
            int part = in[inAt++] & 0xff;
            length += part;
            continues = part == 255;
        }
        return length;
    }

    /** Copies a match. It may overlap its own output, and then repeats it. */
    private void copyMatch(int from, int end) {
        while (outAt < end) {
            int count = Math.min(outAt - from, end - outAt);
            ArrayViews.copy(out, from, out, outAt, count);
            outAt += count;
        }
    }
}
