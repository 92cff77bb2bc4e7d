package io.ibid.web.store;

import io.ibid.core.database.Database;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.execution.Schema;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.decision.Head;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.StatementRun;
import io.ibid.web.engine.Call;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one statement that creates or drops indexes. The statement expects a {@link Schema} that blocks, which the loop
 * cannot. So a first pass only collects the steps. If one of them then fails, a second pass throws that failure where
 * the statement expects it.
 */
final class IndexChanges implements Schema {
    /** @param shape null for a drop */
    private record Step(
            String collection, String name, @Nullable IndexShape shape, boolean isLenient) {}

    private final Database database;
    private final Writes writes;
    private final Call request;
    private final Queue<Step> steps = new ArrayDeque<>();
    private final Map<Step, Throwable> failures = new HashMap<>();

    IndexChanges(Database database, Writes writes, Call request) {
        this.database = database;
        this.writes = writes;
        this.request = request;
    }

    /**
     * @param done is called once the indexes are built. Its argument gives the statement's result, or throws its
     *     failure
     */
    void run(StatementRun run, Consumer<Supplier<Result>> done) {
        Result planned = run.changeIndexes(this);
        runSteps(() -> done.accept(() -> failures.isEmpty() ? planned : run.changeIndexes(this)));
    }

    private void runSteps(Runnable done) {
        Step step = steps.poll();
        if (step == null) {
            done.run();
            return;
        }
        Consumer<@Nullable Throwable> next = failure -> {
            if (failure != null) {
                failures.put(step, failure);
            }
            runSteps(done);
        };
        if (step.isLenient() || writes.receipts().find(request) != null) {
            apply(step, true, next);
            return;
        }
        writes.save(head -> recordIntent(head, step), failure -> {
            if (failure == null) {
                apply(step, false, next);
            } else {
                next.accept(failure);
            }
        });
    }

    /** The receipt tells the next leader that the step was valid, so that a retry does not fail on its own effect. */
    private void recordIntent(Head head, Step step) {
        boolean exists = head.indexes().find(step.collection(), step.name()) != null;
        if (exists == (step.shape() == null)) {
            writes.receipts().put(request, Value.Struct.EMPTY.with("commit", Value.of(head.commitId())));
        }
    }

    /** Whether a receipt is that of a statement that has begun, and may not have ended. */
    static boolean isIntent(Value.Struct receipt) {
        return receipt.indexOf("commit") >= 0;
    }

    private void apply(Step step, boolean isLenient, Consumer<@Nullable Throwable> done) {
        IndexShape shape = step.shape();
        if (shape == null) {
            database.indexing().drop(step.collection(), step.name(), isLenient, done);
        } else {
            database.indexing().create(shape, isLenient, done);
        }
    }

    @Override
    public boolean includesMissing() {
        return database.parameters().current().get(Catalogue.DQL_INDEX_DEFAULT_INCLUDE_MISSING);
    }

    @Override
    public void create(IndexShape index, boolean ifNotExists) {
        database.writer().reserveSpace(1);
        collect(new Step(index.collection(), index.name(), index, ifNotExists));
    }

    @Override
    public void drop(String collection, String name, boolean ifExists) {
        collect(new Step(collection, name, null, ifExists));
    }

    private void collect(Step step) {
        failures.forEach((failed, cause) -> {
            if (failed.collection().equals(step.collection()) && failed.name().equals(step.name())) {
                throw cause instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(cause);
            }
        });
        steps.add(step);
    }
}
