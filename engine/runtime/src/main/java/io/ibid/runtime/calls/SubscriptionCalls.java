package io.ibid.runtime.calls;

import io.ibid.core.env.Timers;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.sync.status.AddressStatus;
import io.ibid.core.sync.status.SyncStatus;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.sync.Acknowledgements;

/** The watches that subscribe to documents, and those that report connections and the arrival of a commit. */
final class SubscriptionCalls {
    private static final long CONNECTION_POLL_MS = 200;
    private static final long ARRIVAL_POLL_MS = 50;

    private final Engine engine;
    private final Timers timers;
    private final SyncStatus status;
    private final Acknowledgements acknowledgements;

    SubscriptionCalls(Engine engine) {
        this.engine = engine;
        this.timers = engine.env().timers();
        this.status = engine.database().sync().status();
        this.acknowledgements = new Acknowledgements(status);
    }

    void register(Calls calls) {
        calls.register("sync.subscribe", this::subscribe);
        calls.register(
                "sync.connection",
                watch -> PolledWatch.start(watch, timers, () -> CONNECTION_POLL_MS, this::connection));
        calls.register("sync.arrival", this::watchArrival);
    }

    private void subscribe(Call watch) {
        StatementOptions options = engine.database().settings().options();
        Priority priority = watch.has("priority") ? Priority.named(watch.text("priority")) : Priority.NORMAL;
        if (priority == null) {
            throw Fields.invalid("priority", Priority.CHOICES);
        }
        watch.onCancel(engine.subscribe(watch.text("query"), watch.queryArguments(), options, priority)::close);
    }

    private void watchArrival(Call watch) {
        long commit = watch.integer("commit");
        String peerKey = watch.optionalText("peerKey");
        PolledWatch.start(watch, timers, () -> ARRIVAL_POLL_MS, () -> Value.of(acknowledgements.has(commit, peerKey)));
    }

    /**
     * Returns true if any configured address is connected. Otherwise returns the reason of a failure, or false if there
     * is none.
     */
    private Value connection() {
        Value result = Value.of(false);
        for (AddressStatus address : status.addresses()) {
            if (address.isConnected()) {
                return Value.of(true);
            }
            if (address.failure() != null && !(result instanceof Value.Text)) {
                result = Value.of("cannot connect to " + address.address() + ": "
                        + address.failure().text());
            }
        }
        return result;
    }
}
