package io.ibid.bridge;

import io.ibid.bridge.calls.CallLoop;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Calls;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A call that has not ended. It carries the engine's messages to the thread that waits for them, or to the mailbox. It
 * ends exactly once. Thread-safe.
 *
 * <p>A client that takes no messages cannot fill the heap. A watch of a state keeps only its latest event. Lines of the
 * log are dropped when the mailbox is half full, a large answer to a read becomes an error when it is full, and at
 * twice that size an expiring request is dropped, and any other watch fails. The reply to a write is always kept.
 */
final class OpenCall {
    /** The memory of a call without its arguments. An answer up to this size is always kept. */
    private static final int CALL_BYTES = 1 << 10;

    /** The memory of a watch in the engine, without its query and its arguments. */
    private static final int WATCH_BYTES = 2_048;

    /** Exists in advance, since the failure may be a full heap. */
    private static final Value.Struct INTERNAL_ERROR =
            Value.Struct.EMPTY.with("message", Value.of("The library could not finish the statement"));

    /** The call's id, which is negative if the client has chosen none. */
    final long id;

    /** Addresses the engine's messages. No other call of the queue ever has it, whereas an id may be used again. */
    final long ticket;

    final Mode mode;
    final Request.Access access;

    /** The memory that counts against the limit of the queue. */
    final long queuedBytes;

    /**
     * Whether the call still gets its outcome when the database closes. A write does, and so does a statement of a
     * transaction, because a commit may follow that statement.
     */
    final boolean outlivesClosing;

    /** The number of the transaction that the call names, if any. */
    final Value transaction;

    private final CallQueue queue;
    private final String method;
    private final Encoding encoding;
    private final @Nullable ResultJoiner joiner;

    /** The memory of a watch without its results, and 0 for a request. */
    private final long watchBytes;

    private final Budget.Charge charge;

    /**
     * Whether the call runs even if it is cancelled. A write does, so later reads must still wait for it. So does a
     * statement of a transaction, whose failure then fails the commit.
     */
    private final boolean outlivesCancel;

    /**
     * Receives what the function of {@code ibid.h} returns. The future is complete from the start if that function does
     * not block.
     */
    private final CompletableFuture<byte[]> returned = new CompletableFuture<>();

    private final Mailbox.Slot latestState = new Mailbox.Slot();
    private final Mailbox.Slot lastMessage = new Mailbox.Slot();
    private final byte[] heapFull;
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private volatile boolean isCancelled;

    /** Null until the call is routed, and for the requests that the queue serves itself. */
    private volatile @Nullable CallLoop loop;

    private volatile Runnable onEnded = () -> {};
    private int droppedLines;

    /** The code and message of the call's failure. */
    private volatile Value.@Nullable Struct error;

    /** For a commit, the statements whose responses the client had not taken when it sent the commit. */
    private volatile List<OpenCall> unreceived = List.of();

    OpenCall(CallQueue queue, Mode mode, long id, long ticket, Request request) {
        this.queue = queue;
        this.mode = mode;
        this.id = id;
        this.ticket = ticket;
        this.method = request.method();
        this.encoding = request.encoding();
        this.access = request.access();
        this.outlivesCancel = (access == Request.Access.WRITE && !request.flag("isAwaited"))
                || method.equals(Methods.EXECUTE_IN_TRANSACTION);
        this.transaction = request.arguments().get("transaction") instanceof Value.Int number ? number : Value.MISSING;
        this.outlivesClosing = access == Request.Access.WRITE || method.equals(Methods.EXECUTE_IN_TRANSACTION);
        boolean isWatch = Methods.isWatch(method);
        this.queuedBytes = isWatch || mode == Mode.CALL ? 0 : CALL_BYTES + request.heldBytes();
        this.watchBytes = isWatch ? WATCH_BYTES + request.queryBytes() + request.heldBytes() : 0;
        this.charge = (isWatch ? queue.library().watches() : queue.library().transit()).newCharge();
        // The reply to a write is not charged, because a write that has taken effect must not be reported as failed.
        LongConsumer onHeld = isWatch || request.isSelect() ? bytes -> charge.set(watchBytes + bytes) : bytes -> {};
        this.joiner = Methods.WITH_ROWS.contains(method)
                ? new ResultJoiner(encoding, isWatch, isWatch && request.flag("withPatches"), onHeld)
                : null;
        this.heapFull = Errors.heapFull(encoding, id);
        if (!mode.blocks()) {
            returned.complete(Message.PENDING);
        }
    }

    /** Throws if this is a watch, and the watches hold too much memory already. */
    void chargeWatch() {
        charge.set(watchBytes);
    }

    /** @param ended runs once the client can see the last message */
    void routeTo(CallLoop target, Runnable ended) {
        loop = target;
        onEnded = ended;
    }

    @Nullable
    CallLoop loop() {
        return loop;
    }

    Value.@Nullable Struct error() {
        return error;
    }

    /** Returns whether the client has the last message, from the mailbox or from the function that it has called. */
    boolean isReceived() {
        return lastMessage.wasTaken() || returned.getNow(Message.PENDING) != Message.PENDING;
    }

    void commitsBefore(List<OpenCall> unreceivedStatements) {
        unreceived = unreceivedStatements;
    }

    /** Adds the first failure that the client has not observed. The engine knows of those that are still to come. */
    private Value.Struct withUnobserved(Value.Struct arguments) {
        for (OpenCall statement : unreceived) {
            Value.Struct failure = statement.error;
            if (failure != null) {
                return arguments.with("unobserved", failure);
            }
        }
        return arguments;
    }

    boolean awaitsResponse() {
        return !hasEnded.get() && (!Methods.isWatch(method) || !returned.isDone());
    }

    /** Passes the call to its handler, unless it has ended on its way. Loop only. */
    void start(Calls calls, Request request) {
        try {
            if (!hasEnded.get()) {
                // The joiner charges the parts of a SELECT, so the engine need not collect its rows to bound them.
                Value.Struct arguments = method.equals(Methods.EXECUTE)
                        ? request.arguments().with("isStreamed", Value.of(request.isSelect()))
                        : withUnobserved(request.arguments());
                calls.start(queue.name(), id, ticket, method, () -> arguments);
            }
        } catch (RuntimeException | Error e) {
            fail(e);
        }
        if (mode == Mode.WATCH) {
            returned.complete(Message.PENDING);
        }
    }

    /** Waits for what the function of {@code ibid.h} returns. */
    byte[] awaitReturn() {
        return returned.join();
    }

    /** Receives a message from the engine. */
    void receive(Calls.Kind kind, byte[] cbor) {
        try {
            switch (kind) {
                case ERROR -> {
                    Value.Struct failure = (Value.Struct) Cbor.decode(cbor);
                    error = failure;
                    end(Errors.message(encoding, id, failure), Ending.FAILED);
                }
                case REPLY -> convert(Status.REPLY, cbor);
                case EVENT -> convert(Status.EVENT, cbor);
            }
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    private void convert(Status status, byte[] cbor) {
        byte[] message = joiner == null
                ? encoding.fromCbor(status, id, cbor)
                : joiner.add(status, id, (Value.Struct) Cbor.decode(cbor));
        if (message == null || hasEnded.get()) {
            return;
        }
        if (status == Status.EVENT) {
            emit(message, cbor);
        } else if (mode != Mode.CALL && isRepeatable() && message.length > CALL_BYTES && isFull(1, message)) {
            fail(Errors.queueFull(queue.limits()));
        } else {
            end(message, Ending.REPLIED);
        }
    }

    private boolean isRepeatable() {
        return access == Request.Access.READ || method.equals(Methods.READ_ATTACHMENT);
    }

    private boolean isFull(double shareOfLimit, byte[] message) {
        return queue.mailboxExceeds(shareOfLimit, message.length);
    }

    private void emit(byte[] message, byte[] cbor) {
        if (mode == Mode.CALL) {
            fail(Errors.invalid(method + " has events, so it needs ibid_watch or ibid_send"));
        } else if (Methods.STATES.contains(method) || (method.equals(Methods.FETCH) && isProgress(cbor))) {
            queue.mailbox().put(latestState, message);
        } else if (method.equals(Methods.OBSERVE_LOG)) {
            emitLine(message);
        } else if (!isFull(2, message)) {
            queue.mailbox().put(new Mailbox.Slot(), message);
        } else if (!Methods.EXPIRING_REQUESTS.contains(method)) {
            fail(Errors.queueFull(queue.limits()));
        }
    }

    private static boolean isProgress(byte[] cbor) {
        return Cbor.decode(cbor) instanceof Value.Struct event
                && event.get("type").equals(Value.of("Progress"));
    }

    private synchronized void emitLine(byte[] message) {
        if (isFull(0.5, message)) {
            droppedLines++;
            return;
        }
        if (droppedLines > 0) {
            Value warning = Value.Struct.EMPTY
                    .with("level", Value.of("Warning"))
                    .with(
                            "message",
                            Value.of(droppedLines + " lines of the log were dropped, because the queue was full"));
            droppedLines = 0;
            queue.mailbox().put(new Mailbox.Slot(), encoding.message(Status.EVENT, id, warning));
        }
        queue.mailbox().put(new Mailbox.Slot(), message);
    }

    void reply(Value result) {
        try {
            end(encoding.message(Status.REPLY, id, result), Ending.REPLIED);
        } catch (OutOfMemoryError e) {
            fail(e);
        }
    }

    /** Ends the call with an error, and stops it in the engine. */
    void fail(Throwable cause) {
        if (hasEnded.get()) {
            return;
        }
        byte[] message;
        error = INTERNAL_ERROR;
        try {
            message = Errors.message(encoding, id, cause);
            error = cause instanceof IbidException ? Calls.describe(cause) : INTERNAL_ERROR;
            queue.logRejection(method, cause);
        } catch (OutOfMemoryError e) {
            message = heapFull;
        }
        end(message, Ending.STOPPED);
    }

    /** Fails the call without telling its queue or the engine, whose locks may be lost. */
    void abandon() {
        byte[] message = Errors.message(encoding, id, Errors.lostLock());
        if (hasEnded.compareAndSet(false, true) && !returned.complete(message) && !isCancelled) {
            queue.mailbox().put(lastMessage, message);
        }
    }

    void cancel() {
        isCancelled = true;
        if (!outlivesCancel) {
            end(Message.PENDING, Ending.STOPPED);
        }
    }

    /** Ends the call. The message is delivered last, so that a client which has received it may reuse the id. */
    private void end(byte[] message, Ending how) {
        if (!hasEnded.compareAndSet(false, true)) {
            return;
        }
        try {
            queue.library().noteOverflow(message);
            charge.close();
            releaseId(how);
        } finally {
            boolean isReturned = (mode == Mode.CALL || how != Ending.REPLIED) && returned.complete(message);
            if (!isReturned && !isCancelled) {
                queue.mailbox().put(lastMessage, message);
            }
            returned.complete(Message.PENDING);
            onEnded.run();
        }
    }

    /** Queues the cancellation first, so that the loop has ended this call before it starts another with the id. */
    private void releaseId(Ending how) {
        try {
            CallLoop target = loop;
            if (how == Ending.STOPPED && target != null) {
                target.execute(calls -> calls.cancel(queue.name(), id));
            }
        } finally {
            queue.unregister(this);
        }
    }

    private enum Ending {
        REPLIED,
        FAILED,
        /** The call has failed or is cancelled, and the engine does not know that. */
        STOPPED
    }
}
