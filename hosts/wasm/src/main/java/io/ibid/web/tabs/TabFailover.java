package io.ibid.web.tabs;

import io.ibid.core.database.Database;
import io.ibid.core.database.Indexing;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.Failover;
import io.ibid.runtime.calls.Replies;
import io.ibid.runtime.calls.StatementWrite;
import io.ibid.runtime.statement.IndexChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Commits each write of a page together with its {@linkplain StoredReplies stored reply}, from which the next leader
 * answers a retry. It also shares the settings between leaders, and detects pages that hang.
 */
public final class TabFailover implements Failover {
    private static final Logger LOG = Logs.of(TabFailover.class);

    private final Database database;
    private final Offload offload;
    private final SharedSettings settings;
    private final PagePings pings = new PagePings();

    /** Null until the first write, so that the first read of a page does not wait for them. */
    private @Nullable StoredReplies replies;

    /** The state on which the lock holder has decided a change with stored replies; null if it has not. */
    private @Nullable Published decidedOn;

    public TabFailover(Engine engine) {
        this.database = engine.database();
        this.offload = engine.env().offload();
        this.settings = new SharedSettings(database, engine.env().clock());
    }

    /** Adds the calls that only tabs make. The engine's calls must be registered already. */
    public void register(Calls calls) {
        calls.register("store.settle", this::settle);
        calls.register("store.settings", settings::watch);
        calls.register("page.pings", pings::watch);
        calls.register("page.pong", pings::onPong);
        for (String write : List.of("store.execute", "transaction.commit")) {
            calls.intercept(write, (call, next) -> {
                dropSettled(call);
                next.run();
            });
        }
    }

    private StoredReplies replies() {
        if (replies == null) {
            replies = new StoredReplies(database.localState().list(StoredReplies.NAMESPACE));
        }
        return replies;
    }

    /** Removes the stored replies of a page that has its replies, and no further write that would remove them. */
    private void settle(Call call) {
        dropSettled(call);
        saveReplies();
        call.reply(Value.NULL);
    }

    private void dropSettled(Call call) {
        if (call.arguments().get("settled") instanceof Value.Int below) {
            replies().settle(call.client(), below.value());
        }
    }

    @Override
    public Value.@Nullable Struct earlierReply(Call call) {
        return replies().find(call);
    }

    @Override
    public Change withReply(Call call, Value.Struct reply, Head head, Change change) {
        replies().put(call, reply);
        if (!(change instanceof Change.Local local)) {
            return change;
        }
        List<SidePut> puts = new ArrayList<>(local.sidePuts());
        puts.addAll(unsavedPuts(head));
        return new Change.Local(local.hlc(), local.documents(), puts, local.node(), local.attribution());
    }

    private List<SidePut> unsavedPuts(Head head) {
        decidedOn = head.newest();
        return replies().unsavedPuts();
    }

    /**
     * Finds out whether the stored replies were written. The write path may still reject a change after its decision.
     */
    @Override
    @SuppressWarnings("ReferenceEquality") // every written change gives the head a new state
    public void onWritePerformed() {
        if (decidedOn != null && decidedOn != database.store().head().newest()) {
            replies().onSaved();
        }
        decidedOn = null;
    }

    @Override
    public void onWriteFailed(Call call, Throwable cause, boolean hasRun) {
        if (hasRun || replies().find(call) == null) {
            replies().put(call, Replies.of(cause));
        }
    }

    /**
     * The stored reply has a copy of the settings, because the retry may reach a leader to which no page has brought
     * them.
     */
    @Override
    public Value.Struct configure(Call call, Settings ofEngine, Function<Settings, Value.Struct> statement) {
        Value.Struct earlier = call.flag("isRetry") ? replies().find(call) : null;
        if (earlier != null && earlier.get("settings") instanceof Value.Binary copy) {
            settings.merge(copy);
            return earlier;
        }
        Value before = settings.copy();
        Value.Struct reply = statement.apply(settings);
        Value after = settings.copy();
        if (!after.equals(before)) {
            reply = reply.with("settings", after);
            keep(call, reply);
        }
        return reply;
    }

    /** A stored reply with a commit only records the intent of a statement, which may not have finished. */
    @Override
    public Value.@Nullable Struct earlierIndexReply(Call call) {
        Value.Struct earlier = replies().find(call);
        return earlier != null && earlier.indexOf("commit") < 0 ? earlier : null;
    }

    @Override
    public void performIndexStep(
            Call call, IndexChanges.Step step, Indexing indexing, Consumer<@Nullable Throwable> done) {
        if (step.isLenient() || replies().find(call) != null) {
            step.lenient().perform(indexing, done);
            return;
        }
        save(head -> recordIntent(call, step, head), failure -> {
            if (failure == null) {
                step.perform(indexing, done);
            } else {
                done.accept(failure);
            }
        });
    }

    /** Tells the next leader that the step was valid, so that a retry does not fail on the effect of the first copy. */
    private void recordIntent(Call call, IndexChanges.Step step, Head head) {
        boolean exists = head.indexes().find(step.collection(), step.name()) != null;
        if (exists == (step.shape() == null)) {
            replies().put(call, Value.Struct.EMPTY.with("commit", Value.of(head.commitId())));
        }
    }

    @Override
    public void onIndexReply(Call call, Value.Struct reply) {
        keep(call, reply);
    }

    /** Keeps the reply to a call that has had its effect outside a commit. */
    private void keep(Call call, Value.Struct reply) {
        replies().put(call, reply);
        saveReplies();
    }

    private void saveReplies() {
        save(head -> {}, failure -> {
            if (failure != null) {
                LOG.debug("Saving stored replies failed, and the next write retries: {}", failure.getMessage());
            }
        });
    }

    /** Lets {@code update} change the stored replies under the write lock, and stores them without a commit. */
    private void save(Consumer<Head> update, Consumer<@Nullable Throwable> done) {
        Decision decision = head -> {
            update.accept(head);
            List<SidePut> puts = unsavedPuts(head);
            return puts.isEmpty() ? Change.NOTHING : head.localState(puts);
        };
        Consumer<Decided> onDone = decided -> done.accept(decided.failure());
        new StatementWrite(database.writer(), offload, decision, this::onWritePerformed, onDone).submit();
    }

    @Override
    public boolean losesTransactions() {
        return true;
    }

    @Override
    public void ping(String client) {
        pings.ping(client);
    }

    @Override
    public boolean isUnresponsive(String client) {
        return pings.hangs(client);
    }

    @Override
    public void onDisconnect(Predicate<String> hasQueuedCalls) {
        replies().trim(hasQueuedCalls);
    }
}
