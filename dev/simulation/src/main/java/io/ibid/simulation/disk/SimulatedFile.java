package io.ibid.simulation.disk;

import io.ibid.core.storage.SortedArrays;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The bytes of a file, both in the operating system's cache and on the disk. Its arrays never change, so copies share
 * them.
 */
final class SimulatedFile {
    static final int SECTOR_BYTES = 512;

    private static final byte[] ZEROS = new byte[SECTOR_BYTES];

    /**
     * Each sector's contents since the last fsync, oldest first. The last is in the cache, and any may be on the disk.
     */
    private final List<byte[][]> sectors = new ArrayList<>();

    private final BitSet dirty = new BitSet();
    /** By position: the bits that differ from the written bytes. A write of that position clears them. */
    private final TreeMap<Integer, Integer> flips = new TreeMap<>();

    private int length;
    private int durableLength;

    int length() {
        return length;
    }

    private byte[] cached(int sector) {
        byte[][] contents = sectors.get(sector);
        return contents[contents.length - 1];
    }

    int read(long position, byte[] into, int wanted) {
        int count = Math.clamp(length - position, 0, wanted);
        for (int done = 0; done < count; ) {
            int at = (int) position + done;
            int part = Math.min(count - done, SECTOR_BYTES - at % SECTOR_BYTES);
            System.arraycopy(cached(at / SECTOR_BYTES), at % SECTOR_BYTES, into, done, part);
            done += part;
        }
        return count;
    }

    /** Applies the flipped bits to the bytes that {@link #read} has returned. */
    void showFlips(long position, byte[] read, int count) {
        if (count > 0) {
            flips.subMap((int) position, (int) position + count)
                    .forEach((at, bits) -> read[at - (int) position] ^= bits.byteValue());
        }
    }

    void flip(int position, int bit) {
        flips.merge(position, 1 << bit, (earlier, later) -> earlier.equals(later) ? null : earlier ^ later);
    }

    /** The position of the first flipped bit; -1 if there is none. */
    int firstFlip() {
        return flips.isEmpty() ? -1 : flips.firstKey();
    }

    int durableLength() {
        return durableLength;
    }

    void write(int position, byte[] from, int count) {
        flips.subMap(position, position + count).clear();
        for (int done = 0; done < count; ) {
            int at = position + done;
            int sector = at / SECTOR_BYTES;
            while (sectors.size() <= sector) {
                sectors.add(new byte[][] {ZEROS});
            }
            int part = Math.min(count - done, SECTOR_BYTES - at % SECTOR_BYTES);
            byte[] content = cached(sector).clone();
            System.arraycopy(from, done, content, at % SECTOR_BYTES, part);
            sectors.set(sector, SortedArrays.inserted(sectors.get(sector), sectors.get(sector).length, content));
            dirty.set(sector);
            done += part;
            length = Math.max(length, position + done);
        }
    }

    void force() {
        dirty.stream().forEach(sector -> sectors.set(sector, new byte[][] {cached(sector)}));
        dirty.clear();
        durableLength = length;
    }

    /**
     * Simulates a failed fsync. As on Linux, the sectors then count as clean, and only another write is sure to get
     * them to the disk.
     */
    void failForce() {
        dirty.clear();
    }

    SimulatedFile copy() {
        SimulatedFile copy = new SimulatedFile();
        copy.sectors.addAll(sectors);
        copy.dirty.or(dirty);
        copy.flips.putAll(flips);
        copy.length = length;
        copy.durableLength = durableLength;
        return copy;
    }

    /**
     * Keeps none, all, most or any of the writes since the last fsync, sector by sector.
     *
     * @param tears whether one of those sectors may be left half written
     */
    SimulatedFile afterPowerCut(Random random, boolean tears) {
        SimulatedFile left = new SimulatedFile();
        left.flips.putAll(flips);
        int luck = random.nextInt(4);
        int cut = random.nextInt(durableLength, length + 1) / SECTOR_BYTES * SECTOR_BYTES;
        left.length = random.nextBoolean() ? length : Math.max(durableLength, cut);
        left.durableLength = left.length;
        for (byte[][] contents : sectors.subList(0, Math.ceilDiv(left.length, SECTOR_BYTES))) {
            boolean keepsLast = contents.length == 1 || luck == 1 || (luck == 2 && random.nextInt(8) > 0);
            int kept = keepsLast ? contents.length - 1 : luck == 0 ? 0 : random.nextInt(contents.length);
            left.sectors.add(new byte[][] {contents[kept]});
        }
        if (tears) {
            tearOneSector(left, random);
        }
        return left;
    }

    /**
     * Leaves one unsynced sector half written. It has the new bytes up to a random offset, and then the old bytes, or
     * noise if it held only zeros.
     */
    private void tearOneSector(SimulatedFile left, Random random) {
        int[] unsynced = IntStream.range(0, left.sectors.size())
                .filter(sector -> sectors.get(sector).length > 1)
                .toArray();
        if (unsynced.length > 0) {
            int sector = unsynced[random.nextInt(unsynced.length)];
            byte[] torn = sectors.get(sector)[0].clone();
            if (Arrays.equals(torn, ZEROS) && random.nextBoolean()) {
                random.nextBytes(torn);
            }
            System.arraycopy(cached(sector), 0, torn, 0, random.nextInt(SECTOR_BYTES));
            left.sectors.set(sector, new byte[][] {torn});
        }
    }
}
