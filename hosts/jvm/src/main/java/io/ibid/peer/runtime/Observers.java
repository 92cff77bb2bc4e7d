package io.ibid.peer.runtime;

import io.ibid.core.database.Database;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.Statement;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.runtime.statement.SalvageRetry;
import io.ibid.peer.runtime.statement.Statements;
import io.ibid.peer.runtime.thread.DatabaseThreads;
import io.ibid.peer.runtime.thread.StatementThread;
import io.ibid.runtime.statement.ExecuteOptions;

/**
 * Starts the observers of one database: prepares the SELECT on the calling thread and registers it on the loop. Any
 * thread but the loop's.
 */
final class Observers {
    private final Database database;
    private final Statements statements;
    private final DatabaseThreads threads;
    private final SalvageRetry salvageRetry;

    Observers(Database database, Statements statements, DatabaseThreads threads, SalvageRetry salvageRetry) {
        this.salvageRetry = salvageRetry;
        this.database = database;
        this.statements = statements;
        this.threads = threads;
    }

    Observer start(String text, Value.Struct arguments, ExecuteOptions how, Observer.Listener listener) {
        LiveSelect select =
                StatementThread.prepare(text, () -> new LiveSelect(statements.prepare(text, how), arguments));
        Statement observed = select.statement();
        if (observed.isJoin()) {
            // Rejects a join that no index serves now, while the caller can still see the error.
            MainThread.runOff(() -> statements.read(observed, arguments, how).close());
        }
        Observer observer = new Observer(
                text,
                () -> statements.read(observed, arguments, how),
                salvageRetry,
                database.memory().of(MemoryUse.RESULTS),
                listener,
                threads.loop(),
                threads.observers());
        threads.loop().execute(() -> observer.watch(database.liveQueries().observe(select, observer.news())));
        return observer;
    }
}
