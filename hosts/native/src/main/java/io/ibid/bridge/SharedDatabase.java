package io.ibid.bridge;

import static io.ibid.runtime.threshold.SdkThreshold.CLOSE_DRAIN_MS;

import io.ibid.bridge.calls.CallHost;
import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.thread.InFlight;
import io.ibid.peer.runtime.thread.WorkerPool;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.StatementFailures;
import io.ibid.runtime.statement.StatementFailures.FailureLine;
import io.ibid.runtime.statement.StatementWarnings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** An open database with the queues that are attached to it. It closes when the last of them leaves. Thread-safe. */
final class SharedDatabase {
    private static final long LOST_RESPONSE_MS = 10_000;

    private static final Logger LOG = Logs.of(SharedDatabase.class);

    /** Most rows fit into a buffer of this size. */
    private static final int ROW_BYTES = 512;

    /** A row of this size needs no budget, however much its encoding escapes. */
    private static final long SMALL_ROW_BYTES = Limits.SMALL_BYTES / 8;

    private final long handle;
    private final CallHost host;
    private final OpenDatabase database;
    private final Runnable onClosed;
    private final LostLocks locks;
    private final List<CallQueue> queues = new CopyOnWriteArrayList<>();
    private final StatementWarnings warnings = new StatementWarnings();
    private final StatementFailures failures = new StatementFailures();
    private final BooleanSupplier stopsRead = this::isClosing;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** The writes on the loop. The database itself waits for the writes that run on their callers' threads. */
    private final InFlight writes = new InFlight();

    /** The queues of the whole process. A queue that has left may still wait for a write. */
    private final Collection<CallQueue> allQueues;

    private volatile boolean isClosing;

    SharedDatabase(long handle, CallHost host, CallQueue opener, Collection<CallQueue> allQueues, Runnable onClosed) {
        this.allQueues = allQueues;
        this.handle = handle;
        this.host = host;
        this.database = host.database();
        this.onClosed = onClosed;
        this.locks = opener.library().locks();
        queues.add(opener);
        database.engine().database().taskRecovery().whenHeapWasFull(this::onTaskAborted);
    }

    /** Returns the reply to {@code database.open}. */
    Value description() {
        return Value.Struct.builder()
                .put("database", Value.of(handle))
                .put("databaseID", Value.of(database.databaseId()))
                .put("directory", Value.of(directory().toString()))
                .put("peerKey", Value.of(database.peerKey()))
                .build();
    }

    CallHost host() {
        return host;
    }

    Path directory() {
        return database.directory();
    }

    /** The aborted task may have owed a response, so the requests that are open now get a deadline. */
    private void onTaskAborted(Throwable cause) {
        locks.onOverflow();
        allQueues.forEach(
                queue -> database.engine().env().timers().after(LOST_RESPONSE_MS, queue.expiryOfRequests(host, cause)));
    }

    // ---- statements on the caller's thread

    /**
     * Returns whether the statement is a read by id. An invalid statement gives false, so that the normal path reports
     * its error.
     */
    boolean isReadById(Request request) {
        try {
            return database.engine()
                    .runner()
                    .prepare(request.text("query"), ExecuteOptions.STANDARD)
                    .isReadById();
        } catch (IbidException invalid) {
            return false;
        }
    }

    /**
     * Runs a statement, and returns its reply. Returns null if the statement has met damage, and must run again on the
     * loop.
     */
    byte @Nullable [] execute(long id, Request request, Budget transit) {
        String query = request.text("query");
        boolean isRead = request.access() == Request.Access.READ;
        ExecuteOptions how = new ExecuteOptions(request.strictMode(), 0, isRead ? stopsRead : () -> false, Caller.SDK);
        try (Execution execution = database.execute(query, request.struct("args"), how);
                Budget.Charge charge = transit.newCharge()) {
            byte[] reply = replyOf(execution, id, request.encoding(), charge);
            warnings.log(query, execution.warnings());
            return reply;
        } catch (RuntimeException e) {
            if (isRead && isClosing) {
                throw Errors.databaseClosed();
            }
            if (database.engine().salvageRetry().appliesTo(e)) {
                return null;
            }
            Value.Struct arguments =
                    request.arguments().get("args") instanceof Value.Struct given ? given : Value.Struct.EMPTY;
            failures.log(FailureLine.of(query, arguments, e));
            throw e;
        }
    }

    /**
     * The rows of a mutation are not charged, because the mutation is durable already, and must not be reported as
     * failed.
     */
    private static byte[] replyOf(Execution execution, long id, Encoding encoding, Budget.Charge charge) {
        boolean isMutation = execution.kind().isMutation();
        List<byte[]> chunks = new ArrayList<>();
        ByteWriter scratch = new ByteWriter(ROW_BYTES);
        long bytes = 0;
        for (ResultRow row = execution.next(), next; row != null; row = next) {
            next = execution.next();
            if (next == null && chunks.isEmpty() && !isMutation && row.memoryBytes() <= SMALL_ROW_BYTES) {
                return encoding.replyWithRow(id, row, scratch);
            }
            chunks.add(encoding.chunk(row, scratch));
            bytes += Encoding.CHUNK_BYTES + scratch.size();
            if (!isMutation && bytes > Limits.SMALL_BYTES) {
                charge.set(bytes);
            }
        }
        Value.Struct fields = isMutation
                ? Value.Struct.builder()
                        .put("commit", Value.of(execution.commitId()))
                        .put("ids", new Value.Binary(Cbor.encode(new Value.Array(execution.mutatedIds()))))
                        .build()
                : Value.Struct.EMPTY;
        return encoding.result(Status.REPLY, id, chunks, fields);
    }

    // ---- calls on the loop

    /** Assigns a call to this database, unless the database is closing. */
    boolean admit(OpenCall call) {
        boolean isWrite = call.access == Request.Access.WRITE;
        if (isClosing || (isWrite && !writes.tryEnter())) {
            return false;
        }
        call.routeTo(host, isWrite ? writes::exit : () -> {});
        return true;
    }

    /** @param isCaller whether this thread has made the call, and so may do some of its work */
    void start(OpenCall call, Request request, boolean isCaller) {
        String method = request.method();
        if (!isCaller || !locks.isSafeForCallers() || !(call.mode.blocks() || Methods.isBrief(method))) {
            host.execute(calls -> call.start(calls, request));
        } else if (call.mode == Mode.CALL
                && (method.equals(Methods.EXECUTE_IN_TRANSACTION) || method.equals(Methods.COMMIT))) {
            startAndWork(call, request);
        } else {
            host.runSoon(calls -> call.start(calls, request));
        }
    }

    /** If the loop is idle, the caller runs the step of its transaction in place of a worker. */
    private void startAndWork(OpenCall call, Request request) {
        Thread caller = Thread.currentThread();
        List<Runnable> work = new ArrayList<>(1);
        host.runSoon(calls -> {
            if (Thread.currentThread() == caller) {
                WorkerPool.withhold(() -> call.start(calls, request), work::add);
            } else {
                call.start(calls, request);
            }
        });
        work.forEach(Runnable::run);
    }

    // ---- attaching and closing

    synchronized boolean attach(CallQueue queue) {
        return !isLeaving() && queues.add(queue);
    }

    /** Ends the calls of a queue that has closed. Idempotent. */
    void detach(CallQueue queue) {
        if (isLeaving()) {
            host.endSync();
        }
        queue.disconnectFrom(host, Errors.queueClosed());
        synchronized (this) {
            if (queues.equals(List.of(queue))) {
                beginClosing();
            } else if (!isClosing) {
                queues.remove(queue);
            }
        }
    }

    boolean isClosing() {
        return isClosing;
    }

    /** Returns whether the database is closing, or will be as soon as its closed queues have detached. */
    boolean isLeaving() {
        return isClosing || queues.stream().allMatch(CallQueue::isClosed);
    }

    void awaitClosed() {
        closed.join();
    }

    /** @param done runs on any thread, once the folder is unlocked and every call has ended */
    void close(Runnable done) {
        CompletableFuture<Void> unused = closed.thenRun(done);
        beginClosing();
    }

    private synchronized void beginClosing() {
        if (isClosing) {
            return;
        }
        isClosing = true;
        try {
            Threads.startUrgent("ibid-" + database.databaseId() + "-drain", this::drainAndClose);
        } catch (OutOfMemoryError e) {
            isClosing = false; // so that the next attempt starts the thread
            throw e;
        }
    }

    private void drainAndClose() {
        try {
            host.endSync();
            queues.forEach(queue -> queue.disconnectFrom(host, Errors.databaseClosed()));
            writes.close(CLOSE_DRAIN_MS.value());
        } catch (RuntimeException | Error e) {
            LOG.error("Ending the calls of the database {} failed", database.databaseId(), e);
        } finally {
            host.close(this::finishClosing);
        }
    }

    private void finishClosing() {
        try {
            IbidException unconfirmed =
                    Errors.closed("The database was closed before a write was confirmed; it may or may not be stored");
            for (CallQueue queue : allQueues) {
                queue.failCallsOn(host, unconfirmed);
                queue.onClosed(this);
            }
        } finally {
            onClosed.run();
            closed.complete(null);
        }
    }
}
