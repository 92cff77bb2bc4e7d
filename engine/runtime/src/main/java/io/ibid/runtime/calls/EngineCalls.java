package io.ibid.runtime.calls;

import io.ibid.runtime.Engine;
import io.ibid.runtime.link.ServerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Registers the calls that every host has, and ends them when the database closes. Loop only. */
public final class EngineCalls {
    private final Calls calls;
    private final StoreCalls store;

    /** The tasks that wait for the kept login to take effect; null once it has. */
    private @Nullable List<Runnable> held = new ArrayList<>();

    /**
     * @param server the server at which the application logs in; null if the database has none
     * @param onParametersChanged runs after the core has applied an ALTER SYSTEM
     */
    public EngineCalls(
            Engine engine,
            Calls calls,
            @Nullable ServerAddress server,
            Failover failover,
            Runnable onParametersChanged) {
        this.calls = calls;
        this.store = new StoreCalls(engine, failover, onParametersChanged);
        store.register(calls);
        new SubscriptionCalls(engine).register(calls);
        new ConnectionRequests(engine).register(calls);
        if (server != null) {
            engine.database().sync().deliveries().expectServer();
            engine.logins().expect(server);
        }
        engine.logins().whenApplied(failure -> release());
    }

    /**
     * Runs the tasks in order, once the kept login is in effect. The host must pass every call through here, because a
     * crash may have come before the former user's work was hidden.
     */
    public void whenReady(Runnable task) {
        if (held == null) {
            task.run();
        } else {
            held.add(task);
        }
    }

    private void release() {
        List<Runnable> tasks = Objects.requireNonNull(held);
        held = null;
        tasks.forEach(Runnable::run);
    }

    /**
     * Cancels all calls, rolls back the open transactions, and runs {@code done} once the queued writes are durable.
     */
    public void close(Runnable done) {
        calls.cancelAll();
        store.close(done);
    }
}
