package io.ibid.server.feed;

import io.ibid.core.value.Value;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The writes that a {@link Connector} has set aside: those that wait, and those that were rejected. A rejection is named
 * by its {@code _id}, and null stands for all. An unknown one is a rejection with 404. Thread-safe.
 */
public interface UnappliedWrites {
    /**
     * The writes that wait.
     *
     * @param since when the oldest began to wait, or null if none waits
     * @param problem why PostgreSQL refuses the oldest that it refuses; null if all wait for a paused table
     */
    record Waiting(long writes, long bytes, @Nullable Instant since, Connector.@Nullable Problem problem) {
        public static final Waiting NONE = new Waiting(0, 0, null, null);
    }

    /** @param skipped the rejections that cannot be retried, and stay */
    record Retried(long retried, long skipped) {}

    Waiting waiting();

    /**
     * Writes rejected values into their documents again, and removes their rejections.
     *
     * @throws io.ibid.core.error.IbidException {@code validation/invalid} if the named one cannot be retried
     */
    Retried retry(@Nullable Value rejection) throws InterruptedException;

    /** Makes the next attempt of waiting writes their last, and returns their number. */
    long giveUp(@Nullable Value rejection) throws InterruptedException;
}
