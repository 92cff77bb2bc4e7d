package io.ibid.core.query.data;

import io.ibid.core.query.function.WorkMeter;

/**
 * The limits on time and working memory of one execution, which also bound the work that a {@link Source} does for it.
 * Confined to that execution.
 */
public interface WorkLimits extends WorkMeter {

    /**
     * Checks for cancellation. It is called for every row and in every long loop, so it must cost only a few
     * nanoseconds.
     *
     * @throws io.ibid.core.error.IbidException {@code query/execution} if the statement was cancelled or has timed out
     */
    void check();

    /** Limits without a deadline ignore the work. */
    @Override
    default void spend(long steps) {}

    /**
     * Reserves memory for a sort, a group or a result that cannot stream. Returns false if the statement or the process
     * has reached its limit.
     */
    boolean reserve(long bytes);

    /** Returns how much {@link #reserve} would grant now, for work that can trade memory for reads. */
    default long availableBytes() {
        return Long.MAX_VALUE;
    }

    /** Releases memory that {@link #reserve} has granted. */
    void release(long bytes);
}
