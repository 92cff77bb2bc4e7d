package io.ibid.core.sync.receive;

import java.util.Arrays;

/**
 * An array that holds staged blocks. The native image's collector copies every small array in each full collection,
 * which doubles its memory and lengthens the pause, but it leaves a large one in place. Loop only, except for reading.
 */
final class Slab {
    private final byte[] bytes;
    private int end;
    private int slices;

    /** The place of one block. */
    record Slice(Slab slab, int from, int to) {
        /** Returns the block, which must not be changed. */
        byte[] read() {
            return to - from == slab.capacity() ? slab.bytes : Arrays.copyOfRange(slab.bytes, from, to);
        }
    }

    Slab(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Makes the block a slab of its own, without a copy. */
    static Slice wrap(byte[] block) {
        return new Slab(block).allocate(block.length);
    }

    int capacity() {
        return bytes.length;
    }

    boolean fits(byte[] block) {
        return block.length <= bytes.length - end;
    }

    Slice append(byte[] block) {
        System.arraycopy(block, 0, bytes, end, block.length);
        return allocate(block.length);
    }

    private Slice allocate(int length) {
        Slice slice = new Slice(this, end, end + length);
        end += length;
        slices++;
        return slice;
    }

    /** Frees one slice, and returns whether it was the last. Its bytes are never overwritten. */
    boolean release() {
        if (--slices < 0) {
            throw new AssertionError("a staged block was freed twice");
        }
        return slices == 0;
    }
}
