package io.ibid.core.query;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.threshold.QueryThreshold;

/**
 * What one test of one document may cost. Conditions come from other peers too, and are tested where nobody waits for a
 * single one: a few loops in each other must not keep the device busy. The bounds are fixed, so that all peers come to
 * the same answer.
 */
final class FilterLimits implements Limits {

    private final long extraSteps;
    private long steps;
    private long memoryBytes;

    FilterLimits() {
        this(0);
    }

    /** @param extraSteps for a statement that tests many documents */
    FilterLimits(long extraSteps) {
        this.extraSteps = extraSteps;
    }

    /** Begins with the next document. */
    void reset() {
        steps = 0;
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
