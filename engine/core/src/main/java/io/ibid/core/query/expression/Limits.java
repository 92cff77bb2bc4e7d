package io.ibid.core.query.expression;

import io.ibid.core.query.data.PeerContext;
import io.ibid.core.query.data.WorkLimits;
import io.ibid.core.value.Value;
import java.util.function.Supplier;

/** The limits of one execution, and its clock. Confined to that execution. */
public interface Limits extends WorkLimits {

    /**
     * Returns whether the large values that expressions decode or compute count as memory. They must not where a lack
     * of memory would change which documents a peer selects.
     */
    default boolean countsValues() {
        return false;
    }

    /** Returns whether large fields are decoded only once, and reported as work even where they count as no memory. */
    default boolean metersDecoding() {
        return countsValues();
    }

    /** Works like {@link #reserve}, but a statement that holds little memory may wait for that of others. */
    default boolean awaitReservation(long bytes) {
        return reserve(bytes);
    }

    /**
     * Reserves memory for a result that is collected for a caller that wants all rows at once.
     *
     * @throws io.ibid.core.error.IbidException naming the limit, if the result does not fit
     */
    default void reserveResult(long bytes) {}

    /**
     * Releases all that {@link #reserveResult} has reserved, once the collected rows are returned to the caller or
     * dropped.
     */
    default void releaseResult() {}

    /** Returns the value of {@code clock()}: milliseconds since 1970, constant during one execution. */
    long nowMs();

    /** Returns nanoseconds since an arbitrary origin, for profiles. By default they follow from {@link #nowMs}. */
    default long nanoTime() {
        return nowMs() * 1_000_000;
    }

    /**
     * Receives the chosen plan, for the system collections that show requests.
     *
     * @param plan builds the tree that EXPLAIN shows, without estimates; may be called later, by any thread
     * @param planNs the time that choosing the plan took
     * @param argumentBytes the size of the arguments that the plan may keep reachable
     */
    default void planned(Supplier<Value.Struct> plan, long planNs, long argumentBytes) {}

    /** Returns the caller's rights and the peer's state, which are constant during one execution. */
    default PeerContext peer() {
        return PeerContext.NONE;
    }

    /** Returns where the statement comes from, for profiles. */
    default Origin origin() {
        return Origin.UNKNOWN;
    }

    /**
     * Where a statement comes from.
     *
     * @param requestType {@code SDK} or {@code http_api}
     * @param requestId its {@code _id} in {@code system:active_requests}; empty if the request is not tracked
     * @param parseNs the time that parsing took; 0 if the statement was cached
     */
    record Origin(String databaseId, String requestType, String requestId, long parseNs) {
        public static final Origin UNKNOWN = new Origin("", "SDK", "", 0);
    }

    /** Returns limits with the given memory and no deadline. The time is passed in because the core reads no clock. */
    static Limits of(long nowMs, long memoryBytesMax) {
        return new FixedLimits(nowMs, memoryBytesMax);
    }
}
