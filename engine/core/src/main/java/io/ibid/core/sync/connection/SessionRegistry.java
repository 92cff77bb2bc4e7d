package io.ibid.core.sync.connection;

import io.ibid.core.auth.Revocation;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Link;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.SetWatcher;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.removal.LoginRecorder;
import io.ibid.core.storage.SnapshotExpiredException;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.Recipient;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.receive.ReceiverRegistry;
import io.ibid.core.sync.send.Sender;
import io.ibid.core.sync.session.CommitDispatcher;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.session.RightsInquiry;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.session.SessionHost;
import io.ibid.core.sync.status.AddressStatus;
import io.ibid.core.sync.wire.BasePool;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.LinkTerms.Origin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Owns the sessions of one database and the dialers that create them. It follows each session from its connection to
 * its end, and reports each step to the session's {@link Dialer} and to the remote peer's {@link PeerProgress}. Loop
 * only.
 */
public final class SessionRegistry implements SessionHost {
    private static final Logger log = Logs.of(SessionRegistry.class);

    private static final long UNREADABLE_RETRY_MS = 10_000;

    /** A reason to admit no session for the moment. */
    public enum Pause {
        SALVAGE(FaultCode.BUSY, "this peer is salvaging its store"),
        CHANGE_OF_USER(FaultCode.STOPPING, "the session restarts with a new login");

        private final FaultCode code;
        private final String text;

        Pause(FaultCode code, String text) {
            this.code = code;
            this.text = text;
        }

        public void end(Session session) {
            session.fail(code, text);
        }
    }

    private final SyncHost host;
    private final ReceiverRegistry receivers;
    private final SetWatcher setWatcher;
    private final BasePool basePool;
    private final Admission admission;
    private final DiscoveredLinks discovered;
    private final DisconnectLog disconnectLog = new DisconnectLog();
    private final RecentRejections rejections;
    private final List<SideChannel> sideChannels = new ArrayList<>();

    private final CommitDispatcher dispatcher;

    /** Every session whose link has not closed yet, oldest first, with its number in that order. */
    private final Map<Session, Long> sessions = new LinkedHashMap<>();

    private long startedSessions;

    /** The sessions that have received a valid HELLO, by remote peer, oldest first. */
    private final Map<PeerKey, List<Session>> sessionsByPeer = new LinkedHashMap<>();

    /** One for each configured address. All are idle while sync is stopped. */
    private final SortedMap<String, Dialer> dialers = new TreeMap<>();

    private final SortedSet<Pause> pauses = new TreeSet<>();

    private final LoginRecorder loginRecorder;
    private final RightsInquiry rightsInquiry;
    private Interceptor interceptor = Interceptor.NONE;
    private Membership.Lookup memberships = (device, grant, credential) -> null;
    private long retryIntervalMs;
    private boolean isRunning;

    private boolean isInBackground;

    public SessionRegistry(SyncHost host, ReceiverRegistry receivers, SetWatcher setWatcher) {
        this.host = host;
        this.dispatcher = new CommitDispatcher(host.access());
        this.receivers = receivers;
        this.setWatcher = setWatcher;
        this.loginRecorder =
                new LoginRecorder(host.writers(), host.snapshots(), host.env().timers());
        this.rightsInquiry = new RightsInquiry(host, this::all);
        this.basePool = new BasePool(host.env().memory().of(MemoryUse.SYNC_BASES));
        this.discovered = new DiscoveredLinks(host, this);
        this.rejections = new RecentRejections(host.env().clock());
        this.admission =
                new Admission(host.config().peerKey(), host.env().clock(), host.storeIdRenewal(), host.peers());
    }

    public DiscoveredLinks discovered() {
        return discovered;
    }

    public CommitDispatcher dispatcher() {
        return dispatcher;
    }

    public void addSideChannel(SideChannel channel) {
        sideChannels.add(channel);
    }

    @Override
    public List<SideChannel> sideChannels() {
        return sideChannels;
    }

    @Override
    public ReceiverRegistry receivers() {
        return receivers;
    }

    public void setInterceptor(Interceptor interceptor) {
        this.interceptor = interceptor;
    }

    @Override
    public Interceptor interceptor() {
        return interceptor;
    }

    public void setRetryIntervalMs(long intervalMs) {
        retryIntervalMs = intervalMs;
    }

    public void setRevocations(Revocation.Lookup revocations) {
        admission.setRevocations(revocations);
    }

    public void setMemberships(Membership.Lookup memberships) {
        this.memberships = memberships;
    }

    @Override
    public void endSetFollowers() {
        all().stream()
                .filter(Session::followsOwnSets)
                .forEach(older -> older.disconnect("a newer session follows the sets of the login"));
    }

    @Override
    public LoginRecorder loginRecorder() {
        return loginRecorder;
    }

    @Override
    public RightsInquiry rightsInquiry() {
        return rightsInquiry;
    }

    @Override
    public Membership.Lookup memberships() {
        return memberships;
    }

    @Override
    public SetWatcher setWatcher() {
        return setWatcher;
    }

    @Override
    public BasePool basePool() {
        return basePool;
    }

    public void endRevoked(Revocation.Lookup revocations) {
        for (Session session : all()) {
            RemotePeer remote = session.remote();
            if (remote != null) {
                Admission.rejectIfRevoked(session, revocations.find(remote.peerKey(), remote.grant()));
            }
        }
    }

    // ---- starting and stopping

    public void start() {
        if (!isRunning) {
            isRunning = true;
            host.peers().invalidateAllStatus();
            dialers.values().forEach(Dialer::dial);
            discovered.notifyListener();
            host.refreshStatus();
        }
    }

    public void stop() {
        if (isRunning) {
            isRunning = false;
            host.peers().invalidateAllStatus();
            all().forEach(session -> session.fail(FaultCode.STOPPING, DisconnectLog.STOPPING));
            for (Dialer dialer : List.copyOf(dialers.values())) {
                // The dialer is replaced first, because a stopped dialer must not be notified that its session has
                // closed.
                dialers.put(dialer.address(), newDialer(dialer.address()));
                dialer.stop(DisconnectLog.STOPPING);
            }
            host.peers().save();
            discovered.notifyListener();
            host.refreshStatus();
        }
    }

    /** Closes all sessions without a further message, and dials again after a backoff. Idempotent. */
    public void abortAll(String reason) {
        for (Session session : all()) {
            session.link().close(reason);
            session.closed(reason);
        }
        if (isRunning) {
            for (Dialer aborted : List.copyOf(dialers.values())) {
                Dialer dialer = newDialer(aborted.address());
                dialers.put(dialer.address(), dialer);
                aborted.stop(reason);
                dialer.dialLater();
            }
        }
    }

    public void pause(Pause reason) {
        pauses.add(reason);
    }

    public void resume(Pause reason) {
        pauses.remove(reason);
    }

    public void addAddress(String address) {
        if (!dialers.containsKey(address)) {
            Dialer dialer = newDialer(address);
            dialers.put(address, dialer);
            if (isRunning) {
                dialer.dial();
                host.refreshStatus();
            }
        }
    }

    public void removeAddress(String address) {
        Dialer dialer = dialers.remove(address);
        if (dialer != null) {
            dialer.stop("the address was removed");
            host.refreshStatus();
        }
    }

    private Dialer newDialer(String address) {
        ReconnectBackoff backoff = new ReconnectBackoff(host.env(), () -> retryIntervalMs);
        return new Dialer(
                host.env(), address, backoff, link -> newSession(link, Origin.CONFIGURED), host::refreshStatus);
    }

    public Session accept(Link link) {
        return open(link, Origin.CONFIGURED);
    }

    /** Starts a session on a link that no {@link Dialer} owns. */
    Session open(Link link, Origin origin) {
        Session session = newSession(link, origin);
        if (!isRunning) {
            session.fail(FaultCode.STOPPING, "sync is stopped at this peer");
        }
        return session;
    }

    private Session newSession(Link link, Origin origin) {
        Session session = new Session(host, this, link, discovered.terms(origin));
        sessions.put(session, startedSessions++);
        dispatcher.add(session);
        return session;
    }

    // ---- the life of a session

    @Override
    public boolean isCrowded() {
        return dispatcher.isCrowded();
    }

    @Override
    public boolean isInBackground() {
        return isInBackground;
    }

    /** @param wasLoggedOut whether this peer has had no valid login before */
    public void onLoggedIn(boolean wasLoggedOut) {
        dialers.values().forEach(dialer -> dialer.onLoggedIn(wasLoggedOut));
    }

    public void onNetworkChanged() {
        dialers.values().forEach(Dialer::onNetworkChanged);
        all().forEach(Session::onNetworkChanged);
    }

    public void setBackground(boolean isInBackground) {
        if (isInBackground != this.isInBackground) {
            this.isInBackground = isInBackground;
            all().forEach(Session::onPowerProfileChanged);
        }
    }

    @Override
    public int sessionCount() {
        return sessions.size();
    }

    @Override
    public void beforeEvent(Session session) {
        dispatcher.activate(session);
    }

    @Override
    public void onHello(Session session, RemotePeer remote, byte[] remoteNonce) {
        List<Session> ofPeer = sessionsByPeer.computeIfAbsent(remote.peerKey(), first -> new ArrayList<>(1));
        ofPeer.add(session);
        ofPeer.sort(Comparator.comparing(
                other -> Objects.requireNonNull(sessions.get(other)))); // HELLOs arrive in any order
        discovered.onHello(session, remote);
        if (!pauses.isEmpty()) {
            pauses.first().end(session);
            return;
        }
        Dialer dialer = dialerOf(session);
        if (dialer != null) {
            host.deliveries().onAnswered(dialer.address(), remote);
        }
        admission.check(session, remote, remoteNonce, with(remote.peerKey()), this::all);
        if (session.isEnded()) {
            return;
        }
        disconnectLog.reset(session);
        rejections.onAdmitted(session.link().remoteAddress(), remote.peerKey());
        if (dialer != null) {
            dialer.onHello(remote.peerKey());
        }
        PeerProgress known = host.peers().find(remote.peerKey());
        StoreId formerStore = known == null ? null : known.storeId();
        host.peers().register(remote);
        discardBackfillsIfReplaced(remote.peerKey(), formerStore);
        host.deliveries().onSessionStarted(remote);
        if (remote.isServer() && !host.access().serves(remote)) {
            host.tombstones().onServerConnected(remote.tombstoneTtlHours());
        }
    }

    @Override
    public boolean hasWorseLink(Session session, RemotePeer remote) {
        return DuplicateLinks.hasWorse(session, remote, with(remote.peerKey()));
    }

    @Override
    public void replaceWorseLinks(Session session, RemotePeer remote) {
        DuplicateLinks.replaceWorse(session, remote, with(remote.peerKey()));
    }

    @Override
    public void onError(Session session, FaultCode code, String text, boolean isFromRemote) {
        Dialer dialer = dialerOf(session);

        ConnectionFailure failure = session.failure();
        if (dialer != null && !session.wasEstablished() && failure != null) {
            dialer.reportFailure(new ConnectionFailure(
                    failure.kind(),
                    (isFromRemote ? "the remote peer rejected the connection: " : "the handshake failed: ") + text));
        } else if (DiscoveredLinks.isDiscovered(session)
                && !session.wasEstablished()
                && (code == FaultCode.SELF || !code.needsUserAction())) {
            log.debug("The handshake with the discovered peer {} has failed: {}", session.name(), text);
        } else {
            disconnectLog.log(session, code, text, isFromRemote);
        }
        if (dialer != null && !session.wasEstablished() && isFromRemote && code == FaultCode.STOPPING) {
            dialer.onRemoteStopping(text);
        }
        if (code.isShownAsLastError(isFromRemote)) {
            setLastError(session, text);
        }
    }

    @Override
    public void onViolation(Session session, String cause) {
        log.warn("Disconnected {}, which broke the protocol: {}", session.name(), cause);
        RemotePeer remote = session.remote();
        if (remote != null) {
            admission.penalize(remote.peerKey(), cause);
        }
        setLastError(session, cause);
    }

    /** Ends the session. Damaged data ends only the sessions that need it. */
    @Override
    public void onStoreFailure(Session session, IbidException cause) {
        if (cause.code() != ErrorCode.STORE_CORRUPT && cause.code() != ErrorCode.STORE_BACKEND) {
            throw cause;
        }
        if (cause instanceof SnapshotExpiredException) {
            session.fail(FaultCode.BUSY, "the snapshot that this session was sending has expired");
            return;
        }
        log.error("Remote peer {} cannot be served: {}", session.name(), cause.getMessage());
        boolean isSalvageDue =
                cause instanceof DamagedFileException && !host.config().isServer();
        session.fail(FaultCode.BUSY, "this peer cannot read its own store", isSalvageDue ? 0 : UNREADABLE_RETRY_MS);
    }

    @Override
    public void onLinkBroken(Session session, String reason) {
        if (isRunning) {
            setLastError(session, reason);
        }
    }

    @Override
    public void onClosed(Session session, String reason) {
        remove(session);
        host.refreshStatus();
        if (session.wasOpened()) {
            recordProgress(session);
        }
        RemotePeer remote = session.remote();
        ConnectionFailure failure = session.failure();
        if (failure != null && !session.link().isDialler()) {
            rejections.add(session.link().remoteAddress(), remote == null ? null : remote.peerKey(), failure);
        }
        Dialer dialer = dialerOf(session);
        // The end of a duplicate must not wake the dialers on standby: their duplicates would wake each other for ever.
        if (remote != null
                && (session.error() != FaultCode.DUPLICATE
                        || with(remote.peerKey()).isEmpty())) {
            dialers.values().forEach(any -> any.onPeerDisconnected(remote.peerKey()));
        }
        if (dialer != null) {
            dialer.onClosed(session, reason, all());
        }
        discovered.onClosed(session, reason);
        if (remote != null) {
            discardBackfillsIfReplaced(remote.peerKey(), remote.storeId());
        }
    }

    private void remove(Session session) {
        sessions.remove(session);
        dispatcher.remove(session);
        RemotePeer remote = session.remote();
        if (remote != null) {
            sessionsByPeer.computeIfPresent(remote.peerKey(), (peer, ofPeer) -> {
                ofPeer.remove(session);
                return ofPeer.isEmpty() ? null : ofPeer;
            });
            if (sessionsByPeer.isEmpty()) {
                try (Published now = host.published()) {
                    host.deliveries().onLastSessionEnded(now.commitId());
                }
            }
        }
    }

    private static void recordProgress(Session closed) {
        List<PeerProgress.LanePosition> lanes = closed.sender().positions().stream()
                .map(lane -> new PeerProgress.LanePosition(lane.collections(), lane.isInIdOrder() ? 0 : lane.commit()))
                .toList();
        RemotePeer remote = closed.remote();
        Recipient recipient =
                remote == null ? null : new Recipient(remote, closed.sender().queries());
        closed.progress()
                .onSessionClosed(
                        closed.link(), recipient, lanes, closed.receiver().lastContentWallMs());
    }

    private void setLastError(Session session, String error) {
        RemotePeer remote = session.remote();
        if (remote != null) {
            host.reportError(remote, error);
        }
    }

    /** A restored peer has a new store id, so a backfill from its former store can never resume. */
    private void discardBackfillsIfReplaced(PeerKey peer, @Nullable StoreId store) {
        PeerProgress known = host.peers().find(peer);
        if (store == null) {
            return;
        }
        if (known == null) {
            receivers.onStoreGone(store);
        } else if (!store.equals(known.storeId())) {
            List<SidePut> tokens = receivers.onStoreReplaced(store, known.storeId());
            if (!tokens.isEmpty()) {
                host.writer().submit(head -> head.sidePutsOnly(tokens), ignored -> {});
            }
        }
    }

    /** Returns null if the remote peer dialed, or if the address was removed or sync was stopped since. */
    private @Nullable Dialer dialerOf(Session session) {
        return dialers.values().stream()
                .filter(dialer -> dialer.owns(session))
                .findFirst()
                .orElse(null);
    }

    // ---- all sessions

    /** Returns a copy, because an event may close any session. */
    public List<Session> all() {
        return List.copyOf(sessions.keySet());
    }

    /** Returns a copy of the sessions with this remote peer, oldest first. */
    public List<Session> with(PeerKey peer) {
        return List.copyOf(sessionsByPeer.getOrDefault(peer, List.of()));
    }

    public boolean isRunning() {
        return isRunning;
    }

    public List<AddressStatus> addresses() {
        return isRunning ? dialers.values().stream().map(Dialer::status).toList() : List.of();
    }

    /**
     * Returns the smallest {@link Sender#deliveredUpTo} of all sessions, or {@link Long#MAX_VALUE} if there is none.
     */
    public long deliveredUpTo() {
        return sessions.keySet().stream()
                .filter(Session::wasOpened)
                .mapToLong(session -> session.sender().deliveredUpTo())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    public RecentRejections rejections() {
        return rejections;
    }

    /** Keeps the remote peers of idle sessions from expiring. */
    public void markPeersSeen() {
        sessions.keySet().stream()
                .filter(Session::wasOpened)
                .forEach(session -> session.progress().markSeen());
    }
}
