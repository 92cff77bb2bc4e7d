package io.ibid.core.query;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.threshold.QueryThreshold;

/**
 * Limits the cost of testing one document. Conditions also come from remote peers, and are tested in the background, so
 * a few nested loops must not keep the device busy. The limits are fixed, so that all peers reach the same result.
 */
final class FilterLimits implements Limits {

    private final long extraSteps;
    private long steps;
    private long memoryBytes;

    FilterLimits() {
        this(0);
    }

    /** @param extraSteps additional steps for a statement that tests many documents */
    FilterLimits(long extraSteps) {
        this.extraSteps = extraSteps;
    }

    /** Resets the step count for the next document. */
    void reset() {
        steps = 0;
    }

    long steps() {
        return steps;
    }

    @Override
    public void check() {
        if (QueryThreshold.FILTER_STEPS.isExceededBy(++steps - extraSteps)) {
            throw new IbidException(
                    ErrorCode.QUERY_EXECUTION,
                    "evaluating the condition exceeds the limit of " + QueryThreshold.FILTER_STEPS.intValue()
                            + " steps per document; simplify it");
        }
    }

    @Override
    public boolean reserve(long bytes) {
        memoryBytes += bytes;
        return !QueryThreshold.FILTER_MEMORY_BYTES.isExceededBy(memoryBytes);
    }

    @Override
    public void release(long bytes) {
        memoryBytes -= bytes;
    }

    @Override
    public long nowMs() {
        return 0;
    }
}
