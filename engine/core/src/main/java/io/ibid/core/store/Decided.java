package io.ibid.core.store;

import io.ibid.core.store.change.Need;
import org.jspecify.annotations.Nullable;

/** The outcome of a submitted {@code Decision}. */
public sealed interface Decided {

    /** Returns the cause if the write has failed, and otherwise null. */
    default @Nullable Throwable failure() {
        return this instanceof Failed failed ? failed.cause() : null;
    }

    /** The change is durable and published. The commit is open only during the call that delivers it. */
    record Committed(Commit commit) implements Decided {}

    /**
     * No document changed, so no commit was made. The decision's side puts, such as resume tokens, are durable, and so
     * is the state that it read.
     *
     * @param headCommit the newest commit at the time of the decision
     */
    record NothingToDo(long headCommit) implements Decided {}

    /** A unit was rejected, and nothing was written. */
    record Needed(Need need) implements Decided {}

    /**
     * The write has failed. Nothing was written, unless the storage itself failed
     * ({@link io.ibid.core.error.ErrorCode#STORE_BACKEND}): then the outcome is unknown until the database is opened
     * again.
     */
    record Failed(Throwable cause) implements Decided {}
}
