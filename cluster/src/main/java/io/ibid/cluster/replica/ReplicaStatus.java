package io.ibid.cluster.replica;

import org.jspecify.annotations.Nullable;

/**
 * Where a replica stands.
 *
 * @param leader the address in the latest CLAIM; null if there is none, if the leader has resigned, or if it names this
 *     server, which no longer holds that term
 * @param term the offset of the latest CLAIM, or -1
 * @param offset the next offset to read
 * @param lag how many records the log is known to hold from that offset on
 * @param problem why the replica has failed or makes no progress; null if all is well
 */
public record ReplicaStatus(
        State state,
        @Nullable String leader,
        long term,
        long offset,
        long lag,
        @Nullable String problem) {

    public enum State {
        /** Loads a checkpoint, or has not yet read what the log held when the replica started. */
        CATCHING_UP,
        FOLLOWING,
        /** Waits for its CLAIM, or opens the database. */
        CLAIMING,
        /** The listener has the open database. */
        LEADING,
        /** The log has lost records. The replica has stopped for good, and its store stays readable. */
        DIVERGED,
        /** Has stopped for good and left its folder as it was. */
        FAILED,
        CLOSED
    }
}
