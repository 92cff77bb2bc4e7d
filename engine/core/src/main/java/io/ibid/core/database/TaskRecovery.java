package io.ibid.core.database;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.HeapWait;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Keeps a failed read of the store from stopping the database. Such a failure may abort any task of the loop, and
 * breaks no invariant of the stored data. The task may have left a session or a transfer without its next step, so all
 * sessions end, and the periodic work starts again after a pause. The same holds for a full heap, after which the
 * observers also load their results again. Loop only.
 */
public final class TaskRecovery {
    private static final long RETRY_MS = 2_000;

    private static final Logger LOG = Logs.of(TaskRecovery.class);

    private final Timers timers;
    private final Consumer<IbidException> endSessions;
    private final Runnable resetState;
    private final Runnable resumeWork;
    private final Queue<Consumer<Throwable>> fullHeapListeners = new ConcurrentLinkedQueue<>();
    private boolean isResumptionScheduled;

    /** @param resetState discards the state of sessions and observers, which may be half changed. Idempotent */
    TaskRecovery(Timers timers, Consumer<IbidException> endSessions, Runnable resetState, Runnable resumeWork) {
        this.timers = timers;
        this.endSessions = endSessions;
        this.resetState = resetState;
        this.resumeWork = resumeWork;
    }

    /** Runs a task whose failed read must not keep the caller from its next task. Other failures are thrown. */
    public void guard(Runnable task) {
        guard(Runnable::run, task);
    }

    /** As {@link #guard(Runnable)}, without a lambda that would need memory. */
    <T> void guard(Consumer<T> task, T argument) {
        try {
            task.accept(argument);
        } catch (IbidException failure) {
            if (!recoverFrom(failure)) {
                throw failure;
            }
        }
    }

    /**
     * Handles an exception from a task of the loop. Returns false if it is neither a failed read nor a full heap, or if
     * a session cannot be ended; the host must then stop the database.
     */
    public boolean recoverFrom(Throwable thrown) {
        if (thrown instanceof OutOfMemoryError full) {
            recoverFromFullHeap(full);
            return true;
        }
        if (!(thrown instanceof IbidException failure)
                || (failure.code() != ErrorCode.STORE_BACKEND && failure.code() != ErrorCode.STORE_CORRUPT)) {
            return false;
        }
        if (!isResumptionScheduled) {
            LOG.warn(
                    "Reading the store failed, so sync reconnects and background work is retried: {}",
                    failure.getMessage());
            scheduleResumption();
        }
        try {
            endSessions.accept(failure);
            return true;
        } catch (IbidException unended) {
            failure.addSuppressed(unended);
            return false;
        }
    }

    /** Adds an idempotent listener that the loop calls after a full heap has aborted a task. Any thread. */
    public void whenHeapWasFull(Consumer<Throwable> listener) {
        fullHeapListeners.add(listener);
    }

    /** Waits for memory, and then rebuilds from the store what the aborted task may have changed. */
    void recoverFromFullHeap(OutOfMemoryError cause) {
        HeapWait.after(cause);
        rebuild(cause);
    }

    @RetriedOnFullHeap
    private void rebuild(OutOfMemoryError cause) {
        resetState.run();
        fullHeapListeners.forEach(listener -> listener.accept(cause));
        if (!isResumptionScheduled) {
            LOG.warn("The heap was full, so sync reconnects and observers run again", cause);
            scheduleResumption();
        }
    }

    private void scheduleResumption() {
        timers.after(RETRY_MS, () -> {
            isResumptionScheduled = false;
            resumeWork.run();
        });
        isResumptionScheduled = true;
    }
}
