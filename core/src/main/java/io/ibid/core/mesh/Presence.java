package io.ibid.core.mesh;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.PeerRecord.Version;
import io.ibid.core.threshold.ChannelThreshold;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gossips signed records, from which each peer builds the graph of the mesh. When a link comes up, both ends exchange the records that the
 * other lacks. From then on each relays new records to all remote peers but the one that sent them. Changes within a tenth of a second are
 * batched, and a peer announces its own record at most once a second. Each peer signs its record, so that no peer can speak for another.
 *
 * <p>A peer that was never {@link #introduce introduced} relays records but has none of its own, so the graph of others ends at it. Servers take
 * no part, because the devices of one server need not form one mesh: devices see each other only over links among themselves.
 *
 * <p>Loop only, except for {@link #graph}.
 */
public final class Presence implements SideChannel {
    private static final Logger log = Logs.of(Presence.class);

    private final PeerKey own;
    private final boolean isServer;
    private final Clock clock;
    private final Timers timers;
    private final Offload offload;
    private final Signatures signatures;
    private final Roster roster;
    private final SignatureVerifier verifier;
    private final List<PresencePeer> peers = new ArrayList<>();
    /** The owners of the records to relay, each with the remote peer that sent the record and is skipped; null skips none. */
    private final SortedMap<PeerKey, @Nullable PresencePeer> news = new TreeMap<>();

    private volatile PresenceGraph graph = new PresenceGraph(false, List.of(), List.of());
    private Runnable listener = () -> {};
    private @Nullable PeerDescription description;
    private @Nullable SignedRecord announced;
    private boolean isMultihop = true;
    private long epoch;
    private long announcedAtMs;
    private boolean isAnnouncementScheduled;
    private boolean isRelayScheduled;
    private boolean isExpiryScheduled;

    public Presence(PeerKey own, boolean isServer, Env env) {
        this.own = own;
        this.isServer = isServer;
        this.clock = env.clock();
        this.timers = env.timers();
        this.offload = whileOpen(env.offload());
        this.signatures = env.signatures();
        this.roster = new Roster(own);
        this.verifier = new SignatureVerifier(signatures, offload, this::accept, this::updateGraph);
        this.epoch = clock.wallMs();
        this.announcedAtMs = clock.monotonicMs() - ChannelThreshold.PRESENCE_OWN_INTERVAL_MS.value();
    }

    /** Any thread. The graph after the last change. */
    public PresenceGraph graph() {
        return graph;
    }

    /** This peer. */
    public PeerKey own() {
        return own;
    }

    /** What this peer announces about itself; null until it is introduced. */
    public @Nullable PeerDescription description() {
        return description;
    }

    /** Calls back when the graph or the description may have changed. */
    public void whenChanged(Runnable listener) {
        this.listener = listener;
    }

    /** Announces this description from now on. */
    public void introduce(PeerDescription self) {
        description = self;
        changed();
    }

    /** Without multihop, this peer relays no records of other peers, and its graph shows only its direct connections. */
    public void setMultihop(boolean multihop) {
        if (multihop != isMultihop) {
            isMultihop = multihop;
            roster.forEach(signed -> news.put(signed.record().owner(), null));
            scheduleRelay();
            updateGraph();
        }
    }

    @Override
    public ChannelId id() {
        return ChannelId.PRESENCE;
    }

    /** The application's peer metadata; empty when it has set none. */
    @Override
    public byte[] introduction() {
        PeerDescription self = description;
        return self == null || self.metadata().equals(PeerDescription.NO_METADATA)
                ? new byte[0]
                : self.metadata().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Handler open(ChannelLink link) {
        PresencePeer peer = new PresencePeer(this, link);
        if (isSharedWith(link) || link.isServer()) { // a server's links to its devices do not affect its graph
            peers.add(peer);
        }
        changed();
        if (knowsAnybody() && isSharedWith(link)) {
            scheduleRelay();
        }
        return peer;
    }

    void disconnected(PresencePeer peer) {
        peers.remove(peer);
        news.replaceAll((owner, from) -> from == peer ? null : from);
        changed();
    }

    /** Whether the presence protocol runs on this link. */
    boolean isSharedWith(ChannelLink link) {
        return !isServer && !link.isServer();
    }

    boolean knowsAnybody() {
        return description != null || !roster.isEmpty();
    }

    /** Ignores work that is rejected because the database closes: that is no failure, and no remote peer is left to inform. */
    private static Offload whileOpen(Offload offload) {
        return (work, done) -> offload.run(work, failure -> {
            if (!(failure instanceof IbidException refused && refused.code() == ErrorCode.STORE_CLOSED)) {
                done.accept(failure);
            }
        });
    }

    // ---- this peer

    private void changed() {
        updateGraph();
        scheduleAnnouncement();
    }

    private void scheduleAnnouncement() {
        if (description != null && !isAnnouncementScheduled && !isServer) {
            isAnnouncementScheduled = true;
            long restMs = ChannelThreshold.PRESENCE_OWN_INTERVAL_MS.value()
                    - ChannelThreshold.PRESENCE_OWN_INTERVAL_MS.cap(clock.monotonicMs() - announcedAtMs);
            timers.after(Math.max(ChannelThreshold.PRESENCE_BATCH_MS.value(), restMs), this::announce);
        }
    }

    /** No other announcement is scheduled while this one is in flight, so that records are signed in the order of their versions. */
    private void announce() {
        PeerRecord before = announced == null ? null : announced.record();
        PeerRecord now = ownRecord(before);
        if (now == null || (before != null && now.saysSame(before))) {
            isAnnouncementScheduled = false;
            return;
        }
        SignedRecord[] signed = new SignedRecord[1];
        // The first signature of a process takes long.
        offload.run(() -> signed[0] = SignedRecord.of(now, signatures), failure -> {
            isAnnouncementScheduled = false;
            announcedAtMs = clock.monotonicMs();
            if (failure != null) {
                log.error("Cannot announce this peer to the mesh: signing its presence record failed", failure);
                return;
            }
            if (now.version().epoch() == epoch) {
                announced = signed[0];
                news.put(own, null);
                relay();
            }
            scheduleAnnouncement(); // for changes made meanwhile
        });
    }

    private @Nullable PeerRecord ownRecord(@Nullable PeerRecord before) {
        PeerDescription self = description;
        if (self == null) {
            return null;
        }
        Version version =
                new Version(epoch, before == null ? 0 : before.version().sequence() + 1);
        return new PeerRecord(own, version, self, graph.hasServer(), graph.connections());
    }

    /** Supersedes a record of this peer that is newer than its current one: an earlier run wrote it with a clock that was ahead. */
    private void supersede(Version heard) {
        if (isLaterThanOurs(heard) && heard.epoch() < Long.MAX_VALUE) {
            epoch = heard.epoch() + 1;
            announced = null;
            changed();
        }
    }

    private boolean isLaterThanOurs(Version heard) {
        return heard.isAfter(
                announced == null ? new Version(epoch, -1) : announced.record().version());
    }

    // ---- remote peers

    void received(PresencePeer from, List<SignedRecord> records) {
        for (SignedRecord signed : records) {
            PeerRecord record = signed.record();
            if (record.owner().equals(own) ? isLaterThanOurs(record.version()) : roster.isNews(record)) {
                verifier.add(from, signed);
            }
        }
        verifier.start();
    }

    /** Accepts a record whose signature is verified. */
    private void accept(PresencePeer from, SignedRecord signed) {
        PeerRecord record = signed.record();
        if (record.owner().equals(own)) {
            supersede(record.version());
        } else if (roster.add(signed, clock.monotonicMs())) {
            news.put(record.owner(), from);
            scheduleRelay();
        }
    }

    private void updateGraph() {
        SortedMap<PeerKey, String> links = new TreeMap<>();
        boolean hasServer = false;
        for (PresencePeer peer : peers) {
            ChannelLink link = peer.link();
            hasServer |= link.isServer();
            if (isSharedWith(link)) {
                links.put(link.peerKey(), link.transport());
            }
        }
        List<Connection> connections = new ArrayList<>(links.size());
        links.forEach((key, transport) -> connections.add(new Connection(key, transport)));
        PresenceGraph whole = roster.look(hasServer, connections, clock.monotonicMs(), back -> {
            news.putIfAbsent(back, null);
            scheduleRelay();
        });
        graph = isMultihop ? whole : whole.neighboursOf(own);
        scheduleExpiry();
        listener.run();
    }

    private void scheduleExpiry() {
        if (!isExpiryScheduled && roster.hasGone()) {
            isExpiryScheduled = true;
            timers.after(ChannelThreshold.PRESENCE_EXPIRY_MS.value(), () -> {
                isExpiryScheduled = false;
                roster.forget(clock.monotonicMs());
                scheduleExpiry();
            });
        }
    }

    // ---- relaying

    private void scheduleRelay() {
        if (!isRelayScheduled) {
            isRelayScheduled = true;
            timers.after(ChannelThreshold.PRESENCE_BATCH_MS.startTimer(), () -> {
                ChannelThreshold.PRESENCE_BATCH_MS.expired();
                isRelayScheduled = false;
                relay();
            });
        }
    }

    private void relay() {
        for (PresencePeer peer : List.copyOf(peers)) {
            List<SignedRecord> records = new ArrayList<>();
            news.forEach((owner, from) -> {
                SignedRecord record = record(owner);
                if (record != null && from != peer) {
                    records.add(record);
                }
            });
            peer.push(records);
        }
        news.clear();
    }

    private @Nullable SignedRecord record(PeerKey owner) {
        if (owner.equals(own)) {
            return announced;
        }
        return isMultihop ? roster.signed(owner) : null;
    }

    /** The records that remote peers may have from this peer, its own among them. */
    List<SignedRecord> records() {
        List<SignedRecord> records = new ArrayList<>();
        if (announced != null) {
            records.add(announced);
        }
        if (isMultihop) {
            roster.forEach(records::add);
        }
        return records;
    }
}
