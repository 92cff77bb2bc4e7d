package io.ibid.simulation.disk;

import io.ibid.core.storage.SortedArrays;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;

/** The content of a file in the system's cache, and on the disk. Its arrays never change, so copies share them. */
final class SimulatedFile {
    static final int SECTOR_BYTES = 512;

    private static final byte[] ZEROS = new byte[SECTOR_BYTES];

    /** Each sector's contents since the last fsync, oldest first. The last is in the cache, and any may be on the disk. */
    private final List<byte[][]> sectors = new ArrayList<>();

    private final BitSet dirty = new BitSet();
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

    void write(int position, byte[] from, int count) {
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

    /** As on Linux, the sectors count as clean after a failed fsync. Only another write is sure to get them to the disk. */
    void failForce() {
        dirty.clear();
    }

    SimulatedFile copy() {
        SimulatedFile copy = new SimulatedFile();
        copy.sectors.addAll(sectors);
        copy.dirty.or(dirty);
        copy.length = length;
        copy.durableLength = durableLength;
        return copy;
    }

    /** Keeps none, all, most or any of the writes since the last fsync, sector by sector. */
    SimulatedFile afterPowerCut(Random random) {
        SimulatedFile left = new SimulatedFile();
        int luck = random.nextInt(4);
        int cut = random.nextInt(durableLength, length + 1) / SECTOR_BYTES * SECTOR_BYTES;
        left.length = random.nextBoolean() ? length : Math.max(durableLength, cut);
        left.durableLength = left.length;
        for (byte[][] contents : sectors.subList(0, Math.ceilDiv(left.length, SECTOR_BYTES))) {
            boolean keepsLast = contents.length == 1 || luck == 1 || (luck == 2 && random.nextInt(8) > 0);
            int kept = keepsLast ? contents.length - 1 : luck == 0 ? 0 : random.nextInt(contents.length);
            left.sectors.add(new byte[][] {contents[kept]});
        }
        return left;
    }
}
