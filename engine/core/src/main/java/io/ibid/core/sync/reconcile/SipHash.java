package io.ibid.core.sync.reconcile;

import io.ibid.core.platform.ArrayViews;

/**
 * SipHash-2-4 with a result of 128 bits (Aumasson and Bernstein, "SipHash: a fast short-input PRF", 2012). Collisions
 * cannot be found without the key, and short inputs take a tenth of the time of a cryptographic digest. Not
 * thread-safe.
 */
final class SipHash {

    private final long k0;
    private final long k1;
    private long v0;
    private long v1;
    private long v2;
    private long v3;
    private long first;
    private long second;

    /** @param key 16 bytes */
    SipHash(byte[] key) {
        k0 = ArrayViews.getLongLittleEndian(key, 0);
        k1 = ArrayViews.getLongLittleEndian(key, Long.BYTES);
    }

    /** Returns the first eight bytes of the last result, as a little-endian number. */
    long first() {
        return first;
    }

    /** Returns the other eight bytes of the last result. */
    long second() {
        return second;
    }

    SipHash hash(byte[] input) {
        v0 = k0 ^ 0x736f6d6570736575L;
        v1 = k1 ^ 0x646f72616e646f6dL ^ 0xee;
        v2 = k0 ^ 0x6c7967656e657261L;
        v3 = k1 ^ 0x7465646279746573L;
        int at = 0;
        for (; at + Long.BYTES <= input.length; at += Long.BYTES) {
            compress(ArrayViews.getLongLittleEndian(input, at));
        }
        long last = (long) input.length << 56;
        for (int i = input.length - 1; i >= at; i--) {
            last |= (input[i] & 0xffL) << Byte.SIZE * (i - at);
        }
        compress(last);
        v2 ^= 0xee;
        first = finish();
        v1 ^= 0xdd;
        second = finish();
        return this;
    }

    private void compress(long word) {
        v3 ^= word;
        round();
        round();
        v0 ^= word;
    }

    private long finish() {
        for (int i = 0; i < 4; i++) {
            round();
        }
        return v0 ^ v1 ^ v2 ^ v3;
    }

    private void round() {
        v0 += v1;
        v1 = Long.rotateLeft(v1, 13) ^ v0;
        v0 = Long.rotateLeft(v0, 32);
        v2 += v3;
        v3 = Long.rotateLeft(v3, 16) ^ v2;
        v0 += v3;
        v3 = Long.rotateLeft(v3, 21) ^ v0;
        v2 += v1;
        v1 = Long.rotateLeft(v1, 17) ^ v2;
        v2 = Long.rotateLeft(v2, 32);
    }
}
