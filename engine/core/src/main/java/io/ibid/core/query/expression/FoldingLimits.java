package io.ibid.core.query.expression;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/**
 * Bounds the work of folding one statement's constants. A preparation has no deadline and no memory account, so what
 * exceeds the bound is left to the execution, which has both.
 */
final class FoldingLimits implements Limits {
    private long stepsLeft = 1 << 23;

    boolean isExhausted() {
        return stepsLeft < 0;
    }

    @Override
    public void spend(long steps) {
        stepsLeft -= steps;
        if (isExhausted()) {
            throw new IbidException(ErrorCode.QUERY_EXECUTION, "the constants take too long to fold");
        }
    }

    @Override
    public void check() {}

    @Override
    public boolean reserve(long bytes) {
        return bytes <= 0;
    }

    @Override
    public void release(long bytes) {}

    @Override
    public long nowMs() {
        return 0;
    }
}
