package io.ibid;

import static io.ibid.core.threshold.SdkThreshold.CLOSE_ABORT_MS;
import static io.ibid.core.threshold.SdkThreshold.CLOSE_DRAIN_MS;

import io.ibid.legacy.DittoCollection;
import io.ibid.legacy.DittoDependencies;
import io.ibid.legacy.DittoIdentity;
import io.ibid.legacy.DittoPeersCallback;
import io.ibid.legacy.DittoPeersObserver;
import io.ibid.legacy.KotlinCallback;
import io.ibid.legacy.LegacyStore;
import io.ibid.peer.runtime.Device;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.Release;
import io.ibid.peer.sdk.Stages;
import io.ibid.peer.sdk.Watches;
import io.ibid.peer.transport.ServerAddress;
import io.ibid.transports.DittoTransportConfig;
import java.io.File;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * One open database. The getters are the API of version 5, whose calls give stages; the public fields {@link #store} and {@link #sync}
 * do the same in calls that block, and the other fields are what the getters give. Active until it is closed. Thread-safe.
 */
public final class Ditto implements DittoResource {
    /** The version of this library. */
    public static final String VERSION = Release.VERSION;

    /** Where databases lie that were given no directory, or a relative one. */
    public static final File DEFAULT_ROOT_DIRECTORY = Device.operatingSystem().equals("macOS")
            ? new File(System.getProperty("user.home", "."), "Library/Application Support/Ditto")
            : new File("").getAbsoluteFile();

    /** The store, in calls that block. */
    public final DittoBlockingStore store;

    /** Sync with other peers, in calls that declare no exceptions but at {@code start}. */
    public final DittoBlockingSync sync;

    /** The same as {@link #getPresence()}. */
    public final DittoPresence presence;

    /** The same as {@link #getAuth()}. */
    public final @Nullable DittoAuthenticator auth;

    /** The same as {@link #getSmallPeerInfo()}. */
    public final DittoSmallPeerInfo smallPeerInfo;

    /** The same as {@link #getDiskUsage()}. */
    public final DittoDiskUsage diskUsage;

    private final DittoConfig config;
    private final OpenDatabase database;
    private final Stages stages;
    private final Watches watches;
    private final DittoStore stagedStore;
    private final DittoSync stagedSync;
    private final LegacyStore legacyStore;
    private final TransportConditions conditions;
    private volatile String deviceName = Device.name();
    private DittoTransportConfig transportConfig = DittoTransportConfig.standard();
    private final CountDownLatch finished = new CountDownLatch(1);
    private boolean closed;

    /**
     * Opens a database in the way of version 4, with what {@link DittoFactory#create} throws.
     *
     * @param dependencies tell the directory
     * @param identity with whom it syncs; one with a token logs in by itself
     */
    public Ditto(DittoDependencies dependencies, DittoIdentity identity) {
        this(configured(dependencies, identity));
        if (auth != null) {
            auth.logInAs(identity);
        }
    }

    private static DittoConfig configured(DittoDependencies dependencies, DittoIdentity identity) {
        Objects.requireNonNull(identity, "identity");
        String directory = dependencies.persistenceDirectory();
        dependencies.ensureDirectoryExists(directory);
        return identity.config().withPersistenceDirectory(directory);
    }

    /** The same as {@link DittoFactory#create}. */
    public Ditto(DittoConfig config) {
        this(config, DittoFactory.open(Objects.requireNonNull(config, "config")));
    }

    private Ditto(DittoConfig config, OpenDatabase database) {
        String name = "ibid-" + database.databaseId();
        this.config = config;
        this.database = database;
        this.stages = new Stages(name, () -> Closed.error(database.databaseId()));
        this.watches = new Watches(name, stages);
        this.conditions = new TransportConditions(watches);
        this.stagedStore = new DittoStore(database, stages);
        this.presence = new DittoPresence(database, watches, stages, () -> deviceName);
        this.auth = config.getConnect() instanceof DittoConfig.Connect.Server(String url)
                ? new DittoAuthenticator(database, ServerAddress.parse(url), stages, watches, () -> this)
                : null;
        this.smallPeerInfo = new DittoSmallPeerInfo(database);
        this.diskUsage = new DittoDiskUsage(database, watches);
        this.stagedSync = new DittoSync(
                database,
                stages,
                new Transports(database, this::getTransportConfig, config.getConnect(), conditions),
                auth,
                presence,
                watches);
        this.legacyStore = new LegacyStore(database, DittoException::of, this::blockingStore);
        this.store = new DittoBlockingStore(stagedStore, new LegacyStoreAdapter(legacyStore));
        this.sync = new DittoBlockingSync(stagedSync);
        DittoLogger.opened(database);
        TransportSettings.warnOfInert(config.getExperimental());
    }

    private DittoBlockingStore blockingStore() {
        return store;
    }

    /** The store, in calls that give stages. */
    public DittoStore getStore() {
        return stagedStore;
    }

    /** Sync with other peers and with a server. */
    public DittoSync getSync() {
        return stagedSync;
    }

    /** The same as {@code ditto.store.collection(name)}: the query builder from before DQL. */
    public DittoCollection collection(String name) {
        return legacyStore.collection(name);
    }

    /** Calls back soon with the peers that this one is connected to, and again when there are others. */
    public DittoPeersObserver observePeers(DittoPeersCallback callback) {
        return legacyStore.observePeers(callback);
    }

    /** Logins at the server of {@link DittoConfig.Connect.Server}; null for {@link DittoConfig.Connect.SmallPeersOnly}. */
    public @Nullable DittoAuthenticator getAuth() {
        return auth;
    }

    /** Who is there, and what this peer tells the others. */
    public DittoPresence getPresence() {
        return presence;
    }

    /** What the files of this instance take. */
    public DittoDiskUsage getDiskUsage() {
        return diskUsage;
    }

    /** What servers are told about this device. */
    public DittoSmallPeerInfo getSmallPeerInfo() {
        return smallPeerInfo;
    }

    /** What this was opened with; a private key reads {@code [REDACTED]}. */
    public DittoConfig getConfig() {
        return config.redacted();
    }

    /** The absolute path of the directory with the data; also after {@link #close()}. */
    public String getAbsolutePersistenceDirectory() {
        return database.directory().toString();
    }

    /** {@link #VERSION}. */
    public static String getSdkVersion() {
        return VERSION;
    }

    /** What others see this device as; the host's name by default. */
    public String getDeviceName() {
        return deviceName;
    }

    /**
     * Names this device for people. Others see the name from the next start of sync on.
     *
     * @param name at most 24 bytes of UTF-8, the rest is cut off
     * @throws DittoClosedException after {@link #close()}
     */
    public void setDeviceName(String name) {
        Objects.requireNonNull(name, "deviceName");
        Closed.require(database);
        deviceName = Device.shortened(name);
    }

    /** A copy of what is in force: changing it has no effect before {@link #setTransportConfig}. */
    public synchronized DittoTransportConfig getTransportConfig() {
        return transportConfig.copy();
    }

    /**
     * Replaces the whole configuration, also while sync runs: then what cannot be had, a port in use for instance, is logged and told to those who
     * {@link #observeTransportConditions observe}, and the rest is in force.
     *
     * @param replacement copied; a new {@link DittoTransportConfig} has every transport off
     */
    public void setTransportConfig(DittoTransportConfig replacement) {
        Objects.requireNonNull(replacement, "transportConfig");
        Closed.require(database);
        synchronized (this) {
            transportConfig = replacement.copy();
        }
        stagedSync.transportConfigChanged();
    }

    /** Edits a transport configuration. */
    @FunctionalInterface
    @SuppressWarnings("FunctionalInterfaceMethodChanged") // does the same and returns nothing
    public interface UpdateTransportConfig extends KotlinCallback<DittoTransportConfig.Builder> {
        void update(DittoTransportConfig.Builder config);

        /** {@link #update}. */
        @Override
        default @Nullable Object invoke(DittoTransportConfig.Builder config) {
            update(config);
            return null;
        }
    }

    /**
     * Edits the configuration that is in force and applies it like {@link #setTransportConfig}.
     *
     * @param update called once, before this returns
     */
    public void updateTransportConfig(UpdateTransportConfig update) {
        Objects.requireNonNull(update, "update");
        DittoTransportConfig.Builder builder = getTransportConfig().toBuilder();
        update.update(builder);
        setTransportConfig(builder.build());
    }

    /** {@link #updateTransportConfig(UpdateTransportConfig)} for a lambda that returns something. */
    public void updateTransportConfig(KotlinCallback<DittoTransportConfig.Builder> update) {
        Objects.requireNonNull(update, "update");
        updateTransportConfig((DittoTransportConfig.Builder config) -> {
            try {
                update.invoke(config);
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IllegalArgumentException("Cannot update the transport configuration: " + e.getMessage(), e);
            }
        });
    }

    /** Hears of conditions of transports. */
    @FunctionalInterface
    public interface TransportConditionListener {
        void onTransportConditionChanged(DittoTransportConditionEvent event) throws Exception;
    }

    /**
     * Calls the listener with the condition of each transport soon, and when one has changed; one call at a time, on a thread of the SDK.
     *
     * @return ends it when cancelled
     */
    public DittoAsyncCancellable observeTransportConditions(TransportConditionListener listener) {
        Objects.requireNonNull(listener, "listener");
        Closed.require(database);
        return conditions.observe(listener);
    }

    /**
     * Accepts a licence token, which is never needed.
     *
     * @throws DittoException.ActivationException {@code activation/license-token-verification-failed} for a blank one
     */
    public void setOfflineOnlyLicenseToken(String token) throws DittoException {
        Objects.requireNonNull(token, "token");
        Closed.requireDeclared(database);
        if (token.isBlank()) {
            throw DittoException.of(
                    "activation/license-token-verification-failed", "Please provide a valid license token.", null);
        }
    }

    /** Always true: no licence is needed. */
    public boolean isActivated() {
        return true;
    }

    /**
     * The same as {@code getSync().start()}.
     *
     * @throws DittoException as {@link DittoSync#start} does
     */
    public void startSync() throws DittoException {
        stagedSync.start();
    }

    /** The same as {@code getSync().stop()}. */
    public void stopSync() {
        stagedSync.stop();
    }

    /** The same as {@code getSync().isActive()}. */
    public boolean isSyncActive() {
        return stagedSync.isActive();
    }

    /** Does nothing: there are no older peers to sync with. */
    public void disableSyncWithV3() {}

    @Override
    public synchronized boolean isClosed() {
        return closed;
    }

    /**
     * Refuses new calls, finishes statements and transactions that were given (for at most 10 s, then they are rolled back), stops sync,
     * closes observers and subscriptions, gives the directory free. Idempotent; a second call waits for the first. Called from the function
     * of a transaction it returns before all of that is done, because it does not wait for its caller.
     */
    @Override
    public void close() {
        boolean first;
        synchronized (this) {
            first = !closed;
            closed = true;
        }
        stages.refuseNew();
        boolean waits = !database.isPartOfTransaction();
        if (first && !waits) {
            Thread.ofPlatform().name("ibid-" + database.databaseId() + "-close").start(this::finish);
        } else if (first) {
            finish();
        } else if (waits) {
            Stages.awaitUninterruptibly(finished);
        }
    }

    private void finish() {
        try {
            database.close((finishCalls() ? CLOSE_DRAIN_MS : CLOSE_ABORT_MS).value());
        } finally {
            stages.close();
            finished.countDown();
        }
    }

    /** Whether everything that was given came to its end by itself. */
    private boolean finishCalls() {
        stagedStore.closeObservers();
        legacyStore.close();
        boolean isDone = !CLOSE_DRAIN_MS.observe(!stages.awaitIdle(CLOSE_DRAIN_MS.value()));
        if (!isDone) {
            stagedStore.abortTransactions();
            CLOSE_ABORT_MS.observe(!stages.awaitIdle(CLOSE_ABORT_MS.value()));
        }
        if (auth != null) {
            auth.stopped();
        }
        stagedSync.closeAll();
        watches.close();
        DittoLogger.closing(database.directory());
        return isDone;
    }
}
