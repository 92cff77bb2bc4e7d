package io.ibid.runtime.observer;

import io.ibid.core.env.Env;
import io.ibid.core.query.LiveSelect;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.SalvageRetry;
import io.ibid.runtime.statement.StatementRunner;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Starts the observers of one database, and has the parts that they share. Any thread. */
public final class Observers {
    final StatementRunner runner;
    final Env env;
    final SalvageRetry salvageRetry;
    final MemoryRetries memoryRetries;
    final Consumer<Throwable> reportUnhandled;
    private final Supplier<Executor> executors;

    /**
     * @param executors returns the executor for the deliveries of one observer
     * @param reportUnhandled receives the failures that a listener has thrown or has not handled
     */
    public Observers(
            StatementRunner runner,
            Env env,
            SalvageRetry salvageRetry,
            Supplier<Executor> executors,
            Consumer<Throwable> reportUnhandled) {
        this.runner = runner;
        this.env = env;
        this.salvageRetry = salvageRetry;
        this.memoryRetries = new MemoryRetries(env);
        this.executors = executors;
        this.reportUnhandled = reportUnhandled;
    }

    /** Calls the listener with the current result soon, and with the newest one after each commit that changes it. */
    public Observer start(LiveSelect select, ExecuteOptions how, Observer.Listener listener) {
        Observer observer = new Observer(this, select, how, listener, executors.get());
        env.timers().after(0, observer::register);
        return observer;
    }
}
