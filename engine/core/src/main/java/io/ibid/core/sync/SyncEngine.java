package io.ibid.core.sync;

import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Revocation;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Env;
import io.ibid.core.env.LazyPart;
import io.ibid.core.env.Link;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.SetWatcher;
import io.ibid.core.mesh.MeshLinks;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.relay.FormerSigners;
import io.ibid.core.relay.KnownPermits;
import io.ibid.core.relay.VersionSigner;
import io.ibid.core.relay.VersionVerifier;
import io.ibid.core.removal.LoginRecorder;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Commit;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.HintFields;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.sync.connection.ReconnectBackoff;
import io.ibid.core.sync.connection.SessionRegistry;
import io.ibid.core.sync.connection.SessionRegistry.Pause;
import io.ibid.core.sync.context.ListingQueue;
import io.ibid.core.sync.context.RecentChanges;
import io.ibid.core.sync.context.ScanTurns;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.OwnSets;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.TombstoneTtl;
import io.ibid.core.sync.progress.BackfillCounts;
import io.ibid.core.sync.progress.Deliveries;
import io.ibid.core.sync.progress.MergeDeferrals;
import io.ibid.core.sync.progress.MisdatedDocuments;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.progress.PeerRegistry;
import io.ibid.core.sync.progress.ProgressiveSync;
import io.ibid.core.sync.progress.ResumeTokenCache;
import io.ibid.core.sync.progress.StoreIdRenewal;
import io.ibid.core.sync.receive.ReceiverRegistry;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.status.AddressStatus;
import io.ibid.core.sync.status.SyncFacts;
import io.ibid.core.sync.status.SyncStatus;
import io.ibid.core.sync.subscription.QueryCache;
import io.ibid.core.sync.subscription.RoutingFields;
import io.ibid.core.sync.subscription.ShortlistQuota;
import io.ibid.core.sync.subscription.Subscriptions;
import io.ibid.core.sync.wire.FaultCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The entry point of sync for one database. It assembles the parts and forwards the database's commits and settings to
 * them; the parts make the decisions. Loop only, except where a method says otherwise.
 */
public final class SyncEngine {
    private static final Logger log = Logs.of(SyncEngine.class);

    private final SyncHost host;
    private final ReceiverRegistry receivers;
    private final LazyPart<SessionRegistry> sessions;
    private final SyncStatus status;
    private final TombstoneIndexer tombstoneIndexer;
    private Interceptor interceptor = Interceptor.NONE;
    private Runnable interestListener = () -> {};
    private Runnable startListener = () -> {};

    /** The subscribed collections of which this peer's login may read nothing. A warning was logged once for each. */
    private Set<String> unreadable = Collections.emptySet();

    private long startedAtMs;

    /**
     * @param published opens a snapshot of the newest durable state, which the caller closes
     * @param writer the queue for the write lock
     * @param statements the options with which subscriptions are parsed
     */
    public SyncEngine(
            SyncConfig config,
            Env env,
            Supplier<Published> published,
            Writer writer,
            SetWatcher setWatcher,
            Supplier<StatementOptions> statements) {
        ResumeTokenCache tokens = new ResumeTokenCache();
        MergeDeferrals merges = new MergeDeferrals(env.durable());
        ProgressiveSync progressiveSync =
                new ProgressiveSync(env.timers(), merges, this::onProgressiveSyncStarted, this::onProgressiveSyncEnded);
        this.receivers = new ReceiverRegistry(env, config, writer, tokens, progressiveSync, merges);
        RoutingFields routing = new RoutingFields();
        BackfillCounts backfillCounts = new BackfillCounts();
        try (Published opened = published.get()) {

            receivers.history().load(opened.image().snapshot());
            receivers.load(opened.tokens());
            receivers.loadSavedTransfers(opened, backfillCounts);
            PeerRegistry peers = new PeerRegistry(env, published, opened, writer, tokens, this::onStatusChanged);
            Deliveries deliveries = new Deliveries(config.isServer(), env.clock(), writer, opened, peers.setAside());
            this.host = new SyncHost(
                    config,
                    env,
                    published,
                    () -> intercepted(writer),
                    new Access(
                            config.peerKey(),
                            config.isServer(),
                            new VersionVerifier(
                                    config.databaseId(),
                                    env.signatures(),
                                    new KnownPermits(config.peerKey(), env.clock()::wallMs))),
                    new Subscriptions(
                            routing, env.timers(), deliveries::expectRemotePeer, this::onSubscriptionsChanged),
                    routing,
                    new TombstoneTtl(config.tombstoneTtlHours()),
                    peers,
                    new MisdatedDocuments(env, published, writer, peers, this::isConnected),
                    new StoreIdRenewal(env.clock(), writer, this::onStoreIdRenewed),
                    progressiveSync,
                    backfillCounts,
                    receivers::isApplying,
                    deliveries,
                    new RecentChanges(),
                    new QueryCache(),
                    new ShortlistQuota(),
                    new ListingQueue(env.timers()),
                    new ScanTurns(env.timers()),
                    this::onStatusChanged);
        }
        this.sessions = new LazyPart<>(env.timers(), () -> new SessionRegistry(host, receivers, setWatcher));
        this.tombstoneIndexer = new TombstoneIndexer(host);
        this.status = new SyncStatus(host, new StatusOfSessions(), statements);
    }

    // ---- connections

    /** Adds a side channel to the sessions that start from now on. */
    public void addSideChannel(SideChannel channel) {
        sessions.set(channel, registry -> registry.addSideChannel(channel));
    }

    /**
     * For the simulator, before {@link #start}: passes the messages and writes of all sessions through the interceptor.
     */
    public void intercept(Interceptor faults) {
        interceptor = faults;
        sessions.set("interceptor", registry -> registry.setInterceptor(faults));
    }

    /**
     * For the simulator: asserts at each commit that it does not concern the sessions that skip it. This visits every
     * session.
     */
    public void verifySkippedSessions() {
        sessions.set("verification", registry -> registry.dispatcher().verifySkippedSessions());
    }

    /**
     * Makes this server a regional one, before {@link #start}. The peers that it dials are its upstream. It syncs with
     * them as a device does, by its subscriptions, and is responsible for delivering its own devices' changes to them.
     */
    public void actAsRegionalServer() {
        host.access().setRegional();
        host.deliveries().expectUpstream();
    }

    /** Starts dialing and accepting connections. */
    public void start() {
        startedAtMs = host.env().clock().monotonicMs();
        host.deliveries().onSyncStarted();
        startListener.run();
        sessions.get().start();
    }

    /** Sets the listener that runs at each {@link #start}. */
    public void whenStarted(Runnable listener) {
        startListener = listener;
    }

    /** Ends all sessions and stops dialing. Subscriptions and addresses are kept for the next {@link #start}. */
    public void stop() {
        sessions.ifCreated(SessionRegistry::stop);
    }

    /** Keeps a connection to the address, and reconnects when it breaks. */
    public void connect(String address) {
        host.deliveries().expectRemotePeer();
        sessions.get().addAddress(address);
    }

    /** Closes the connection to the address and stops dialing it. */
    public void disconnect(String address) {
        sessions.ifCreated(registry -> registry.removeAddress(address));
    }

    /** Starts a session on a connection that a remote peer has dialed. */
    public Link.Handler accept(Link link) {
        return sessions.get().accept(link);
    }

    /** Records a remote peer's attempt to connect or log in that failed before it became a session. */
    public void reportRejection(String address, @Nullable PeerKey peer, ConnectionFailure failure) {
        sessions.get().rejections().add(address, peer, failure);
    }

    /** Returns the links to discovered peers, for the connection chooser. */
    public MeshLinks meshLinks() {
        return sessions.get().discovered();
    }

    /** Called when presence has a new graph of the mesh. */
    public void onMeshChanged(Predicate<PeerKey> isInMesh) {
        sessions.set("mesh", registry -> registry.rejections().onMeshChanged(isInMesh));
    }

    // ---- settings

    /** Sets the listener that runs when the subscriptions, the sync scopes or the login have changed. */
    public void whenInterestsChange(Runnable listener) {
        interestListener = listener;
    }

    /**
     * Sets the longest delay between two dials of an unreachable address; 0 restores the default. See
     * {@link ReconnectBackoff}.
     */
    public void setRetryIntervalMs(long intervalMs) {
        sessions.set("retry interval", registry -> registry.setRetryIntervalMs(intervalMs));
    }

    /** Sets which collections this database sends to which kind of remote peer. */
    public void restrictTo(SyncScopes scopes) {
        if (!scopes.equals(host.access().scopes())) {
            host.access().restrictTo(scopes);
            host.deliveries().restrictTo(scopes);
            allSessions().forEach(Session::onFilterChanged);
            status.scheduleRefresh();
            interestListener.run();
        }
    }

    /** Applies this peer's own login. Sessions restart if it changes what they accept or announce. */
    public void setLogin(Login login, Permissions own) {
        Login before = host.access().login();
        boolean isSameSigner = login.grant().userId().equals(before.grant().userId())
                && login.permits().isEmpty() == before.permits().isEmpty();
        boolean isSameLogin = login.grant().userId().equals(before.grant().userId())
                && login.authorities().equals(before.authorities())
                && (login.sets() == null) == (before.sets() == null)
                && own.toValue().equals(host.access().ownPermissions().toValue());
        boolean isSameCredential =
                isSameLogin && login.grant().permissions().equals(before.grant().permissions());
        host.access().setLogin(login);
        if (!login.grant().userId().isEmpty()) {
            boolean wasLoggedOut = before.grant().userId().isEmpty()
                    || before.grant().isExpiredAt(host.env().clock().wallMs());
            sessions.ifCreated(registry -> registry.onLoggedIn(wasLoggedOut));
        }
        if (!isSameCredential || !isSameSigner) {
            allSessions().stream()
                    .filter(session -> !isSameLogin || !isSameSigner || !session.followsOwnSets())
                    .forEach(session -> session.fail(FaultCode.STOPPING, "the session restarts with a new login"));
        }
        if (host.access().isDevice()) {
            usePermits(before, login, isSameSigner);
        }
        if (!isSameLogin && login.sets() != null) {
            receivers.onOtherSets();
        }
        setOwnPermissions(own);
        if (!isSameCredential) {
            warnOfUnreadableSubscriptions();
            interestListener.run();
        }
    }

    private void usePermits(Login before, Login login, boolean isSameSigner) {
        String databaseId = host.config().databaseId();
        Signatures key = host.env().signatures();
        List<WritePermit> own = login.permits();
        if (!isSameSigner) {
            permits().keepOwn(before.permits());
            host.access().setSigner(own.isEmpty() ? null : VersionSigner.ofDevice(databaseId, own.getFirst(), key));
        }
        host.access().setFormerSigners(new FormerSigners(databaseId, key, permits(), login));
        own.forEach(permits()::addOwn);
        onPermitAdded();
    }

    /** Makes this device store the permits that it receives, and loads the earlier ones. Must precede {@link #start}. */
    public void storePermitsIn(LocalState state) {
        // A permit arrives within a session's event, which must not cause another.
        permits().storeIn(state, () -> host.env().timers().after(0, this::onPermitAdded));
    }

    private void onPermitAdded() {
        allSessions().forEach(Session::onPermitAdded);
    }

    private KnownPermits permits() {
        return host.access().verifier().permits();
    }

    /** Returns the rights of the valid permits that a user has for this device. Thread-safe. */
    public List<Permissions> rightsOfOwnUser(String userId) {
        return permits().rightsOfOwnUser(userId);
    }

    /** Applies other values of this peer's own sets, under the same login. */
    public void setOwnPermissions(Permissions own) {
        Permissions before = host.access().ownPermissions();
        host.access().setOwnPermissions(own);
        if (host.access().login().sets() != null) {
            allSessions().forEach(session -> session.onOwnRightsChanged(before));
            status.refresh(); // at once, or the app would see a new right while its subscriptions count as complete
        }
    }

    /** Must precede {@link #start}. */
    public void setOwnSets(OwnSets sets) {
        host.access().setOwnSets(sets);
    }

    private void warnOfUnreadableSubscriptions() {
        Set<String> before = unreadable;
        unreadable = new TreeSet<>();
        for (SubscriptionQuery query : host.subscriptions().queries()) {
            String collection = query.collection();
            if (!query.isSystem()
                    && !host.access().mayReceiveSome(collection)
                    && unreadable.add(collection)
                    && !before.contains(collection)) {
                log.warn(
                        "The subscription to collection {} matches nothing: this peer's login may not read it",
                        collection);
            }
        }
    }

    public LoginRecorder loginRecorder() {
        return sessions.get().loginRecorder();
    }

    /** Sets where new sessions look up whether the remote peer's grant is revoked. */
    public void setRevocations(Revocation.Lookup revocations) {
        sessions.set("revocations", registry -> registry.setRevocations(revocations));
        permits().setRevocations(revocations);
    }

    /** Sets where new sessions look up the sets of the remote peer's login. */
    public void setMemberships(Membership.Lookup memberships) {
        sessions.set("memberships", registry -> registry.setMemberships(memberships));
    }

    /** Ends the sessions for whose login the lookup finds a revocation. */
    public void endRevoked(Revocation.Lookup revocations) {
        permits().onRevocationsChanged();
        sessions.ifCreated(registry -> registry.endRevoked(revocations));
    }

    /** Sets whether later initial syncs become visible progressively. */
    public void setProgressive(boolean isProgressive) {
        receivers.setProgressive(isProgressive);
    }

    /** Sets the power profile. In the background profile, idle links are probed rarely and together. */
    public void setBackground(boolean isInBackground) {
        sessions.set("background", registry -> registry.setBackground(isInBackground));
    }

    // ---- events

    /**
     * Called when the device has another network, or may use its network again. A dial may succeed now, and an open
     * link may be dead.
     */
    public void onNetworkChanged() {
        sessions.ifCreated(SessionRegistry::onNetworkChanged);
    }

    /** Ends all sessions, and admits none until {@link #resumeAfterSalvage}. */
    public void pauseForSalvage() {
        sessions.set(Pause.SALVAGE, registry -> registry.pause(Pause.SALVAGE));
        allSessions().forEach(Pause.SALVAGE::end);
        host.peers().save(); // the salvage finds the delivered changes by the stored acknowledgements
    }

    /** Admits sessions again. The store may have a new id, and may have lost changes that remote peers have sent. */
    public void resumeAfterSalvage() {
        try (Published salvaged = host.published()) {
            receivers.history().reload(salvaged.image().snapshot());
        }
        sessions.set(Pause.SALVAGE, registry -> registry.resume(Pause.SALVAGE));
        onStoreIdRenewed();
        sessions.ifCreated(SessionRegistry::onNetworkChanged); // the dialers have backed off meanwhile
        status.scheduleRefresh();
    }

    /** No session is admitted while the store still shows a former user's work, which the new login must not send. */
    public void setChangingUser(boolean isChanging) {
        if (isChanging) {
            sessions.set(Pause.CHANGE_OF_USER, registry -> registry.pause(Pause.CHANGE_OF_USER));
        } else {
            sessions.set(Pause.CHANGE_OF_USER, registry -> registry.resume(Pause.CHANGE_OF_USER));
        }
    }

    /** Called for each published commit, in order. */
    public void onCommit(Commit commit) {
        receivers.onCommit(commit, host.access());
        host.recentChanges().add(commit);
        host.peers().onCommit(commit);
        status.scheduleRefresh();
        sessions.ifCreated(registry -> registry.dispatcher().onCommit(commit));
        tombstoneIndexer.onCommit(commit);
        if (commit.evicts()) {
            status.onEviction();
        }
    }

    /** Ends all sessions, because a failed read may have made any of them miss a commit or its next step. */
    public void onStoreFailure(IbidException cause) {
        allSessions().forEach(session -> sessions.get().onStoreFailure(session, cause));
    }

    /** Drops all sessions and dials, because a full heap may have left any of them half changed. Idempotent. */
    public void abortSessions() {
        sessions.ifCreated(registry -> registry.abortAll("the heap was full"));
    }

    private void onSubscriptionsChanged() {
        if (!host.subscriptions().queries().isEmpty()) {
            host.deliveries().expectRemotePeer();
        }
        warnOfUnreadableSubscriptions();
        allSessions().forEach(Session::onSubscriptionsChanged);
        interestListener.run();
        status.scheduleRefresh();
    }

    /** A delayed refresh would let the app see a batch while its subscription still counts as complete. */
    private void onProgressiveSyncStarted() {
        status.refresh();
    }

    private void onProgressiveSyncEnded() {
        allSessions().forEach(Session::onProgressiveSyncEnded);
        status.scheduleRefresh();
    }

    private void onStoreIdRenewed() {
        allSessions()
                .forEach(session ->
                        session.fail(FaultCode.BUSY, "this store has a new id, so the session must restart"));
        receivers.onStoreRenewed();
    }

    private void onStatusChanged() {
        status.scheduleRefresh();
    }

    private boolean isConnected(PeerKey peer) {
        return sessionsWith(peer).stream().anyMatch(Session::isOpen);
    }

    private List<Session> allSessions() {
        return sessions.read(SessionRegistry::all, List.of());
    }

    private List<Session> sessionsWith(PeerKey peer) {
        return sessions.read(registry -> registry.with(peer), List.of());
    }

    private final class StatusOfSessions implements SyncStatus.Connections {
        @Override
        public boolean isRunning() {
            return sessions.read(SessionRegistry::isRunning, false);
        }

        @Override
        public List<Session> with(PeerKey peer) {
            return sessionsWith(peer);
        }

        @Override
        public List<AddressStatus> addresses() {
            return sessions.read(SessionRegistry::addresses, List.of());
        }
    }

    private Writer intercepted(Writer writer) {
        return interceptor.wrap(writer);
    }

    // ---- housekeeping

    /** Returns which tombstones the remote peers no longer need, as of now. */
    public Reaper.Guard purgeHorizon() {
        return host.peers()
                .purgeHorizon(
                        sessions.read(SessionRegistry::deliveredUpTo, Long.MAX_VALUE),
                        host.access().scopes(),
                        host.deliveries()::endsHere);
    }

    /** Expires the remote peers that have had no session for so long, and the outdated permits. */
    public void expirePeers(long retentionMs) {
        sessions.ifCreated(SessionRegistry::markPeersSeen);
        host.peers().expire(retentionMs, host.deliveries()::dropAcknowledgement);
        host.deliveries().expire(retentionMs);
        permits().expire();
    }

    /** Brings {@link PeerProgress#lastSeenMs} up to date for the connected peers. */
    public void markPeersSeen() {
        sessions.ifCreated(SessionRegistry::markPeersSeen);
    }

    /**
     * Expires a remote peer now, if it is known. Returns false and does nothing while it has a session, or a unit of it
     * is being applied.
     */
    public boolean tryExpirePeer(PeerKey key) {
        PeerProgress peer = host.peers().find(key);
        if (peer == null) {
            return true;
        }
        if (!sessionsWith(key).isEmpty() || receivers.isApplying(peer.storeId())) {
            return false;
        }
        receivers.onStoreGone(peer.storeId());
        host.deliveries().dropAcknowledgement(key);
        host.peers().expire(peer);
        status.refresh();
        return true;
    }

    // ---- parts

    public Subscriptions subscriptions() {
        return host.subscriptions();
    }

    public Access access() {
        return host.access();
    }

    public PeerRegistry peers() {
        return host.peers();
    }

    public TombstoneTtl tombstones() {
        return host.tombstones();
    }

    /** Any thread. */
    public Deliveries deliveries() {
        return host.deliveries();
    }

    /** Any thread. */
    public HintFields hintFields() {
        return host.routing();
    }

    /** Any thread. */
    public SyncStatus status() {
        return status;
    }

    /** Any thread. The system collections about sync. */
    public List<SystemCollection> systemCollections() {
        return status.systemCollections();
    }

    /** Returns how often a session was given a commit, since the database was opened. */
    public long commitDeliveries() {
        return sessions.get().dispatcher().deliveries();
    }

    /** Returns how many subscriptions were candidates for a changed document, since the database was opened. */
    public long commitCandidates() {
        return sessions.get().dispatcher().candidates();
    }

    /** Visits every session. */
    public SyncFacts facts() {
        List<SyncFacts.Neighbour> neighbours = new ArrayList<>();
        for (Session session : allSessions()) {
            RemotePeer remote = session.remote();
            if (remote != null && session.isOpen() && session.wasEstablished()) {
                neighbours.add(SyncFacts.Neighbour.of(remote, session));
            }
        }
        return new SyncFacts(
                host.env().clock().monotonicMs() - startedAtMs,
                host.access().login().grant(),
                host.access().ownPermissions(),
                host.access().login().sets(),
                sessions.get().rightsInquiry().areOwnRightsOutdated(),
                host.access().scopes(),
                host.subscriptions().queries(),
                List.copyOf(neighbours),
                sessions.get().addresses(),
                sessions.get().rejections().list());
    }

    /** Returns one line for each session, and one for each known remote peer without a session. For diagnosis. */
    public List<String> describe() {
        List<Session> all = allSessions();
        Stream<PeerProgress> absent = host.peers().all().stream()
                .filter(peer -> sessionsWith(peer.key()).isEmpty());
        return Stream.concat(all.stream().map(Session::toString), absent.map(peer -> "no session: " + peer))
                .toList();
    }
}
