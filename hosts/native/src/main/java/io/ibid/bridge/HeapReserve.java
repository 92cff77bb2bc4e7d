package io.ibid.bridge;

import org.jspecify.annotations.Nullable;

/**
 * Memory that is kept for closing a queue and cancelling a call. Both operations free memory, but must allocate some
 * first, so a full heap could otherwise stay full. Thread-safe.
 */
final class HeapReserve {
    private static final int BYTES = 512 << 10;

    private volatile byte @Nullable [] reserve;

    void release() {
        reserve = null;
    }

    /** Allocates the reserve, unless it exists already or the heap is nearly full. */
    void refill() {
        if (reserve == null) {
            Runtime runtime = Runtime.getRuntime();
            if (runtime.totalMemory() - runtime.freeMemory() < runtime.maxMemory() / 4 * 3) {
                reserve = new byte[BYTES];
            }
        }
    }
}
