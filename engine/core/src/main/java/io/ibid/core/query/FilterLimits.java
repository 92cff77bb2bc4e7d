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

    /** The characters that matchers may visit, and the bytes that may be decoded. That takes about a second. */
    private static final long WORK_MAX = 1 << 27;

    /** A statement's further documents may be as long as this, in characters for each of their extra steps. */
    private static final long WORK_PER_EXTRA_STEP = 1 << 16;

    private final long extraSteps;
    private final boolean metersDecoding;
    private long work;
    private long steps;
    private long memoryBytes;

    FilterLimits() {
        this(0);
    }

    /** @param extraSteps additional steps for a statement that tests many documents */
    FilterLimits(long extraSteps) {
        this(extraSteps, /* metersDecoding= */ false);
    }

    private FilterLimits(long extraSteps, boolean metersDecoding) {
        this.extraSteps = extraSteps;
        this.metersDecoding = metersDecoding;
    }

    /** Returns limits for a scope that is dropped after one document, and with it the fields that it has decoded. */
    static FilterLimits ofOneDocument(long extraSteps) {
        return new FilterLimits(extraSteps, /* metersDecoding= */ true);
    }

    /** Resets the step count for the next document. */
    void reset() {
        steps = 0;
        work = 0;
    }

    long steps() {
        return steps;
    }

    @Override
    public void check() {
        if (QueryThreshold.FILTER_STEPS.isExceededBy(++steps - extraSteps)) {
            throw tooManySteps();
        }
    }

    @Override
    public void spend(long more) {
        work += more;
        if (work > WORK_MAX + extraSteps * WORK_PER_EXTRA_STEP) {
            throw tooManySteps();
        }
    }

    @Override
    public boolean metersDecoding() {
        return metersDecoding;
    }

    private static IbidException tooManySteps() {
        return new IbidException(
                ErrorCode.QUERY_EXECUTION,
                "evaluating the condition exceeds the limit of " + QueryThreshold.FILTER_STEPS.intValue()
                        + " steps per document; simplify it");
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
