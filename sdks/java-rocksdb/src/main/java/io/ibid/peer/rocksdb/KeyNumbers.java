package io.ibid.peer.rocksdb;

import java.math.BigInteger;
import java.util.Arrays;

/**
 * Maps keys to numbers in the same order, for bisecting the key space.
 *
 * @param width how many leading bytes of a key count
 */
record KeyNumbers(int width) {

    BigInteger number(byte[] key) {
        return new BigInteger(1, Arrays.copyOf(key, width));
    }

    /** Returns the greatest number. */
    BigInteger last() {
        return BigInteger.ONE.shiftLeft(Byte.SIZE * width).subtract(BigInteger.ONE);
    }

    /** Returns the smallest key of that number. */
    byte[] key(BigInteger number) {
        // The added bit keeps leading zeros, in a byte of its own.
        byte[] bytes = number.setBit(Byte.SIZE * width).toByteArray();
        int end = bytes.length;
        while (end > 1 && bytes[end - 1] == 0) {
            end--;
        }
        return Arrays.copyOfRange(bytes, 1, end);
    }

    static BigInteger middle(BigInteger low, BigInteger high) {
        return low.add(high).shiftRight(1);
    }
}
