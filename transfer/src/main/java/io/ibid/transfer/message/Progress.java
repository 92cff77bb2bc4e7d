package io.ibid.transfer.message;

/** Shows how far one phase of a long task is, until it is closed. */
public interface Progress extends AutoCloseable {
    /**
     * Shows how far the work is.
     *
     * @param done how much of {@code total} is done, in any unit; a total of 0 or less is unknown
     * @param documents how many documents that is
     */
    void update(long done, long total, long documents);

    /** False if nobody sees it, so that finding the total would be wasted. */
    default boolean isShown() {
        return true;
    }

    @Override
    default void close() {}
}
