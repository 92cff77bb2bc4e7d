package io.ibid.bridge;

import io.ibid.bridge.calls.CallLoop;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.Threads;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.OpenOptions;
import io.ibid.runtime.statement.StatementFailures;
import io.ibid.runtime.statement.StatementFailures.FailureLine;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client of the library: its calls in flight, its untaken messages, and its database. Thread-safe. Its lock is
 * never held while a loop is borrowed or a call is ended.
 */
@SuppressWarnings("try") // the resource is the lock, which the body does not name
final class CallQueue {
    private static final long ID_MAX = 1L << 53;

    private sealed interface Phase {}

    /** @param wasClosed whether the queue has lost its database by a close */
    private record Detached(boolean wasClosed) implements Phase {}

    /** @param held the calls that came during the opening, in order. Each receives the database, or null */
    private record Opening(Queue<Consumer<@Nullable SharedDatabase>> held) implements Phase {}

    private record Attached(SharedDatabase database) implements Phase {}

    /** @param database the database from which the queue must still detach */
    private record Closing(@Nullable SharedDatabase database) implements Phase {}

    private record Closed() implements Phase {}

    private final Library library;
    private final long handle;
    private final String name;
    private final Mailbox mailbox;
    private final LostLocks.TimedLock lock;
    private final Map<Long, OpenCall> calls = new HashMap<>();

    /** The same calls by their {@linkplain OpenCall#ticket tickets}. {@link #abandonCalls} reads it without the lock. */
    private final Map<Long, OpenCall> callsByTicket = new ConcurrentHashMap<>();

    private final UnreceivedOutcomes unreceived = new UnreceivedOutcomes();
    private final StatementFailures rejections = new StatementFailures();
    private Phase phase = new Detached(false);

    /** The id and ticket of the last blocking call. These ids count down, so that they differ from the client's ids. */
    private long lastOwnId;

    private long lastTicket;
    private long callBytes;

    /** The statements in flight for which no thread waits. Later statements must not overtake them. */
    private int sentReads;

    private int sentWrites;

    CallQueue(Library library, long handle) {
        this.library = library;
        this.handle = handle;
        this.lock = library.locks().newLock();
        this.name = Long.toString(handle);
        this.mailbox = new Mailbox(library.queuedBytes());
    }

    /** Returns the name by which the engine knows this client. */
    String name() {
        return name;
    }

    Mailbox mailbox() {
        return mailbox;
    }

    Library library() {
        return library;
    }

    Limits limits() {
        return library.limits();
    }

    boolean isClosed() {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            return phase instanceof Closing || phase instanceof Closed;
        }
    }

    /** Returns the message for the caller, or throws the failure of a call that has not started. */
    byte[] request(Mode mode, long id, String method, byte[] bytes, Encoding encoding) {
        try {
            checkAdmission(mode, id, method, 0);
        } catch (IbidException e) {
            logRejection(method, e);
            throw e;
        }
        try (Budget.Charge charge = library.transit().newCharge()) {
            return start(mode, id, method, bytes, encoding, charge.forParsing("one call"));
        }
    }

    private byte[] start(Mode mode, long id, String method, byte[] bytes, Encoding encoding, ParseBudget budget) {
        Request request;
        OpenCall call;
        try {
            request = decode(method, bytes, encoding, budget);
            byte[] answer = tryOnThisThread(mode, id, request);
            if (answer != null) {
                return answer;
            }
            call = newCall(mode, id, request);
        } catch (RuntimeException e) {
            if (mode != Mode.SEND_UNANSWERED) {
                throw e;
            }
            mailbox.put(new Mailbox.Slot(), Errors.message(encoding, id, e));
            return Message.PENDING;
        }
        register(call, method);
        try {
            call.chargeWatch();
            route(call, request);
        } catch (RuntimeException | Error e) {
            call.fail(e);
        }
        return call.awaitReturn();
    }

    private Request decode(String method, byte[] bytes, Encoding encoding, ParseBudget budget) {
        try {
            return Request.decode(method, bytes, encoding, budget);
        } catch (IbidException e) {
            logRejection(method, e);
            throw e;
        }
    }

    /** Logs the failure of a statement of which the engine does not know. Other calls are ignored. */
    void logRejection(String method, Throwable cause) {
        if (method.equals(Methods.EXECUTE) || method.equals(Methods.EXECUTE_IN_TRANSACTION)) {
            rejections.log(FailureLine.of("a call of " + method, null, cause));
        }
    }

    /**
     * A full queue rejects statements first. It has the same capacity again for other calls, such as those that end a
     * transaction or ask for an observer's next result. Blocking calls and watches have budgets of their own.
     */
    private void checkAdmission(Mode mode, long id, String method, long addedBytes) {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            if (isClosed()) {
                throw Errors.queueClosed();
            }
            if (mode == Mode.CALL) {
                if (Methods.isWatch(method)) {
                    throw Errors.invalid(method + " is a watch, so it needs ibid_watch or ibid_send");
                }
                return;
            }
            if (id < 1 || id > ID_MAX) {
                throw Errors.invalid("The id of a call must be from 1 to 2^53, not " + Long.toUnsignedString(id));
            }
            if (calls.containsKey(id)) {
                throw Errors.invalid("The id " + id + " belongs to a call that is still in flight");
            }
            int share = Methods.WITH_ROWS.contains(method) ? 1 : 2;
            if (exceeds(share, callBytes + mailbox.heldBytes(), addedBytes) && !method.equals(Methods.CLOSE)) {
                throw Errors.queueFull(limits());
            }
        }
    }

    boolean mailboxExceeds(double shareOfLimit, long addedBytes) {
        return exceeds(shareOfLimit, mailbox.heldBytes(), addedBytes);
    }

    /**
     * Returns whether this queue holds more than the given share of its limit, or all queues together hold more than
     * that share plus one whole limit. The second rule spares a queue that holds only a small amount.
     */
    private boolean exceeds(double shareOfLimit, long ownBytes, long addedBytes) {
        long limit = limits().queueBytes();
        return ownBytes > shareOfLimit * limit
                || (ownBytes + addedBytes > Limits.SMALL_BYTES
                        && library.queuedBytes().get() > (shareOfLimit + 1) * limit);
    }

    private OpenCall newCall(Mode mode, long id, Request request) {
        long ticket = nextTicket(mode);
        return new OpenCall(this, mode, mode == Mode.CALL ? ticket : id, ticket, request);
    }

    private long nextTicket(Mode mode) {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            return mode == Mode.CALL ? --lastOwnId : ++lastTicket;
        }
    }

    // ---- statements on the caller's thread

    /**
     * Runs a short request and returns its response, if the request is a read by id that need not wait. Otherwise
     * returns null. The mode must accept an immediate response.
     */
    byte @Nullable [] tryRead(Mode mode, long id, byte[] bytes, Encoding encoding) {
        checkAdmission(mode, id, Methods.EXECUTE, 0);
        Request request = decode(Methods.EXECUTE, bytes, encoding, ParseBudget.unlimited());
        return request.access() == Request.Access.READ ? tryRead(id, request, true) : null;
    }

    /** Returns null if the statement must be queued on the loop. */
    private byte @Nullable [] tryOnThisThread(Mode mode, long id, Request request) {
        if (!request.method().equals(Methods.EXECUTE) || (mode != Mode.CALL && mode != Mode.SEND)) {
            return null;
        }
        if (request.access() == Request.Access.READ) {
            return tryRead(id, request, mode == Mode.SEND);
        }
        boolean isPlain = mode == Mode.CALL && !request.flag("isNested") && request.isMutation();
        SharedDatabase database = isPlain ? databaseForWrite() : null;
        return database == null ? null : database.execute(id, request, library.transit());
    }

    private byte @Nullable [] tryRead(long id, Request request, boolean onlyById) {
        SharedDatabase database = databaseForRead(request.flag("isNested") || request.flag("isAwaited"));
        if (database == null || (onlyById && !database.isReadById(request))) {
            return null;
        }
        return database.execute(id, request, library.transit());
    }

    private @Nullable SharedDatabase databaseForRead(boolean mayOvertake) {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            return mayOvertake || sentWrites == 0 ? databaseForCaller() : null;
        }
    }

    private @Nullable SharedDatabase databaseForWrite() {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            return sentReads == 0 && sentWrites == 0 ? databaseForCaller() : null;
        }
    }

    private @Nullable SharedDatabase databaseForCaller() {
        return library.locks().isSafeForCallers() ? openDatabase() : null;
    }

    private @Nullable SharedDatabase openDatabase() {
        return phase instanceof Attached(SharedDatabase database) && !database.isClosing() ? database : null;
    }

    // ---- calls in flight

    private void register(OpenCall call, String method) {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            checkAdmission(call.mode, call.id, method, call.queuedBytes);
            callsByTicket.put(call.ticket, call);
            if (method.equals(Methods.EXECUTE_IN_TRANSACTION)) {
                unreceived.onSent(call);
            } else if (method.equals(Methods.COMMIT)) {
                call.commitsBefore(unreceived.of(call.transaction));
            }
            calls.put(call.id, call);
            count(call, 1);
        }
    }

    /**
     * Removes a call, which invokes this method once when it ends. A closed queue stays known to the library until its
     * writes have ended.
     */
    void unregister(OpenCall call) {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            if (!calls.remove(call.id, call)) {
                throw new AssertionError("the call " + call.id + " of the queue " + name + " has ended twice");
            }
            callsByTicket.remove(call.ticket);
            count(call, -1);
            retireIfDone();
            unreceived.onEnded(call);
        }
    }

    private void retireIfDone() {
        if (phase instanceof Closed && calls.isEmpty()) {
            library.removeQueue(handle);
        }
    }

    private void count(OpenCall call, int change) {
        callBytes += change * call.queuedBytes;
        library.queuedBytes().addAndGet(change * call.queuedBytes);
        if (call.mode != Mode.CALL) {
            sentReads += call.access == Request.Access.READ ? change : 0;
            sentWrites += call.access == Request.Access.WRITE ? change : 0;
        }
    }

    private @Nullable OpenCall callOf(long id) {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            return calls.get(id);
        }
    }

    /** Receives a message from the engine, and drops it if its call has ended. */
    void receive(long ticket, Calls.Kind kind, byte[] cbor) {
        OpenCall call;
        try (LostLocks.TimedLock unused = lock.acquire()) {
            call = callsByTicket.get(ticket);
        }
        if (call != null) {
            call.receive(kind, cbor);
        }
    }

    void cancel(long id) {
        OpenCall call = id > 0 ? callOf(id) : null;
        if (call != null) {
            call.cancel();
        }
    }

    private void fail(Predicate<OpenCall> which, Throwable cause) {
        List<OpenCall> chosen;
        try (LostLocks.TimedLock unused = lock.acquire()) {
            chosen = calls.values().stream().filter(which).toList();
        }
        chosen.forEach(call -> call.fail(cause));
    }

    /** Fails all calls, because the library has lost a lock. */
    void abandonCalls() {
        callsByTicket.values().forEach(OpenCall::abandon);
    }

    /** Fails the calls on this loop, and rolls back the transactions. The writes continue, and get their outcome. */
    void disconnectFrom(CallLoop loop, Throwable cause) {
        fail(call -> loop.equals(call.loop()) && !call.outlivesClosing, cause);
        loop.execute(open -> open.disconnect(name, id -> callOf(id) != null));
    }

    /** Fails all calls on this loop, because it may never answer them. */
    void failCallsOn(CallLoop loop, Throwable cause) {
        fail(call -> loop.equals(call.loop()), cause);
        disconnectFrom(loop, cause);
    }

    /**
     * Returns a task that runs {@link #failCallsOn} if a request that is open now still has no response. Later statements
     * would wait for that request for ever.
     */
    Runnable expiryOfRequests(CallLoop loop, Throwable cause) {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            List<OpenCall> open = calls.values().stream()
                    .filter(call -> loop.equals(call.loop()))
                    .toList();
            return () -> {
                if (open.stream().anyMatch(OpenCall::awaitsResponse)) {
                    failCallsOn(loop, cause);
                }
            };
        }
    }

    // ---- routing

    private void route(OpenCall call, Request request) {
        String method = request.method();
        if (method.equals(Methods.OPEN)) {
            open(call, () -> library.databases().open(OpenOptions.checked(request.arguments()), this));
        } else if (method.equals(Methods.ATTACH)) {
            open(call, () -> library.databases().attach(request.integer("database"), this));
        } else if (library.process().has(method)) {
            library.process().start(call, request);
        } else {
            SharedDatabase database;
            try (LostLocks.TimedLock unused = lock.acquire()) {
                if (phase instanceof Opening opening) {
                    opening.held().add(opened -> routeToDatabase(opened, call, request, false));
                    return;
                }
                database = phase instanceof Attached attached ? attached.database() : null;
            }
            routeToDatabase(database, call, request, true);
        }
    }

    private void routeToDatabase(@Nullable SharedDatabase database, OpenCall call, Request request, boolean isCaller) {
        if (request.method().equals(Methods.CLOSE)) {
            if (database == null) {
                call.reply(Value.NULL);
            } else {
                database.close(() -> call.reply(Value.NULL));
            }
        } else if (database != null && admit(database, call)) {
            database.start(call, request, isCaller);
        } else {
            call.fail(database == null ? whyNoDatabase() : Errors.databaseClosed());
        }
    }

    private IbidException whyNoDatabase() {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            return switch (phase) {
                case Detached(boolean wasClosed) when !wasClosed -> Errors.noDatabase();
                case Opening opening -> Errors.openingFailed();
                default -> Errors.databaseClosed();
            };
        }
    }

    /** The lock makes sure that a closing database either finds the call here or rejects it. */
    @SuppressWarnings("ReferenceEquality") // a call has no other identity
    private boolean admit(SharedDatabase database, OpenCall call) {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            return calls.get(call.id) == call && database.admit(call);
        }
    }

    // ---- opening and closing

    private void open(OpenCall call, Supplier<SharedDatabase> opener) {
        Opening opening = new Opening(new ArrayDeque<>());
        try (LostLocks.TimedLock unused = lock.acquire()) {
            if (isClosed()) {
                throw Errors.queueClosed();
            }
            if (phase instanceof Opening || openDatabase() != null) {
                throw Errors.invalid("The queue has a database already; close it, or open another queue");
            }
            phase = opening;
        }
        if (call.mode == Mode.CALL) {
            finishOpening(opening, call, opener);
            return;
        }
        try {
            Threads.startOrThrow(Threads.daemon("ibid-open", () -> finishOpening(opening, call, opener)));
        } catch (IbidException | OutOfMemoryError noThread) {
            leave(opening, null);
            throw noThread;
        }
    }

    private void finishOpening(Opening opening, OpenCall call, Supplier<SharedDatabase> opener) {
        SharedDatabase database;
        try {
            database = opener.get();
        } catch (RuntimeException | Error e) {
            leave(opening, null);
            call.fail(e);
            return;
        }
        leave(opening, database);
        call.reply(database.description());
    }

    /** Starts the held calls, and then ends the phase, so that no new call overtakes them. */
    private void leave(Opening opening, @Nullable SharedDatabase database) {
        while (true) {
            Consumer<@Nullable SharedDatabase> held;
            try (LostLocks.TimedLock unused = lock.acquire()) {
                held = opening.held().poll();
                if (held == null && phase instanceof Opening) {
                    phase = database == null ? new Detached(false) : new Attached(database);
                    return;
                }
            }
            if (held == null) {
                break;
            }
            held.accept(database);
        }
        if (database != null) {
            database.detach(this); // the queue was closed meanwhile
        }
    }

    /** Detaches this queue from a database that has closed. */
    void onClosed(SharedDatabase database) {
        try (LostLocks.TimedLock unused = lock.acquire()) {
            if (phase.equals(new Attached(database))) {
                phase = new Detached(true);
            }
        }
    }

    /** Closes the queue. Idempotent: if a full heap interrupts the closing, the next call resumes it. */
    void close() {
        mailbox.close();
        SharedDatabase database;
        try (LostLocks.TimedLock unused = lock.acquire()) {
            if (!isClosed()) {
                phase = new Closing(phase instanceof Attached attached ? attached.database() : null);
            }
            database = phase instanceof Closing closing ? closing.database() : null;
        }
        fail(call -> !call.outlivesClosing, Errors.queueClosed());
        library.process().disconnect(name);
        if (database != null) {
            database.detach(this);
        }
        try (LostLocks.TimedLock unused = lock.acquire()) {
            phase = new Closed();
            retireIfDone();
        }
    }
}
