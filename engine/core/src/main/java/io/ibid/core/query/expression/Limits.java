package io.ibid.core.query.expression;

import io.ibid.core.query.data.WorkLimits;
import io.ibid.core.value.Value;
import java.util.function.Supplier;

/**
 * What bounds one execution, and its moment. Confined to the execution it is given to.
 */
public interface Limits extends WorkLimits {

    /**
     * Takes memory for a result that is collected for a caller who wants all rows at once.
     *
     * @throws io.ibid.core.error.IbidException naming the limit, when the result does not fit
     */
    default void reserveResult(long bytes) {}

    /** The collected rows are the caller's now, or dropped: gives back all that {@link #reserveResult} took. */
    default void releaseResult() {}

    /** What {@code clock()} answers: milliseconds since 1970, the same during one execution. */
    long nowMs();

    /** Nanoseconds from some moment on, for profiles; as long as nobody measures, {@link #nowMs}. */
    default long nanoTime() {
        return nowMs() * 1_000_000;
    }

    /**
     * Told how the statement is run, for those who look at running requests.
     *
     * @param plan makes the tree that EXPLAIN shows, without estimates; may be called later, by any thread
     * @param planNs how long choosing it took
     * @param argumentBytes the size of the arguments that the plan may hold on to
     */
    default void planned(Supplier<Value.Struct> plan, long planNs, long argumentBytes) {}

    /** Where the statement comes from, for profiles. */
    default Origin origin() {
        return Origin.UNKNOWN;
    }

    /**
     * Where a statement comes from.
     *
     * @param requestType {@code SDK} or {@code http_api}
     * @param requestId its {@code _id} in {@code system:active_requests}; empty when nobody keeps account of it
     * @param parseNs how long it took to parse it; 0 when it was known already
     */
    record Origin(String databaseId, String requestType, String requestId, long parseNs) {
        public static final Origin UNKNOWN = new Origin("", "SDK", "", 0);
    }

    /** No deadline, the given memory; nowMs is passed in because core reads no clock by itself. */
    static Limits of(long nowMs, long memoryBytesMax) {
        return new FixedLimits(nowMs, memoryBytesMax);
    }
}
