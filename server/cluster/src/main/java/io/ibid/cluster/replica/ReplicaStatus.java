package io.ibid.cluster.replica;

import org.jspecify.annotations.Nullable;

/**
 * A replica's state and its position in the log.
 *
 * @param leader the address in the latest CLAIM. Null if there is no CLAIM, if the leader has resigned, or if the CLAIM
 *     names this server, which no longer holds that term
 * @param term the offset of the latest CLAIM, or -1
 * @param offset the next offset to read
 * @param lag how many records the log is known to hold from that offset on
 * @param problem why the replica has failed or makes no progress; null if it is healthy
 */
public record ReplicaStatus(
        State state,
        @Nullable String leader,
        long term,
        long offset,
        long lag,
        @Nullable String problem) {

    public enum State {
        /** The replica is loading a checkpoint, or has not yet read all that the log held when the replica started. */
        CATCHING_UP,
        FOLLOWING,
        /** The replica is waiting for its CLAIM, or is opening the database. */
        CLAIMING,
        /** The listener has the open database. */
        LEADING,
        /** The log has lost records. The replica has stopped permanently, and its store stays readable. */
        DIVERGED,
        /** The replica has stopped permanently, and left its folder unchanged. */
        FAILED,
        CLOSED
    }
}
