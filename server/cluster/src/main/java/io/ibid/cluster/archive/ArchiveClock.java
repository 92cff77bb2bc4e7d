package io.ibid.cluster.archive;

import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * The two times of an archive. The wall clock stamps writes, so that an operator can name them. The <em>uptime</em> is
 * the time for which servers have run on the archive. It measures every age, because it never jumps. Thread-safe.
 */
final class ArchiveClock {
    /** The archive's threads read the uptime every second. A longer step is a suspended machine or a faulty clock. */
    private static final long MAX_STEP_NS = TimeUnit.SECONDS.toNanos(10);

    private static final SecureRandom RANDOM = new SecureRandom();

    private final InstantSource wall;

    private long lastReadingNs = System.nanoTime();
    private long uptimeNs;
    private long lastIdUs;

    ArchiveClock(InstantSource wall) {
        this.wall = wall;
    }

    long nowUs() {
        return Micros.of(wall.instant());
    }

    static long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    synchronized long uptimeUs() {
        long nowNs = System.nanoTime();
        uptimeNs += Math.clamp(nowNs - lastReadingNs, 0, MAX_STEP_NS);
        lastReadingNs = nowNs;
        return TimeUnit.NANOSECONDS.toMicros(uptimeNs);
    }

    /** Continues the uptime that earlier servers have recorded. */
    synchronized void continueFrom(long uptimeUs) {
        lastReadingNs = System.nanoTime();
        uptimeNs = TimeUnit.MICROSECONDS.toNanos(uptimeUs);
    }

    /** Returns an id that sorts after the earlier ones of this process, whatever the wall clock does. */
    synchronized String newGenerationId() {
        lastIdUs = Math.max(lastIdUs + 1, nowUs());
        return String.format(Locale.ROOT, "%016d-%08x", lastIdUs, RANDOM.nextInt());
    }

    static String newRunId() {
        return String.format(Locale.ROOT, "%012x", RANDOM.nextLong(1L << 48));
    }
}
