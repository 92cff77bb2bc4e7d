package io.ibid.runtime.calls;

import io.ibid.core.database.Indexing;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.IndexChanges;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The hooks for a host whose clients outlive the engine, and send their unanswered calls again to the next one. The
 * tabs of a browser do that. Such a host stores the replies to writes, so that no write runs twice. The defaults store
 * nothing. The host must have one thread, because the lock holder and the loop both call these methods.
 */
public interface Failover {
    Failover NONE = new Failover() {};

    /** Returns whether a client can outlive its transaction without having ended it, as a frozen tab does. */
    default boolean losesTransactions() {
        return false;
    }

    /** Returns the reply to an earlier copy of a write, or null if the write must run. */
    default Value.@Nullable Struct earlierReply(Call call) {
        return null;
    }

    /** Returns the change of a write together with its reply. Holder of the write lock. */
    default Change withReply(Call call, Value.Struct reply, Head head, Change change) {
        return change;
    }

    /** Runs after a change was written or rejected, and before the next one is decided. Holder of the write lock. */
    default void onWritePerformed() {}

    /** @param hasRun whether this copy of the call has run its statement */
    default void onWriteFailed(Call call, Throwable cause, boolean hasRun) {}

    /**
     * Runs SHOW or ALTER SYSTEM, and returns the reply.
     *
     * @param statement runs the statement on the settings that it receives
     */
    default Value.Struct configure(Call call, Settings settings, Function<Settings, Value.Struct> statement) {
        return statement.apply(settings);
    }

    /** Returns the reply to an earlier copy of a change of indexes, or null unless that copy has finished. */
    default Value.@Nullable Struct earlierIndexReply(Call call) {
        return null;
    }

    default void performIndexStep(
            Call call, IndexChanges.Step step, Indexing indexing, Consumer<@Nullable Throwable> done) {
        step.perform(indexing, done);
    }

    default void onIndexReply(Call call, Value.Struct reply) {}

    /** Runs every {@link #PING_INTERVAL_MS} for the client whose transaction holds the write lock. */
    default void ping(String client) {}

    long PING_INTERVAL_MS = 1_000;

    /** Returns whether a client has stopped answering pings. Its transactions then fail once another client waits. */
    default boolean isUnresponsive(String client) {
        return false;
    }

    /** @param hasQueuedCalls returns whether a client has statements that have not finished */
    default void onDisconnect(Predicate<String> hasQueuedCalls) {}
}
