package io.ibid.core.database;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Keeps a failed read of the store from stopping the database. Such a failure may abort any task of the loop, and
 * breaks no invariant of the stored data. The task may have left a session or a transfer without its next step, so all
 * sessions end, and the periodic work starts again after a pause. Loop only.
 */
public final class ReadFailures {
    private static final long RETRY_MS = 2_000;

    private static final Logger LOG = Logs.of(ReadFailures.class);

    private final Timers timers;
    private final Consumer<IbidException> endSessions;
    private final Runnable resumeWork;
    private boolean isResumptionScheduled;

    ReadFailures(Timers timers, Consumer<IbidException> endSessions, Runnable resumeWork) {
        this.timers = timers;
        this.endSessions = endSessions;
        this.resumeWork = resumeWork;
    }

    /** Runs a task whose failed read must not keep the caller from its next task. Other failures are thrown. */
    public void guard(Runnable task) {
        try {
            task.run();
        } catch (IbidException failure) {
            if (!recoverFrom(failure)) {
                throw failure;
            }
        }
    }

    /**
     * Handles an exception from a task of the loop. Returns false if it is no failed read, or if a session cannot be
     * ended; the host must then stop the database.
     */
    public boolean recoverFrom(Throwable thrown) {
        if (!(thrown instanceof IbidException failure)
                || (failure.code() != ErrorCode.STORE_BACKEND && failure.code() != ErrorCode.STORE_CORRUPT)) {
            return false;
        }
        if (!isResumptionScheduled) {
            LOG.warn(
                    "Reading the store failed, so sync reconnects and background work is retried: {}",
                    failure.getMessage());
            isResumptionScheduled = true;
            timers.after(RETRY_MS, () -> {
                isResumptionScheduled = false;
                resumeWork.run();
            });
        }
        try {
            endSessions.accept(failure);
            return true;
        } catch (IbidException unended) {
            failure.addSuppressed(unended);
            return false;
        }
    }
}
