package io.ibid.core.storage.file;

import java.util.function.BooleanSupplier;

/**
 * Finds a single flipped bit in checksummed bytes by trying each. Random damage of 4 KiB passes a CRC-32 this way once
 * in 130,000 times.
 */
public final class FlippedBit {
    public static final int NONE = -1;

    private FlippedBit() {}

    /**
     * Leaves the bytes unchanged.
     *
     * @param isWhole checks the bytes as they are during the call
     * @return the index of the bit, counted from the byte {@code at}, or {@link #NONE}
     */
    public static int find(byte[] bytes, int at, int length, BooleanSupplier isWhole) {
        for (int bit = 0; bit < length * Byte.SIZE; bit++) {
            flip(bytes, at, bit);
            boolean isFound = isWhole.getAsBoolean();
            flip(bytes, at, bit);
            if (isFound) {
                return bit;
            }
        }
        return NONE;
    }

    public static void flip(byte[] bytes, int at, int bit) {
        bytes[at + bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
    }
}
