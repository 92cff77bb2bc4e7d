package io.ibid.runtime.calls;

import io.ibid.core.database.Database;
import io.ibid.core.env.Offload;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Commits the write of a call, and answers the call once that write is durable. */
final class Writes {
    /** A decided change, and the reply that its client gets once the change is durable. */
    record Prepared(Change change, Value.Struct reply) {}

    /** Receives the end of a write, on the loop. */
    interface Outcome {
        Outcome IGNORED = failure -> {};

        /** Runs after the call was answered. The failure is null if the write has succeeded. */
        void ended(@Nullable Throwable failure);

        /** Handles a failure of the decision. True leaves the call unanswered, and {@link #ended} does not run. */
        default boolean takesOver(Throwable failure) {
            return false;
        }
    }

    private final Database database;
    private final Offload offload;
    private final Failover failover;

    Writes(Database database, Offload offload, Failover failover) {
        this.database = database;
        this.offload = offload;
        this.failover = failover;
    }

    /** Queues a write for the lock. The decision runs off the loop, unless an earlier copy of the call has run. */
    void submit(Call call, Function<Head, Prepared> decide, Outcome outcome) {
        Value.Struct earlier = failover.earlierReply(call);
        if (earlier != null && isDurable(Replies.commitOf(earlier))) {
            // Sending the stored reply needs no write lock, which a database with a failed disk would not grant.
            Replies.send(call, earlier);
            outcome.ended(null);
        } else {
            writeOf(call, decide, outcome).submit();
        }
    }

    private boolean isDurable(long commitId) {
        try (Published published = database.published()) {
            return commitId <= published.commitId();
        }
    }

    /** Returns the write of a call, which has not asked for the lock yet. */
    StatementWrite writeOf(Call call, Function<Head, Prepared> decide, Outcome outcome) {
        Attempt attempt = new Attempt(call, decide, outcome);
        return new StatementWrite(
                database.writer(), offload, attempt::decide, failover::onWritePerformed, attempt::onDone);
    }

    /** Returns a write without effect. It frees the memory and the spill table of an abandoned transaction. */
    StatementWrite empty() {
        return new StatementWrite(database.writer(), offload, head -> Change.NOTHING, () -> {}, decided -> {});
    }

    /** One copy of a call, from its decision to its reply. */
    private final class Attempt {
        private final Call call;
        private final Function<Head, Prepared> decide;
        private final Outcome outcome;
        private Value.@Nullable Struct reply;
        private boolean hasRun;

        Attempt(Call call, Function<Head, Prepared> decide, Outcome outcome) {
            this.call = call;
            this.decide = decide;
            this.outcome = outcome;
        }

        Change decide(Head head) {
            reply = failover.earlierReply(call);
            if (reply != null) {
                return Change.NOTHING;
            }
            hasRun = true;
            Prepared prepared = decide.apply(head);
            long commitId = head.commitId() + (prepared.change().makesCommit() ? 1 : 0);
            reply = prepared.reply().with("commit", Value.of(commitId));
            return failover.withReply(call, reply, head, prepared.change());
        }

        void onDone(Decided decided) {
            if (!(decided instanceof Decided.Failed(Throwable cause))) {
                Replies.send(call, Objects.requireNonNull(reply));
                outcome.ended(null);
            } else if (reply != null || !outcome.takesOver(cause)) {
                failover.onWriteFailed(call, cause, hasRun);
                call.fail(cause);
                outcome.ended(cause);
            }
        }
    }
}
