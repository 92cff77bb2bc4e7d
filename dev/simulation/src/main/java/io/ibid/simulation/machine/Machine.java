package io.ibid.simulation.machine;

import java.util.SplittableRandom;

/**
 * How fast the devices and links of a run are, and where the limits of their databases lie: far below those of
 * production now and then, so that a few documents reach them. Immutable.
 *
 * @param latencyUsMax of a frame
 * @param workUsMax of a piece of work off the loop
 * @param syncUsMax of a sync of the disk
 * @param bytesPerSecond what a link carries in one direction
 * @param chunkBytes in how large pieces changes are sent
 * @param isProgressive whether first backfills are shown as they come
 */
public record Machine(
        long latencyUsMax,
        long workUsMax,
        long syncUsMax,
        long bytesPerSecond,
        long clockSkewMsMax,
        int chunkBytes,
        long creditBytes,
        long stagedBytesInMemoryMax,
        long unitBytesMax,
        boolean isProgressive) {
    private static final long FAST = 1L << 40;

    public static Machine draw(SplittableRandom random) {
        return new Machine(
                random.nextLong(500, random.nextInt(3) == 0 ? 200_000 : 5_000),
                random.nextLong(50, 2_000),
                random.nextLong(100, random.nextInt(3) == 0 ? 100_000 : 10_000),
                random.nextInt(4) == 0 ? random.nextLong(20_000, 500_000) : FAST,
                random.nextInt(3) == 0 ? random.nextLong(1, 3_600_000) : random.nextLong(1, 1_000),
                random.nextBoolean() ? random.nextInt(100, 2_000) : 16 << 10,
                random.nextInt(3) == 0 ? 4_096 : 1 << 20,
                random.nextInt(3) == 0 ? 2_000 : 8 << 20,
                256 << 20,
                random.nextInt(3) == 0);
    }

    /** Often slow, and always with small pieces: a few dozen documents are a long backfill. */
    public static Machine cramped(SplittableRandom random) {
        return new Machine(
                random.nextLong(500, random.nextBoolean() ? 200_000 : 5_000),
                random.nextLong(50, random.nextInt(3) == 0 ? 100_000 : 2_000),
                random.nextLong(100, random.nextBoolean() ? 300_000 : 10_000),
                random.nextBoolean() ? random.nextLong(20_000, 200_000) : FAST,
                random.nextLong(1, 1_000),
                random.nextInt(100, 1_000),
                random.nextBoolean() ? 4_096 : 1 << 20,
                random.nextBoolean() ? 2_000 : 8 << 20,
                256 << 20,
                random.nextBoolean());
    }

    /** Quick, regular and roomy: for scenarios that test one thing. */
    public static Machine quick(long stagedBytesInMemoryMax, long creditBytes, long unitBytesMax) {
        return new Machine(1, 100, 1_000, FAST, 0, 16 << 10, creditBytes, stagedBytesInMemoryMax, unitBytesMax, false);
    }

    /** The same with disks that take up to a fifth of a second to sync. */
    public Machine withSlowDisks() {
        return withSlowDisks(200_000);
    }

    public Machine withSlowDisks(long usMax) {
        return new Machine(
                latencyUsMax,
                workUsMax,
                usMax,
                bytesPerSecond,
                clockSkewMsMax,
                chunkBytes,
                creditBytes,
                stagedBytesInMemoryMax,
                unitBytesMax,
                isProgressive);
    }

    /**
     * The same, but half of the time a few documents fill a batch: transactions spill, and commits are written in
     * parts.
     */
    public Machine withSmallBatches(SplittableRandom random) {
        return new Machine(
                latencyUsMax,
                workUsMax,
                syncUsMax,
                bytesPerSecond,
                clockSkewMsMax,
                chunkBytes,
                creditBytes,
                stagedBytesInMemoryMax,
                random.nextBoolean() ? random.nextLong(1_000, 20_000) : unitBytesMax,
                isProgressive);
    }

    /** The same, farther from each other. */
    public Machine distant() {
        return new Machine(
                400_000,
                workUsMax,
                syncUsMax,
                bytesPerSecond,
                clockSkewMsMax,
                chunkBytes,
                creditBytes,
                stagedBytesInMemoryMax,
                unitBytesMax,
                isProgressive);
    }

    /** The same with slower links. */
    public Machine slow(long bytesPerSecondMax) {
        return new Machine(
                latencyUsMax,
                workUsMax,
                syncUsMax,
                bytesPerSecondMax,
                clockSkewMsMax,
                chunkBytes,
                creditBytes,
                stagedBytesInMemoryMax,
                unitBytesMax,
                isProgressive);
    }

    /** The same, with changes that are sent in small pieces. */
    public Machine inPieces() {
        Machine shown = showing();
        return new Machine(
                latencyUsMax,
                workUsMax,
                syncUsMax,
                bytesPerSecond,
                clockSkewMsMax,
                shown.chunkBytes(),
                shown.creditBytes(),
                stagedBytesInMemoryMax,
                unitBytesMax,
                false);
    }

    /** The same, with backfills that are shown as they come in small pieces. */
    public Machine showing() {
        return new Machine(
                latencyUsMax,
                workUsMax,
                syncUsMax,
                bytesPerSecond,
                clockSkewMsMax,
                500,
                2_000,
                stagedBytesInMemoryMax,
                unitBytesMax,
                true);
    }
}
