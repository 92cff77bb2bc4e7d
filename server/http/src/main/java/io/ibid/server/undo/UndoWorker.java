package io.ibid.server.undo;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.Threads;
import io.ibid.server.http.Failure;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/** Runs the undos of one database, one at a time, and ends the last before the database closes. Thread-safe. */
final class UndoWorker implements AutoCloseable {
    private static final Failure CLOSED =
            new Failure(503, ErrorCode.STORE_CLOSED.text(), "this server has closed the database");

    private record Job(UndoRun run, FutureTask<Value.Struct> report, Thread thread) {}

    private @Nullable Job job;
    private boolean isClosed;

    /** Starts a run on a thread of its own, and returns its report. */
    synchronized Future<Value.Struct> start(UndoRun run) {
        if (isClosed) {
            throw CLOSED.rejection();
        }
        if (job != null && !job.report().isDone()) {
            throw Failure.conflict("another undo of this database is running; try again when it has ended")
                    .with("Retry-After", "5")
                    .rejection();
        }
        FutureTask<Value.Struct> report = new FutureTask<>(run::run);
        Thread thread = Threads.daemon("http-undo", report);
        Threads.startOrThrow(thread);
        job = new Job(run, report, thread);
        return report;
    }

    /** Cancels a run unless it has ended, and waits for its end. */
    void end(UndoRun run, Failure reason) throws InterruptedException {
        Job last = lastJob();
        if (last != null && last.run().equals(run) && !last.report().isDone()) {
            run.cancel(reason);
            last.thread().join();
        }
    }

    private synchronized @Nullable Job lastJob() {
        return job;
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        Job last = lastJob();
        try {
            if (last != null) {
                end(last.run(), CLOSED);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
