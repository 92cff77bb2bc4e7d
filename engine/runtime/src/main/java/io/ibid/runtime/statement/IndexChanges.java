package io.ibid.runtime.statement;

import io.ibid.core.database.Database;
import io.ibid.core.database.Indexing;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.execution.Schema;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.read.Published;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one statement that creates or drops indexes. The statement expects a {@link Schema} that blocks, which the loop
 * cannot do. So it runs in three stages, and its owner calls them in this order:
 *
 * <ol>
 *   <li>The constructor runs the statement, and only collects its steps.
 *   <li>{@link #apply} performs the steps on the loop.
 *   <li>{@link #result} runs the statement again if a step has failed, and throws that failure where the statement
 *       expects it.
 * </ol>
 */
public final class IndexChanges implements AutoCloseable {
    /**
     * The creation or removal of one index.
     *
     * @param shape null for a removal
     * @param isLenient whether the statement says IF EXISTS or IF NOT EXISTS
     */
    public record Step(
            String collection, String name, @Nullable IndexShape shape, boolean isLenient) {
        public Step lenient() {
            return new Step(collection, name, shape, true);
        }

        /** Performs the step. Loop only. The callback receives the failure, or null once the index is built or gone. */
        public void perform(Indexing indexing, Consumer<@Nullable Throwable> done) {
            if (shape == null) {
                indexing.drop(collection, name, isLenient, done);
            } else {
                indexing.create(shape, isLenient, done);
            }
        }
    }

    /** A step and its outcome. The loop writes the outcome, and the owner's thread reads it. */
    private static final class Attempt {
        private final Step step;
        private volatile @Nullable Throwable failure;
        private volatile boolean hasSucceeded;

        Attempt(Step step) {
            this.step = step;
        }
    }

    private final Database database;
    private final StatementRun run;
    private final List<Attempt> attempts = new ArrayList<>();

    /** The snapshot that ADVISE reads, so that both passes propose the same indexes. Null for other statements. */
    private final @Nullable Published snapshot;

    private final Result planned;

    public IndexChanges(Database database, StatementRun run) {
        this.database = database;
        this.run = run;
        this.snapshot = run.kind().needs() == StatementKind.Needs.ADVISED_SCHEMA ? database.published() : null;
        try {
            this.planned = run.changeIndexes(snapshot, new Pass(this::collect));
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    private void collect(Step step) {
        Attempt attempt = new Attempt(step);
        attempts.add(attempt);
        if (step.shape() != null) {
            try {
                database.writer().reserveSpace(1); // a build cannot stop half-way, so it only needs some space to begin
            } catch (IbidException full) {
                attempt.failure = full;
            }
        }
    }

    /** Performs the steps one after another. Loop only. */
    public void apply(Runnable done) {
        database.assertOnLoop();
        apply((step, ended) -> step.perform(database.indexing(), ended), done);
    }

    /** As {@link #apply(Runnable)}, with a function that replaces {@link Step#perform}. */
    public void apply(BiConsumer<Step, Consumer<@Nullable Throwable>> perform, Runnable done) {
        for (Attempt next : attempts) {
            if (!next.hasSucceeded && next.failure == null) {
                perform.accept(next.step, failure -> {
                    next.failure = failure;
                    next.hasSucceeded = failure == null;
                    apply(perform, done);
                });
                return;
            }
        }
        done.run();
    }

    /**
     * Returns the result of the statement, or throws its failure.
     *
     * @param interruption null if {@link #apply} has finished. Otherwise it is the reason why the owner has stopped
     *     waiting, and counts as the failure of the unfinished steps, although those continue
     */
    public Result result(@Nullable Throwable interruption) {
        if (attempts.stream().allMatch(attempt -> attempt.hasSucceeded)) {
            return planned;
        }
        planned.close();
        return run.changeIndexes(snapshot, new Pass(step -> throwIfFailed(step, interruption)));
    }

    private void throwIfFailed(Step step, @Nullable Throwable interruption) {
        for (Attempt attempt : attempts) {
            if (!attempt.hasSucceeded
                    && attempt.step.collection().equals(step.collection())
                    && attempt.step.name().equals(step.name())) {
                Throwable failure = attempt.failure;
                throw Thrown.again(Objects.requireNonNull(failure == null ? interruption : failure));
            }
        }
    }

    @Override
    public void close() {
        if (snapshot != null) {
            snapshot.close();
        }
    }

    /** Passes each step of one run of the statement to an action. */
    private final class Pass implements Schema {
        private final Consumer<Step> action;

        Pass(Consumer<Step> action) {
            this.action = action;
        }

        @Override
        public boolean includesMissing() {
            return database.parameters().current().get(Catalogue.DQL_INDEX_DEFAULT_INCLUDE_MISSING);
        }

        @Override
        public void create(IndexShape index, boolean ifNotExists) {
            action.accept(new Step(index.collection(), index.name(), index, ifNotExists));
        }

        @Override
        public void drop(String collection, String name, boolean ifExists) {
            action.accept(new Step(collection, name, null, ifExists));
        }
    }
}
