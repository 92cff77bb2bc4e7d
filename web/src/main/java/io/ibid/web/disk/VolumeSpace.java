package io.ibid.web.disk;

import io.ibid.core.database.DiskReserve;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides the size of a {@link Volume}. It keeps a reserve allocated, so that EVICT works after anybody has used up the quota. Soon after a file is
 * deleted, it closes the gap, returns the surplus to the host, and overwrites the rest, so that erased data leaves the files.
 */
final class VolumeSpace implements DiskReserve.Disk {
    private static final Logger LOG = Logs.of(VolumeSpace.class);

    /** The reserve is the minimum plus the size of the store, up to the maximum. */
    private static final long RESERVE_BYTES_MIN = 1 << 20;

    private static final long RESERVE_BYTES_MAX = 32 << 20;
    private static final int STEP_PAGES = 128;
    private static final int STEPS_AT_CLOSE = 64;

    final Volume volume;
    private final Timers timers;
    private LongSupplier storeBytes = () -> 0;
    private Timers.@Nullable Timer timer;
    private boolean isRunning;

    VolumeSpace(HostFiles files, Timers timers) throws IOException {
        this.timers = timers;
        this.volume = new Volume(files, this::scheduleVacuum);
    }

    void start(LongSupplier storeBytes) {
        this.storeBytes = storeBytes;
        isRunning = true;
        scheduleVacuum();
    }

    private long reserveBytes() {
        return Math.min(RESERVE_BYTES_MIN + storeBytes.getAsLong(), RESERVE_BYTES_MAX);
    }

    @Override
    public boolean fits(long bytes) {
        try {
            return volume.reserve(bytes + reserveBytes());
        } catch (IOException e) {
            throw Failures.of("allocate space", volume.path, e);
        }
    }

    private void scheduleVacuum() {
        schedule(DiskThreshold.RECLAIM_DELAY_MS.value());
    }

    private void schedule(long delayMs) {
        if (isRunning && timer == null) {
            timer = timers.after(delayMs, () -> {
                timer = null;
                if (vacuum()) {
                    schedule(0);
                }
            });
        }
    }

    /** Performs one step, and returns whether another should follow at once. */
    private boolean vacuum() {
        try {
            volume.commit();
            if (!volume.pages.isCompact()) {
                volume.compact(STEP_PAGES);
                return true;
            }
            volume.pages.truncate(Pages.covering(reserveBytes()) + Pages.GROWTH_PAGES);
            if (volume.pages.erase(STEP_PAGES)) {
                return true;
            }
            volume.flush();
        } catch (IOException e) {
            LOG.warn("Reclaiming space in {} failed, and will be retried: {}", volume.path, e.getMessage());
            scheduleVacuum();
        }
        return false;
    }

    /** Must precede the closing of the store. */
    void stop() {
        long lastBytes = storeBytes.getAsLong();
        storeBytes = () -> lastBytes;
        isRunning = false;
        if (timer != null) {
            timer.cancel();
        }
    }

    /** Vacuums for a bounded time, because a short-lived process never reaches the timer. */
    void finish() {
        int steps = 0;
        while (steps < STEPS_AT_CLOSE && vacuum()) {
            steps++;
        }
    }
}
