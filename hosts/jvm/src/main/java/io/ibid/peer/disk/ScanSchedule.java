package io.ibid.peer.disk;

import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides from one {@code stat} of a directory whether its files must be looked at. Removing or renaming a file changes
 * the directory's time. That time has a coarse clock, so it is trusted only once it has stood still for longer than a
 * tick, as in Git's index. For one thread at a time.
 */
public final class ScanSchedule {
    /** Longer than a tick of the kernel's clock. */
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** For a file system that keeps whole seconds; FAT keeps every other one. */
    private static final long COARSE_TICK_NS = TimeUnit.SECONDS.toNanos(2);

    /** Overwriting a file in place changes no directory. */
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private @Nullable FileTime modified;
    private long nowNs;
    private long seenAtNs;
    private long scannedAtNs;

    /** A scan stays due until {@link #onScanned}. */
    public boolean isDue(FileStamp directory) {
        nowNs = System.nanoTime();
        if (!directory.modified().equals(modified)) {
            modified = directory.modified();
            seenAtNs = nowNs;
            scannedAtNs = nowNs;
        }
        long tickNs = directory.modified().toMillis() % 1_000 == 0 ? COARSE_TICK_NS : TICK_NS;
        return scannedAtNs - seenAtNs < tickNs || nowNs - scannedAtNs >= INTERVAL_NS;
    }

    /** A scan that began after the last {@link #isDue} has found no fault. */
    public void onScanned() {
        scannedAtNs = nowNs;
    }
}
