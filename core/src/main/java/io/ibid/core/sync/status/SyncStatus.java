package io.ibid.core.sync.status;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.PeerKey;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.sync.send.BacklogEstimate;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Publishes the state of sync as system collections. A moment after something has changed, it copies the state of peers, sessions and
 * dialers on the loop into an immutable snapshot. Any thread can read rows from that.
 */
public final class SyncStatus {
    private static final long REFRESH_DELAY_MS_MIN = 50;

    /** A refresh visits every known peer. The delay grows with their number, so that refreshes take a bounded share of the loop. */
    private static final int PEERS_PER_DELAY_MS = 20;

    /** The connections of a database. Loop only. */
    public interface Connections {
        /** Whether sync is started. */
        boolean isRunning();

        List<Session> all();

        /** The configured addresses; none while sync is stopped. */
        List<AddressStatus> addresses();
    }

    private record Snapshot(
            List<PeerStatus> peers,
            List<AddressStatus> addresses,
            List<SubscriptionStatus> subscriptions,
            List<PeerAccess> access,
            SortedMap<String, Long> causalGaps,
            SyncTotals totals) {}

    private record ReadOnlyCollection(String name, Supplier<List<Value.Struct>> source) implements SystemCollection {
        @Override
        public List<Value.Struct> rows() {
            return source.get();
        }
    }

    private final SyncHost host;
    private final Connections connections;
    private final CoalescingTimer refreshTimer;
    private final SubscriptionsCollection subscriptions;
    private final Degradations degradations;
    private volatile Snapshot snapshot =
            new Snapshot(List.of(), List.of(), List.of(), List.of(), Collections.emptySortedMap(), SyncTotals.NONE);
    private volatile boolean usesMilliseconds;

    /** @param statements the options with which inserted subscriptions are parsed */
    public SyncStatus(SyncHost host, Connections connections, Supplier<StatementOptions> statements) {
        this.host = host;
        this.connections = connections;
        this.refreshTimer = new CoalescingTimer(host.env().timers(), this::refresh);
        this.subscriptions = new SubscriptionsCollection(
                host.subscriptions(), this, host.env().timers(), statements);
        this.degradations =
                new Degradations(host.config().peerKey(), host.peers().setAside());
        refresh();
    }

    /** Loop only. Something that the rows show may have changed. */
    public void scheduleRefresh() {
        refreshTimer.schedule(Math.max(REFRESH_DELAY_MS_MIN, host.peers().all().size() / PEERS_PER_DELAY_MS));
    }

    /** Loop only. */
    void refresh() {
        SortedMap<PeerKey, Session> open = new TreeMap<>();
        connections.all().stream()
                .filter(Session::isOpen)
                .forEach(session -> open.put(session.progress().key(), session));
        SortedMap<String, Long> gaps = new TreeMap<>();
        for (Session session : open.values()) {
            session.sender().statistics().gaps().forEach((name, count) -> gaps.merge(name, count, Long::sum));
            session.receiver().refusals().gaps().forEach((name, count) -> gaps.merge(name, count, Long::sum));
        }
        snapshot = new Snapshot(
                host.peers().all().stream()
                        .map(peer -> PeerStatus.of(peer, open.get(peer.key()), connections.isRunning()))
                        .toList(),
                connections.addresses(),
                host.subscriptions().queries().stream()
                        .map(query -> SubscriptionStatus.of(query, open, host.progressiveSync()))
                        .toList(),
                Stream.concat(Stream.of(ownAccess()), open.values().stream().map(PeerAccess::of))
                        .toList(),
                Collections.unmodifiableSortedMap(gaps),
                SyncTotals.of(host.peers().traffic(), connections.all()));
    }

    private PeerAccess ownAccess() {
        return new PeerAccess(
                host.config().peerKey(),
                true,
                host.access().login().grant(),
                host.subscriptions().queries());
    }

    /** Sets the unit of the times in {@code system:data_sync_info}: milliseconds, or else seconds. */
    public void useMilliseconds(boolean usesMilliseconds) {
        this.usesMilliseconds = usesMilliseconds;
    }

    /** By collection, how many documents the open sessions have withheld from remote peers or refused from them. */
    public SortedMap<String, Long> causalGaps() {
        return snapshot.causalGaps();
    }

    /** The configured addresses; none while sync is stopped. */
    public List<AddressStatus> addresses() {
        return snapshot.addresses();
    }

    public SyncTotals totals() {
        return snapshot.totals();
    }

    public SystemCollection degradations() {
        return degradations;
    }

    public List<SystemCollection> systemCollections() {
        return List.of(
                new ReadOnlyCollection("data_sync_info", this::dataSyncInfoRows),
                new ReadOnlyCollection("sync_peers", this::peerRows),
                new ReadOnlyCollection("peer_access", this::accessRows),
                new ReadOnlyCollection("authors", this::authorRows),
                subscriptions,
                new ReadOnlyCollection("unsynced_evictions", this::unsyncedEvictionRows),
                degradations);
    }

    List<SubscriptionStatus> subscriptions() {
        return snapshot.subscriptions();
    }

    private List<Value.Struct> dataSyncInfoRows() {
        boolean inMilliseconds = usesMilliseconds;
        return snapshot.peers().stream()
                .map(peer -> peer.dataSyncInfoRow(inMilliseconds))
                .toList();
    }

    private List<Value.Struct> accessRows() {
        return snapshot.access().stream().map(PeerAccess::row).toList();
    }

    private List<Value.Struct> peerRows() {
        try (Published now = host.published()) {
            Snapshot current = snapshot;
            return AddressStatus.merge(
                    current.peers().stream()
                            .map(peer -> peer.row(now, peer.backlog(now)))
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
     * The remote peers' rows of {@code system:sync_peers}, at a bounded cost. Backlogs are counted, those of connected peers first, until
     * together they reach the limit for one. The lag of the remaining peers has only its commits.
     */
    public List<Value.Struct> peerOverview() {
        List<PeerStatus> peers = new ArrayList<>(snapshot.peers());
        peers.sort(Comparator.comparing(peer -> peer.session() == null));
        List<Value.Struct> rows = new ArrayList<>(peers.size());
        long counted = 0;
        try (Published now = host.published()) {
            for (PeerStatus peer : peers) {
                BacklogEstimate backlog = SyncThreshold.LAG_DOCUMENTS.isReachedBy(counted) ? null : peer.backlog(now);
                counted += backlog == null ? 0 : backlog.documents();
                rows.add(peer.row(now, backlog));
            }
        }
        return rows;
    }

    /** By collection, the evicted documents that are retained until a remote peer has their changes. */
    private List<Value.Struct> unsyncedEvictionRows() {
        try (Published now = host.published()) {
            return now.retained().sizes().entrySet().stream()
                    .map(collection -> Value.Struct.builder()
                            .put("_id", Value.of(collection.getKey()))
                            .put("documents", Value.of(collection.getValue().documents()))
                            .put("bytes", Value.of(collection.getValue().bytes()))
                            .build())
                    .toList();
        }
    }
}
