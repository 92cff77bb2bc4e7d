package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.S3_REWRITE_MS;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a pause between two writes of one key. Google Cloud Storage and R2 reject more than one a second. A write that
 * has failed counts too, because it may have taken effect. Thread-safe.
 */
final class RewriteLimiter {
    private final Set<String> inFlight = new HashSet<>();

    /** When each key's latest write ended, oldest first. It holds only keys that were written within one pause. */
    private final SequencedMap<String, Long> endedMs = new LinkedHashMap<>();

    interface Permit extends AutoCloseable {
        @Override
        void close();
    }

    /** Waits until the key may be written. Close the permit when the write has ended. */
    synchronized Permit acquire(String key) throws InterruptedException {
        for (long waitMs = remainingMs(key); waitMs > 0; waitMs = remainingMs(key)) {
            wait(waitMs);
        }
        inFlight.add(key);
        return () -> release(key);
    }

    private long remainingMs(String key) {
        long nowMs = nowMs();
        while (!endedMs.isEmpty()
                && S3_REWRITE_MS.isReachedBy(nowMs - endedMs.firstEntry().getValue())) {
            endedMs.pollFirstEntry();
        }
        if (inFlight.contains(key)) {
            return Long.MAX_VALUE;
        }
        Long latestMs = endedMs.get(key);
        return latestMs == null ? 0 : latestMs + S3_REWRITE_MS.value() - nowMs;
    }

    private synchronized void release(String key) {
        inFlight.remove(key);
        endedMs.putLast(key, nowMs());
        notifyAll();
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
