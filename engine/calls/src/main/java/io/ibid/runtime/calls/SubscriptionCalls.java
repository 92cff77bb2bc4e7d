package io.ibid.runtime.calls;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.sync.status.AddressStatus;
import io.ibid.core.sync.status.CommitOutcomes.Outcome;
import io.ibid.core.sync.status.SyncStatus;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.watch.Watched;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** The watches that subscribe to documents, and those that report their completion, connections and the arrival of a commit. */
final class SubscriptionCalls {
    private final Engine engine;
    private final SyncStatus status;
    private final Watched<Value> connection;

    SubscriptionCalls(Engine engine) {
        this.engine = engine;
        this.status = engine.database().sync().status();
        this.connection = new Watched<>(engine.loop(), this::connection);
        status.whenRefreshed(connection::mayHaveChanged);
    }

    void register(Calls calls) {
        calls.register("sync.subscribe", this::subscribe);
        calls.register("sync.connection", watch -> watch.follow(connection, now -> now));
        calls.register("sync.arrival", this::watchArrival);
        calls.register("sync.completion", this::watchCompletion);
    }

    private void subscribe(Call watch) {
        StatementOptions options = watch.flag("isFlexible")
                ? StatementOptions.FLEXIBLE
                : engine.database().settings().options();
        Priority priority = watch.has("priority") ? Priority.named(watch.text("priority")) : Priority.NORMAL;
        if (priority == null) {
            throw Fields.invalid("priority", Priority.CHOICES);
        }
        watch.onCancel(engine.subscribe(watch.text("query"), watch.queryArguments(), options, priority)::close);
    }

    private void watchCompletion(Call watch) {
        watch.onCancel(engine.watchCompletion(isComplete -> watch.emit(Value.of(isComplete)))::cancel);
    }

    private void watchArrival(Call watch) {
        long commit = watch.integer("commit");
        String peerKey = watch.optionalText("peerKey");
        AtomicReference<Watched.Registration> registration = new AtomicReference<>();
        Runnable stop = () -> Objects.requireNonNull(registration.get()).cancel();
        registration.set(engine.deliveries().watchView(now -> now.of(commit, peerKey), outcome -> {
            if (outcome instanceof Outcome.Failed failed) {
                watch.fail(failed.exception());
                engine.loop().execute(stop); // the first outcome precedes the registration
            } else {
                watch.emit(Value.of(outcome instanceof Outcome.Arrived));
            }
        }));
        watch.onCancel(stop);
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
