package io.ibid.core.database;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Revocation;
import io.ibid.core.database.requests.Requests;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Env;
import io.ibid.core.env.LazyPart;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.live.LiveQueries;
import io.ibid.core.membership.SetWatcher;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.mesh.ConnectionChooser;
import io.ibid.core.mesh.MeshTopology;
import io.ibid.core.mesh.Presence;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.query.function.PeerFunction;
import io.ibid.core.redelivery.CarriedTrimming;
import io.ibid.core.redelivery.Redelivery;
import io.ibid.core.redelivery.Trimming;
import io.ibid.core.remote.RemoteQueries;
import io.ibid.core.remote.RoutedQueries;
import io.ibid.core.revocation.Revocations;
import io.ibid.core.route.Circuits;
import io.ibid.core.route.TunnelSecurity;
import io.ibid.core.route.Tunnels;
import io.ibid.core.salvage.SalvagingStorage;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.settings.Parameters;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Commit;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.Losses;
import io.ibid.core.store.Store;
import io.ibid.core.store.hidden.KeepingPolicy;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.peer.OwnSets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * One open database: creates the parts of the core, connects them, and gives access to them. {@link WritePath} has the
 * path of a write, and {@link CommitPublisher} the order in which the parts see a commit. Each method names the threads
 * that may use its result.
 */
public final class Database {
    private final String databaseId;
    private final Clock clock;
    private final Timers timers;
    private final MemoryAccounts memory;
    private final Parameters parameters;
    private final Store store;
    private final StatementCache statements;
    private final LiveQueries liveQueries;
    private final SetWatcher setWatcher;
    private final CommitPublisher publisher;
    private final WritePath writer;
    private final LocalState localState;
    private final Losses losses;
    private final SyncEngine sync;
    private final Requests requests;
    private final Attachments attachments;
    private final Presence presence;
    private final LazyPart<ConnectionChooser> chooser;
    private final RemoteQueries remoteQueries;
    private final LazyPart<RoutedQueries> routedQueries;
    private final ActiveSettings settings;
    private final SmallPeerInfo smallPeerInfo;
    private final Indexing indexing;
    private final Revocations revocations;
    private final LoginChanges logins;
    private final OwnRights rights;
    private final TaskRecovery taskRecovery;
    private final Trimming trimming;
    private final DamageWatch damageWatch;
    private final ManyWritersWatch manyWriters;

    /** Opens or creates the database on the environment's durable storage. Blocks; called before the loop runs. */
    public Database(Env env, DatabaseConfig config) {
        this.databaseId = config.identity().databaseId();
        this.clock = env.clock();
        this.timers = env.timers();
        this.memory = env.memory();
        this.parameters = config.parameters();
        this.store = Store.open(
                env.durable(),
                config.identity(),
                env.clock(),
                env.randomness(),
                TimeUnit.HOURS.toMillis(parameters.current().get(Catalogue.CLOCK_AHEAD_HOURS_MAX)));
        store.limitMemory(memory.of(MemoryUse.WRITES), config.sync().unitBytesMax(), env.scratch());
        store.limitTombstoneIndex(memory.of(MemoryUse.TOMBSTONE_INDEX));
        store.limitTombstoneRuns(memory.of(MemoryUse.TOMBSTONE_RUNS));
        if (config.sync().isServer()) {
            // A phone is suspended many times a day, and would add an actor to its documents each time.
            store.head().watchForSuspension();
            store.head().keepServerRecords();
        }
        this.statements = new StatementCache(
                () -> parameters.current().get(Catalogue.DQL_STATEMENT_CACHE_SIZE),
                memory.of(MemoryUse.STATEMENT_CACHE));
        this.liveQueries = new LiveQueries(
                env.timers(),
                env.offload(),
                store::published,
                () -> settings().reading(),
                () -> parameters.current().get(Catalogue.LIVE_QUERY_SYSTEM_COLLECTION_REFRESH_INTERVAL),
                memory.of(MemoryUse.OBSERVERS));
        this.setWatcher = new SetWatcher(env.timers(), env.offload(), store::published);
        this.taskRecovery = new TaskRecovery(
                env.timers(),
                failure -> sync().onStoreFailure(failure),
                () -> {
                    setWatcher.restart();
                    sync().abortSessions();
                    restartChooser();
                    liveQueries.restart();
                },
                () -> attachments().resumeWork());
        Consumer<Commit> sessions = commit -> sync().onCommit(commit);
        this.publisher = PrematurePublisher.isEnabled()
                ? new PrematurePublisher(store, taskRecovery, setWatcher::onCommit, liveQueries::onCommit, sessions)
                : new CommitPublisher(store, taskRecovery, setWatcher::onCommit, liveQueries::onCommit, sessions);
        this.writer = new WritePath(env, config, store, publisher, taskRecovery);
        this.localState = new LocalState(store::published, writer);
        this.losses = new Losses(store::published, writer);
        store.register(losses);
        this.sync = new SyncEngine(
                config.sync(),
                env,
                publisher::snapshotForSessions,
                writer,
                setWatcher,
                () -> settings().options());
        sync.subscriptions()
                .whenAdmittedChange(
                        () -> env.timers().after(0, () -> liveQueries.rerunCallersOf(PeerFunction.SUBSCRIBED)));
        this.requests = new Requests(
                databaseId, env.clock(), env.randomness(), parameters, memory.of(MemoryUse.REQUEST_HISTORY));
        sync.systemCollections().forEach(store::register);
        requests.systemCollections().forEach(store::register);
        store.register(statements.systemCollection());
        BlobTable blobs = new BlobTable(env.durable());
        this.attachments = new Attachments(
                env,
                blobs,
                publisher::snapshotForSessions,
                writer,
                () -> parameters.current().get(Catalogue.ENABLE_ATTACHMENT_PERMISSION_CHECKS),
                new BlobDestinations(
                        config.sync().isServer(),
                        sync.deliveries(),
                        sync.access()::login,
                        sync.access()::mayReceive,
                        sync.access()::loginMayWrite,
                        () -> presence().graph()));
        publisher.listen(attachments::onCommit);
        writer.whenWritten(commit ->
                ForbiddenDataErasure.eraseDocuments(commit, sync.access().ownPermissions(), env.durable()));
        publisher.listen(commit ->
                ForbiddenDataErasure.discardBlobs(commit, sync.access().ownPermissions(), attachments));
        sync.status().undelivered().add(new BlobWork(sync, attachments, blobs));
        store.register(attachments.missing());
        this.presence = new Presence(
                config.sync().peerKey(),
                config.sync().isServer(),
                env,
                (device, grant) -> revocations().find(device, grant));
        this.chooser = new LazyPart<>(
                timers,
                () -> new ConnectionChooser(
                        presence.own(),
                        env.clock(),
                        env.timers(),
                        env.randomness(),
                        sync.meshLinks(),
                        () -> MeshTopology.of(presence.graph()),
                        ActiveSettings.ofChooser(parameters.current())));
        sync.whenStarted(this::startMesh);
        presence.whenChanged(() -> chooser.ifCreated(ConnectionChooser::meshChanged));
        presence.whenChanged(() -> {
            PresenceGraph graph = presence.graph();
            sync.onMeshChanged(peer -> graph.member(peer) != null);
        });
        if (!config.sync().isServer()) {
            announceTopics();
        }
        this.remoteQueries = new RemoteQueries(
                env.timers(), () -> parameters.current().get(Catalogue.MAX_OPEN_REMOTE_QUERY_REQUESTS));
        this.revocations =
                new Revocations(env, localState, () -> sync.access().login().authorities(), this::endRevoked);
        sync.setRevocations(revocations::find);
        if (!config.sync().isServer()) {
            sync.storePermitsIn(localState);
        }
        store.register(revocations);
        Circuits circuits = new Circuits(config.sync().peerKey(), config.sync().isServer());
        this.routedQueries = new LazyPart<>(
                timers,
                () -> new RoutedQueries(
                        remoteQueries,
                        new Tunnels(
                                circuits,
                                presence::graph,
                                revocations::find,
                                env.clock(),
                                env.timers(),
                                env.offload())));
        Redelivery redelivery = new Redelivery(
                config.sync().isServer(),
                env.timers(),
                store::published,
                writer,
                sync.deliveries(),
                done -> ownSets().whenApplied(done),
                attachments::auditFor);
        sync.deliveries().setKeeping(this::keeping);
        sync.deliveries().whenRolledBack(redelivery::onRollback);
        sync.deliveries().whenCopiesAreBlocked(redelivery::onCopiesBlocked);
        this.trimming = new Trimming(
                env, store::published, writer, this::keeping, attachments::discard, redelivery::wakeInquiries);
        publisher.listen(trimming::onCommit);
        publisher.listen(redelivery::onCommit);
        this.manyWriters = new ManyWritersWatch(env.clock());
        publisher.listen(manyWriters::onCommit);
        CarriedTrimming carried = new CarriedTrimming(env, store::published, writer);
        publisher.listen(carried::onCommit);
        writer.whenDiskIsFull(() -> {
            trimming.onDiskFull();
            carried.onDiskFull();
        });
        // Earlier channels get the capacity of a paced link first, and a remote query must not wait for a whole
        // attachment.
        List.of(circuits, attachments, presence, remoteQueries, revocations, redelivery)
                .forEach(sync::addSideChannel);
        this.settings = new ActiveSettings(parameters, sync, presence, chooser, revocations, liveQueries);
        this.smallPeerInfo = new SmallPeerInfo(this, presence, env);
        redelivery.whenWorkIsFound(smallPeerInfo::recheckSoon);
        settings.apply();
        AbsentPeers absentPeers = new AbsentPeers(this);
        new Housekeeping(this, env.timers(), config, absentPeers).start();
        attachments.collect(
                () -> TimeUnit.SECONDS.toMillis(parameters.current().get(Catalogue.ATTACHMENT_GRACE_SECONDS)),
                absentPeers::beginSearch);
        this.logins = new LoginChanges(this, env, config, trimming);
        try (Published opened = store.published()) {
            this.rights = new OwnRights(
                    opened.image(), sync, logins, () -> liveQueries.rerunCallersOf(PeerFunction.MAY_WRITE));
        }
        sync.setOwnSets(rights);
        this.indexing = new Indexing(writer, env.timers());
        writer.whenRecovered(indexing::resume);
        this.damageWatch = new DamageWatch(this, env);
        damageWatch.start();
    }

    /**
     * Lets a device salvage itself while it runs. The environment's durable storage must be this one, or a cache of it.
     * Thread-safe.
     */
    public void salvageWith(SalvagingStorage storage) {
        damageWatch.salvageWith(storage);
    }

    /** Called after a salvage, which has changed documents without a commit. */
    void onSalvaged() {
        setWatcher.restart();
        logins.reapply();
        sync.resumeAfterSalvage();
        liveQueries.readingChanged();
    }

    public DamageWatch damageWatch() {
        return damageWatch;
    }

    public ManyWritersWatch manyWriters() {
        return manyWriters;
    }

    /**
     * Returns the policy for delivered evictions. An app that lets EVICT discard undelivered changes wants no delivered
     * ones kept either. Thread-safe.
     */
    private KeepingPolicy keeping() {
        ParameterValues values = parameters.current();
        return values.get(Catalogue.EVICT_UNSYNCED_DOCUMENTS_MAX) == 0
                ? KeepingPolicy.NONE
                : new KeepingPolicy(
                        TimeUnit.HOURS.toMillis(values.get(Catalogue.EVICT_KEEP_DELIVERED_HOURS)),
                        values.get(Catalogue.EVICT_KEEP_DELIVERED_BYTES),
                        writer::hasSpace,
                        sync::rightsOfOwnUser);
    }

    public TaskRecovery taskRecovery() {
        return taskRecovery;
    }

    /** The handshakes need the chooser's limits and sync group, and a remote peer may open a tunnel at once. */
    private void startMesh() {
        chooser.get();
        routedQueries.get();
        presence.onSyncStarted();
    }

    private void restartChooser() {
        chooser.ifCreated(ConnectionChooser::restartAfterFullHeap);
    }

    private void announceTopics() {
        try (Published opened = store.published()) {
            LocalTopics topics = new LocalTopics(sync, opened.collections(), summary -> {
                presence.setSubscriptions(summary);
                chooser.set("subscriptions", created -> created.setSubscriptions(summary));
            });
            sync.whenInterestsChange(topics::update);
            publisher.listen(topics::onCommit);
            topics.update();
        }
    }

    private void endRevoked(Revocation.Lookup revoked) {
        sync.endRevoked(revoked);
        presence.removeRevoked(revoked);
    }

    public String databaseId() {
        return databaseId;
    }

    /** Any thread. */
    public Clock clock() {
        return clock;
    }

    /** Returns the memory budget. Thread-safe. */
    public MemoryAccounts memory() {
        return memory;
    }

    /** Returns the system parameters. Thread-safe. */
    public Parameters parameters() {
        return parameters;
    }

    /** See {@link io.ibid.core.env.LoopGuard#assertOnLoop}. */
    public void assertOnLoop() {
        timers.assertOnLoop();
    }

    /** Sets how the scopes that apply follow from the configured ones. Loop only. */
    public void setScopeRule(UnaryOperator<SyncScopes> rule) {
        assertOnLoop();
        settings.setScopeRule(rule);
    }

    /** Applies the parameters that ALTER SYSTEM has changed. Loop only. */
    public void parametersChanged() {
        timers.assertOnLoop();
        settings.apply();
        attachments.graceChanged();
        trimming.onSettingsChanged();
    }

    /** Returns the settings for a statement that begins now. Thread-safe. */
    public StatementSettings settings() {
        return settings.current();
    }

    /** Returns the store, for reading. All writes go through {@link #writer}. */
    public Store store() {
        return store;
    }

    /** Returns the newest durable snapshot, which the caller closes. Thread-safe. */
    public Published published() {
        return store.published();
    }

    /** Returns the write lock and group commit. */
    public WritePath writer() {
        return writer;
    }

    /** Returns this node's data other than documents. Any thread may read it, and the loop updates it. */
    public LocalState localState() {
        return localState;
    }

    /** Returns the list of lost data. Any thread may read it, and the loop adds to it. */
    public Losses losses() {
        return losses;
    }

    /**
     * Loop. Calls the listener with each later commit, in order, once it is published. The commit is open only during
     * the call, which is repeated if a full heap aborts it.
     */
    public void listen(Consumer<Commit> listener) {
        timers.assertOnLoop();
        publisher.listen(listener);
    }

    /** Loop. Calls the listener whenever a commit may have arrived at a remote peer, or ceased to be held back. */
    public void whenDeliveryChanged(Runnable listener) {
        timers.assertOnLoop();
        sync.status().whenRefreshed(listener);
        publisher.whenPublished(listener);
        attachments.whenDamaged(listener);
    }

    /** Returns the watchdog for long transactions. Loop only. */
    public TransactionWatch transactionWatch() {
        timers.assertOnLoop();
        return writer.watch();
    }

    /** Returns the cache of prepared statements. Thread-safe. */
    public StatementCache statements() {
        return statements;
    }

    /** Returns the running statements and their history. Thread-safe. */
    public Requests requests() {
        return requests;
    }

    /** Returns the observers. Loop only, except for {@link LiveQueries#stop}. */
    public LiveQueries liveQueries() {
        return liveQueries;
    }

    /** Returns the watcher of the sets in permissions. Loop only. */
    public SetWatcher setWatcher() {
        return setWatcher;
    }

    /** Returns the part that creates, builds and drops indexes. Loop only. */
    public Indexing indexing() {
        return indexing;
    }

    /** Returns the sessions, subscriptions and addresses. The caller starts them. Loop only, unless a part says otherwise. */
    public SyncEngine sync() {
        return sync;
    }

    /**
     * Loop. Applies this peer's own login, before sync starts and after each new one; {@link Login#NONE} is a logout.
     * Sessions restart if the user or the permissions have changed. The former user's undelivered work is hidden, and
     * documents that may no longer be read are evicted.
     *
     * @param applied runs on the loop once statements see only what the login may see
     * @param failed is called before that whenever the storage rejects the change. It is retried, and a later login may
     *     take over both calls
     */
    public void setLogin(Login login, Runnable applied, Consumer<IbidException> failed) {
        timers.assertOnLoop();
        rights.setLogin(login);
        presence.setLogin(login);
        chooser.set("login", created -> created.setLogin(login.grant()));
        rights.awaitLogin(applied, failed);
    }

    /** Loop. As {@link #setLogin(Login, Runnable, Consumer)}, without waiting for the result. A failure is logged. */
    public void setLogin(Login login) {
        setLogin(login, () -> {}, failure -> {});
    }

    /**
     * Notes, before the loop runs, that the user has a saved login, and so has not logged out. An app that has moved to
     * another server, or to none, then keeps writing as that user.
     */
    public void onSavedLogin(String userId) {
        rights.onSavedLogin(userId);
    }

    /** Returns the sets of this peer's own login. Loop only. */
    public OwnSets ownSets() {
        timers.assertOnLoop();
        return rights;
    }

    /** Returns whether this peer has had a user, and no login is in effect. Thread-safe. */
    public boolean isLoggedOut() {
        return rights.isLoggedOut();
    }

    /** Loop. Allows links to discovered peers only within this group, and announces it. */
    public void setSyncGroup(long group) {
        timers.assertOnLoop();
        presence.setSyncGroup(group);
        chooser.set("sync group", created -> created.setSyncGroup(group));
    }

    /** Returns the revoked logins. Loop only, except for listing and finding. */
    public Revocations revocations() {
        return revocations;
    }

    /** Returns the blobs of attachments. Loop only. */
    public Attachments attachments() {
        return attachments;
    }

    /** Returns the peers of the mesh. Loop only, except for {@link Presence#graph}. */
    public Presence presence() {
        return presence;
    }

    /**
     * Returns the part that chooses the discovered peers to connect to. Loop only. Once sync has started, any
     * thread may read its {@link ConnectionChooser#statuses}.
     */
    public ConnectionChooser chooser() {
        return chooser.get();
    }

    /** Returns the queries from a server to its devices. Loop only, except for the list of connected peers. */
    public RemoteQueries remoteQueries() {
        return remoteQueries;
    }

    /** Loop. Lets this peer open and accept the tunnels of {@link #routedQueries}. Otherwise it only relays. */
    public void secureTunnelsWith(TunnelSecurity security) {
        routedQueries.set("security", created -> created.start(security));
    }

    /** Returns the remote queries through relays, and between devices. Loop only. */
    public RoutedQueries routedQueries() {
        return routedQueries.get();
    }

    /** Returns the writer of the document in which this device describes itself to servers. Loop only. */
    public SmallPeerInfo smallPeerInfo() {
        timers.assertOnLoop();
        return smallPeerInfo;
    }

    /** Called after the loop has ended. Writes that still wait for the write lock fail. */
    public void close() {
        writer.close();
        setWatcher.close();
        store.close();
    }
}
