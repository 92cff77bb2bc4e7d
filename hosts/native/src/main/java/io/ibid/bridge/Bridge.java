package io.ibid.bridge;

import io.ibid.peer.platform.Host;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The methods that {@code ibid.c} calls through JNI, from any thread. Each array that they return is a {@link Message}.
 * An exception means that the heap is too full to build an error message. The C code then reports the full heap.
 */
public final class Bridge {
    private static final Mode[] MODES = Mode.values();

    private static volatile @Nullable Library library;

    private Bridge() {}

    /**
     * Runs once, before the other methods, and returns the greatest length of a request.
     *
     * @param isOwnRuntime whether {@code ibid.c} has created this runtime, and so decides the size of its heap
     */
    static int start(boolean isOwnRuntime) {
        if (isOwnRuntime) {
            System.setProperty(Host.HEAP_OPTION_PROPERTY, "ibid_set_heap_limit");
            Host.install(new GuestHost());
            // The JDK copies the environment on its first use, which must not race with a later setenv of the app.
            Objects.requireNonNull(System.getenv());
        }
        Limits limits = Limits.ofHeap(Runtime.getRuntime().maxMemory());
        library = new Library(limits);
        return limits.requestBytes();
    }

    static long openQueue() {
        return library().openQueue();
    }

    static void closeQueue(long queue) {
        library().closeQueue(queue);
    }

    static byte[] request(int mode, long queue, long id, String method, byte[] request) {
        return library().request(MODES[mode], queue, id, method, request);
    }

    /**
     * Answers a {@code store.execute} that reads one id and need not wait. Otherwise does nothing, and returns null.
     */
    static byte @Nullable [] tryRead(int mode, long queue, long id, byte[] request) {
        return library().tryRead(MODES[mode], queue, id, request);
    }

    static void cancel(long queue, long id) {
        library().cancel(queue, id);
    }

    static byte[] next(long queue, int timeoutMs) {
        return library().next(queue, timeoutMs);
    }

    private static Library library() {
        return Objects.requireNonNull(library);
    }
}
