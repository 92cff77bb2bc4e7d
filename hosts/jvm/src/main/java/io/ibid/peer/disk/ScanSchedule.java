package io.ibid.peer.disk;

import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides from one {@code stat} of a directory whether its files must be checked. Removing or renaming a file changes
 * the directory's modification time. That time comes from a coarse clock, so it is trusted only once it has been
 * unchanged for longer than a tick, as in Git's index. Not thread-safe.
 */
public final class ScanSchedule {
    /** Longer than a tick of the kernel's clock. */
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The tick of a file system that stores whole seconds. FAT stores only even ones. */
    private static final long COARSE_TICK_NS = TimeUnit.SECONDS.toNanos(2);

    /** The longest time between scans. Overwriting a file in place does not change the directory's time. */
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private @Nullable FileTime modified;
    private long tickNs;
    private long nowNs;
    private long seenAtNs;
    private long scannedAtNs;

    /** Returns whether a scan is due. It stays due until {@link #onScanned} is called. */
    public boolean isDue(FileStamp directory) {
        nowNs = System.nanoTime();
        if (!directory.modified().equals(modified)) {
            modified = directory.modified();
            seenAtNs = nowNs;
            scannedAtNs = nowNs;
        }
        tickNs = directory.modified().toMillis() % 1_000 == 0 ? COARSE_TICK_NS : TICK_NS;
        return mayHaveChanged() || nowNs - scannedAtNs >= INTERVAL_NS;
    }

    /** Returns whether a due scan is more than the periodic one, because the directory's entries may have changed. */
    boolean mayHaveChanged() {
        return scannedAtNs - seenAtNs < tickNs;
    }

    /** Records that a scan that began after the last {@link #isDue} has found no fault. */
    public void onScanned() {
        scannedAtNs = nowNs;
    }
}
