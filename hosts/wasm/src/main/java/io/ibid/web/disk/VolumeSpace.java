package io.ibid.web.disk;

import io.ibid.core.database.DiskReserve;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides the size of a {@link Volume}. It keeps a reserve allocated, so that EVICT works even if another program has
 * used up the quota. Soon after a file is deleted, it closes the gap, returns the surplus to the host, and overwrites
 * the other free pages, so that erased data leaves the files.
 */
final class VolumeSpace implements DiskReserve.Disk {
    private static final Logger LOG = Logs.of(VolumeSpace.class);

    /**
     * Between these bounds the reserve is twice the store: removing tiny documents writes as much as they take, and so
     * does the merge after it.
     */
    private static final long RESERVE_BYTES_MIN = 1 << 20;

    private static final long RESERVE_BYTES_MAX = 32 << 20;
    private static final int STEP_PAGES = 128;
    private static final int STEPS_AT_CLOSE = 64;

    final Volume volume;
    private final Timers timers;
    private Timers.@Nullable Timer timer;
    private long reserveBytes = RESERVE_BYTES_MIN;
    private long syncsAtReclaim = -1;
    private boolean isRetryScheduled;
    private Runnable deleteAttachments = () -> {};

    /** Null before {@link #start} and after {@link #stop}. */
    private @Nullable VolumeStore store;

    VolumeSpace(HostFiles files, Timers timers) throws IOException {
        this.timers = timers;
        this.volume = new Volume(files, this::scheduleVacuum);
    }

    void start(VolumeStore store) {
        this.store = store;
        scheduleVacuum();
    }

    void onFull(Runnable deleteAttachments) {
        this.deleteAttachments = deleteAttachments;
    }

    /**
     * Frees the space of evicted documents if the disk is nearly full. The next write may be another eviction, which
     * would not ask for space.
     */
    void onEviction() {
        try {
            if (!volume.reserve(reserveBytes() + Pages.offset(Pages.GROWTH_PAGES))) {
                reclaim();
            }
        } catch (IOException e) {
            LOG.warn("Allocating space in {} failed: {}", volume.path, e.getMessage());
        }
    }

    /** Schedules a deletion of unreferenced attachments, because a page releases an attachment without a commit. */
    private void deleteAttachmentsLater() {
        if (!isRetryScheduled) {
            isRetryScheduled = true;
            timers.after(DiskThreshold.RECLAIM_DELAY_MS.value(), () -> {
                isRetryScheduled = false;
                deleteAttachments.run();
            });
        }
    }

    private long reserveBytes() {
        if (store != null) {
            store.ifOpen(
                    sorted -> reserveBytes = Math.min(RESERVE_BYTES_MIN + 2 * sorted.sizeBytes(), RESERVE_BYTES_MAX));
        }
        return reserveBytes;
    }

    @Override
    public boolean fits(long bytes) {
        return hasSpare(bytes) || (reclaim() && hasSpare(bytes));
    }

    @Override
    public boolean hasSpare(long bytes) {
        try {
            return volume.reserve(bytes + reserveBytes());
        } catch (IOException e) {
            throw Failures.of("allocate space", volume.path, e);
        }
    }

    /**
     * Frees dead data, so that the first write after an eviction succeeds. Returns false if nothing was committed since
     * the last call.
     */
    private boolean reclaim() {
        if (store == null || store.salvaging.syncs() == syncsAtReclaim) {
            deleteAttachmentsLater();
            return false;
        }
        deleteAttachments.run();
        store.reclaimSpace();
        syncsAtReclaim = store.salvaging.syncs();
        return true;
    }

    private void scheduleVacuum() {
        schedule(DiskThreshold.RECLAIM_DELAY_MS.value());
    }

    private void schedule(long delayMs) {
        if (store != null && timer == null) {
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

    /** Stops the vacuum. It must be called before the store is closed. */
    void stop() {
        reserveBytes = reserveBytes();
        store = null;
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
