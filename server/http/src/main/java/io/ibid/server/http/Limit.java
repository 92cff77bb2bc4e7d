package io.ibid.server.http;

import io.ibid.core.threshold.Threshold;
import org.jspecify.annotations.Nullable;

/**
 * A threshold that the operator may override.
 *
 * @param configured null for the threshold's own value
 */
public record Limit(Threshold threshold, @Nullable Long configured) {

    public long value() {
        return configured == null ? threshold.value() : configured;
    }

    long startTimer() {
        threshold.observe(false);
        return value();
    }

    public boolean isExceededBy(long amount) {
        return threshold.observe(amount > value());
    }
}
