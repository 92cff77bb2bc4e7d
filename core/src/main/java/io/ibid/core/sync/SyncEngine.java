package io.ibid.core.sync;

import io.ibid.core.env.Env;
import io.ibid.core.env.Link;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.Ablation;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.HintFields;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.RoutingFields;
import io.ibid.core.sync.peer.ScopedAccess;
import io.ibid.core.sync.peer.Subscriptions;
import io.ibid.core.sync.peer.TombstoneTtl;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.session.SessionHost;
import io.ibid.core.sync.session.SideChannel;
import io.ibid.core.sync.shared.BackfillRegistry;
import io.ibid.core.sync.shared.Deliveries;
import io.ibid.core.sync.shared.InitialSync;
import io.ibid.core.sync.shared.Scratch;
import io.ibid.core.sync.shared.SetAsideLedger;
import io.ibid.core.sync.shared.Supplies;
import io.ibid.core.sync.shared.SyncConfig;
import io.ibid.core.sync.wire.FaultCode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * All sync of one database: its sessions, the addresses it dials, its subscriptions, and what is known of its partners. Decides everything
 * that concerns more than one session. Loop only.
 */
public final class SyncEngine {
    private static final Logger log = Logs.of(SyncEngine.class);

    private static final long UNREADABLE_RETRY_MS = 10_000;

    private final SyncConfig config;
    private final Env env;
    private final Supplier<Published> published;
    private final Writer writer;
    private final ScopedAccess access;
    private final Ablation ablation;
    private final Scratch scratch;
    private final RoutingFields routing = new RoutingFields();
    private final Subscriptions subscriptions;
    private final StatedSubscriptions stated;
    private final PeerRegistry partners;
    private final Degradations degradations;
    private final BackfillRegistry downloads;
    private final Deliveries deliveries;
    private final ViolationBackoff penalties = new ViolationBackoff();
    private final DisconnectLog farewells = new DisconnectLog();
    private final List<Session> sessions = new ArrayList<>();
    private final Admission admission;
    private final StoreIdRenewal renewals;
    private final TombstoneTtl tombstones;
    private final Supplies supplies = new Supplies();
    private final Dialers diallings;
    private final Host host = new Host();
    private final List<SideChannel> sideChannels = new ArrayList<>();
    private Interceptor interceptor = Interceptor.NONE;
    private boolean running;

    /**
     * @param published the newest durable state; each call's result is closed by this engine
     * @param writer the queue for the writer turn
     * @param access who may have what
     * @param statements how statements of users are to be understood
     */
    public SyncEngine(
            SyncConfig config,
            Env env,
            Supplier<Published> published,
            Writer writer,
            Access access,
            Supplier<StatementOptions> statements,
            Ablation ablation) {
        this.config = config;
        this.env = env;
        this.published = published;
        this.writer = writer;
        this.access = new ScopedAccess(access, config.peerKey(), config.isServer());
        this.ablation = ablation;
        this.degradations = new Degradations(config.peerKey());
        this.scratch =
                new Scratch(env.scratch(), env.offload(), config, env.memory().of(MemoryUse.SYNC_STAGING));
        this.tombstones = new TombstoneTtl(config.isServer(), config.tombstoneTtlHours());
        this.diallings = new Dialers(env, this::connected, host::changed);
        this.subscriptions = new Subscriptions(routing, env.timers(), this::wantedChanged);
        try (Published now = published.get()) {
            this.deliveries = new Deliveries(config.isServer(), env.clock(), writer, now);
            this.downloads = new BackfillRegistry(scratch, env.clock(), env.timers(), now.tokens(), this::previewEnded);
            this.partners = new PeerRegistry(env, published, now, degradations, this::rowsInput, writer);
        }
        this.renewals = new StoreIdRenewal(env.clock(), writer, () -> {
            List.copyOf(sessions).forEach(session -> session.fail(FaultCode.BUSY, "this store goes on under a new id"));
            downloads.renewed();
        });
        this.admission = new Admission(
                config.peerKey(),
                penalties,
                sessions,
                env.clock(),
                () -> renewals.request("another process runs under its device key"));
        this.stated = new StatedSubscriptions(subscriptions, partners, env.timers(), statements);
        partners.show();
    }

    /** Lets something else travel on the links, from the next session on. */
    public void add(SideChannel channel) {
        sideChannels.add(channel);
    }

    /** For the simulator, before {@link #start}: passes the messages and writes of all sessions through the interceptor. */
    public void intercept(Interceptor faults) {
        interceptor = faults;
    }

    /** Begins to dial and to accept. */
    public void start() {
        if (!running) {
            running = true;
            diallings.start();
            partners.changed();
        }
    }

    /** Ends all sessions and dials no more. Subscriptions and addresses are kept for the next {@link #start}. */
    public void stop() {
        if (running) {
            running = false;
            List.copyOf(sessions).forEach(session -> session.fail(FaultCode.STOPPING, "the peer is stopping"));
            diallings.stop();
            partners.save();
            partners.changed();
        }
    }

    /** Keeps a connection to this address from now on. */
    public void connect(String address) {
        deliveries.expectRemotePeer();
        diallings.add(address);
    }

    /** Keeps no connection to this address any more. */
    public void disconnect(String address) {
        diallings.remove(address);
    }

    /** A partner has dialled us. */
    public Link.Handler accepted(Link link) {
        Session session = new Session(host, link, "");
        sessions.add(session);
        if (!running) {
            session.fail(FaultCode.STOPPING, "sync is stopped at this peer");
        }
        return session;
    }

    private Session connected(Link link, Dialer dialling) {
        Session session = new Session(host, link, dialling.address());
        sessions.add(session);
        return session;
    }

    /** A commit was published. In the order of commits. */
    public void onCommit(Commit commit) {
        downloads.onCommit(commit);
        supplies.fresh().add(commit);
        partners.onCommit(commit);
        List.copyOf(sessions).forEach(session -> session.onCommit(commit));
    }

    /** To whom this database sends which collections from now on. */
    public void restrictTo(SyncScopes scopes) {
        if (!scopes.equals(access.scopes())) {
            access.restrictTo(scopes);
            deliveries.restrictTo(scopes);
            List.copyOf(sessions).forEach(Session::filterChanged);
        }
    }

    /** Any thread. Where this store's changes have arrived. */
    public Deliveries deliveries() {
        return deliveries;
    }

    /** How long tombstones are kept. */
    public TombstoneTtl tombstones() {
        return tombstones;
    }

    /** Up to which commit of ours a server has told this process to have everything that goes to servers; 0 for none. */
    public long serverHas() {
        return partners.serverHas();
    }

    /** Any thread. The documents that do not sync. */
    public Degradations degradations() {
        return degradations;
    }

    /** What this database wants of its partners. */
    public Subscriptions subscriptions() {
        return subscriptions;
    }

    /** Which tombstones partners need no more, as things are now. */
    public Reaper.Guard forgettable() {
        long delivered =
                sessions.stream().mapToLong(Session::deliveredUpTo).min().orElse(Long.MAX_VALUE);
        return new PurgeHorizon(delivered, partners.anchor(), degradations, access.scopes(), ablation);
    }

    /** These tombstones were purged, so nobody waits for them any more. */
    public void purged(List<DocumentKey> tombstones) {
        partners.purged(tombstones);
    }

    /** Whether the wall clock is so far ahead of all that remote peers have shown that nothing should expire by it. */
    public boolean doubtsClock() {
        return partners.doubtsClock();
    }

    /** Forgets partners without a session for so many milliseconds. */
    public void forgetPartners(long keptMs) {
        partners.forget(keptMs, downloads.tokens());
        deliveries.expire(keptMs);
    }

    /** Any thread. What tombstones must keep, so that deletions find their way. */
    public HintFields hintFields() {
        return routing;
    }

    /** How first downloads are shown that begin from now on. */
    public void show(InitialSync how) {
        downloads.show(how);
    }

    /** The times in {@code system:data_sync_info} are told in milliseconds from now on, or in seconds. */
    public void tellMilliseconds(boolean does) {
        partners.tellMilliseconds(does);
    }

    /** Any thread. How many documents of a collection are kept away from partners, or not taken from them, in the sessions that run. */
    public SortedMap<String, Long> causalGaps() {
        return partners.causalGaps();
    }

    /** {@code system:data_sync_info}, {@code system:sync_peers}, {@code system:sync_subscriptions}; any thread may ask for their rows. */
    public List<SystemCollection> systemCollections() {
        List<SystemCollection> collections = new ArrayList<>(partners.systemCollections());
        collections.add(stated);
        collections.add(new UnsyncedEvictions(published));
        collections.add(degradations);
        return collections;
    }

    private void wantedChanged() {
        if (!subscriptions.wanted().isEmpty()) {
            deliveries.expectRemotePeer();
        }
        List.copyOf(sessions).forEach(Session::wantedChanged);
        partners.changed();
    }

    private StatusRows.Input rowsInput() {
        return new StatusRows.Input(
                running, List.copyOf(sessions), subscriptions.wanted(), downloads.preview(), diallings.statuses());
    }

    private void previewEnded() {
        List.copyOf(sessions).forEach(Session::previewEnded);
        partners.changed();
    }

    /** The sessions' view of the engine. */
    private final class Host implements SessionHost {

        @Override
        public SyncConfig config() {
            return config;
        }

        @Override
        public Env env() {
            return env;
        }

        @Override
        public Ablation ablation() {
            return ablation;
        }

        @Override
        public ScopedAccess access() {
            return access;
        }

        @Override
        public Published published() {
            return published.get();
        }

        @Override
        public Writer writer() {
            return interceptor.wrap(writer);
        }

        @Override
        public Interceptor interceptor() {
            return interceptor;
        }

        @Override
        public Scratch scratch() {
            return scratch;
        }

        @Override
        public BackfillRegistry downloads() {
            return downloads;
        }

        @Override
        public Deliveries deliveries() {
            return deliveries;
        }

        @Override
        public List<SubscriptionQuery> wantedOf(RemotePeer partner) {
            return subscriptions.wantedOf(partner);
        }

        @Override
        public RoutingFields routing() {
            return routing;
        }

        @Override
        public void greeted(Session session, byte[] nonce) {
            RemotePeer partner = session.greeted();
            admission.check(session, partner.peerKey(), nonce);
            if (!session.isEnded()) {
                farewells.greeted(session);
                diallings.greeted(session);
                StoreId former = partners.storeOf(partner.peerKey());
                partners.met(partner);
                discardIfReplaced(partner.peerKey(), former);
                deliveries.met(partner);
                tombstones.met(partner);
            }
        }

        @Override
        public void changed() {
            partners.changed();
        }

        @Override
        public void acknowledged(RemotePeer partner, long commit, boolean delivered) {
            partners.acknowledged(partner, commit, delivered);
        }

        @Override
        public SetAsideLedger setAside(RemotePeer partner) {
            return partners.ledger(partner);
        }

        @Override
        public Supplies supplies() {
            return supplies;
        }

        @Override
        public List<SideChannel> sideChannels() {
            return sideChannels;
        }

        @Override
        public void blamed(RemotePeer partner, String what) {
            partners.failed(partner, what);
        }

        @Override
        public void violated(Session session, String what) {
            RemotePeer partner = session.partner();
            log.warn("{} broke the protocol and was cut: {}", session, what);
            if (partner != null) {
                penalties.add(partner.peerKey(), what, env.clock().monotonicMs());
                partners.failed(partner, what);
            }
        }

        /** What is damaged concerns those who ask for it; everybody else is served as before. */
        @Override
        public void unreadable(Session session, IbidException cause) {
            if (cause.code() != ErrorCode.STORE_CORRUPT && cause.code() != ErrorCode.STORE_BACKEND) {
                throw cause;
            }
            log.error("{} cannot be served: {}", session, cause.getMessage());
            session.fail(FaultCode.BUSY, "this peer cannot read its own store", UNREADABLE_RETRY_MS);
        }

        @Override
        public TombstoneTtl tombstones() {
            return tombstones;
        }

        @Override
        public void forked(String why) {
            renewals.request(why);
        }

        @Override
        public void failed(Session session, FaultCode code, String text, boolean byPartner) {
            if (!diallings.rejected(session, code, text, byPartner)) {
                farewells.log(
                        session, code, (byPartner ? "the partner ended the session: " : "session ended: ") + text);
            }
            RemotePeer partner = session.partner();
            if (partner != null && code.isShown(byPartner)) {
                partners.failed(partner, text);
            }
        }

        @Override
        public void broken(Session session, String reason) {
            RemotePeer partner = session.partner();
            if (partner != null && running) {
                partners.failed(partner, reason);
            }
        }

        @Override
        public void ended(Session session, String reason) {
            sessions.remove(session);
            partners.left(session);
            diallings.ended(session, reason, sessions);
            RemotePeer partner = session.partner();
            if (partner != null) {
                discardIfReplaced(partner.peerKey(), partner.storeId());
            }
        }

        /** A restored peer has a new store id, so a backfill from its former store can never resume. */
        private void discardIfReplaced(PeerKey peer, @Nullable StoreId store) {
            if (store != null && !store.equals(partners.storeOf(peer))) {
                downloads.broken().take(store).forEach(downloads.broken()::discard);
            }
        }
    }
}
