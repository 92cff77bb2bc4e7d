package io.ibid.core.storage.sorted;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Collects ascending entries for a {@link Block}. */
final class BlockBuilder {
    /** No entry may be added beyond this size, so that offsets fit into two bytes. */
    static final int BYTES_MAX = 32 << 10;

    /** The value length that stands for a tombstone. */
    static final int TOMBSTONE = -1;

    private static final int PREFIX_BYTES_MAX = 4 << 10;
    private static final int ENTRY_OVERHEAD_BYTES = 3;

    private final List<byte[]> keys = new ArrayList<>();
    private final Encoder values = new Encoder(4 << 10);
    private final Encoder block = new Encoder(4 << 10);
    private int[] lengths = new int[64];
    private int bytes;

    void add(byte[] key, byte[] value, int offset, int length) {
        if (keys.size() == lengths.length) {
            lengths = Arrays.copyOf(lengths, 2 * lengths.length);
        }
        lengths[keys.size()] = length;
        keys.add(key);
        values.raw(value, offset, Math.max(0, length));
        bytes += key.length + Math.max(0, length) + ENTRY_OVERHEAD_BYTES;
    }

    int size() {
        return keys.size();
    }

    /** Returns the block's approximate size, assuming that its keys share no prefix. */
    int bytes() {
        return bytes;
    }

    /**
     * Encodes the entries, of which there is at least one, and starts afresh. The result is valid until the next call.
     */
    Encoder finish() {
        byte[] first = keys.get(0);
        int mismatch = Arrays.mismatch(first, keys.get(keys.size() - 1));
        int prefix = Math.clamp(mismatch, 0, PREFIX_BYTES_MAX);
        block.clear();
        block.raw(first, 0, prefix);
        int[] starts = new int[keys.size()];
        int valueOffset = 0;
        for (int i = 0; i < starts.length; i++) {
            byte[] key = keys.get(i);
            int length = Math.max(0, lengths[i]);
            starts[i] = block.length();
            block.number(2L * (key.length - prefix) + (lengths[i] == TOMBSTONE ? 1 : 0))
                    .raw(key, prefix, key.length - prefix)
                    .raw(values.array(), valueOffset, length);
            valueOffset += length;
        }
        for (int start : starts) {
            block.uint16(start);
        }
        block.uint16(starts.length);
        keys.clear();
        values.clear();
        bytes = 0;
        return block;
    }
}
