package io.ibid.core.mesh;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Revocation;
import io.ibid.core.auth.Rights;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.Clock;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Env;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.PeerRecord.Version;
import io.ibid.core.threshold.ChannelThreshold;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gossips signed records, from which each peer builds the graph of the mesh. When a link comes up, both ends exchange
 * the records that the other lacks. From then on each relays a new record to all neighbours but the one that sent it,
 * as soon as the record's owner is reachable. Changes within a tenth of a second are batched. Each peer signs its
 * record, so that no peer can speak for another.
 *
 * <p>A peer that was never {@link #introduce introduced} relays records but has none of its own, so the graph of others
 * ends at it.
 *
 * <p>Devices see each other only over links among themselves, because the devices of one server need not form one mesh.
 * A server relays nothing and has no record. Its graph holds what its devices {@link ServerReport report}.
 *
 * <p>Loop only, except for {@link #graph}, {@link #history}, {@link #lastDescriptionOf} and {@link #details}.
 */
public final class Presence implements SideChannel {
    private final PeerKey own;
    private final boolean isServer;
    private final Clock clock;
    private final Timers timers;
    private final Revocation.Lookup revocations;
    private final Roster roster;
    private final SignatureVerifier verifier;
    private final OwnRecord ownRecord;
    private final CoalescingTimer relayTimer;
    private final CoalescingTimer graphTimer;
    private final CoalescingTimer expiryTimer;
    /** The links of the graph by neighbour, oldest first. */
    private final Map<PeerKey, List<ChannelLink>> links = new TreeMap<>();

    private final List<PresencePeer> peers = new ArrayList<>();
    private final List<ServerReport> servers = new ArrayList<>();
    private final List<Runnable> listeners = new ArrayList<>();

    private volatile PresenceGraph graph = new PresenceGraph(false, List.of(), List.of());
    private volatile GraphHistory history;
    private volatile Departures departures = Departures.NONE;
    private @Nullable PeerDescription description;
    private volatile PeerDetails details = PeerDetails.INITIAL;
    private boolean isMultihop = true;

    public Presence(PeerKey own, boolean isServer, Env env, Revocation.Lookup revocations) {
        Offload offload = whileOpen(env.offload());
        Events events = new Events();
        this.own = own;
        this.isServer = isServer;
        this.clock = env.clock();
        this.timers = env.timers();
        this.revocations = revocations;
        this.history = GraphHistory.empty(own);
        this.roster = new Roster(own, events);
        this.verifier = new SignatureVerifier(env.signatures(), offload, events);
        this.ownRecord =
                new OwnRecord(env, offload, this::describe, this::peersSharingAirtime, this::onOwnRecordSigned);
        this.relayTimer = new CoalescingTimer(env.timers(), () -> {
            ChannelThreshold.PRESENCE_BATCH_MS.expired();
            flush();
        });
        this.graphTimer = new CoalescingTimer(env.timers(), this::publishGraph);
        this.expiryTimer = new CoalescingTimer(env.timers(), () -> {
            roster.expire(clock.monotonicMs());
            scheduleExpiry();
        });
    }

    /**
     * Ignores work that is rejected because the database closes: that is no failure, and no remote peer is left to
     * inform.
     */
    private static Offload whileOpen(Offload offload) {
        return (work, done) -> offload.run(work, failure -> {
            if (!(failure instanceof IbidException refused && refused.code() == ErrorCode.STORE_CLOSED)) {
                done.accept(failure);
            }
        });
    }

    /** Returns the graph. In a large mesh it is up to a second old. Any thread. */
    public PresenceGraph graph() {
        return graph;
    }

    /**
     * Returns the changes of the last seconds. Read them after the {@link #graph} that they should explain. Any thread.
     */
    public GraphHistory history() {
        return history.at(clock.monotonicMs());
    }

    /** Returns the description with which a peer has left the graph, or null if none is kept. Any thread. */
    public @Nullable PeerDescription lastDescriptionOf(PeerKey peer) {
        return departures.descriptionOf(peer);
    }

    /** Calls back when the graph or the description may have changed. */
    public void whenChanged(Runnable listener) {
        listeners.add(listener);
    }

    // ---- this peer

    /** Returns this peer's key. */
    public PeerKey own() {
        return own;
    }

    /** Returns the description that this peer announces, or null until it is introduced. */
    public @Nullable PeerDescription description() {
        return description;
    }

    /** Returns this peer's current links to other devices, ascending by key. */
    public List<Connection> connections() {
        return roster.connections();
    }

    /** Returns the details that this peer announces besides its description. Any thread. */
    public PeerDetails details() {
        return details;
    }

    /** Announces this description from now on. */
    public void introduce(PeerDescription self) {
        description = self;
        onOwnChange();
    }

    public void setSyncGroup(long syncGroup) {
        setDetails(details.withSyncGroup(syncGroup));
    }

    public void setSubscriptions(SubscriptionSummary subscriptions) {
        setDetails(details.withSubscriptions(subscriptions));
    }

    /** Sets whether this peer's record is withheld from servers, by this peer and by all others. */
    public void setHiddenFromServers(boolean isHidden) {
        if (isHidden && !details.isHiddenFromServers()) {
            ownRecord.withdraw();
        }
        setDetails(details.withHiddenFromServers(isHidden));
    }

    /**
     * Announces this peer's identity and rights, and trusts the identities that its authorities attest. All records are
     * dropped when the authorities change. The sessions restart then, and bring the records again.
     */
    public void setLogin(Login login) {
        if (verifier.setAuthorities(login.authorities())) {
            roster.clear();
            onGraphChange();
        }
        setDetails(details.withIdentity(login.attestation()).withRights(Rights.ofLogin(login.grant())));
    }

    /** Stops showing the identities that are revoked. */
    public void removeRevoked(Revocation.Lookup revoked) {
        roster.removeIdentities((owner, identity) -> revoked.find(owner, identity.asGrant()) != null);
        onGraphChange();
    }

    /**
     * Without multihop, this peer relays no records of other peers, and its graph shows only its direct connections.
     */
    public void setMultihop(boolean multihop) {
        if (multihop != isMultihop) {
            isMultihop = multihop;
            roster.relayable().forEach(signed -> relay(signed.record().owner(), null));
            publishGraph();
        }
    }

    private void setDetails(PeerDetails changed) {
        if (!changed.equals(details)) {
            details = changed;
            onOwnChange();
        }
    }

    private void onOwnChange() {
        onGraphChange();
        scheduleOwnRecord();
    }

    /** The first record is signed now, so that it is ready for the first link. */
    public void onSyncStarted() {
        if (ownRecord.tryBegin()) {
            scheduleOwnRecord();
        }
    }

    private void scheduleOwnRecord() {
        if (description != null && !isServer) {
            ownRecord.scheduleUpdate();
        }
    }

    private PeerRecord describe(Version version) {
        return new PeerRecord(
                own, version, Objects.requireNonNull(description), !servers.isEmpty(), connections(), details);
    }

    private int peersSharingAirtime() {
        return peers.stream().anyMatch(PresencePeer::isOverBluetooth)
                ? graph.others().size() + 1
                : 0;
    }

    private void onOwnRecordSigned() {
        peers.forEach(peer -> peer.enqueue(own));
        flush();
        reportToServers();
    }

    // ---- links

    @Override
    public ChannelId id() {
        return ChannelId.PRESENCE;
    }

    /** Returns the application's peer metadata, or no bytes if it has set none. */
    @Override
    public byte[] introduction() {
        PeerDescription self = description;
        return self == null || self.metadata().equals(PeerDescription.NO_METADATA)
                ? new byte[0]
                : self.metadata().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Handler open(ChannelLink link) {
        if (link.isServer()) {
            ServerReport server = new ServerReport(this, link);
            servers.add(server);
            ownRecord.onLinkUp();
            onOwnChange();
            return server;
        }
        if (isServer) {
            return new DeviceReport(this, link);
        }
        PresencePeer peer = new PresencePeer(this, link, timers);
        peers.add(peer);
        addNeighbour(link);
        if (knowsAnybody()) {
            scheduleRelay();
        }
        return peer;
    }

    void disconnected(PresencePeer peer) {
        peers.remove(peer);
        removeNeighbour(peer.link());
    }

    void disconnected(ServerReport server) {
        servers.remove(server);
        onOwnChange();
    }

    void addNeighbour(ChannelLink link) {
        links.computeIfAbsent(link.peerKey(), first -> new ArrayList<>(1)).add(link);
        roster.setNeighbour(link.peerKey(), connection(link), clock.monotonicMs());
        ownRecord.onLinkUp();
        onOwnChange();
    }

    /** A server announces nothing and chooses no links, so it need not summarize the rights of its many devices. */
    private Connection connection(ChannelLink link) {
        return new Connection(link.peerKey(), link.transport(), isServer ? null : Rights.ofLogin(link.grant()));
    }

    /** Of several links to one peer, the graph shows the newest. */
    void removeNeighbour(ChannelLink link) {
        List<ChannelLink> others = Objects.requireNonNull(links.get(link.peerKey()));
        others.remove(link);
        Connection remaining = others.isEmpty() ? null : connection(others.getLast());
        if (remaining == null) {
            links.remove(link.peerKey());
            verifier.discard(link.peerKey());
        }
        roster.setNeighbour(link.peerKey(), remaining, clock.monotonicMs());
        onOwnChange();
    }

    // ---- received records

    SignatureVerifier verifier() {
        return verifier;
    }

    /**
     * Returns whether a record should replace the known one. A server cannot tell a device to supersede a record from a
     * run whose clock was ahead. So it lets any other epoch replace the record of an unreachable device.
     */
    boolean isNews(PeerKey owner, Version version) {
        if (owner.equals(own)) {
            return ownRecord.isOlderThan(version);
        }
        SignedRecord replaceable = isServer && !roster.isReachable(owner) ? roster.get(owner) : null;
        return roster.isNews(owner, version)
                || (replaceable != null && replaceable.record().version().epoch() != version.epoch());
    }

    private final class Events implements Roster.Listener, SignatureVerifier.Host {
        @Override
        public boolean isNews(PeerKey owner, Version version) {
            return Presence.this.isNews(owner, version);
        }

        @Override
        public @Nullable Attestation verifiedIdentity(PeerKey owner) {
            SignedRecord known = roster.get(owner);
            return known == null ? null : known.record().identity();
        }

        @Override
        public void onVerified(SignedRecord signed, PeerKey source) {
            PeerRecord record = signed.record();
            if (!isNews(record.owner(), record.version())) {
                return;
            }
            if (record.owner().equals(own)) {
                ownRecord.supersede(record.version());
                onOwnChange();
                return;
            }
            Attestation identity = record.identity();
            boolean isRevoked = identity != null
                    && !identity.equals(verifiedIdentity(record.owner()))
                    && revocations.find(record.owner(), identity.asGrant()) != null;
            roster.put(isRevoked ? signed.withoutIdentity() : signed, source, clock.monotonicMs());
        }

        @Override
        public void onBatchEnded() {
            onGraphChange();
        }

        @Override
        public void onNews(PeerKey owner, @Nullable PeerKey source) {
            relay(owner, source);
        }

        @Override
        public void onRemoved(PeerKey owner) {
            peers.forEach(peer -> peer.dequeue(owner));
        }
    }

    // ---- the graph

    /** Publishing visits every known peer, so a large mesh does it after a delay that grows with its size. */
    private void onGraphChange() {
        int size = Math.max(roster.size(), links.size());
        if (ChannelThreshold.PRESENCE_PROMPT_PEERS.isExceededBy(size)) {
            graphTimer.schedule(ChannelThreshold.PRESENCE_GRAPH_DELAY_MS.cap(size));
        } else {
            publishGraph();
        }
    }

    private void publishGraph() {
        PresenceGraph whole = new PresenceGraph(!servers.isEmpty(), connections(), roster.members(clock.monotonicMs()));
        PresenceGraph next = isMultihop ? whole : whole.neighboursOf(own);
        history = history.after(graph, next, clock.monotonicMs());
        departures = departures.after(graph, next);
        graph = next;
        scheduleExpiry();
        reportToServers();
        listeners.forEach(Runnable::run);
    }

    private void scheduleExpiry() {
        if (roster.hasUnreachable()) {
            expiryTimer.schedule(ChannelThreshold.PRESENCE_EXPIRY_MS.value());
        }
    }

    // ---- sending records

    private void relay(PeerKey owner, @Nullable PeerKey source) {
        for (PresencePeer peer : peers) {
            if (!peer.link().peerKey().equals(source)) {
                peer.enqueue(owner);
                scheduleRelay();
            }
        }
    }

    private void scheduleRelay() {
        relayTimer.schedule(ChannelThreshold.PRESENCE_BATCH_MS.startTimer());
    }

    private void flush() {
        List.copyOf(peers).forEach(PresencePeer::flush);
    }

    /**
     * The report ends at peers that report to a server themselves, so a record reaches the server a few times at most.
     */
    private void reportToServers() {
        SignedRecord self = ownRecord.signed();
        for (ServerReport server : List.copyOf(servers)) {
            if (self != null && server.mayReport(self.record())) {
                List<SignedRecord> records = new ArrayList<>(List.of(self));
                records.addAll(
                        roster.region(record -> isMultihop && !record.reportsToServer() && server.mayReport(record)));
                server.update(records, !peers.isEmpty());
            }
        }
    }

    boolean knowsAnybody() {
        return description != null || roster.size() > 0;
    }

    /** Returns the owner's record if this peer may relay it, and otherwise null. */
    @Nullable
    SignedRecord record(PeerKey owner) {
        if (owner.equals(own)) {
            return ownRecord.signed();
        }
        return isMultihop ? roster.get(owner) : null;
    }

    /** Returns the records that this peer may send to a new neighbour, including its own. */
    List<SignedRecord> records() {
        List<SignedRecord> records = new ArrayList<>();
        SignedRecord self = ownRecord.signed();
        if (self != null) {
            records.add(self);
        }
        if (isMultihop) {
            records.addAll(roster.relayable());
        }
        return records;
    }
}
