package io.ibid.runtime.calls;

import io.ibid.core.value.Value;
import io.ibid.runtime.sync.PowerState;
import io.ibid.runtime.sync.SyncLifecycle;
import io.ibid.runtime.sync.TransportConditions;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The calls that start and stop sync, and configure its transports. All clients share one configuration. Loop only. */
public final class SyncCalls {
    private final SyncLifecycle lifecycle;
    private final BooleanSupplier hasExpirationHandler;
    private final Consumer<String> onInertSetting;

    /** The last configuration as clients see it, with the settings of disabled transports. */
    private Value.Struct fields = TransportFields.standard().fields();

    /** @param onInertSetting receives the name of each setting that is kept but has no effect */
    public SyncCalls(SyncLifecycle lifecycle, BooleanSupplier hasExpirationHandler, Consumer<String> onInertSetting) {
        this.lifecycle = lifecycle;
        this.hasExpirationHandler = hasExpirationHandler;
        this.onInertSetting = onInertSetting;
    }

    public void register(Calls calls) {
        calls.register("sync.start", this::start);
        calls.register("sync.stop", request -> lifecycle.stop(request::end));
        calls.register(
                "sync.isActive",
                request -> request.replyInTurn(lifecycle.order(), () -> Value.of(lifecycle.isActive())));
        calls.register("sync.observe", watch -> watch.follow(lifecycle.status(), SyncCalls::describe));
        calls.register("sync.reconnect", request -> lifecycle.reconnect(request::end));
        calls.register("transports.get", this::getConfig);
        calls.register("transports.set", request -> configure(request.arguments(), request::end));
        calls.register("transports.observe", this::observeConditions);
        calls.register(
                "device.setPowerState",
                request -> lifecycle.setPowerState(request.choice("state", PowerState.values()), request::end));
    }

    private void start(Call request) {
        lifecycle.start(request.flag("hasHandler") || hasExpirationHandler.getAsBoolean(), request::end);
    }

    /** Returns an event of {@code sync.observe}. */
    public static Value describe(SyncLifecycle.Status status) {
        String problem = status.problem();
        return Value.Struct.EMPTY
                .with("isActive", Value.of(status.isActive()))
                .with("problem", problem == null ? Value.NULL : Value.of(problem));
    }

    private void getConfig(Call request) {
        Value.Struct present = fields;
        request.replyInTurn(lifecycle.order(), () -> present);
    }

    /** Replaces the configuration, or throws {@code validation/invalid}. */
    public void configure(Value.Struct given, Consumer<@Nullable Throwable> done) {
        TransportFields next = TransportFields.of(given);
        next.inertSettings().forEach(onInertSetting);
        fields = next.fields();
        lifecycle.configure(next.config(), done);
    }

    private void observeConditions(Call watch) {
        TransportConditions.Reported reported = new TransportConditions.Reported();
        TransportConditions.Listener<RuntimeException> send = (source, condition) -> watch.emit(Value.Struct.EMPTY
                .with("source", Value.of(source.name()))
                .with("condition", Value.of(condition.name())));
        watch.onCancel(lifecycle.conditions().current().watch(now -> reported.update(now, send))::cancel);
    }
}
