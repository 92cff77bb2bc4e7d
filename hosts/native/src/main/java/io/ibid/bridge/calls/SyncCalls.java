package io.ibid.bridge.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.app.HostedSync;
import io.ibid.peer.app.TransportConditions;
import io.ibid.peer.app.Transports;
import io.ibid.peer.platform.HostedDatabase.PowerState;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.sync.Dialling;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The calls that start and stop sync, and configure its transports. All clients share one configuration. */
final class SyncCalls {
    private final Dialling dialling;
    private final Workers workers;
    private final BooleanSupplier hasExpirationHandler;
    private final Runnable beforeStart;
    private final Transports transports;
    private final HostedSync hosted;
    private volatile TransportConfig config = TransportConfig.standard();
    private volatile boolean hasEnded;

    /**
     * @param hasExpirationHandler is called on the loop
     * @param beforeStart runs as a setter
     */
    SyncCalls(
            OpenDatabase database,
            @Nullable ServerAddress server,
            Workers workers,
            BooleanSupplier hasExpirationHandler,
            Runnable beforeStart) {
        this.dialling = database.engine().dialling();
        this.workers = workers;
        this.hasExpirationHandler = hasExpirationHandler;
        this.beforeStart = beforeStart;
        this.transports = new Transports(database, server, () -> config.settings(), SyncCalls::rejectHttp);
        this.hosted = new HostedSync(database, transports);
    }

    private static HttpListener rejectHttp() {
        throw new IbidException(
                ErrorCode.SDK_UNSUPPORTED,
                "Cannot listen for HTTP: the native library has no web server. Disable listen.http, and listen for peers with listen.tcp");
    }

    void register(Calls calls) {
        calls.register("sync.start", this::start);
        calls.register("sync.stop", request -> workers.set(request, this::stop));
        calls.register("sync.isActive", request -> workers.get(request, () -> Value.of(hosted.isSyncActive())));
        calls.register("sync.reconnect", request -> workers.set(request, hosted::reconnect));
        calls.register("transports.get", request -> workers.get(request, () -> config.fields()));
        calls.register("transports.set", this::configure);
        calls.register("transports.observe", this::observeConditions);
        calls.register("device.setPowerState", this::setPowerState);
    }

    private void start(Call request) {
        boolean hasHandler = hasExpirationHandler.getAsBoolean();
        workers.set(request, () -> {
            if (!hasEnded && !hosted.isSyncActive()) {
                transports.requireLogins(hasHandler);
                beforeStart.run();
                transports.start();
            }
        });
    }

    /** Runs as a setter. */
    void stop() {
        transports.stop();
    }

    /** Ends the sessions at once and for good, and closes the ports soon. Idempotent. Loop only. */
    void end() {
        if (!hasEnded) {
            hasEnded = true;
            dialling.stop();
            workers.post(this::stop);
        }
    }

    private void configure(Call request) {
        TransportConfig next = TransportConfig.of(request.arguments());
        workers.set(request, () -> {
            config = next;
            if (!hasEnded) {
                transports.reconfigure();
            }
        });
    }

    private void observeConditions(Call watch) {
        TransportConditions.Reported reported = new TransportConditions.Reported();
        workers.poll(
                watch,
                TransportConditions.POLL_MS,
                transports.conditions()::current,
                now -> reported.update(
                        now,
                        (source, condition) -> watch.emit(Value.Struct.EMPTY
                                .with("source", Value.of(source.name()))
                                .with("condition", Value.of(condition.name())))));
    }

    private void setPowerState(Call request) {
        PowerState state = Arguments.choice(request, "state", PowerState.values());
        workers.set(request, () -> hosted.setPowerState(state));
    }
}
