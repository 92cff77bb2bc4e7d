package io.ibid;

import static io.ibid.runtime.threshold.SdkThreshold.CLOSE_ABORT_MS;
import static io.ibid.runtime.threshold.SdkThreshold.CLOSE_DRAIN_MS;

import io.ibid.core.error.ErrorCode;
import io.ibid.legacy.DittoCollection;
import io.ibid.legacy.DittoDependencies;
import io.ibid.legacy.DittoIdentity;
import io.ibid.legacy.DittoPeersCallback;
import io.ibid.legacy.DittoPeersObserver;
import io.ibid.legacy.KotlinCallback;
import io.ibid.legacy.LegacyStore;
import io.ibid.peer.app.HostedSync;
import io.ibid.peer.app.SettingWarnings;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.platform.Uninterruptibly;
import io.ibid.peer.platform.Unloading;
import io.ibid.peer.platform.Watchdog;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.Stages;
import io.ibid.peer.sdk.Watches;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.sync.TransportConditions;
import io.ibid.runtime.version.Release;
import io.ibid.transports.DittoTransportConfig;
import java.io.File;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * An open database, active until it is closed. Thread-safe.
 *
 * <p>The getters are the asynchronous API of version 5, whose calls return completion stages. The public fields
 * {@link #store} and {@link #sync} offer the same operations as blocking calls. The other fields hold what their
 * getters return.
 */
public final class Ditto implements DittoResource {
    /** The version of this library. */
    public static final String VERSION = Release.VERSION;

    /**
     * The parent directory of databases that have no persistence directory, or a relative one. On Android, the
     * no-backup directory.
     */
    public static final File DEFAULT_ROOT_DIRECTORY =
            Objects.requireNonNullElse(Host.current().rootDirectory(), new File("/"));

    /** The blocking API of the store. */
    public final DittoBlockingStore store;

    /** The version 4 API of sync. Only {@code start} declares an exception. */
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
    private final HostedSync hosted;
    private DittoTransportConfig transportConfig = DittoTransportConfig.standard();
    private final CountDownLatch finished = new CountDownLatch(1);
    private boolean closed;

    /**
     * Opens a database as version 4 does. Throws the same exceptions as {@link DittoFactory#create}.
     *
     * @param dependencies supplies the persistence directory
     * @param identity selects the peers to sync with; an identity with a token logs in automatically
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
        MainThread.runOff(() -> dependencies.ensureDirectoryExists(directory));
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
        this.stages = new Stages(name, () -> Closed.error(database.databaseId()), DittoException::of);
        try {
            this.watches = new Watches(stages, database.engine().loop());
            this.stagedStore = new DittoStore(database, stages);
            MainThread.runOff(database.engine().device()::open);
            this.presence = new DittoPresence(database, watches, stages);
            ServerAddress server = config.getConnect() instanceof DittoConfig.Connect.Server(String url)
                    ? ServerAddress.parse(url)
                    : null;
            this.hosted = new HostedSync(database, server);
            this.auth = server == null
                    ? null
                    : new DittoAuthenticator(database, server, hosted, stages, watches, () -> this);
            this.smallPeerInfo = new DittoSmallPeerInfo(database);
            this.diskUsage = new DittoDiskUsage(database, watches);
            this.stagedSync = new DittoSync(database, stages, hosted, auth);
            this.legacyStore = new LegacyStore(database, DittoException::of, this::blockingStore);
            this.store = new DittoBlockingStore(stagedStore, new LegacyStoreAdapter(legacyStore));
            this.sync = new DittoBlockingSync(stagedSync);
            MainThread.runOff(() -> DittoLogger.opened(database));
            if (!config.getExperimental().getSettings().isEmpty()) {
                SettingWarnings.ofInert("DittoConfig.Experimental");
            }
            hosted.forHost().onOpened();
            stagedStore.writes().addShutdownHook();
        } catch (RuntimeException | Error e) {
            MainThread.runOff(this::abandonOpening);
            throw e;
        }
    }

    private void abandonOpening() {
        DittoLogger.closing(database.directory());
        database.close();
        stages.close();
        Unloading.prepare();
    }

    private DittoBlockingStore blockingStore() {
        return store;
    }

    /** Returns the asynchronous API of the store. */
    public DittoStore getStore() {
        return stagedStore;
    }

    /** Returns the API that controls sync with other peers and with a server. */
    public DittoSync getSync() {
        return stagedSync;
    }

    /** The same as {@code ditto.store.collection(name)}: the query builder from before DQL. */
    public DittoCollection collection(String name) {
        return legacyStore.collection(name);
    }

    /** Calls the callback with the connected peers soon after registration, and again whenever they change. */
    public DittoPeersObserver observePeers(DittoPeersCallback callback) {
        return legacyStore.observePeers(callback);
    }

    /**
     * Returns the authenticator for the server of {@link DittoConfig.Connect.Server}, or null for
     * {@link DittoConfig.Connect.SmallPeersOnly}.
     */
    public @Nullable DittoAuthenticator getAuth() {
        return auth;
    }

    /** Returns the presence API: the graph of connected peers, and the metadata that this peer shares with them. */
    public DittoPresence getPresence() {
        return presence;
    }

    /** Returns the API that reports the disk space used by this instance. */
    public DittoDiskUsage getDiskUsage() {
        return diskUsage;
    }

    /** Returns the API that controls this device's reports about itself to servers. */
    public DittoSmallPeerInfo getSmallPeerInfo() {
        return smallPeerInfo;
    }

    /**
     * Returns the configuration that this instance was opened with. A private key is replaced by {@code [REDACTED]}.
     */
    public DittoConfig getConfig() {
        return config.redacted();
    }

    /** Returns the absolute path of the persistence directory. Also works after {@link #close()}. */
    public String getAbsolutePersistenceDirectory() {
        return database.directory().toString();
    }

    /** Returns {@link #VERSION}. */
    public static String getSdkVersion() {
        return VERSION;
    }

    /**
     * Returns the name that other peers see for this device. Defaults to the host name, and on Android to the model.
     */
    public String getDeviceName() {
        return database.engine().device().name();
    }

    /**
     * Sets the human-readable name of this device. Other peers see it after the next start of sync.
     *
     * @param name truncated to 254 bytes of UTF-8, with a warning
     * @throws DittoClosedException after {@link #close()}
     */
    public void setDeviceName(String name) {
        Objects.requireNonNull(name, "deviceName");
        Closed.require(database);
        database.engine().device().setName(name);
    }

    /**
     * Returns a copy of the current transport configuration. Changes to the copy take effect only through
     * {@link #setTransportConfig}.
     */
    public synchronized DittoTransportConfig getTransportConfig() {
        return transportConfig.copy();
    }

    /**
     * Replaces the whole transport configuration. If sync is active and a part cannot be applied, such as a port that
     * is in use, the failure is logged and reported to the listeners of {@link #observeTransportConditions}. The other
     * parts still take effect.
     *
     * @param replacement is copied; a new {@link DittoTransportConfig} has every transport disabled
     */
    public void setTransportConfig(DittoTransportConfig replacement) {
        Objects.requireNonNull(replacement, "transportConfig");
        Closed.require(database);
        synchronized (this) {
            transportConfig = replacement.copy();
        }
        hosted.configure(() -> TransportConfigs.of(getTransportConfig()));
    }

    /**
     * On Android, immediately retries the transports that a missing permission has blocked. Call it after the user has
     * answered a permission request. Does not block.
     */
    public void refreshPermissions() {
        Host.current().onPermissionsChanged();
    }

    /** Edits a transport configuration. */
    @FunctionalInterface
    @SuppressWarnings("FunctionalInterfaceMethodChanged") // does the same and returns nothing
    public interface UpdateTransportConfig extends KotlinCallback<DittoTransportConfig.Builder> {
        void update(DittoTransportConfig.Builder config);

        /** Calls {@link #update}, and returns null. */
        @Override
        default @Nullable Object invoke(DittoTransportConfig.Builder config) {
            update(config);
            return null;
        }
    }

    /**
     * Edits the current transport configuration and applies it like {@link #setTransportConfig}.
     *
     * @param update called once, before this returns
     */
    public void updateTransportConfig(UpdateTransportConfig update) {
        Objects.requireNonNull(update, "update");
        DittoTransportConfig.Builder builder = getTransportConfig().toBuilder();
        update.update(builder);
        setTransportConfig(builder.build());
    }

    /** Like {@link #updateTransportConfig(UpdateTransportConfig)}, for a lambda that returns a value. */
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

    /** Receives the conditions of transports. */
    @FunctionalInterface
    public interface TransportConditionListener {
        void onTransportConditionChanged(DittoTransportConditionEvent event) throws Exception;
    }

    /**
     * Calls the listener with the condition of each transport soon after registration, and again whenever one changes.
     * Calls are made one at a time, on an SDK thread. {@code Tcp} and {@code WebSocket} report
     * {@code CannotEstablishConnection} while none of their configured addresses is reached, unless their listener has
     * failed too.
     *
     * @return a handle that stops the calls when cancelled
     */
    public DittoAsyncCancellable observeTransportConditions(TransportConditionListener listener) {
        Objects.requireNonNull(listener, "listener");
        Closed.require(database);
        TransportConditions.Reported reported = new TransportConditions.Reported();
        return watches.watch(
                        hosted.conditions().current()::watch,
                        now -> now,
                        now -> reported.update(
                                now,
                                (source, condition) -> listener.onTransportConditionChanged(
                                        TransportConfigs.event(source, condition))))::cancel;
    }

    /**
     * Accepts a licence token for compatibility. Ibid never needs one.
     *
     * @throws DittoException.ActivationException {@code activation/license-token-verification-failed} if the token is
     *     blank
     */
    public void setOfflineOnlyLicenseToken(String token) throws DittoException {
        Objects.requireNonNull(token, "token");
        Closed.requireDeclared(database);
        if (token.isBlank()) {
            throw DittoException.of(ErrorCode.LICENSE_INVALID.text(), "Please provide a valid license token.", null);
        }
    }

    /** Returns true, because no licence is needed. */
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
     * Closes the database. Rejects new calls, and waits up to 10 s for submitted statements and transactions before it
     * rolls them back. Then stops sync, closes observers and subscriptions, and unlocks the directory. Closing the
     * last open database also ends all threads of this library, so that its class loader can be collected.
     *
     * <p>Idempotent: a second call waits for the first. A call from inside a transaction function returns before
     * closing has finished, because it cannot wait for its own caller.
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
            // The thread is a daemon only if the caller is one, so that the closing outlasts the main thread.
            Threads.startUrgent(task -> new Thread(task, "ibid-" + database.databaseId() + "-close"), this::finish);
        } else if (first) {
            MainThread.runOff(this::finish);
            Unloading.prepare();
        } else if (waits) {
            Uninterruptibly.await(finished::await);
        }
    }

    private void finish() {
        try {
            database.close((finishCalls() ? CLOSE_DRAIN_MS : CLOSE_ABORT_MS).value());
        } finally {
            hosted.forHost().onClosed();
            stages.close();
            stagedStore.writes().removeShutdownHook();
            finished.countDown();
        }
    }

    /**
     * Waits for the submitted calls, and closes the parts of the SDK. Returns whether all calls finished without being
     * aborted.
     */
    private boolean finishCalls() {
        stagedStore.closeObservers();
        legacyStore.close();
        boolean isDone;
        // A login holds no data, so a server that does not respond must not delay closing for the whole drain.
        try (Watchdog logins = auth == null ? null : new Watchdog(CLOSE_ABORT_MS, auth::abortLogins)) {
            isDone = !CLOSE_DRAIN_MS.observe(!stages.awaitIdle(CLOSE_DRAIN_MS.value()));
        }
        stagedStore.writes().logUnfinished();
        if (!isDone) {
            stagedStore.transactions().abort();
            CLOSE_ABORT_MS.observe(!stages.awaitIdle(CLOSE_ABORT_MS.value()));
        }
        stagedStore.logDroppedFailures();
        stagedSync.closeAll();
        watches.close();
        DittoLogger.closing(database.directory());
        return isDone;
    }
}
