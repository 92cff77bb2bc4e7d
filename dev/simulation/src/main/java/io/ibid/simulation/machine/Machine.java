package io.ibid.simulation.machine;

import java.util.SplittableRandom;

/**
 * The speed of a run's devices and links, and the limits of their databases. Some runs have limits far below those of
 * production, so that a few documents reach them. Immutable.
 *
 * @param latencyUsMax the longest latency of a frame
 * @param workUsMax the longest duration of a task outside the loop
 * @param syncUsMax the longest duration of an fsync
 * @param bytesPerSecond the bandwidth of a link in one direction
 * @param chunkBytes the size of the chunks in which changes are sent
 * @param isProgressive whether peers use progressive initial sync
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

    /**
     * Draws a machine that is often slow and always has small chunks, so that a few dozen documents make a long
     * backfill.
     */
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

    /** Returns a fast machine without clock skew, for scenarios that test one thing. */
    public static Machine quick(long stagedBytesInMemoryMax, long creditBytes, long unitBytesMax) {
        return new Machine(1, 100, 1_000, FAST, 0, 16 << 10, creditBytes, stagedBytesInMemoryMax, unitBytesMax, false);
    }

    /** Returns a copy whose fsyncs take up to a fifth of a second. */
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
     * Returns a copy in which, for half of the seeds, a few documents fill a batch. Transactions then spill, and
     * commits are written in parts.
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

    /** Returns a copy with a high latency. */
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

    /** Returns a copy with slower links. */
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

    /** Returns a copy that sends changes in small chunks. */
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

    /** Returns a copy with progressive initial sync and small chunks. */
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
