package io.ibid.core.storage.sorted;

import java.util.Arrays;

/** Reads the output of an {@link Encoder}. The bytes have passed their checksum. */
final class Decoder {
    private final byte[] bytes;
    private int at;

    Decoder(byte[] bytes, int at) {
        this.bytes = bytes;
        this.at = at;
    }

    long number() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes[at++];
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    int count() {
        return Math.toIntExact(number());
    }

    byte[] string() {
        int length = count();
        at += length;
        return Arrays.copyOfRange(bytes, at - length, at);
    }
}
