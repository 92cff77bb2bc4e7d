package io.ibid.core.storage.sorted;

import io.ibid.core.error.RetriedOnFullHeap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A task that waits in the {@link Background} at most once at a time. Thread-safe. */
final class Job {
    private static final long RETRY_MS = 1_000;

    private final Background background;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** Null once cancelled, so that a waiting timer does not keep a closed store in memory. */
    private volatile @Nullable Runnable task;

    Job(Background background, Runnable task) {
        this.background = background;
        this.task = task;
    }

    /**
     * Does nothing if the task is already waiting. A full heap does not fail the caller, whose write may be in the
     * journal already. The caller waits for memory instead.
     */
    void schedule(long delayMs) {
        if (task != null && !isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            submit(delayMs);
        }
    }

    @RetriedOnFullHeap
    private void submit(long delayMs) {
        background.schedule(delayMs, this::run);
    }

    private void run() {
        isScheduled.set(false);
        Runnable current = task;
        if (current != null) {
            try {
                current.run();
            } catch (OutOfMemoryError full) { // the task could not even report its failure
                schedule(RETRY_MS);
            }
        }
    }

    /** Does not wait for a task that is running. */
    void cancel() {
        task = null;
    }
}
