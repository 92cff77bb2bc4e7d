package io.ibid.web.parity.probe;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Replaces the JDK's generators on both sides, because TeaVM lacks some and draws other numbers from the rest.
 * SplitMix64.
 */
public final class PortableRandom extends Random {
    private long state;

    public PortableRandom(long seed) {
        state = seed;
    }

    /** This and {@link #create} stand for {@code RandomGeneratorFactory}. */
    public static PortableRandom of(String algorithm) {
        return new PortableRandom(0);
    }

    public RandomGenerator create(long seed) {
        return new PortableRandom(seed);
    }

    public PortableRandom split() {
        return new PortableRandom(nextLong());
    }

    public static void shuffle(List<?> list, Random random) {
        for (int i = list.size(); i > 1; i--) {
            Collections.swap(list, i - 1, random.nextInt(i));
        }
    }

    @Override
    public long nextLong() {
        state += 0x9e3779b97f4a7c15L;
        long mixed = (state ^ state >>> 30) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
        return mixed ^ mixed >>> 31;
    }

    @Override
    public long nextLong(long bound) {
        return (nextLong() >>> 1) % bound;
    }

    @Override
    public long nextLong(long from, long to) {
        return from + nextLong(to - from);
    }

    @Override
    public int nextInt() {
        return (int) nextLong();
    }

    @Override
    public int nextInt(int bound) {
        return (int) nextLong(bound);
    }

    @Override
    public int nextInt(int from, int to) {
        return (int) nextLong(from, to);
    }

    @Override
    public boolean nextBoolean() {
        return nextLong() < 0;
    }

    @Override
    public double nextDouble() {
        return (nextLong() >>> 11) * 0x1p-53;
    }

    @Override
    public double nextDouble(double bound) {
        return nextDouble() * bound;
    }

    @Override
    public double nextDouble(double from, double to) {
        return from + nextDouble(to - from);
    }

    @Override
    public void nextBytes(byte[] bytes) {
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) nextLong();
        }
    }

    @Override
    public IntStream ints(long count, int from, int to) {
        return IntStream.range(0, (int) count).map(i -> nextInt(from, to));
    }
}
