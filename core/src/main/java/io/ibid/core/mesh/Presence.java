package io.ibid.core.mesh;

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
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tells the mesh about this peer, and this peer about the mesh. When a link comes up, both ends say what they know and give each other
 * what is missing; from then on each passes on what is new, to everybody but the one it has it from. What happens within a tenth of a second
 * is told together, and a peer speaks of itself at most once a second. Each signs what it says, so that nobody speaks for another.
 *
 * <p>A peer that was never {@link #introduce introduced} passes on what it hears and says nothing of itself: others do not see through it.
 * Servers take no part, since not everybody on a server is of one mesh: devices see each other over links among themselves alone.
 *
 * <p>Loop only, but for {@link #graph}.
 */
public final class Presence {
    private static final Logger log = Logs.of(Presence.class);

    private final PeerKey own;
    private final boolean isServer;
    private final Clock clock;
    private final Timers timers;
    private final Offload offload;
    private final Signatures signatures;
    private final Roster roster;
    private final Examination examination;
    private final List<Exchange> exchanges = new ArrayList<>();
    /** Whose records are to be passed on, with the exchange that they came from; null: to be told to everybody. */
    private final SortedMap<PeerKey, @Nullable Exchange> news = new TreeMap<>();

    private volatile PresenceGraph graph = new PresenceGraph(false, List.of(), List.of());
    private Runnable listener = () -> {};
    private @Nullable PeerDescription description;
    private @Nullable SignedRecord told;
    private boolean isMultihop = true;
    private long epoch;
    private long toldAtMs;
    private boolean isTellingPlanned;
    private boolean isNewsPlanned;
    private boolean isForgettingPlanned;

    public Presence(PeerKey own, boolean isServer, Env env) {
        this.own = own;
        this.isServer = isServer;
        this.clock = env.clock();
        this.timers = env.timers();
        this.offload = whileOpen(env.offload());
        this.signatures = env.signatures();
        this.roster = new Roster(own);
        this.examination = new Examination(signatures, offload, this::take, this::look);
        this.epoch = clock.wallMs();
        this.toldAtMs = clock.monotonicMs() - ChannelThreshold.PRESENCE_OWN_INTERVAL_MS.value();
    }

    /** Any thread. What the mesh looked like after the last change. */
    public PresenceGraph graph() {
        return graph;
    }

    /** This peer. */
    public PeerKey own() {
        return own;
    }

    /** What others are told about this peer; null as long as it was not introduced. */
    public @Nullable PeerDescription description() {
        return description;
    }

    /** Calls back when the graph or the description may be another one. */
    public void whenChanged(Runnable listener) {
        this.listener = listener;
    }

    /** From now on others are told this about this peer. */
    public void introduce(PeerDescription self) {
        description = self;
        changed();
    }

    /** Without multihop, this peer relays no records of other peers, and its graph shows only its direct neighbours. */
    public void setMultihop(boolean multihop) {
        if (multihop != isMultihop) {
            isMultihop = multihop;
            roster.forEach(signed -> news.put(signed.record().owner(), null));
            planNews();
            look();
        }
    }

    /** What this peer's application tells others; empty when it tells nothing. */
    public String metadata() {
        PeerDescription self = description;
        return self == null || self.metadata().equals(PeerDescription.NO_METADATA) ? "" : self.metadata();
    }

    /** A partner is there. */
    public Exchange connected(Neighbour neighbour) {
        Exchange exchange = new Exchange(this, neighbour);
        exchanges.add(exchange);
        changed();
        if (knowsAnybody() && isTalkedAboutWith(neighbour)) {
            planNews();
        }
        return exchange;
    }

    void left(Exchange exchange) {
        exchanges.remove(exchange);
        news.replaceAll((owner, from) -> from == exchange ? null : from);
        changed();
    }

    /** Whether presence is talked about with this partner at all. */
    boolean isTalkedAboutWith(Neighbour neighbour) {
        return !isServer && !neighbour.isServer();
    }

    boolean knowsAnybody() {
        return description != null || !roster.isEmpty();
    }

    /** While the database closes there is nobody left to tell, and what is refused then has not failed. */
    private static Offload whileOpen(Offload offload) {
        return (work, done) -> offload.run(work, failure -> {
            if (!(failure instanceof IbidException refused && refused.code() == ErrorCode.STORE_CLOSED)) {
                done.accept(failure);
            }
        });
    }

    // ---- this peer

    private void changed() {
        look();
        planTelling();
    }

    private void planTelling() {
        if (description != null && !isTellingPlanned && !isServer) {
            isTellingPlanned = true;
            long restMs = ChannelThreshold.PRESENCE_OWN_INTERVAL_MS.value()
                    - ChannelThreshold.PRESENCE_OWN_INTERVAL_MS.cap(clock.monotonicMs() - toldAtMs);
            timers.after(Math.max(ChannelThreshold.PRESENCE_BATCH_MS.value(), restMs), this::tell);
        }
    }

    /** Nothing else is planned while this is under way, so that records are signed in the order of their versions. */
    private void tell() {
        PeerRecord before = told == null ? null : told.record();
        PeerRecord now = ownRecord(before);
        if (now == null || (before != null && now.saysSame(before))) {
            isTellingPlanned = false;
            return;
        }
        SignedRecord[] signed = new SignedRecord[1];
        // The first signature of a process takes long.
        offload.run(() -> signed[0] = SignedRecord.of(now, signatures), failure -> {
            isTellingPlanned = false;
            toldAtMs = clock.monotonicMs();
            if (failure != null) {
                log.error("Others are not told about this peer: its record cannot be signed", failure);
                return;
            }
            if (now.version().epoch() == epoch) {
                told = signed[0];
                news.put(own, null);
                passOn();
            }
            planTelling(); // of what has changed meanwhile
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

    /** Somebody has heard more of this peer than it has said: it was here before, by a clock that went ahead. */
    private void outdo(Version heard) {
        if (isLaterThanOurs(heard) && heard.epoch() < Long.MAX_VALUE) {
            epoch = heard.epoch() + 1;
            told = null;
            changed();
        }
    }

    private boolean isLaterThanOurs(Version heard) {
        return heard.isAfter(
                told == null ? new Version(epoch, -1) : told.record().version());
    }

    // ---- the others

    void received(Exchange from, List<SignedRecord> records) {
        for (SignedRecord signed : records) {
            PeerRecord record = signed.record();
            if (record.owner().equals(own) ? isLaterThanOurs(record.version()) : roster.isNews(record)) {
                examination.add(from, signed);
            }
        }
        examination.begin();
    }

    /** Takes what its owner has signed. */
    private void take(Exchange from, SignedRecord signed) {
        PeerRecord record = signed.record();
        if (record.owner().equals(own)) {
            outdo(record.version());
        } else if (roster.add(signed, clock.monotonicMs())) {
            news.put(record.owner(), from);
            planNews();
        }
    }

    private void look() {
        SortedMap<PeerKey, String> links = new TreeMap<>();
        boolean hasServer = false;
        for (Exchange exchange : exchanges) {
            Neighbour neighbour = exchange.neighbour();
            hasServer |= neighbour.isServer();
            if (isTalkedAboutWith(neighbour)) {
                links.put(neighbour.key(), neighbour.transport());
            }
        }
        List<Connection> connections = new ArrayList<>(links.size());
        links.forEach((peer, transport) -> connections.add(new Connection(peer, transport)));
        PresenceGraph whole = roster.look(hasServer, connections, clock.monotonicMs(), back -> {
            news.putIfAbsent(back, null);
            planNews();
        });
        graph = isMultihop ? whole : whole.neighboursOf(own);
        planForgetting();
        listener.run();
    }

    private void planForgetting() {
        if (!isForgettingPlanned && roster.hasGone()) {
            isForgettingPlanned = true;
            timers.after(ChannelThreshold.PRESENCE_EXPIRY_MS.value(), () -> {
                isForgettingPlanned = false;
                roster.forget(clock.monotonicMs());
                planForgetting();
            });
        }
    }

    // ---- telling

    private void planNews() {
        if (!isNewsPlanned) {
            isNewsPlanned = true;
            timers.after(ChannelThreshold.PRESENCE_BATCH_MS.startTimer(), () -> {
                ChannelThreshold.PRESENCE_BATCH_MS.expired();
                isNewsPlanned = false;
                passOn();
            });
        }
    }

    private void passOn() {
        for (Exchange exchange : List.copyOf(exchanges)) {
            List<SignedRecord> records = new ArrayList<>();
            news.forEach((owner, from) -> {
                SignedRecord record = record(owner);
                if (record != null && from != exchange) {
                    records.add(record);
                }
            });
            exchange.tell(records);
        }
        news.clear();
    }

    private @Nullable SignedRecord record(PeerKey owner) {
        if (owner.equals(own)) {
            return told;
        }
        return isMultihop ? roster.signed(owner) : null;
    }

    /** The records that neighbours may have from this peer, its own among them. */
    List<SignedRecord> records() {
        List<SignedRecord> records = new ArrayList<>();
        if (told != null) {
            records.add(told);
        }
        if (isMultihop) {
            roster.forEach(records::add);
        }
        return records;
    }
}
