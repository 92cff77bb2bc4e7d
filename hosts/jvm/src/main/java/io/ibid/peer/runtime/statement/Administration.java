package io.ibid.peer.runtime.statement;

import io.ibid.core.database.Database;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.peer.runtime.sync.SyncControl;
import io.ibid.runtime.Engine;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.IndexChanges;
import io.ibid.runtime.statement.StatementRun;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the statements about the database itself: its parameters, indexes and support bundles. Any thread but the
 * loop's.
 */
public final class Administration {
    /** A wait for an index checks this often whether its statement was cancelled. */
    private static final long CHECK_MS = 10;

    private final Engine engine;
    private final Database database;
    private final Settings settings;
    private final SyncControl sync;
    private final FeedStore feeds;

    public Administration(Engine engine, Settings settings, SyncControl sync, FeedStore feeds) {
        this.engine = engine;
        this.database = engine.database();
        this.settings = settings;
        this.sync = sync;
        this.feeds = feeds;
    }

    private Settings settingsFor(ExecuteOptions how) {
        return how.share().mayRaiseMemory()
                ? settings
                : new BudgetedSettings(
                        settings, database.memory().of(MemoryUse.STATEMENTS).shareBytes() >> 20);
    }

    /** Runs a statement. When this returns, a changed parameter is in force, and a created index is ready. */
    Result run(StatementRun run) {
        return switch (run.kind().needs()) {
            case SETTINGS -> {
                DeclaredSchema before = database.settings().options().schema();
                boolean hidHusks = hidesHusks();
                Result result = run.configure(settingsFor(run.options()));
                if (run.kind() == StatementKind.ALTER_SYSTEM) {
                    sync.parametersChanged();
                    boolean changesSchema =
                            !before.equals(database.settings().options().schema());
                    if (changesSchema || hidHusks != hidesHusks()) {
                        retypeFeeds(changesSchema);
                    }
                }
                yield result;
            }
            case PROCEDURES -> run.call(engine.host().procedures(run.options().caller()));
            case SCHEMA, ADVISED_SCHEMA -> changeIndexes(run);
            case SOURCE, TARGET -> throw new AssertionError(run.kind() + " is about documents");
        };
    }

    private boolean hidesHusks() {
        return database.settings().reading().hideHusks();
    }

    private void retypeFeeds(boolean changesSchema) {
        try {
            if (changesSchema) {
                feeds.followSchema();
            }
            feeds.followHuskSetting();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IbidException(
                    ErrorCode.QUERY_EXECUTION, "Interrupted while the feeds were adopting the changed setting", e);
        }
    }

    private Result changeIndexes(StatementRun run) {
        try (IndexChanges changes = new IndexChanges(database, run)) {
            CountDownLatch applied = new CountDownLatch(1);
            engine.loop().execute(() -> changes.apply(applied::countDown));
            return changes.result(await(applied, run.limits()));
        }
    }

    /**
     * Returns null once the latch is open, or the reason why the statement must stop waiting. The build continues then.
     */
    private static @Nullable IbidException await(CountDownLatch applied, Limits limits) {
        try {
            while (!applied.await(CHECK_MS, TimeUnit.MILLISECONDS)) {
                limits.check();
            }
            return null;
        } catch (IbidException cancelled) {
            return cancelled;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new IbidException(
                    ErrorCode.QUERY_EXECUTION, "Interrupted while waiting for an index to be built", e);
        }
    }
}
