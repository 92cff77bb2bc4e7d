package io.ibid.transfer.message;

/** Shows the progress of one phase of a long task, until it is closed. */
public interface Progress extends AutoCloseable {
    /**
     * Updates the progress.
     *
     * @param done how much of {@code total} is done, in any unit. A total of 0 or less means unknown
     * @param documents the number of documents done
     */
    void update(long done, long total, long documents);

    /** Returns false if the progress is not displayed, so that computing the total would be wasted. */
    default boolean isShown() {
        return true;
    }

    @Override
    default void close() {}
}
