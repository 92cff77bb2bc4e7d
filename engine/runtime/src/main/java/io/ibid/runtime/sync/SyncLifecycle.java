package io.ibid.runtime.sync;

import io.ibid.core.database.Database;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.progress.Deliveries;
import io.ibid.core.value.Value;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Departure;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.sync.TransportConditions.Failure;
import io.ibid.runtime.sync.TransportConditions.Source;
import io.ibid.runtime.watch.Watched;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts, configures and stops the sync of an application's database. A {@link TransportHost} has the effects.
 *
 * <p>The changes take effect one at a time, in the order of their calls. Each then passes its failure or null to
 * {@code done}, which must not throw. Loop only, except for the constructor and the getters.
 */
public final class SyncLifecycle {
    private static final Logger LOG = Logs.of("io.ibid.sdk");

    /** @param problem why the last unusable part of the configuration has no effect; null if there is none */
    public record Status(boolean isActive, @Nullable String problem) {}

    private final Database database;
    private final Executor loop;
    private final Dialling dialling;
    private final Logins logins;
    private final @Nullable ServerAddress server;
    private final TransportHost host;
    private final SetterOrder order = new SetterOrder();
    private final Runnable beforeStart;
    private final TransportConditions conditions;
    private final Watched<Status> status;

    private volatile TransportConfig config = TransportConfig.STANDARD;
    private @Nullable String problem;
    private PowerState power = PowerState.FOREGROUND;
    private boolean isClosed;

    /** @param server the server at which the application logs in; null if the database has none */
    public SyncLifecycle(
            Database database,
            Executor loop,
            Dialling dialling,
            Logins logins,
            Runnable beforeStart,
            @Nullable ServerAddress server,
            TransportHost host) {
        this.database = database;
        this.loop = loop;
        this.dialling = dialling;
        this.logins = logins;
        this.server = server;
        this.host = host;
        this.beforeStart = beforeStart;
        this.conditions = new TransportConditions(loop, database.sync().status()::addresses);
        this.status = new Watched<>(loop, () -> new Status(isActive(), problem));
        if (server != null) {
            database.sync().deliveries().expectServer();
            loop.execute(() -> {
                try (Published now = database.published()) {
                    database.sync().deliveries().rememberServer(now.image().snapshot());
                }
            });
        }
        host.reportTo(conditions);
        loop.execute(() -> database.sync().status().whenRefreshed(conditions.current()::mayHaveChanged));
    }

    /** Returns the server at which the application logs in; null if the database has none. */
    public @Nullable ServerAddress server() {
        return server;
    }

    /** Returns the order of the changes, which further setters may join, such as that of the device's name. */
    public SetterOrder order() {
        return order;
    }

    public boolean isActive() {
        return dialling.isActive();
    }

    public TransportConfig config() {
        return config;
    }

    /** Returns the status, whose listeners have each change before its {@code done} runs. */
    public Watched<Status> status() {
        return status;
    }

    public TransportConditions conditions() {
        return conditions;
    }

    /**
     * Opens the ports and begins to dial, unless sync is active. If a port is busy, an address is invalid, or a database
     * with a server has no expiration handler, the start fails and leaves nothing open.
     */
    public void start(boolean hasExpirationHandler, Consumer<@Nullable Throwable> done) {
        add(next -> startNow(hasExpirationHandler, next), done);
    }

    private void startNow(boolean hasExpirationHandler, Consumer<@Nullable Throwable> done) {
        if (isClosed || isActive()) {
            done.accept(null);
            return;
        }
        if (server != null && !hasExpirationHandler) {
            throw new IbidException(
                    ErrorCode.EXPIRATION_HANDLER_MISSING, "The expiration handler must be set before starting sync.");
        }
        List<String> dialled = dialled(invalid -> {
            conditions.setFailure(new Failure(Source.WebSocket, invalid));
            throw invalid;
        });
        beforeStart.run();
        List<Failure> failures = new ArrayList<>();
        host.run(() -> open(dialled, failures), thrown -> {
            if (thrown == null) {
                onApplied(List.of());
            }
            failures.forEach(conditions::setFailure);
            done.accept(thrown);
        });
    }

    /** Runs as the host's work. The first failure is added to the list, and thrown. */
    private void open(List<String> dialled, List<Failure> failures) {
        if (server != null) {
            host.requireSafe(server);
        }
        host.configureDiscovery(config);
        Source source = Source.WebSocket;
        try {
            host.serve(config.http());
            source = Source.Tcp;
            host.start(config.listen(), dialled);
        } catch (RuntimeException e) {
            failures.add(new Failure(source, e));
            host.serve(null);
            throw e;
        }
    }

    /**
     * Returns the addresses to dial. At a WebSocket URL this peer presents its shared key or certificate, or else logs
     * in with the development provider.
     */
    private List<String> dialled(Consumer<IbidException> onInvalidUrl) {
        List<String> dialled = new ArrayList<>(config.connect().tcpServers());
        dialled.addAll(Addresses.ofServers(server, config.connect().websocketUrls(), logins::useAsGuest, onInvalidUrl));
        return dialled;
    }

    /**
     * Replaces the configuration. While sync is active, a part that fails is logged and reported as a condition, and the
     * others take effect.
     */
    public void configure(TransportConfig next, Consumer<@Nullable Throwable> done) {
        add(ended -> configureNow(next, ended), done);
    }

    private void configureNow(TransportConfig next, Consumer<@Nullable Throwable> done) {
        boolean hasNewAddresses = !next.hasAddressesOf(config);
        config = next;
        applyRetryInterval();
        logins.setRoutingHint(config.routingHint());
        // From now on EVICT retains unsynced changes, even before sync starts.
        Deliveries deliveries = database.sync().deliveries();
        // An invalid URL is reported when it is dialled, and counts as a server that is never reached.
        Addresses.ofServers(null, config.connect().websocketUrls(), further -> {}, invalid -> deliveries.expectServer())
                .forEach(deliveries::expectServerAt);
        if (!config.connect().tcpServers().isEmpty() || config.tcp() != null) {
            deliveries.expectRemotePeer();
        }
        if (isClosed || !isActive()) {
            if (hasNewAddresses) { // the failure of the last start stays until its cause may be gone
                report(List.of());
            }
            done.accept(null);
            return;
        }
        List<Failure> failures = new ArrayList<>();
        List<String> dialled = dialled(invalid -> failures.add(new Failure(Source.WebSocket, invalid)));
        host.run(() -> change(dialled, failures), thrown -> {
            failures.forEach(failure -> warnOfUnusable(failure.cause()));
            onApplied(failures);
            done.accept(thrown);
        });
    }

    /** Runs as the host's work. */
    private void change(List<String> dialled, List<Failure> failures) {
        host.configureDiscovery(config);
        try {
            host.serve(config.http());
        } catch (IbidException e) {
            failures.add(new Failure(Source.WebSocket, e));
        }
        host.change(config.listen(), dialled, failure -> failures.add(new Failure(Source.Tcp, failure)));
    }

    /** Logs why a part of a configuration has no effect. */
    public static void warnOfUnusable(RuntimeException cause) {
        LOG.warn("Cannot apply part of the transport configuration: {}", cause.getMessage());
    }

    /** The configuration is in effect, except for these parts. */
    private void onApplied(List<Failure> failures) {
        if (host.hasPorts()) {
            conditions.setOk(Source.Tcp);
        }
        if (config.http() != null) {
            conditions.setOk(Source.WebSocket);
        }
        report(failures);
    }

    /** Replaces the failures of the former configuration. */
    private void report(List<Failure> failures) {
        conditions.clearFailures();
        failures.forEach(conditions::setFailure);
        problem = failures.isEmpty() ? null : failures.getLast().cause().getMessage();
    }

    /** Closes all connections and ports. The subscriptions stay for the next start. */
    public void stop(Consumer<@Nullable Throwable> done) {
        add(this::stopNow, done);
    }

    private void stopNow(Consumer<@Nullable Throwable> done) {
        host.run(
                () -> {
                    host.stop();
                    host.serve(null);
                },
                done);
    }

    /** Stops sync, and discards the login. {@code done} runs once a restart can no longer bring the login back. */
    public void leave(Departure departure, Consumer<@Nullable Throwable> done) {
        ServerAddress own = ownServer();
        add(ended -> stopNow(failure -> discardLogin(own, departure, () -> ended.accept(failure))), done);
    }

    /** See {@link Logins#remember}. A later lock waits for it. */
    public void remember(String secret, @Nullable String user, Consumer<@Nullable Throwable> done) {
        add(ended -> logins.remember(ownServer(), secret, user, ended), done);
    }

    /** See {@link Logins#switchTo}. Like a login, it neither starts nor stops sync. */
    public void switchTo(String user, String secret, Consumer<@Nullable Throwable> done) {
        add(ended -> logins.switchTo(ownServer(), user, secret, ended), done);
    }

    private ServerAddress ownServer() {
        return Objects.requireNonNull(server, "the database has no server");
    }

    /** {@link Logins#leave} runs {@code done} even if it throws, so its failure is the loop's and not the setter's. */
    private void discardLogin(ServerAddress own, Departure departure, Runnable done) {
        try {
            logins.leave(own, departure, done);
        } catch (RuntimeException | Error e) {
            loop.execute(() -> {
                throw e;
            });
        }
    }

    /** Ends the backoff of dials and logins, probes the open links, and restarts discovery, if sync is active. */
    public void reconnect(Consumer<@Nullable Throwable> done) {
        add(ended -> host.run(host::reconnect, ended), done);
    }

    /** Sets the power state, and reconnects if the new one is less restrictive than the old one. */
    public void setPowerState(PowerState next, Consumer<@Nullable Throwable> done) {
        add(ended -> setPowerStateNow(next, ended), done);
    }

    private void setPowerStateNow(PowerState next, Consumer<@Nullable Throwable> done) {
        boolean changesProfile = followsPowerState() && next != power;
        boolean isLessRestrictive = next.retryIntervalMs < power.retryIntervalMs;
        power = next;
        if (changesProfile) {
            applyRetryInterval();
            if (server != null) {
                logins.stretchInterval(server, next.retryIntervalMs);
            }
            String profile = next == PowerState.FOREGROUND ? "FOREGROUND" : "BACKGROUND";
            database.parameters().set(Catalogue.POWER_PROFILE.name(), Value.of(profile));
        }
        host.run(
                () -> {
                    if (changesProfile) {
                        host.applyParameters();
                    }
                    if (isLessRestrictive) {
                        host.reconnect();
                    }
                },
                done);
    }

    /** An application that configures {@code power_profile} manages it by itself. */
    private boolean followsPowerState() {
        return !database.parameters().isConfigured(Catalogue.POWER_PROFILE);
    }

    private void applyRetryInterval() {
        long stretchedMs = followsPowerState() ? power.retryIntervalMs : 0;
        database.sync()
                .setRetryIntervalMs(Math.max(stretchedMs, config.connect().coreRetryIntervalMs()));
    }

    /** Applies an ALTER SYSTEM to discovery and the radios. */
    public void onParametersChanged() {
        changeHost(host::applyParameters);
    }

    /** Runs the host's work that no call waits for, after the earlier changes. */
    public void changeHost(Runnable work) {
        order.add(done -> host.run(work, done), SetterOrder.logFailure("Applying a changed setting"));
    }

    /** Ends the sessions at once, and closes the ports after the earlier changes. No start has an effect any more. */
    public void close(Consumer<@Nullable Throwable> done) {
        isClosed = true;
        dialling.stop();
        stop(done);
    }

    private void add(SetterOrder.Setter change, Consumer<@Nullable Throwable> done) {
        order.add(change, failure -> {
            status.refresh();
            done.accept(failure);
        });
    }
}
