package io.ibid.runtime.calls;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.device.RadioRows;
import io.ibid.runtime.logging.Excerpt;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.sync.Transports;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The calls {@code transports.*}. Each is a watch that keeps one listener, discovery or radio running while sync is
 * active. The watches of all clients add up. Loop only.
 */
final class TransportCalls {
    private static final Logger LOG = Logs.of(TransportCalls.class);
    private static final long STATUS_POLL_MS = 1_000;

    private enum Phase {
        IDLE,
        APPLYING,
        /** The host is applying a plan, and must then apply a newer one. */
        OUTDATED
    }

    /** The watch of one port. */
    private static final class Listener {
        private final Call watch;
        private final String address;
        private Value sent = Value.NULL;

        Listener(Call watch) {
            this.watch = watch;
            this.address = watch.text("address");
        }
    }

    private record RadioWatch(Call watch, RadioKind kind) {}

    private final Engine engine;

    /** Null if the host can only dial servers. */
    private final @Nullable Transports transports;

    private final List<Listener> listeners = new ArrayList<>();
    private final List<Call> discoveries = new ArrayList<>();
    private final List<RadioWatch> radios = new ArrayList<>();
    private long syncGroup;
    private Phase phase = Phase.IDLE;

    TransportCalls(Engine engine, @Nullable Transports transports) {
        this.engine = engine;
        this.transports = transports;
    }

    /** The calls of {@link SyncCalls} must be registered already. */
    void register(Calls calls) {
        calls.register("transports.listen", this::listen);
        calls.register("transports.discover", this::discover);
        calls.register("transports.radio", this::useRadio);
        calls.intercept("sync.configure", (call, next) -> {
            next.run();
            syncGroup = call.integer("syncGroup", 0);
            reconcile();
        });
        calls.intercept("sync.reconnect", (call, next) -> {
            next.run();
            if (transports != null) {
                engine.env().offload().run(transports::restartDiscovery, TransportCalls::logFailure);
            }
        });
        engine.dialling().whenChanged(this::reconcile);
    }

    private void listen(Call watch) {
        requireTransports("listen for peers");
        keep(watch, listeners, new Listener(watch));
        // From now on EVICT retains unsynced changes, even before sync starts.
        engine.database().sync().deliveries().expectRemotePeer();
    }

    private void discover(Call watch) {
        requireTransports("discover peers");
        keep(watch, discoveries, watch);
        poll(watch, () -> engine.host().syncState().lanStatus().toValue());
    }

    private void useRadio(Call watch) {
        requireTransports("use a radio");
        RadioKind kind = radioKind(watch.text("kind"));
        keep(watch, radios, new RadioWatch(watch, kind));
        poll(
                watch,
                () -> engine.host().syncState().radioStatuses().stream()
                        .filter(radio -> radio.kind() == kind)
                        .map(RadioRows::describe)
                        .findFirst()
                        .orElse(Value.NULL));
    }

    private static RadioKind radioKind(String name) {
        for (RadioKind kind : RadioKind.values()) {
            if (kind.transport().equals(name)) {
                return kind;
            }
        }
        throw new IbidException(
                ErrorCode.VALIDATION, "`kind` must be bluetooth or wifi-aware, not " + Excerpt.of(name));
    }

    private void requireTransports(String action) {
        if (transports == null) {
            throw new IbidException(
                    ErrorCode.SDK_UNSUPPORTED, "This platform cannot " + action + "; it syncs through a server only");
        }
    }

    private <T> void keep(Call watch, List<T> wanted, T entry) {
        wanted.add(entry);
        watch.onCancel(() -> {
            wanted.remove(entry);
            reconcile();
        });
        reconcile();
    }

    private void poll(Call watch, Supplier<Value> status) {
        PolledWatch.start(watch, engine.env().timers(), STATUS_POLL_MS, status);
    }

    /** Lets the host apply the present watches and system parameters. */
    void reconcile() {
        Transports host = transports;
        if (host == null) {
            return;
        }
        if (phase != Phase.IDLE) {
            phase = Phase.OUTDATED;
            return;
        }
        phase = Phase.APPLYING;
        List<Listener> planned = List.copyOf(listeners);
        Transports.Plan plan = new Transports.Plan(
                engine.dialling().isActive(),
                planned.stream().map(listener -> listener.address).toList(),
                !discoveries.isEmpty(),
                radios.stream().map(RadioWatch::kind).toList(),
                syncGroup);
        Offloaded.run(
                engine.env().offload(),
                () -> host.apply(plan),
                ports -> {
                    planned.forEach(listener -> report(listener, ports));
                    onApplied();
                },
                failure -> {
                    logFailure(failure);
                    onApplied();
                });
    }

    private static void logFailure(@Nullable Throwable failure) {
        if (failure != null && !(failure instanceof IbidException known && known.code() == ErrorCode.STORE_CLOSED)) {
            LOG.error("Starting or stopping the transports failed", failure);
        }
    }

    private void report(Listener listener, Transports.Ports ports) {
        RuntimeException failure = ports.failures().get(listener.address);
        if (failure != null) {
            listeners.remove(listener);
            listener.watch.fail(failure);
            return;
        }
        String bound = ports.bound().get(listener.address);
        Value now = bound == null ? Value.NULL : Value.of(bound);
        if (!now.equals(listener.sent)) {
            listener.sent = now;
            listener.watch.emit(now);
        }
    }

    private void onApplied() {
        boolean isOutdated = phase == Phase.OUTDATED;
        phase = Phase.IDLE;
        if (isOutdated) {
            reconcile();
        }
    }
}
