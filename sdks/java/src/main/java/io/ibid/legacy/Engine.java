package io.ibid.legacy;

import io.ibid.DittoBlockingStore;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.statement.Committed;
import io.ibid.peer.sdk.ForeignTransactions;
import io.ibid.runtime.observer.Observer;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.StatementWarnings;
import io.ibid.runtime.statement.TransactionOptions;
import io.ibid.runtime.statement.TransactionScope;
import io.ibid.runtime.sync.Subscription;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Connects the legacy API to the database. Thread-safe. */
final class Engine implements Runner {
    private final OpenDatabase database;
    private final Function<RuntimeException, RuntimeException> failures;
    private final Supplier<DittoBlockingStore> store;
    private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();
    private final StatementWarnings warningLog = new StatementWarnings();

    /**
     * @param failures converts an exception of the engine to the API's, or rethrows it
     * @param store supplies the store that handles attachments
     */
    Engine(
            OpenDatabase database,
            Function<RuntimeException, RuntimeException> failures,
            Supplier<DittoBlockingStore> store) {
        this.database = database;
        this.failures = failures;
        this.store = store;
    }

    /** Returns the store that handles attachments. */
    DittoBlockingStore store() {
        return store.get();
    }

    @Override
    public Outcome run(String statement, Value.Struct arguments) {
        return translated(() -> {
            ForeignTransactions.refuseWrite(database, statement);
            try (Execution execution = database.execute(statement, arguments, ExecuteOptions.FLEXIBLE)) {
                Outcome outcome = new Outcome(execution.rest(), execution.mutatedIds());
                logIfWritten(statement, execution.mutatedIds(), execution.warnings());
                return outcome;
            }
        });
    }

    /** Logs the warnings of a write. Those of a read concern DQL that the app has never seen. */
    private void logIfWritten(String statement, List<Value> mutatedIds, List<Warning> warnings) {
        if (!mutatedIds.isEmpty()) {
            warningLog.log(statement, warnings);
        }
    }

    @Override
    public <T> T together(Function<Runner, T> work) {
        return translated(() -> {
            ForeignTransactions.refuseWrite();
            return together(TransactionOptions.STANDARD, work);
        });
    }

    <T> T together(TransactionOptions how, Function<Runner, T> work) {
        Committed<T> committed = translated(() -> database.transaction(how, scope -> {
            try {
                return work.apply(new InTransaction(scope));
            } catch (RuntimeException | Error e) {
                throw e;
            } catch (Throwable checked) { // undeclared, and the engine expects none
                throw new Carried(checked);
            }
        }));
        T value = committed.value();
        if (value == null) {
            throw new AssertionError("the work of a transaction gives a value");
        }
        return value;
    }

    Observer observe(String statement, Value.Struct arguments, Observer.Listener listener) {
        return translated(() -> database.observe(statement, arguments, ExecuteOptions.FLEXIBLE, listener));
    }

    Subscription subscribe(String statement, Value.Struct arguments) {
        return translated(() -> database.subscribe(statement, arguments, StatementOptions.FLEXIBLE));
    }

    /** Runs the action, and converts its failure to the exception that the application should see. */
    <T> T translated(Supplier<T> action) {
        try {
            return MainThread.callOff(action);
        } catch (Carried carried) {
            throw Thrown.sneak(carried.getCause());
        } catch (RuntimeException e) {
            throw failures.apply(e);
        }
    }

    /** Registers a handle that is closed together with the database. */
    void opened(AutoCloseable handle) {
        open.add(handle);
    }

    void closed(AutoCloseable handle) {
        open.remove(handle);
    }

    void close() {
        for (AutoCloseable handle : open) {
            try {
                handle.close();
            } catch (Exception e) {
                throw new AssertionError("the handles of this package close without exceptions", e);
            }
        }
    }

    /** The statements of one transaction. */
    private final class InTransaction implements Runner {
        private final TransactionScope scope;

        InTransaction(TransactionScope scope) {
            this.scope = scope;
        }

        @Override
        public Outcome run(String statement, Value.Struct arguments) {
            return translated(() -> {
                try (Result result = scope.execute(statement, arguments, ExecuteOptions.FLEXIBLE)) {
                    Outcome outcome = new Outcome(result.rest(), result.mutatedIds());
                    logIfWritten(statement, result.mutatedIds(), result.warnings());
                    return outcome;
                }
            });
        }

        @Override
        public <T> T together(Function<Runner, T> work) {
            return work.apply(this);
        }
    }

    /** Carries a checked exception of the application through the engine. */
    private static final class Carried extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Carried(Throwable cause) {
            super(cause);
        }

        @Override
        public synchronized Throwable getCause() {
            Throwable cause = super.getCause();
            if (cause == null) {
                throw new AssertionError("it is made of one");
            }
            return cause;
        }
    }
}
