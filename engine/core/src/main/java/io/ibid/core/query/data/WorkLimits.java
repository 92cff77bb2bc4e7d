package io.ibid.core.query.data;

/**
 * The time and the working memory of one execution, which also bound what a {@link Source} does for it. Confined to
 * that execution.
 */
public interface WorkLimits {

    /**
     * Called for every row and in every long loop, so it must cost a few nanoseconds.
     *
     * @throws io.ibid.core.error.IbidException with {@code query/execution} when the statement was cancelled or its
     *     time is over
     */
    void check();

    /**
     * Takes memory for a sort, a group or a result that cannot stream; false when the statement or the process may not
     * have more.
     */
    boolean reserve(long bytes);

    /** How much {@link #reserve} would grant now, for work that can trade memory for reads. */
    default long availableBytes() {
        return Long.MAX_VALUE;
    }

    /** Gives back what {@link #reserve} took. */
    void release(long bytes);
}
