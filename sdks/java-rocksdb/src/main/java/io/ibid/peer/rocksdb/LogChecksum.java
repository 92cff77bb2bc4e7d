package io.ibid.peer.rocksdb;

import java.util.zip.CRC32C;

/** The checksum of a log record, a CRC-32C with RocksDB's masking. Confined to one thread. */
final class LogChecksum {

    private static final int POLYNOMIAL_REVERSED = 0x82f63b78;
    private static final int MASK = 0xa282ead8;

    private final CRC32C crc = new CRC32C();

    /** Returns whether {@code stored} is the checksum of the bytes. */
    boolean fits(int stored, byte[] bytes, int offset, int length) {
        return stored == masked(of(bytes, offset, length));
    }

    /**
     * Returns whether one flipped bit, in the bytes or in {@code stored}, explains why the two do not match. Decay of a
     * disk causes that, but an append that a power cut interrupted does not.
     *
     * <p>CRC is linear: a flipped bit changes the checksum by an amount that depends only on its distance from the end.
     * So one scan from the last byte to the first tries all bits.
     */
    boolean isOneBitOff(int stored, byte[] bytes, int offset, int length) {
        int actual = of(bytes, offset, length);
        if (Integer.bitCount(stored ^ masked(actual)) == 1) {
            return true;
        }
        int difference = actual ^ unmasked(stored);
        int[] changeByBit = new int[Byte.SIZE];
        for (int bit = 0; bit < Byte.SIZE; bit++) {
            changeByBit[bit] = afterByte(1 << bit);
        }
        for (int distance = 0; distance < length; distance++) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                if (changeByBit[bit] == difference) {
                    return true;
                }
                changeByBit[bit] = afterByte(changeByBit[bit]);
            }
        }
        return false;
    }

    private int of(byte[] bytes, int offset, int length) {
        crc.reset();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    /** Returns how a difference in the CRC register changes when one more byte is processed. */
    private static int afterByte(int change) {
        int shifted = change;
        for (int bit = 0; bit < Byte.SIZE; bit++) {
            shifted = shifted >>> 1 ^ ((shifted & 1) == 0 ? 0 : POLYNOMIAL_REVERSED);
        }
        return shifted;
    }

    private static int masked(int plain) {
        return (plain >>> 15 | plain << 17) + MASK;
    }

    private static int unmasked(int masked) {
        int rotated = masked - MASK;
        return rotated >>> 17 | rotated << 15;
    }
}
