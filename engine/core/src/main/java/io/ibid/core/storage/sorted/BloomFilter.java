package io.ibid.core.storage.sorted;

import java.util.Arrays;

/** Collects keys for a Bloom filter with about 1% false positives. The hash function is part of the file format. */
final class BloomFilter {
    private static final int BITS_PER_KEY = 10;
    private static final int PROBES = 6;

    private long[] hashes = new long[256];
    private int size;

    /** Computes FNV-1a, with a final mix that spreads the last bytes. */
    static long hash(byte[] key) {
        long hash = 0xcbf29ce484222325L;
        for (byte next : key) {
            hash = (hash ^ (next & 0xff)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 32)) * 0x9e3779b97f4a7c15L;
        return hash ^ (hash >>> 32);
    }

    void add(byte[] key) {
        if (size == hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * size);
        }
        hashes[size++] = hash(key);
    }

    /** Returns the filter, and starts afresh. */
    byte[] finish() {
        byte[] filter = new byte[size * BITS_PER_KEY / Byte.SIZE + 4];
        for (int i = 0; i < size; i++) {
            for (int probe = 0; probe < PROBES; probe++) {
                int bit = bit(filter, hashes[i], probe);
                filter[bit >>> 3] |= (byte) (1 << (bit & 7));
            }
        }
        size = 0;
        return filter;
    }

    static boolean mayContain(byte[] filter, long hash) {
        for (int probe = 0; probe < PROBES; probe++) {
            int bit = bit(filter, hash, probe);
            if ((filter[bit >>> 3] & 1 << (bit & 7)) == 0) {
                return false;
            }
        }
        return true;
    }

    private static int bit(byte[] filter, long hash, int probe) {
        long fraction = (hash + probe * (hash >>> 32)) & 0xffffffffL;
        return (int) ((fraction * filter.length * Byte.SIZE) >>> 32);
    }
}
