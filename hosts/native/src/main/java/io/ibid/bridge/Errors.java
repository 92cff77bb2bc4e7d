package io.ibid.bridge;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.Threads;
import io.ibid.runtime.calls.Calls;
import java.util.List;

/** The errors that the bridge itself raises, and the messages of all errors. */
final class Errors {
    private static final String RAISE = "raise the heap with "
            + (Host.current().operatingSystem().equals("Android")
                    ? "android:largeHeap"
                    : "ibid_set_heap_limit or IBID_HEAP_MB");

    static final String OR_RAISE = ", or " + RAISE;

    /** Parts of what HotSpot, an image and the engine report. An image has its own text for an array that cannot fit. */
    private static final List<String> FULL_HEAP_TEXTS =
            List.of("Java heap", "heap size", "Array allocation too large", "heap is full");

    /** HotSpot and an image both report a thread that cannot start as an {@link OutOfMemoryError} with this text. */
    private static final String NO_THREAD_TEXT = "create native thread";

    /** Part of what an image reports if the system refuses memory although the heap is below its limit. */
    private static final String NO_SYSTEM_MEMORY_TEXT = "Could not commit";

    private Errors() {}

    static IbidException invalid(String message) {
        return new IbidException(ErrorCode.VALIDATION, message);
    }

    static IbidException closed(String message) {
        return new IbidException(ErrorCode.STORE_CLOSED, message);
    }

    static IbidException queueClosed() {
        return closed("The queue is closed");
    }

    static IbidException databaseClosed() {
        return closed("The database is closed");
    }

    static IbidException openingFailed() {
        return closed("The database is not open, because opening it has failed");
    }

    static IbidException lostLock() {
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "The library has stopped, because an overflow of its heap has left a lock held. Acknowledged writes are"
                        + " stored, and others may be. Restart the process, and " + RAISE);
    }

    static IbidException noDatabase() {
        return closed("The queue has no database; make the request database.open first");
    }

    static IbidException queueFull(Limits limits) {
        return invalid("The queue is full: its calls and untaken messages hold more than " + (limits.queueBytes() >> 20)
                + " MiB, or those of all queues twice that. Take the messages, wait for replies" + OR_RAISE);
    }

    static IbidException requestTooLong(Limits limits) {
        return invalid("The request is longer than " + (limits.requestBytes() >> 20) + " MiB. Split it" + OR_RAISE);
    }

    static IbidException tooManyWatches(Limits limits) {
        return invalid("The observers with their results, the subscriptions and the other watches need more than "
                + (limits.watchBytes() >> 20) + " MiB. Cancel some, observe fewer rows" + OR_RAISE);
    }

    static IbidException tooMuchInTransit(Limits limits) {
        return new IbidException(
                ErrorCode.QUERY_EVALUATION,
                "The results and the arguments of the running calls need more than " + (limits.requestBytes() >> 20)
                        + " MiB. Make fewer large calls at once, read in pages with LIMIT" + OR_RAISE);
    }

    static byte[] message(Encoding encoding, long id, Throwable cause) {
        if (!(cause instanceof OutOfMemoryError lack)) {
            return message(encoding, id, Calls.describe(cause));
        }
        String text = String.valueOf(lack.getMessage());
        if (text.contains(NO_THREAD_TEXT)) {
            return message(encoding, id, Threads.shortage(lack));
        }
        return text.contains(NO_SYSTEM_MEMORY_TEXT) ? message(encoding, id, noSystemMemory()) : heapFull(encoding, id);
    }

    private static IbidException noSystemMemory() {
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "The system has no memory left for the process, so the call has failed; a write may or may not be stored."
                        + " Try again later, or raise the limit of the process or its container");
    }

    static byte[] message(Encoding encoding, long id, Value.Struct error) {
        return reportsFullHeap(error) ? heapFull(encoding, id) : encoding.message(Status.ERROR, id, error);
    }

    static byte[] heapFull(Encoding encoding, long id) {
        return Message.empty(encoding == Encoding.JSON ? Status.HEAP_FULL_JSON : Status.HEAP_FULL_CBOR, id);
    }

    /** The engine quotes an {@link OutOfMemoryError}, whose text advises an option that applications cannot set. */
    private static boolean reportsFullHeap(Value.Struct error) {
        return error.get("code") instanceof Value.Text(String code)
                && (code.equals("internal") || code.equals(ErrorCode.STORE_BACKEND.text()))
                && error.get("message") instanceof Value.Text(String message)
                && FULL_HEAP_TEXTS.stream().anyMatch(message::contains);
    }
}
