package io.ibid.web.classlib;

import io.ibid.core.platform.ArrayViews;
import java.security.NoSuchAlgorithmException;
import java.util.Objects;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;

/**
 * SHA-256 (FIPS 180-4). WebCrypto's is asynchronous, and the core hashes a few bytes at a time in the middle of a
 * commit.
 */
public final class WasmMessageDigest implements Cloneable {
    private static final int BLOCK_BYTES = 64;
    private static final int[] INITIAL_STATE = fractionsOfPrimes(8, Math::sqrt);
    private static final int[] ROUND_CONSTANTS = fractionsOfPrimes(64, Math::cbrt);
    private static final int[] SCHEDULE = new int[64];

    private final int[] state = INITIAL_STATE.clone();
    private final byte[] block = new byte[BLOCK_BYTES];
    private long length;

    private static int[] fractionsOfPrimes(int count, DoubleUnaryOperator root) {
        return IntStream.iterate(2, number -> number + 1)
                .filter(number -> IntStream.range(2, number).allMatch(divisor -> number % divisor != 0))
                .limit(count)
                .map(prime -> (int) (long) (root.applyAsDouble(prime) * 0x1p32))
                .toArray();
    }

    public static WasmMessageDigest getInstance(String algorithm) throws NoSuchAlgorithmException {
        if (!algorithm.equals("SHA-256")) {
            throw new NoSuchAlgorithmException(algorithm);
        }
        return new WasmMessageDigest();
    }

    /** Takes the same time wherever the arrays differ. */
    public static boolean isEqual(byte[] a, byte[] b) {
        int difference = a.length ^ b.length;
        for (int i = 0; i < Math.min(a.length, b.length); i++) {
            difference |= a[i] ^ b[i];
        }
        return difference == 0;
    }

    @Override
    public Object clone() {
        WasmMessageDigest copy = new WasmMessageDigest();
        System.arraycopy(state, 0, copy.state, 0, state.length);
        System.arraycopy(block, 0, copy.block, 0, buffered());
        copy.length = length;
        return copy;
    }

    public void update(byte value) {
        block[buffered()] = value;
        advance(1);
    }

    public void update(byte[] bytes) {
        update(bytes, 0, bytes.length);
    }

    public void update(byte[] bytes, int offset, int count) {
        Objects.checkFromIndexSize(offset, count, bytes.length);
        for (int done = 0; done < count; ) {
            int step = Math.min(count - done, BLOCK_BYTES - buffered());
            System.arraycopy(bytes, offset + done, block, buffered(), step);
            done += step;
            advance(step);
        }
    }

    public byte[] digest(byte[] last) {
        update(last);
        return digest();
    }

    public byte[] digest() {
        long bits = length * Byte.SIZE;
        update((byte) 0x80);
        while (buffered() != BLOCK_BYTES - Long.BYTES) {
            update((byte) 0);
        }
        ArrayViews.putLong(block, buffered(), bits);
        compress();
        byte[] hash = new byte[state.length * Integer.BYTES];
        for (int i = 0; i < state.length; i++) {
            ArrayViews.putInt(hash, i * Integer.BYTES, state[i]);
        }
        reset();
        return hash;
    }

    public void reset() {
        System.arraycopy(INITIAL_STATE, 0, state, 0, state.length);
        length = 0;
    }

    private int buffered() {
        return (int) length & BLOCK_BYTES - 1;
    }

    private void advance(int count) {
        length += count;
        if (buffered() == 0) {
            compress();
        }
    }

    private void compress() {
        int[] w = SCHEDULE;
        int[] k = ROUND_CONSTANTS;
        for (int t = 0; t < 16; t++) {
            w[t] = ArrayViews.getInt(block, t * Integer.BYTES);
        }
        for (int t = 16; t < w.length; t++) {
            int x = w[t - 15];
            int y = w[t - 2];
            w[t] = w[t - 16]
                    + ((x >>> 7 | x << 25) ^ (x >>> 18 | x << 14) ^ x >>> 3)
                    + w[t - 7]
                    + ((y >>> 17 | y << 15) ^ (y >>> 19 | y << 13) ^ y >>> 10);
        }
        int a = state[0];
        int b = state[1];
        int c = state[2];
        int d = state[3];
        int e = state[4];
        int f = state[5];
        int g = state[6];
        int h = state[7];
        for (int t = 0; t < w.length; t++) {
            int t1 = h
                    + ((e >>> 6 | e << 26) ^ (e >>> 11 | e << 21) ^ (e >>> 25 | e << 7))
                    + (e & f ^ ~e & g)
                    + k[t]
                    + w[t];
            int t2 = ((a >>> 2 | a << 30) ^ (a >>> 13 | a << 19) ^ (a >>> 22 | a << 10)) + (a & b ^ a & c ^ b & c);
            h = g;
            g = f;
            f = e;
            e = d + t1;
            d = c;
            c = b;
            b = a;
            a = t1 + t2;
        }
        state[0] += a;
        state[1] += b;
        state[2] += c;
        state[3] += d;
        state[4] += e;
        state[5] += f;
        state[6] += g;
        state[7] += h;
    }
}
