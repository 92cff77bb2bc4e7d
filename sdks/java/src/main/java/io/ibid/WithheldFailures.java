package io.ibid;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The failures of one transaction's statements that no code has observed yet. Thread-safe.
 *
 * <p>{@code CompletableFuture.allOf} leaves a trace only on a future that is incomplete. So a stage does not fail until
 * something waits for it or inspects it, or the transaction ends.
 */
final class WithheldFailures {
    private final Executor callbacks;

    /** In the order of their occurrence. A stage here is complete only if it was inspected or cancelled. */
    private final Map<TrackedStage<?>, Throwable> failures = new LinkedHashMap<>();

    private boolean hasEnded;

    /** @param callbacks completes the stages that have handlers */
    WithheldFailures(Executor callbacks) {
        this.callbacks = callbacks;
    }

    void add(TrackedStage<?> stage, Throwable failure) {
        synchronized (this) {
            if (!hasEnded && !stage.isObserved()) {
                failures.put(stage, failure);
                return;
            }
        }
        release(stage, failure);
    }

    synchronized boolean isEmpty() {
        return failures.isEmpty();
    }

    /** Fails the stages that have been observed or inspected meanwhile. */
    synchronized void releaseObserved() {
        new LinkedHashMap<>(failures).forEach((stage, failure) -> {
            if (stage.isObserved()) {
                failures.remove(stage);
                release(stage, failure);
            } else if (stage.isPolled()) {
                release(stage, failure);
            }
        });
    }

    /** Fails a withheld stage on the thread that is about to ask whether it is complete. */
    void onInspection(TrackedStage<?> stage) {
        Throwable failure;
        synchronized (this) {
            failure = failures.containsKey(stage) && stage.isObserved() ? failures.remove(stage) : failures.get(stage);
        }
        if (failure != null) {
            stage.completeExceptionally(failure);
        }
    }

    /** Fails all stages, and returns the first failure that no code has observed. */
    synchronized @Nullable Throwable end() {
        hasEnded = true;
        releaseObserved();
        Throwable first =
                failures.isEmpty() ? null : failures.values().iterator().next();
        failures.forEach(this::release);
        failures.clear();
        return first;
    }

    private void release(TrackedStage<?> stage, Throwable failure) {
        callbacks.execute(() -> stage.completeExceptionally(failure));
    }
}
