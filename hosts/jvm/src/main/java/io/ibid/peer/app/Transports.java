package io.ibid.peer.app;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.platform.Descriptors;
import io.ibid.peer.radio.RadioMode;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.Preloading;
import io.ibid.peer.runtime.sync.LanMode;
import io.ibid.peer.runtime.sync.SyncControl;
import io.ibid.peer.transport.stream.Loopback;
import io.ibid.runtime.Offloaded;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.sync.TransportConditions;
import io.ibid.runtime.sync.TransportConfig;
import io.ibid.runtime.sync.TransportHost;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The ports, discovery and radios of an application's database on the JVM. */
public final class Transports implements TransportHost {
    private static final Logger LOG = Logs.of("io.ibid.sdk");
    private static final int KEY_BYTES = 32;

    private record Serving(TransportConfig.Http settings, HttpServer server) {}

    private final OpenDatabase database;
    private final SyncControl sync;
    private final boolean hasServer;
    private final Supplier<HttpListener> httpListener;
    private final Offload offload;
    private @Nullable Serving serving;

    /** Whether only the radios can reach other peers. */
    private boolean isIsolated;

    /**
     * @param hasServer whether the application logs in at a server
     * @param httpListener throws {@code sdk/unsupported} if there is none
     * @param blocking runs the work off the loop
     */
    public Transports(
            OpenDatabase database, boolean hasServer, Supplier<HttpListener> httpListener, Executor blocking) {
        this.database = database;
        this.sync = database.sync();
        this.hasServer = hasServer;
        this.httpListener = httpListener;
        this.offload = Offloaded.to(blocking, database.loop());
    }

    @Override
    public boolean hasPorts() {
        return true;
    }

    @Override
    public void reportTo(TransportConditions conditions) {
        sync.whenLanStateChanges(state -> database.loop().execute(() -> conditions.setLan(state)));
        sync.whenRadioConditionChanges(radio -> database.loop().execute(() -> conditions.setRadio(radio)));
    }

    @Override
    public void run(Runnable work, Consumer<@Nullable Throwable> done) {
        offload.run(work, done);
    }

    @Override
    public void requireSafe(ServerAddress server) {
        try {
            Loopback.requireUnlessSecure(server);
        } catch (UnknownHostException e) {
            LOG.debug("Cannot resolve {} now; its dialer will report that and retry", server);
        }
    }

    @Override
    public void configureDiscovery(TransportConfig config) {
        TransportConfig.PeerToPeer mesh = config.peerToPeer();
        LanMode lan = mesh.usesMdns() ? LanMode.MDNS : LanMode.LISTED_PEERS;
        sync.configureLan(mesh.usesLan() ? lan : LanMode.OFF, config.syncGroup());
        configureRadio(RadioKind.BLUETOOTH, mesh.bluetooth());
        configureRadio(RadioKind.WIFI_AWARE, mesh.usesWifiAware() ? Radio.Settings.DEFAULT : null);
        isIsolated = !hasServer && !mesh.discoversByMdns() && !config.hasAddress();
    }

    /** @param wanted null turns the radio off */
    private void configureRadio(RadioKind kind, Radio.@Nullable Settings wanted) {
        sync.radio(kind)
                .configure(
                        wanted == null ? RadioMode.OFF : RadioMode.IF_AVAILABLE,
                        Objects.requireNonNullElse(wanted, Radio.Settings.DEFAULT));
    }

    @Override
    public void start(List<String> listen, List<String> dialled) {
        Descriptors.requireSpare("start sync");
        Preloading.startForSync();
        if (!hasServer && database.options().sharedKey() == null) {
            SettingWarnings.ofMissingKey();
        }
        sync.start(listen, dialled);
        warnIfIsolated();
    }

    @Override
    public void change(List<String> listen, List<String> dialled, Consumer<RuntimeException> failed) {
        warnIfIsolated();
        sync.change(listen, dialled, failed);
    }

    /** Radios are on by default, so a missing driver matters only if the peer has no other way to reach peers. */
    private void warnIfIsolated() {
        if (isIsolated) {
            SettingWarnings.ofMissingDrivers(sync.radioStatuses());
        }
    }

    @Override
    public void stop() {
        sync.stop();
    }

    @Override
    public void reconnect() {
        sync.reconnect();
    }

    @Override
    public void applyParameters() {
        sync.parametersChanged();
    }

    @Override
    public void serve(TransportConfig.@Nullable Http wanted) {
        Serving former = serving;
        if (former != null && former.settings().equals(wanted)) {
            return;
        }
        serving = null;
        if (former != null) {
            former.server().close();
        }
        if (wanted != null) {
            serving = new Serving(wanted, httpListener.get().start(database, options(wanted)));
        }
    }

    private static HttpOptions options(TransportConfig.Http http) {
        // The HTTP API requires a key for statements. This random key is never revealed, so only the application can
        // expose its data.
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        String apiKey = Base64.getUrlEncoder().encodeToString(key);
        Path pages = http.staticContentPath() == null ? null : Path.of(http.staticContentPath());
        return new HttpOptions(
                http.interfaceIp(), http.port(), apiKey, http.syncsOverWebSocket(), null, tlsFiles(http), pages);
    }

    /** Returns the TLS files, or null for plain HTTP. */
    private static HttpOptions.@Nullable TlsFiles tlsFiles(TransportConfig.Http http) {
        String certificate = http.tlsCertificatePath();
        String key = http.tlsKeyPath();
        if (certificate == null && key == null) {
            return null;
        }
        if (certificate == null || key == null) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot listen for HTTPS: listen.http needs both tlsCertificatePath and tlsKeyPath");
        }
        return new HttpOptions.TlsFiles(Path.of(certificate), Path.of(key));
    }
}
