package io.ibid.core.sync.status;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.PeerKey;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SyncReads;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.Recipient;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.RemoteRights;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the state of sync as system collections. A moment after something has changed, it copies the state of
 * peers, sessions and dialers on the loop into an immutable snapshot. Any thread can read rows from that. Only the
 * peers that have changed are copied anew.
 */
public final class SyncStatus {
    private static final long REFRESH_DELAY_MS_MIN = 50;

    private static final long REFRESH_DELAY_MS_MAX = 1_000;

    /**
     * A refresh may rebuild the entries of all peers. The delay grows with their number, so that refreshes take a small
     * share of the loop.
     */
    private static final int PEERS_PER_DELAY_MS = 2;

    /** The connections of a database. Loop only. */
    public interface Connections {
        /** Returns whether sync is started. */
        boolean isRunning();

        /** Returns the sessions with a remote peer, oldest first. */
        List<Session> with(PeerKey peer);

        /** Returns the configured addresses; none while sync is stopped. */
        List<AddressStatus> addresses();
    }

    /**
     * What the status shows of one remote peer.
     *
     * @param access null if no session is open
     * @param totals of its present sessions
     */
    private record PeerEntry(
            PeerStatus status, @Nullable PeerAccess access, SortedMap<String, Long> causalGaps, SyncTotals totals) {}

    /** @param traffic the totals apart from the present sessions */
    private record Snapshot(
            List<PeerEntry> entries,
            List<AddressStatus> addresses,
            SubscriptionStatuses subscriptions,
            PeerAccess ownAccess,
            SyncScopes scopes,
            SyncTotals traffic) {
        List<PeerStatus> peers() {
            return entries.stream().map(PeerEntry::status).toList();
        }
    }

    private record ReadOnlyCollection(
            String name, Supplier<List<Value.Struct>> source, Function<Published, @Nullable Object> stamps)
            implements SystemCollection {
        @Override
        public @Nullable Object stamp(Published now) {
            return stamps.apply(now);
        }

        @Override
        public List<Value.Struct> rows() {
            return source.get();
        }
    }

    private final SyncHost host;
    private final Connections connections;
    private final SyncReads reads;
    private final CoalescingTimer refreshTimer;
    private final SubscriptionsCollection subscriptions;
    private final PastCompletions completions;
    private final Degradations degradations;
    private final UndeliveredWork undelivered = new UndeliveredWork();
    private final List<Runnable> listeners = new ArrayList<>();

    // The entry of every known peer, and the newest open session of each peer that has one. Loop only.
    private final SortedMap<PeerKey, PeerEntry> entries = new TreeMap<>();
    private final SortedMap<PeerKey, Session> open = new TreeMap<>();

    private volatile Snapshot snapshot;
    private volatile boolean usesMilliseconds;

    /** @param statements the options with which inserted subscriptions are parsed */
    public SyncStatus(SyncHost host, Connections connections, Supplier<StatementOptions> statements) {
        this.host = host;
        this.connections = connections;
        try (Published now = host.published()) {
            this.reads = now.syncReads();
        }
        this.refreshTimer = new CoalescingTimer(host.env().timers(), this::refresh);
        this.completions = new PastCompletions(host, this::peerStatuses);
        this.subscriptions = new SubscriptionsCollection(
                host.subscriptions(), this, completions, host.env().timers(), statements);
        this.degradations =
                new Degradations(host.config().peerKey(), host.peers().setAside());
        this.snapshot = new Snapshot(
                List.of(),
                List.of(),
                SubscriptionStatuses.of(open, false, host),
                ownAccess(host),
                host.access().scopes(),
                SyncTotals.of(host.peers().traffic()));
        undelivered.add(new UndeliveredDocuments(host.deliveries()));
        refresh();
    }

    /** Schedules a refresh, because the state behind the rows may have changed. Loop only. */
    public void scheduleRefresh() {
        refreshTimer.schedule(
                Math.clamp(host.peers().all().size() / PEERS_PER_DELAY_MS, REFRESH_DELAY_MS_MIN, REFRESH_DELAY_MS_MAX));
    }

    /** Loop only. Rebuilds the entries of the peers that have changed, and publishes a snapshot. */
    public void refresh() {
        host.env().timers().assertOnLoop();

        host.peers().takeStaleStatus().forEach(this::refreshEntry);
        List<AddressStatus> addresses = connections.addresses();
        SubscriptionStatuses statuses =
                SubscriptionStatuses.of(open, addresses.stream().anyMatch(this::isPending), host);
        completions.onRefreshed(statuses);
        snapshot = new Snapshot(
                List.copyOf(entries.values()),
                addresses,
                statuses,
                ownAccess(host),
                host.access().scopes(),
                SyncTotals.of(host.peers().traffic()));
        listeners.forEach(Runnable::run);
    }

    /** An address whose peer is connected in another way is not dialled. */
    private boolean isPending(AddressStatus address) {
        PeerKey peer = address.peer();
        return address.isPending() && (peer == null || !open.containsKey(peer));
    }

    /** Called after a commit that has evicted documents, so that no row claims to be complete without them. Loop only. */
    public void onEviction() {
        completions.onEviction();
        if (host.access().isDevice() && !snapshot.subscriptions().sources().isEmpty()) {
            refresh();
        }
    }

    /** Adds a listener that runs after each refresh. Loop only. */
    public void whenRefreshed(Runnable listener) {
        host.env().timers().assertOnLoop();
        listeners.add(listener);
    }

    private void refreshEntry(PeerKey key) {
        PeerProgress peer = host.peers().find(key);
        List<Session> sessions = connections.with(key);
        Session newest = null;
        for (Session session : sessions) {
            newest = session.isOpen() ? session : newest;
        }
        if (peer == null || newest == null) {
            open.remove(key);
        } else {
            open.put(key, newest);
        }
        if (peer == null) {
            entries.remove(key);
            return;
        }
        entries.put(
                key,
                new PeerEntry(
                        PeerStatus.of(peer, newest, connections.isRunning()),
                        newest == null ? null : PeerAccess.of(newest),
                        newest == null ? Collections.emptySortedMap() : causalGaps(newest),
                        SyncTotals.of(sessions)));
    }

    private static SortedMap<String, Long> causalGaps(Session session) {
        SortedMap<String, Long> gaps = session.sender().statistics().gaps();
        session.receiver().refusals().gaps().forEach((name, count) -> gaps.merge(name, count, Long::sum));
        return gaps.isEmpty() ? Collections.emptySortedMap() : gaps;
    }

    private static PeerAccess ownAccess(SyncHost host) {
        return new PeerAccess(
                host.config().peerKey(),
                true,
                host.access().login().grant(),
                null,
                host.subscriptions().queries());
    }

    /** Sets the unit of the times in {@code system:data_sync_info}: milliseconds, or else seconds. */
    public void useMilliseconds(boolean usesMilliseconds) {
        this.usesMilliseconds = usesMilliseconds;
    }

    /** By collection, how many documents the open sessions have withheld from remote peers or refused from them. */
    public SortedMap<String, Long> causalGaps() {
        SortedMap<String, Long> gaps = new TreeMap<>();
        for (PeerEntry entry : snapshot.entries()) {
            entry.causalGaps().forEach((name, count) -> gaps.merge(name, count, Long::sum));
        }
        return gaps;
    }

    /** Returns the configured addresses; none while sync is stopped. */
    public List<AddressStatus> addresses() {
        return snapshot.addresses();
    }

    public SyncTotals totals() {
        Snapshot current = snapshot;
        return current.entries().stream()
                .map(PeerEntry::totals)
                .reduce(current.traffic(), SyncTotals::plus)
                .plus(SyncTotals.of(reads));
    }

    /**
     * Returns whether the store has received all that a query selects, from a server if it knows one, and has evicted
     * none of it since. The answer comes
     * from the stored resume tokens, so it also holds offline and after a restart.
     */
    public boolean hasBackfilled(SubscriptionQuery query) {
        List<StoreId> servers = snapshot.peers().stream()
                .filter(PeerStatus::isServer)
                .map(PeerStatus::storeId)
                .toList();
        try (Published now = host.published()) {
            return now.tokens().entrySet().stream()
                    .anyMatch(token -> (servers.isEmpty() || servers.contains(token.getKey()))
                            && covers(token.getValue().bytes(), query, now));
        }
    }

    private static boolean covers(byte[] stored, SubscriptionQuery query, Published now) {
        try {
            ResumeToken token = ResumeToken.decode(stored);
            return token.complete().contains(QueryKey.of(query))
                    && token.tags().getOrDefault(query.collection(), 0L) != ResumeToken.TAG_OUT_OF_SCOPE
                    && now.evictedAfter(token.asOf(), Integer.MAX_VALUE).stream()
                            .noneMatch(evicted -> evicted.collection().equals(query.collection()));
        } catch (MalformedException unreadable) {
            return false; // the next session with this sender starts from the beginning
        }
    }

    /** Returns whether every registered subscription was complete at the last refresh. Loop only. */
    public boolean areSubscriptionsComplete() {
        Snapshot current = snapshot;
        if (!current.subscriptions().areComplete()) {
            return false;
        }
        Set<QueryKey> listed = new TreeSet<>();
        current.subscriptions().registered().forEach(subscription -> listed.add(QueryKey.of(subscription.query())));
        return host.subscriptions().registered().stream().allMatch(each -> listed.contains(QueryKey.of(each.query())));
    }

    public UndeliveredWork undelivered() {
        return undelivered;
    }

    /** Returns the undelivered work at this moment. */
    public List<Undelivered> undeliveredWork() {
        try (Published now = host.published()) {
            return undelivered.list(now);
        }
    }

    /**
     * Returns whether a server has a commit that its synced commit has passed. The synced commit passes the commits of
     * other users even if their work is undelivered.
     */
    public boolean isDelivered(long commit) {
        try (Published now = host.published()) {
            return !undelivered.holdsBack(now, commit);
        }
    }

    /**
     * Returns whether a remote peer has a commit. A server's synced commit also passes other users' commits that the
     * server has not received, so for a server the commit must be delivered too.
     *
     * @param peerKey null for any server
     */
    public boolean hasArrived(long commit, @Nullable String peerKey) {
        for (PeerEntry entry : snapshot.entries()) {
            PeerStatus peer = entry.status();
            if (peer.syncedUpTo() >= commit
                    && (peerKey == null
                            ? peer.isServer()
                            : peerKey.equals(peer.key().toString()))
                    && !isHeldBack(commit, peer.isServer())) {
                return true;
            }
        }
        return false;
    }

    /** Returns a commit beyond which {@link #hasArrived} is false for every peer. */
    long greatestSyncedCommit() {
        return snapshot.entries().stream()
                .mapToLong(entry -> entry.status().syncedUpTo())
                .max()
                .orElse(-1);
    }

    /** Returns the outcomes of the waits for commits at this moment. Loop only. */
    public CommitOutcomes outcomes() {
        return new CommitOutcomes(host, this, open);
    }

    private boolean isHeldBack(long commit, boolean isServer) {
        try (Published now = host.published()) {
            return undelivered.syncedUpTo(now, isServer) < commit || (isServer && undelivered.holdsBack(now, commit));
        }
    }

    /** Returns the peers, each with the synced commit that undelivered work allows. */
    private List<PeerStatus> peers(Snapshot current, Published now) {
        long atServers = undelivered.syncedUpTo(now, true);
        long atOthers = undelivered.syncedUpTo(now, false);
        return current.peers().stream()
                .map(peer -> peer.heldAt(peer.isServer() ? atServers : atOthers))
                .toList();
    }

    public SystemCollection degradations() {
        return degradations;
    }

    public List<SystemCollection> systemCollections() {
        Function<Published, @Nullable Object> stamps = now -> List.of(snapshot, undelivered.stamp(now));
        return List.of(
                // Ditto's apps rely on a call at every interval.
                new ReadOnlyCollection("data_sync_info", this::dataSyncInfoRows, now -> null),
                new ReadOnlyCollection("sync_peers", this::peerRows, stamps),
                new ReadOnlyCollection("peer_access", this::accessRows, stamps),
                new ReadOnlyCollection("authors", this::authorRows, stamps),
                subscriptions,
                new UndeliveredCollection(host, undelivered),
                new ReadOnlyCollection("unsynced_evictions", this::unsyncedEvictionRows, undelivered::stamp),
                degradations);
    }

    private List<PeerStatus> peerStatuses() {
        return snapshot.peers();
    }

    SubscriptionStatuses subscriptions() {
        return snapshot.subscriptions();
    }

    private List<Value.Struct> dataSyncInfoRows() {
        boolean inMilliseconds = usesMilliseconds;
        Snapshot current = snapshot;
        Set<Priority> priorities = new TreeSet<>();
        current.subscriptions().registered().forEach(subscription -> priorities.add(subscription.priority()));
        if (priorities.size() == 1 && priorities.contains(Priority.NORMAL)) {
            priorities.clear(); // an application without priorities gets only Ditto's fields
        }
        try (Published now = host.published()) {
            return peers(current, now).stream()
                    .map(peer -> peer.dataSyncInfoRow(inMilliseconds, priorities))
                    .toList();
        }
    }

    private List<Value.Struct> accessRows() {
        Snapshot current = snapshot;
        Stream<PeerAccess> remote = current.entries().stream().flatMap(entry -> Stream.ofNullable(entry.access()));
        return Stream.concat(Stream.of(current.ownAccess()), remote)
                .map(PeerAccess::row)
                .toList();
    }

    /** Returns the rows of {@code system:sync_peers}. */
    public List<Value.Struct> peerRows() {
        Snapshot current = snapshot;
        try (Published now = host.published()) {
            LagCounter lag = new LagCounter(now, current.scopes());
            return AddressStatus.merge(
                    peers(current, now).stream()
                            .map(peer -> peer.row(now, lag.backlog(peer)))
                            .toList(),
                    current.addresses());
        }
    }

    private List<Value.Struct> authorRows() {
        try (Published now = host.published()) {
            return Authors.rows(now, snapshot.peers());
        }
    }

    /**
     * Returns the remote peers' rows of {@code system:sync_peers}, at a bounded cost. Backlogs are counted, those of
     * connected peers first, until together they reach the limit for one. The lag of the remaining peers has only its
     * commits.
     */
    public List<Value.Struct> peerOverview() {
        Snapshot current = snapshot;
        List<Value.Struct> rows = new ArrayList<>();
        try (Published now = host.published()) {
            List<PeerStatus> peers = new ArrayList<>(peers(current, now));
            peers.sort(Comparator.comparing(peer -> peer.session() == null));
            LagCounter lag = new LagCounter(now, snapshot.scopes());
            for (PeerStatus peer : peers) {
                rows.add(peer.row(
                        now, SyncThreshold.LAG_DOCUMENTS.isReachedBy(lag.examined()) ? null : lag.backlog(peer)));
            }
        }
        return rows;
    }

    /**
     * Returns the verified login of each remote peer's present or last session. A peer that has had none since the
     * database was opened is missing.
     */
    public SortedMap<PeerKey, Grant> lastLogins() {
        SortedMap<PeerKey, Grant> logins = new TreeMap<>();
        for (PeerStatus peer : snapshot.peers()) {
            Recipient recipient = peer.recipient();
            if (recipient != null && !recipient.remote().grant().userId().isEmpty()) {
                logins.put(peer.key(), recipient.remote().grant());
            }
        }
        return logins;
    }

    /** Returns each remote peer as its present or last session knows it, if it has had one since the opening. */
    public List<Recipient> recipients() {
        return snapshot.peers().stream()
                .flatMap(peer -> Stream.ofNullable(peer.recipient()))
                .toList();
    }

    private List<Value.Struct> unsyncedEvictionRows() {
        try (Published now = host.published()) {
            return undelivered.hiddenByCollection(now);
        }
    }

    /** One peer's permissions and subscriptions, for {@code system:peer_access}. Immutable. */
    private record PeerAccess(
            PeerKey key,
            boolean isLocal,
            Grant grant,
            @Nullable RemoteRights rights,
            List<SubscriptionQuery> subscriptions) {

        /** Returns the remote peer of an open session. */
        static PeerAccess of(Session session) {
            RemotePeer remote = Objects.requireNonNull(session.remote());
            return new PeerAccess(
                    remote.peerKey(),
                    false,
                    remote.grant(),
                    remote.rights(),
                    session.sender().queries());
        }

        Value.Struct row() {
            return Value.Struct.builder()
                    .put("_id", Value.of(key.toString()))
                    .put("is_local", Value.of(isLocal))
                    .put("user_id", grant.userId().isEmpty() ? Value.NULL : Value.of(grant.userId()))
                    .put("expires_at", expiry())
                    .put("permissions", (rights == null ? grant.permissions() : rights.credential()).toValue())
                    .put(
                            "subscriptions",
                            new Value.Array(subscriptions.stream()
                                    .map(PeerAccess::describe)
                                    .toList()))
                    .build();
        }

        private Value expiry() {
            return grant.expiresAtMs() == Grant.NEVER
                    ? Value.NULL
                    : Value.of(Instant.ofEpochMilli(grant.expiresAtMs()).toString());
        }

        private static Value describe(SubscriptionQuery query) {
            return Value.Struct.builder()
                    .put("query", Value.of(query.canonicalText()))
                    .put("args", query.arguments())
                    .build();
        }
    }
}
