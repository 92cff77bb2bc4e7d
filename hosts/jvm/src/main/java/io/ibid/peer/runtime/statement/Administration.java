package io.ibid.peer.runtime.statement;

import io.ibid.core.database.Database;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.execution.Procedures;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.peer.runtime.sync.SyncControl;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.StatementRun;
import java.util.function.Function;

/**
 * Runs the statements about the database itself: its parameters, indexes and support bundles. Any thread but the
 * loop's.
 */
public final class Administration {
    private final Database database;
    private final Settings settings;
    private final Loop loop;
    private final SyncControl sync;
    private final Function<Caller, Procedures> procedures;

    public Administration(
            Database database,
            Settings settings,
            Loop loop,
            SyncControl sync,
            Function<Caller, Procedures> procedures) {
        this.procedures = procedures;
        this.database = database;
        this.settings = settings;
        this.loop = loop;
        this.sync = sync;
    }

    private Settings settingsFor(ExecuteOptions how) {
        return how.share().mayRaiseMemory()
                ? settings
                : new BudgetedSettings(
                        settings, database.memory().of(MemoryUse.STATEMENTS).shareBytes() >> 20);
    }

    /** What was set is in force when this returns, an index that was created is ready. */
    Result run(StatementRun run) {
        return switch (run.kind().needs()) {
            case SETTINGS -> {
                Result result = run.configure(settingsFor(run.options()));
                if (run.kind() == StatementKind.ALTER_SYSTEM) {
                    sync.parametersChanged();
                }
                yield result;
            }
            case PROCEDURES -> run.call(procedures.apply(run.options().caller()));
            case SCHEMA, ADVISED_SCHEMA -> run.changeIndexes(new IndexStatements(database, loop, run.limits()));
            case SOURCE, TARGET -> throw new AssertionError(run.kind() + " is about documents");
        };
    }
}
