package io.ibid.core.platform;

import java.util.Objects;
import java.util.stream.IntStream;
import java.util.zip.Checksum;

/** CRC-32C (RFC 3720) with one table lookup per byte. */
final class TableCrc32c implements Checksum {
    private static final int REVERSED_POLYNOMIAL = 0x82f63b78;
    private static final int[] TABLE =
            IntStream.range(0, 256).map(TableCrc32c::remainder).toArray();

    private int crc = -1;

    private static int remainder(int value) {
        int rest = value;
        for (int bit = 0; bit < 8; bit++) {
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
        for (int i = 0; i < length; i++) {
            update(bytes[offset + i]);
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
