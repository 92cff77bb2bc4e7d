package io.ibid.core.sync.reconcile;

import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A Golomb-Rice coded set of hashes, with about ten bits for each and a false positive rate of 1 in 256. The hashes are
 * scaled to 256 slots for each member and sorted. Each difference is written as its quotient by 256 in unary and its
 * remainder in eight bits, most significant bit first. Immutable.
 */
public final class HashFilter {
    private static final int REMAINDER_BITS = 8;

    /** The slots of the members: ascending, and below 256 times their number. */
    private final int[] slots;

    private HashFilter(int[] slots) {
        this.slots = slots;
    }

    /** Returns the filter of the first {@code size} hashes. */
    public static HashFilter of(long[] hashes, int size) {
        if (size > SyncThreshold.HELD_FILTER_ITEMS.value()) {
            throw new IllegalArgumentException("a filter of " + size + " hashes");
        }
        int[] slots = new int[size];
        for (int i = 0; i < size; i++) {
            slots[i] = slot(hashes[i], size);
        }
        Arrays.sort(slots);
        return new HashFilter(slots);
    }

    private static int slot(long hash, int size) {
        return (int) Math.unsignedMultiplyHigh(hash, (long) size << REMAINDER_BITS);
    }

    public int size() {
        return slots.length;
    }

    /** Returns true for every member, and for some other hashes. */
    public boolean mayContain(long hash) {
        return Arrays.binarySearch(slots, slot(hash, slots.length)) >= 0;
    }

    /** Writes the number of members and their bits. */
    public void write(ByteWriter out) {
        out.varint(slots.length);
        int accumulated = 0;
        int bits = 0;
        int before = 0;
        for (int slot : slots) {
            int distance = slot - before;
            before = slot;
            for (int quotient = distance >>> REMAINDER_BITS; quotient >= 0; quotient--) {
                accumulated = accumulated << 1 | (quotient > 0 ? 1 : 0);
                bits++;
                if (bits == Byte.SIZE) {
                    out.u8(accumulated & 0xff);
                    bits = 0;
                }
            }
            accumulated = accumulated << REMAINDER_BITS | distance & 0xff;
            out.u8(accumulated >>> bits & 0xff);
        }
        if (bits > 0) {
            out.u8(accumulated << Byte.SIZE - bits & 0xff);
        }
    }

    /**
     * Reads what {@link #write} has written.
     *
     * @throws MalformedException if the bytes are invalid
     */
    public static HashFilter read(ByteReader in) {
        int size = in.varint(SyncThreshold.HELD_FILTER_ITEMS.intValue());
        // Each member takes nine bits at least.
        if (size * (REMAINDER_BITS + 1L) > (long) in.remaining() * Byte.SIZE) {
            throw new MalformedException("a filter of " + size + " hashes in " + in.remaining() + " bytes");
        }
        int[] slots = new int[size];
        Bits bits = new Bits(in);
        int before = 0;
        for (int i = 0; i < size; i++) {
            int quotient = 0;
            while (quotient < size && bits.next(1) == 1) {
                quotient++;
            }
            before += (quotient << REMAINDER_BITS) + bits.next(REMAINDER_BITS);
            if (before >= size << REMAINDER_BITS) {
                throw new MalformedException("a filter with a member out of range");
            }
            slots[i] = before;
        }
        bits.expectPadding();
        return new HashFilter(slots);
    }

    private static final class Bits {
        private final ByteReader in;
        private int accumulated;
        private int left;

        Bits(ByteReader in) {
            this.in = in;
        }

        int next(int count) {
            if (left < count) {
                accumulated = (accumulated & (1 << left) - 1) << Byte.SIZE | in.u8();
                left += Byte.SIZE;
            }
            left -= count;
            return accumulated >>> left & (1 << count) - 1;
        }

        void expectPadding() {
            if (next(left) != 0) {
                throw new MalformedException("a filter with nonzero padding");
            }
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HashFilter that && Arrays.equals(slots, that.slots);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(slots);
    }

    @Override
    public String toString() {
        return "filter of " + slots.length;
    }
}
