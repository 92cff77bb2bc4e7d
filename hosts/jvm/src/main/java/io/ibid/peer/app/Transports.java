package io.ibid.peer.app;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.app.TransportConditions.Condition;
import io.ibid.peer.app.TransportConditions.Source;
import io.ibid.peer.radio.RadioMode;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.Preloading;
import io.ibid.peer.runtime.sync.LanMode;
import io.ibid.peer.runtime.sync.SyncControl;
import io.ibid.peer.transport.stream.Loopback;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.sync.Addresses;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Opens the ports and dials the addresses of one database, according to its transport configuration. Any thread but the
 * loop's.
 */
public final class Transports {
    private static final Logger LOG = Logs.of("io.ibid.sdk");
    private static final int KEY_BYTES = 32;

    private record Serving(TransportSettings.Http settings, HttpServer server) {}

    private final OpenDatabase database;
    private final SyncControl sync;
    private final @Nullable ServerAddress server;
    private final Supplier<TransportSettings> settings;
    private final Supplier<HttpListener> httpListener;
    private final TransportConditions conditions;
    private @Nullable Serving serving;
    private long stretchedRetryIntervalMs;

    /**
     * @param server the server at which the application logs in; null if the database has none
     * @param settings returns the present configuration. {@link #reconfigure} must follow each change
     * @param httpListener throws {@code sdk/unsupported} if there is none
     */
    public Transports(
            OpenDatabase database,
            @Nullable ServerAddress server,
            Supplier<TransportSettings> settings,
            Supplier<HttpListener> httpListener) {
        this.database = database;
        this.sync = database.sync();
        this.server = server;
        this.settings = settings;
        this.httpListener = httpListener;
        this.conditions = new TransportConditions(database.mesh()::configuredAddresses);
        if (server != null) {
            sync.expectRemotePeer(true);
        }
        sync.whenLanStateChanges(conditions::setLan);
        for (RadioKind kind : RadioKind.values()) {
            sync.radio(kind).whenConditionChanges(conditions::setRadio);
        }
    }

    public TransportConditions conditions() {
        return conditions;
    }

    boolean isMdnsEnabled() {
        return settings.get().peerToPeer().lanMode() == LanMode.MDNS;
    }

    /**
     * Lets the backoff of dials and logins grow to this delay, even if the configured interval is shorter. 0 restores
     * the configured interval.
     */
    synchronized void stretchRetryInterval(long intervalMs) {
        stretchedRetryIntervalMs = intervalMs;
        applyRetryInterval();
        ServerAddress own = server;
        if (own != null) {
            sync.logins().post(on -> on.stretchInterval(own, intervalMs));
        }
    }

    private void applyRetryInterval() {
        sync.setRetryIntervalMs(
                Math.max(stretchedRetryIntervalMs, settings.get().connect().engineRetryIntervalMs()));
    }

    /**
     * Checks that the application can log in at its server, if it has one. Call it before {@link #start}.
     *
     * @throws IbidException {@code authentication/expiration-handler-missing} or {@code transport/tls-required}
     */
    public void requireLogins(boolean hasExpirationHandler) {
        if (server == null) {
            return;
        }
        if (!hasExpirationHandler) {
            throw new IbidException(
                    ErrorCode.EXPIRATION_HANDLER_MISSING, "The expiration handler must be set before starting sync.");
        }
        try {
            Loopback.requireUnlessSecure(server);
        } catch (UnknownHostException e) {
            LOG.debug("Cannot resolve {} now; its dialer will report that and retry", server);
        }
    }

    /**
     * Opens the ports and begins to dial.
     *
     * @throws IbidException if a port cannot be bound, or an address is invalid. Nothing is left open then
     */
    public synchronized void start() {
        Preloading.startForSync();
        TransportSettings now = settings.get();
        if (server == null && database.options().sharedKey() == null) {
            SettingWarnings.ofMissingKey();
        }
        configureDiscovery(now);
        Source source = Source.WebSocket;
        try {
            serve(now.http());
            source = Source.Tcp;
            sync.start(now.listen(), dialled(now, invalid -> {
                throw invalid;
            }));
            conditions.set(source, Condition.Ok);
            warnIfIsolated(now);
        } catch (IbidException e) {
            stopServing();
            conditions.setFailure(source, e);
            throw e;
        }
    }

    /**
     * Applies a changed configuration. While sync is active, a part that fails is logged, and reported as a condition.
     */
    public synchronized void reconfigure() {
        TransportSettings now = settings.get();
        applyRetryInterval();
        sync.setRoutingHint(now.routingHint());
        boolean hasServer = !now.connect().websocketUrls().isEmpty();
        if (hasServer || !now.connect().tcpServers().isEmpty() || now.tcp() != null) {
            sync.expectRemotePeer(hasServer);
        }
        if (sync.isActive()) {
            change(now);
        }
    }

    private void change(TransportSettings now) {
        configureDiscovery(now);
        warnIfIsolated(now);
        conditions.set(Source.Tcp, Condition.Ok);
        try {
            serve(now.http());
        } catch (IbidException e) {
            onFailed(Source.WebSocket, e);
        }
        List<String> dialled = dialled(now, invalid -> onFailed(Source.WebSocket, invalid));
        sync.change(now.listen(), dialled, failure -> onFailed(Source.Tcp, failure));
    }

    private void onFailed(Source source, RuntimeException failure) {
        LOG.warn("Cannot apply part of the transport configuration: {}", failure.getMessage());
        conditions.setFailure(source, failure);
    }

    /** Closes all connections and ports. Idempotent. */
    public synchronized void stop() {
        sync.stop();
        stopServing();
    }

    private void configureDiscovery(TransportSettings now) {
        TransportSettings.PeerToPeer mesh = now.peerToPeer();
        sync.configureLan(mesh.lanMode(), now.syncGroup());
        configureRadio(RadioKind.BLUETOOTH, mesh.bluetooth());
        configureRadio(RadioKind.WIFI_AWARE, mesh.usesWifiAware() ? Radio.Settings.DEFAULT : null);
    }

    /** @param wanted null turns the radio off */
    private void configureRadio(RadioKind kind, Radio.@Nullable Settings wanted) {
        sync.radio(kind)
                .configure(
                        wanted == null ? RadioMode.OFF : RadioMode.IF_AVAILABLE,
                        Objects.requireNonNullElse(wanted, Radio.Settings.DEFAULT));
    }

    /** Radios are on by default, so a missing driver matters only if the peer has no other way to reach peers. */
    private void warnIfIsolated(TransportSettings now) {
        if (server == null && now.peerToPeer().lanMode() != LanMode.MDNS && !now.hasAddress()) {
            SettingWarnings.ofMissingDrivers(sync.radioStatuses());
        }
    }

    /**
     * Returns the addresses to dial. At a WebSocket URL this peer presents its shared key or certificate, or else logs
     * in with the development provider.
     *
     * @param onInvalidUrl receives the error of each URL that is left out
     */
    private List<String> dialled(TransportSettings now, Consumer<IbidException> onInvalidUrl) {
        List<String> dialled = new ArrayList<>(now.connect().tcpServers());
        dialled.addAll(
                Addresses.ofServers(server, now.connect().websocketUrls(), sync.logins()::useAsGuest, onInvalidUrl));
        return dialled;
    }

    private void serve(TransportSettings.@Nullable Http wanted) {
        if (serving != null && serving.settings().equals(wanted)) {
            return;
        }
        stopServing();
        if (wanted != null) {
            // The HTTP API requires a key for statements. This random key is never revealed, so only the application
            // can expose its data.
            byte[] key = new byte[KEY_BYTES];
            new SecureRandom().nextBytes(key);
            String apiKey = Base64.getUrlEncoder().encodeToString(key);
            serving = new Serving(wanted, httpListener.get().start(database, wanted.options(apiKey)));
            conditions.set(Source.WebSocket, Condition.Ok);
        }
    }

    private void stopServing() {
        Serving ended = serving;
        serving = null;
        if (ended != null) {
            ended.server().close();
        }
    }
}
