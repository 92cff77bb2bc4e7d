package io.ibid.core.error;

import org.jspecify.annotations.Nullable;

/**
 * Waits for memory, so that a step which must not be lost can be repeated. See {@link RetriedOnFullHeap}. Thread-safe.
 */
public final class HeapWait {
    /** Static, because all databases of a process share the heap. */
    private static volatile @Nullable Runnable wait;

    private HeapWait() {}

    /** Sets how a thread waits. A host that cannot block sets nothing. */
    public static void install(Runnable hostWait) {
        wait = hostWait;
    }

    /** Returns when another attempt may succeed. Throws the error if the host cannot wait. */
    public static void after(OutOfMemoryError full) {
        Runnable current = wait;
        if (current == null) {
            throw full;
        }
        current.run();
    }
}
