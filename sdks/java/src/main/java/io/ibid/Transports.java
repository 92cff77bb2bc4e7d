package io.ibid;

import io.ibid.core.error.IbidException;
import io.ibid.peer.radio.RadioMode;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.sync.LanMode;
import io.ibid.peer.runtime.sync.SyncClasses;
import io.ibid.peer.sdk.PublicRadio;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.sync.LanStatus;
import io.ibid.transports.DittoBluetoothLeConfig;
import io.ibid.transports.DittoHttpListenConfig;
import io.ibid.transports.DittoRadio;
import io.ibid.transports.DittoTransportConfig;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens the ports and dials the addresses of one instance, according to its transport configuration. Thread-safe. */
final class Transports {
    private static final int KEY_BYTES = 32;

    private final OpenDatabase database;
    private final Supplier<DittoTransportConfig> config;
    private final DittoConfig.Connect connect;
    private final TransportConditions conditions;
    private @Nullable HttpServer http;
    private @Nullable DittoHttpListenConfig served;
    private long stretchedRetryIntervalMs;

    Transports(
            OpenDatabase database,
            Supplier<DittoTransportConfig> config,
            DittoConfig.Connect connect,
            TransportConditions conditions) {
        this.database = database;
        this.config = config;
        this.connect = connect;
        this.conditions = conditions;
        if (connect instanceof DittoConfig.Connect.Server) {
            database.sync().expectRemotePeer(true);
        }
        database.sync().whenLanStateChanges(this::onLanStateChanged);
        for (RadioKind kind : RadioKind.values()) {
            database.sync().radio(kind).whenConditionChanges(conditions::setRadio);
        }
    }

    private void onLanStateChanged(LanStatus.State state) {
        switch (state) {
            case ON -> conditions.set(DittoConditionSource.Mdns, DittoTransportCondition.Ok);
            case FAILED -> conditions.set(DittoConditionSource.Mdns, DittoTransportCondition.MdnsFailure);
            case NO_INTERFACE ->
                conditions.replace(DittoConditionSource.Mdns, DittoTransportCondition.TemporarilyUnavailable);
            case STOPPED, DISABLED, NO_CREDENTIAL ->
                conditions.replace(DittoConditionSource.Mdns, DittoTransportCondition.Unknown);
        }
    }

    private void configureDiscovery(DittoTransportConfig now) {
        database.sync()
                .configureLan(TransportSettings.lanMode(now), now.getGlobal().getSyncGroup());
        DittoBluetoothLeConfig bluetooth = now.getPeerToPeer().getBluetoothLe();
        configureRadio(
                RadioKind.BLUETOOTH,
                bluetooth.isEnabled(),
                new DittoRadio.Settings(
                        bluetooth.getAdvertisementPower(),
                        bluetooth.getAdvertisementInterval(),
                        bluetooth.getMtuRequest()));
        configureRadio(
                RadioKind.WIFI_AWARE, now.getPeerToPeer().getWifiAware().isEnabled(), DittoRadio.Settings.DEFAULT);
    }

    private void configureRadio(RadioKind kind, boolean isEnabled, DittoRadio.Settings settings) {
        database.sync()
                .radio(kind)
                .configure(isEnabled ? RadioMode.IF_AVAILABLE : RadioMode.OFF, PublicRadio.adapt(settings));
    }

    boolean isMdnsEnabled() {
        return TransportSettings.lanMode(config.get()) == LanMode.MDNS;
    }

    /**
     * Lets the backoff of dials grow to this delay, even if the configured interval is shorter. 0 restores the
     * configured interval.
     */
    synchronized void stretchRetryInterval(long intervalMs) {
        stretchedRetryIntervalMs = intervalMs;
        applyRetryInterval();
    }

    private synchronized void applyRetryInterval() {
        database.sync()
                .setRetryIntervalMs(
                        Math.max(stretchedRetryIntervalMs, TransportSettings.retryIntervalMs(config.get())));
    }

    /** Applies the parts of a changed configuration that matter whether or not sync is active. */
    void configured() {
        DittoTransportConfig now = config.get();
        applyRetryInterval();
        database.sync().setRoutingHint(now.getGlobal().getRoutingHint());
        boolean hasServer = !now.getConnect().getWebsocketUrls().isEmpty();
        if (hasServer
                || !now.getConnect().getTcpServers().isEmpty()
                || now.getListen().getTcp().isEnabled()) {
            database.sync().expectRemotePeer(hasServer);
        }
    }

    /**
     * Opens the ports and begins to dial.
     *
     * @param server the URL of the instance's server, or null
     * @throws DittoException if a port cannot be bound. Nothing is left open then
     */
    synchronized void start(@Nullable String server) throws DittoException {
        SyncClasses.preload();
        DittoTransportConfig now = config.get();
        TransportSettings.warnOfStrangers(connect);
        configureDiscovery(now);
        DittoConditionSource source = DittoConditionSource.WebSocket;
        try {
            serve(now.getListen().getHttp());
            source = DittoConditionSource.Tcp;
            List<String> dialled = dialled(now, server, invalid -> {
                throw invalid;
            });
            database.sync().start(TransportSettings.listen(now), dialled);
            conditions.set(source, DittoTransportCondition.Ok);
            TransportSettings.warnOfMissingDrivers(now, server, database.sync().radioStatuses());
        } catch (IbidException e) {
            stopServing();
            conditions.set(source, TransportSettings.condition(e));
            throw DittoException.of(e);
        }
    }

    /**
     * Applies the current configuration while sync is active. A part that fails is logged, and reported as a condition.
     */
    synchronized void change(@Nullable String server) {
        DittoTransportConfig now = config.get();
        configureDiscovery(now);
        TransportSettings.warnOfMissingDrivers(now, server, database.sync().radioStatuses());
        conditions.set(DittoConditionSource.Tcp, DittoTransportCondition.Ok);
        try {
            serve(now.getListen().getHttp());
        } catch (IbidException e) {
            failed(DittoConditionSource.WebSocket, e);
        }
        List<String> dialled = dialled(now, server, invalid -> failed(DittoConditionSource.WebSocket, invalid));
        database.sync()
                .change(TransportSettings.listen(now), dialled, failure -> failed(DittoConditionSource.Tcp, failure));
    }

    private void failed(DittoConditionSource source, RuntimeException failure) {
        SdkLog.LOG.warn("Cannot apply part of the transport configuration: {}", failure.getMessage());
        conditions.set(source, TransportSettings.condition(failure));
    }

    /** Closes all connections and ports. Idempotent. */
    synchronized void stop() {
        database.sync().stop();
        stopServing();
    }

    /**
     * Returns the addresses to dial. At a WebSocket URL this peer presents its shared key or certificate, or else logs
     * in with the development provider.
     *
     * @param onInvalidUrl receives the error of each URL that is left out
     */
    private List<String> dialled(
            DittoTransportConfig now, @Nullable String server, Consumer<IbidException> onInvalidUrl) {
        List<String> dialled = new ArrayList<>(now.getConnect().getTcpServers());
        if (server != null) {
            dialled.add(server);
        }
        for (String url : now.getConnect().getWebsocketUrls()) {
            try {
                ServerAddress address = ServerAddress.parse(url);
                if (!address.toString().equals(server)) {
                    database.sync().logins().useAsGuest(address);
                    dialled.add(address.toString());
                }
            } catch (IbidException invalid) {
                onInvalidUrl.accept(invalid);
            }
        }
        return dialled;
    }

    private void serve(DittoHttpListenConfig wanted) {
        if (wanted.equals(served)) {
            return;
        }
        stopServing();
        if (wanted.isEnabled()) {
            // The HTTP API requires a key for statements. This random key is never revealed, so only the application
            // can expose its data.
            byte[] key = new byte[KEY_BYTES];
            new SecureRandom().nextBytes(key);
            String pages = wanted.getStaticContentPath();
            http = HttpListener.find()
                    .start(
                            database,
                            new HttpOptions(
                                    wanted.getInterfaceIp(),
                                    wanted.getPort(),
                                    Base64.getUrlEncoder().encodeToString(key),
                                    wanted.isWebsocketSync(),
                                    null,
                                    TransportSettings.tlsFiles(wanted),
                                    pages == null ? null : Path.of(pages)));
            served = wanted;
            conditions.set(DittoConditionSource.WebSocket, DittoTransportCondition.Ok);
        }
    }

    private void stopServing() {
        served = null;
        if (http != null) {
            http.close();
            http = null;
        }
    }
}
