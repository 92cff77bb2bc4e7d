package io.ibid.peer.platform;

import io.ibid.core.threshold.Threshold;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A timeout for a blocking call that has none of its own: unless it is closed in time, it runs an action that breaks
 * the call.
 */
public final class Watchdog implements AutoCloseable {
    private final CompletableFuture<Boolean> isInTime = new CompletableFuture<>();

    /** @param onExpiry runs on a timer thread, and must not block */
    @SuppressWarnings("FutureReturnValueIgnored") // the future only carries the timer
    public Watchdog(Threshold limitMs, Runnable onExpiry) {
        isInTime.completeOnTimeout(false, limitMs.startTimer(), TimeUnit.MILLISECONDS)
                .thenAccept(inTime -> {
                    if (!inTime) {
                        limitMs.expired();
                        onExpiry.run();
                    }
                });
    }

    public boolean hasExpired() {
        return !isInTime.getNow(true);
    }

    @Override
    public void close() {
        isInTime.complete(true);
    }
}
