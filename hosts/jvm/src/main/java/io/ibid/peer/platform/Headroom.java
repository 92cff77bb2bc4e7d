package io.ibid.peer.platform;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.HeapWait;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.HeapFullException;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A softly held megabyte, which the collector frees before it reports a full heap. Work in flight can finish in that
 * memory, and new work waits or is rejected until the megabyte fits again. Thread-safe.
 */
public final class Headroom {
    private static final int CHUNK_BYTES = 16 << 10;

    /** A native image needs no headroom: no application shares its heap, and small objects may exceed the limit. */
    private static final int CHUNKS = System.getProperty("org.graalvm.nativeimage.imagecode") == null ? 64 : 0;

    private static final long PAUSE_NS = 200_000_000;

    /** After so many failed refills, one free chunk suffices, because the waiting work may be what frees memory. */
    private static final int REFILLS_MAX = 16;

    private static volatile SoftReference<byte[][]> reserve = new SoftReference<>(new byte[CHUNKS][CHUNK_BYTES]);
    private static volatile int failedRefills;
    private static volatile long failedAtNs = System.nanoTime();

    /** Keeps the compiler from removing the allocation that tests the heap. */
    @SuppressWarnings("UnusedVariable")
    private static volatile byte @Nullable [] probe;

    private Headroom() {}

    /** Lets the engine wait for memory. Idempotent. */
    public static void install() {
        // The first use of a class needs memory, and these are used when there is none.
        LockSupport.parkNanos(0);
        IbidException unused = HeapFullException.of(new OutOfMemoryError());
        HeapWait.install(() -> {
            LockSupport.parkNanos(PAUSE_NS);
            await();
        });
    }

    /** Whether the headroom is there. Neither allocates nor blocks. */
    public static boolean isIntact() {
        return CHUNKS == 0 || reserve.get() != null;
    }

    /** Whether new work may begin. Restores the headroom if it fits. */
    public static boolean admitsWork() {
        return isIntact() || tryRefill(0);
    }

    /** Returns the error for work that is not admitted. */
    public static IbidException rejection() {
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "The heap is full; try again later, or raise the heap's limit",
                new OutOfMemoryError("less than 2 MB are free"));
    }

    /** Waits until work that cannot be rejected may begin. */
    public static void await() {
        while (!isIntact() && !tryRefill(PAUSE_NS) && !(failedRefills >= REFILLS_MAX && fitsChunk())) {
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    private static boolean fitsChunk() {
        try {
            probe = new byte[CHUNK_BYTES];
            probe = null;
            return true;
        } catch (OutOfMemoryError full) {
            return false;
        }
    }

    /**
     * Succeeds if twice the headroom fits. The attempt holds its memory softly too, so it fails no other thread.
     *
     * @param restNs the least time since the last failure, which has cost a full collection
     */
    private static synchronized boolean tryRefill(long restNs) {
        if (!isIntact() && System.nanoTime() - failedAtNs >= restNs) {
            if (tryAllocate()) {
                failedRefills = 0;
            } else {
                failedRefills = Math.min(REFILLS_MAX, failedRefills + 1);
                failedAtNs = System.nanoTime();
            }
        }
        return isIntact();
    }

    private static boolean tryAllocate() {
        try {
            SoftReference<byte[][]> next = new SoftReference<>(new byte[2 * CHUNKS][]);
            for (int i = 0; i < 2 * CHUNKS; i++) {
                if (!tryFill(next, i, i + 1, new byte[CHUNK_BYTES])) {
                    return false;
                }
            }
            reserve = next;
            return tryFill(next, CHUNKS, 2 * CHUNKS, null);
        } catch (OutOfMemoryError full) {
            return false;
        }
    }

    /** A method of its own, so that no variable holds the chunks during an allocation. */
    private static boolean tryFill(SoftReference<byte[][]> held, int from, int to, byte @Nullable [] chunk) {
        byte[][] chunks = held.get();
        if (chunks != null) {
            Arrays.fill(chunks, from, to, chunk);
        }
        return chunks != null;
    }
}
