package io.ibid.bridge;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.platform.Threads;
import io.ibid.runtime.calls.Calls;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The queues and the databases of the process. Each method is one function of {@code ibid.h}. Thread-safe. */
final class Library {
    private static final long LOCK_SAMPLE_MS = 1_000;

    private final Limits limits;
    private final LostLocks locks;
    private final AtomicLong lastHandle = new AtomicLong();
    private final Map<Long, CallQueue> queues = new ConcurrentHashMap<>();
    private final Databases databases = new Databases(lastHandle::incrementAndGet, this::post, queues.values());
    private final HeapReserve reserve = new HeapReserve();
    private final ProcessLoop process;
    private final Budget watches;
    private final Budget transit;

    /** The memory of the requests in flight and of the untaken messages, in all queues. */
    private final AtomicLong queuedBytes = new AtomicLong();

    Library(Limits limits) {
        this(limits, LOCK_SAMPLE_MS);
    }

    Library(Limits limits, long lockSampleMs) {
        Logs.install(LogRouter.INSTANCE);
        this.limits = limits;
        this.locks = new LostLocks(lockSampleMs, () -> queues.values().forEach(CallQueue::abandonCalls));
        this.watches = new Budget(limits.watchBytes(), 0, () -> Errors.tooManyWatches(limits));
        this.transit = new Budget(limits.requestBytes(), Limits.SMALL_BYTES, () -> Errors.tooMuchInTransit(limits));
        this.process = new ProcessLoop(this::post, databases::awaitClosed);
    }

    /** Opens a queue and returns its handle. The C code reports any exception as a full heap. */
    long openQueue() {
        if (queues.size() >= limits.queues()) {
            throw new IllegalStateException("The heap has no room for another queue");
        }
        long handle = lastHandle.incrementAndGet();
        queues.put(handle, new CallQueue(this, handle));
        return handle;
    }

    void closeQueue(long handle) {
        try {
            CallQueue queue = queues.get(handle);
            if (queue != null) {
                queue.close();
            }
        } catch (OutOfMemoryError e) {
            reserve.release(); // the C code retries
            locks.onOverflow();
            throw e;
        } catch (IbidException e) {
            throwUnlessStopped(e); // the mailbox is closed, so the client's dispatcher ends
        }
    }

    byte[] request(Mode mode, long handle, long id, String method, byte[] request) {
        CallQueue queue = queues.get(handle);
        Encoding encoding = Encoding.of(request);
        try {
            if (queue == null) {
                throw Errors.queueClosed();
            }
            locks.check();
            reserve.refill();
            Threads.reserve();
            return queue.request(mode, id, method, request, encoding);
        } catch (RuntimeException | Error e) {
            boolean isClosed = queue == null || (!locks.isStopped() && queue.isClosed());
            return mode == Mode.SEND_UNANSWERED && isClosed ? Message.CLOSED : failure(encoding, id, e);
        }
    }

    byte @Nullable [] tryRead(Mode mode, long handle, long id, byte[] request) {
        CallQueue queue = queues.get(handle);
        Encoding encoding = Encoding.of(request);
        try {
            return queue == null ? null : queue.tryRead(mode, id, request, encoding);
        } catch (RuntimeException | Error e) {
            return failure(encoding, id, e);
        }
    }

    void cancel(long handle, long id) {
        try {
            CallQueue queue = queues.get(handle);
            if (queue != null) {
                queue.cancel(id);
            }
        } catch (OutOfMemoryError e) {
            reserve.release();
            locks.onOverflow();
            throw e;
        } catch (IbidException e) {
            throwUnlessStopped(e); // every call has ended
        }
    }

    private void throwUnlessStopped(IbidException failure) {
        if (!locks.isStopped()) {
            throw failure;
        }
    }

    /** Starts the watch for lost locks if the last message of a call reports a full heap. */
    void noteOverflow(byte[] message) {
        if (Message.reportsFullHeap(message)) {
            locks.onOverflow();
        }
    }

    private byte[] failure(Encoding encoding, long id, Throwable cause) {
        if (cause instanceof OutOfMemoryError) { // the message may not fit
            locks.onOverflow();
        }
        byte[] message = Errors.message(encoding, id, cause);
        noteOverflow(message);
        return message;
    }

    byte[] next(long handle, int timeoutMs) {
        CallQueue queue = queues.get(handle);
        return queue == null ? Message.CLOSED : queue.mailbox().take(timeoutMs);
    }

    /** Passes on what {@link #request} has returned, for a client that takes all its answers from {@link #next}. */
    void putIntoMailbox(long handle, byte[] message) {
        CallQueue queue = queues.get(handle);
        if (queue != null) {
            queue.mailbox().put(new Mailbox.Slot(), message);
        }
    }

    /** Receives a message from the engine. */
    void post(String client, long ticket, Calls.Kind kind, byte[] cbor) {
        CallQueue queue = queues.get(Long.valueOf(client));
        if (queue != null) {
            queue.receive(ticket, kind, cbor);
        }
    }

    void removeQueue(long handle) {
        queues.remove(handle);
    }

    LostLocks locks() {
        return locks;
    }

    Limits limits() {
        return limits;
    }

    /** Returns the budget of the watches, and of the last results of the observers. */
    Budget watches() {
        return watches;
    }

    /**
     * Returns the budget of the requests whose function has not returned, and of the results that are being encoded.
     */
    Budget transit() {
        return transit;
    }

    AtomicLong queuedBytes() {
        return queuedBytes;
    }

    Databases databases() {
        return databases;
    }

    ProcessLoop process() {
        return process;
    }
}
