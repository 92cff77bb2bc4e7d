package io.ibid.web.store;

import io.ibid.core.database.Database;
import io.ibid.core.env.Logs;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import io.ibid.web.engine.Call;
import io.ibid.web.engine.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Commits each write of a page together with its {@linkplain Receipts receipt}, and answers a retry from that. */
final class Writes {
    private static final Logger LOG = Logs.of(Writes.class);

    /** A decided change, and what its page is told once it is durable. */
    record Prepared(Change change, Value.Struct reply) {}

    private final Database database;
    private final Loop loop;
    private @Nullable Receipts receipts;

    Writes(Database database, Loop loop) {
        this.database = database;
        this.loop = loop;
    }

    /** Loaded late, so that the first read of a page does not wait for them. */
    Receipts receipts() {
        if (receipts == null) {
            receipts = new Receipts(database.localState().list(Receipts.NAMESPACE));
        }
        return receipts;
    }

    /**
     * Queues a write for the lock, and answers the call. {@code decide} does not run if an earlier copy of the call
     * has.
     *
     * @param ended gets the failure, or null
     */
    void submit(Call call, Function<Head, Prepared> decide, Consumer<@Nullable Throwable> ended) {
        submit(call, decide, failure -> false, ended);
    }

    /**
     * @param isRepeated is asked if {@code decide} has thrown. If it agrees, the call gets neither an answer nor a
     *     receipt
     */
    void submit(
            Call call,
            Function<Head, Prepared> decide,
            Predicate<Throwable> isRepeated,
            Consumer<@Nullable Throwable> ended) {
        Value.Struct earlier = receipts().find(call);
        if (earlier != null && isDurable(Receipts.commitOf(earlier))) {
            // This needs no lock, which a database with a failed disk would refuse.
            Replies.send(call, earlier);
            ended.accept(null);
        } else {
            writeOf(new Attempt(call, decide, isRepeated, ended)).submit();
        }
    }

    private boolean isDurable(long commitId) {
        try (Published published = database.published()) {
            return commitId <= published.commitId();
        }
    }

    /** The write of a call, which has not asked for the lock. */
    LoopWrite writeOf(Call call, Function<Head, Prepared> decide, Consumer<@Nullable Throwable> ended) {
        return writeOf(new Attempt(call, decide, failure -> false, ended));
    }

    private LoopWrite writeOf(Attempt attempt) {
        dropSettled(attempt.call);
        return new LoopWrite(database.writer(), loop, attempt::decide, attempt.saving::onPerformed, attempt::onDone);
    }

    /** The client has its replies, and no further write that would remove their receipts. */
    void settle(Call call) {
        dropSettled(call);
        saveReceipts();
        call.reply(Value.NULL);
    }

    /** Answers a call that has had its effect outside a commit, and keeps the reply for a retry. */
    void answer(Call call, Value.Struct reply) {
        receipts().put(call, reply);
        saveReceipts();
        Replies.send(call, reply);
    }

    private void saveReceipts() {
        save(head -> {}, failure -> {
            if (failure != null) {
                LOG.debug("Saving receipts failed, and the next write retries: {}", failure.getMessage());
            }
        });
    }

    private void dropSettled(Call call) {
        if (call.arguments().get("settled") instanceof Value.Int below) {
            receipts().settle(call.client(), below.value());
        }
    }

    /** Lets {@code update} change the receipts under the write lock, and stores them without a commit. */
    void save(Consumer<Head> update, Consumer<@Nullable Throwable> done) {
        Saving saving = new Saving();
        Decision decision = head -> {
            update.accept(head);
            List<SidePut> puts = saving.begin(head);
            return puts.isEmpty() ? Change.NOTHING : head.localState(puts);
        };
        new LoopWrite(
                        database.writer(),
                        loop,
                        decision,
                        saving::onPerformed,
                        decided -> done.accept(decided instanceof Decided.Failed failed ? failed.cause() : null))
                .submit();
    }

    /** Finds out whether a change with receipts was written. The write path may still reject it after the decision. */
    private final class Saving {
        private @Nullable Published decidedOn;

        List<SidePut> begin(Head head) {
            decidedOn = head.newest();
            return receipts().unsavedPuts();
        }

        @SuppressWarnings("ReferenceEquality") // every written change gives the head a new state
        void onPerformed() {
            if (decidedOn != null && decidedOn != database.store().head().newest()) {
                receipts().onSaved();
            }
            decidedOn = null;
        }
    }

    /** One copy of a call, from its decision to its reply. */
    private final class Attempt {
        private final Call call;
        private final Function<Head, Prepared> decide;
        private final Predicate<Throwable> isRepeated;
        private final Consumer<@Nullable Throwable> ended;
        private final Saving saving = new Saving();
        private Value.@Nullable Struct reply;
        private boolean hasRun;

        Attempt(
                Call call,
                Function<Head, Prepared> decide,
                Predicate<Throwable> isRepeated,
                Consumer<@Nullable Throwable> ended) {
            this.call = call;
            this.isRepeated = isRepeated;
            this.decide = decide;
            this.ended = ended;
        }

        Change decide(Head head) {
            reply = receipts().find(call);
            if (reply != null) {
                return Change.NOTHING;
            }
            hasRun = true;
            Prepared prepared = decide.apply(head);
            long commitId = head.commitId() + (prepared.change().makesCommit() ? 1 : 0);
            reply = prepared.reply().with("commit", Value.of(commitId));
            receipts().put(call, reply);
            if (!(prepared.change() instanceof Change.Local local)) {
                return prepared.change();
            }
            List<SidePut> puts = new ArrayList<>(local.sidePuts());
            puts.addAll(saving.begin(head));
            return new Change.Local(local.hlc(), local.documents(), puts, local.node());
        }

        void onDone(Decided decided) {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                if (reply != null || !isRepeated.test(cause)) {
                    if (hasRun || receipts().find(call) == null) {
                        receipts().put(call, Replies.of(cause));
                    }
                    call.fail(cause);
                }
                ended.accept(cause);
            } else {
                Replies.send(call, Objects.requireNonNull(reply));
                ended.accept(null);
            }
        }
    }
}
