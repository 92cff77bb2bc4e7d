package io.ibid.core.platform;

import java.util.Objects;
import java.util.stream.IntStream;
import java.util.zip.Checksum;

/** CRC-32C (RFC 3720) with one table lookup per byte, and eight independent lookups at a time (slicing-by-8). */
final class TableCrc32c implements Checksum {
    private static final int REVERSED_POLYNOMIAL = 0x82f63b78;

    /** At {@code 256 * n + b}, the remainder of the byte b when n zero bytes follow it. */
    private static final int[] TABLE =
            IntStream.range(0, 8 * 256).map(TableCrc32c::remainder).toArray();

    private int crc = -1;

    private static int remainder(int index) {
        int rest = index & 0xff;
        for (int bit = 0; bit < 8 * (1 + index / 256); bit++) {
            rest = rest >>> 1 ^ (rest & 1) * REVERSED_POLYNOMIAL;
        }
        return rest;
    }

    @Override
    public void update(int value) {
        crc = crc >>> 8 ^ TABLE[(crc ^ value) & 0xff];
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        int[] table = TABLE;
        int end = offset + length;
        int at = offset;
        int rest = crc;
        for (; at <= end - 8; at += 8) {
            rest = table[0x700 | (rest ^ bytes[at]) & 0xff]
                    ^ table[0x600 | (rest >>> 8 ^ bytes[at + 1]) & 0xff]
                    ^ table[0x500 | (rest >>> 16 ^ bytes[at + 2]) & 0xff]
                    ^ table[0x400 | (rest >>> 24 ^ bytes[at + 3]) & 0xff]
                    ^ table[0x300 | bytes[at + 4] & 0xff]
                    ^ table[0x200 | bytes[at + 5] & 0xff]
                    ^ table[0x100 | bytes[at + 6] & 0xff]
                    ^ table[bytes[at + 7] & 0xff];
        }
        crc = rest;
        for (; at < end; at++) {
            update(bytes[at]);
        }
    }

    @Override
    public long getValue() {
        return Integer.toUnsignedLong(~crc);
    }

    @Override
    public void reset() {
        crc = -1;
    }
}
