package io.ibid.runtime.device;

import static io.ibid.runtime.threshold.SdkThreshold.RECENT_ERRORS;

import io.ibid.core.value.Value;
import io.ibid.runtime.logging.Excerpt;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The last errors in the log of this process, for an operator who cannot see that log. Any thread. */
final class RecentErrors {
    /** There is one instance, because all databases of a process share its log. */
    static final RecentErrors INSTANCE = new RecentErrors();

    private final Deque<Value> errors = new ArrayDeque<>();

    private RecentErrors() {}

    void add(long wallMs, String logger, String message) {
        Value error = Value.Struct.builder()
                .put("timestamp", Value.of(Instant.ofEpochMilli(wallMs).toString()))
                .put("target", Value.of(logger))
                .put("message", Value.of(Excerpt.of(message)))
                .build();
        synchronized (errors) {
            while (RECENT_ERRORS.isReachedBy(errors.size())) {
                errors.removeFirst();
            }
            errors.addLast(error);
        }
    }

    /** Returns the errors, oldest first. */
    Value latest() {
        synchronized (errors) {
            return new Value.Array(List.copyOf(errors));
        }
    }
}
