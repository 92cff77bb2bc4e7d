package io.ibid.core.mesh;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Rights;
import io.ibid.core.env.Clock;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Randomness;
import io.ibid.core.env.Timers;
import io.ibid.core.mesh.ConnectionRule.Dial;
import io.ibid.core.mesh.ConnectionRule.Drop;
import io.ibid.core.mesh.ConnectionRule.Move;
import io.ibid.core.mesh.ConnectionRule.Reason;
import io.ibid.core.threshold.TransportThreshold;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Opens and closes links to discovered peers as the {@link ConnectionRule} proposes. The presence graph lags behind the
 * links by about a second, and all peers react to the same change. So a move is made only once its reason has held for
 * a delay, which differs from peer to peer. A peer without neighbors has nothing to wait for, and dials at once.
 * Nothing is polled.
 *
 * <p>Loop only, except where a method says otherwise.
 */
public final class ConnectionChooser {
    private static final Logger log = Logs.of(ConnectionChooser.class);

    /** The time that a change of the links needs to show in the presence graph. */
    private static final long SETTLE_MS = 1_000;

    private static final long JITTER_MS = 2_000;

    /** The unit of the delays that grow with the size of the mesh. */
    private static final long STEP_MS = 500;

    /** Changes within this time are evaluated together. */
    private static final long BATCH_MS = 10;

    private record Plan(Move move, long dueMs) {}

    private final PeerKey self;
    private final Clock clock;
    private final Timers timers;
    private final Randomness randomness;
    private final MeshLinks links;
    private final Supplier<MeshTopology> topology;
    private final SortedMap<String, Map<Candidate, DiscoveredPeer>> bySource = new TreeMap<>();
    private final SortedMap<String, DialGate> gates = new TreeMap<>();
    private final Alarm evaluation;
    private final Map<Reason, Plan> plans = new EnumMap<>(Reason.class);

    /** The peers whose dial may still be pending, even if their source has withdrawn them. */
    private final List<DiscoveredPeer> dialing = new ArrayList<>();

    private volatile List<DiscoveredPeer> peers = List.of();
    private volatile long syncGroup;
    private ChooserSettings settings;
    private Flow.End own = new Flow.End(SubscriptionSummary.NONE, KnownRights.UNRESTRICTED);

    /** The number of restarts. An {@link Attempt} from before the last one has been given up. */
    private int restarts;

    /** The owner calls {@link #meshChanged} whenever the topology has changed. */
    public ConnectionChooser(
            PeerKey self,
            Clock clock,
            Timers timers,
            Randomness randomness,
            MeshLinks links,
            Supplier<MeshTopology> topology,
            ChooserSettings settings) {
        this.self = self;
        this.clock = clock;
        this.timers = timers;
        this.randomness = randomness;
        this.links = links;
        this.topology = topology;
        this.settings = settings;
        this.evaluation = new Alarm(clock, timers, this::evaluate);
        links.configure(settings, syncGroup);
        links.whenChanged(this::meshChanged);
    }

    // ---- inputs

    /**
     * Replaces the candidates of one source. A candidate that is new or has changed starts without backoff; a withdrawn
     * one keeps its link.
     */
    public void setCandidates(String source, List<Candidate> candidates) {
        Map<Candidate, DiscoveredPeer> before = bySource.getOrDefault(source, new LinkedHashMap<>());
        Map<Candidate, DiscoveredPeer> after = new LinkedHashMap<>();
        for (Candidate candidate : candidates.subList(0, TransportThreshold.SOURCE_CANDIDATES.cap(candidates.size()))) {
            DiscoveredPeer known = before.get(candidate);
            after.put(
                    candidate,
                    known != null ? known : new DiscoveredPeer(self, source, candidate, clock.monotonicMs()));
        }
        bySource.put(source, after);
        peers = bySource.values().stream()
                .flatMap(ofSource -> ofSource.values().stream())
                .toList();
        meshChanged();
    }

    /** Closes the discovered links if the group changes, because their peers are in the former one. */
    public void setSyncGroup(long group) {
        if (group != syncGroup) {
            syncGroup = group;
            disconnectAll("the peer has changed its sync group");
            reconfigure();
        }
    }

    public void setSettings(ChooserSettings next) {
        if (!next.equals(settings)) {
            settings = next;
            reconfigure();
        }
    }

    private void reconfigure() {
        links.configure(settings, syncGroup);
        resetBackoff();
    }

    /** Resets the backoff of earlier failed dials, because their cause may be gone. */
    public void resetBackoff() {
        peers.forEach(peer -> peer.resetBackoff(clock.monotonicMs()));
        meshChanged();
    }

    public void setSubscriptions(SubscriptionSummary summary) {
        own = new Flow.End(summary, own.rights());
        meshChanged();
    }

    /** Applies this peer's new login, and resets the backoff of failed dials, because their cause may be gone. */
    public void setLogin(Grant grant) {
        own = new Flow.End(own.subscriptions(), KnownRights.own(Rights.ofLogin(grant)));
        resetBackoff();
    }

    /**
     * Closes all discovered links, and those of pending dials when they connect. The rule opens new ones while it has
     * candidates.
     */
    public void disconnectAll(String reason) {
        disconnect(transport -> true, reason);
    }

    /**
     * Works like {@link #disconnectAll}, for the links of some {@linkplain io.ibid.core.env.Link#transport transports}.
     */
    public void disconnect(Predicate<String> transports, String reason) {
        dialing.forEach(peer -> peer.cancelDial(transports));
        links.disconnect(transports, reason);
    }

    /** Gives up all attempts, because any may have lost its next step. All sessions must have ended. Idempotent. */
    public void restartAfterFullHeap() {
        restarts++;
        dialing.clear();
        peers.forEach(peer -> peer.abortAttempt(clock.monotonicMs(), randomness));
        meshChanged();
    }

    void setGate(String source, DialGate gate) {
        gates.put(source, gate);
        meshChanged();
    }

    void removeGate(String source) {
        gates.remove(source);
    }

    /**
     * Schedules an evaluation of the rule. That costs nothing while this peer has no candidate, radio or discovered
     * link.
     */
    public void meshChanged() {
        if (!peers.isEmpty() || !gates.isEmpty() || links.hasDiscoveredLinks()) {
            evaluation.wakeAt(clock.monotonicMs() + BATCH_MS);
        } else {
            plans.clear();
        }
    }

    /** Any thread. */
    public long syncGroup() {
        return syncGroup;
    }

    /** Returns the states of the candidates of all sources. Any thread. */
    public List<CandidateStatus> statuses() {
        return peers.stream().map(DiscoveredPeer::status).toList();
    }

    PeerKey self() {
        return self;
    }

    Clock clock() {
        return clock;
    }

    Timers timers() {
        return timers;
    }

    Randomness randomness() {
        return randomness;
    }

    // ---- deciding

    /** Makes at most one move, because each move changes which others are right. */
    private void evaluate() {
        long nowMs = clock.monotonicMs();
        ConnectionRule rule = consultRule(nowMs);
        if (!links.isRunning()) {
            plans.clear();
            peers.forEach(peer -> peer.resetBackoff(nowMs)); // the next start dials at once
            return;
        }
        for (Reason reason : Reason.values()) {
            Move move = rule.propose(reason);
            Plan plan = plans.remove(reason);
            if (move == null) {
                continue;
            }
            // A peer that has only just been discovered gets the time to dial by itself.
            if (plan == null || (reason == Reason.BRIDGE && !move.equals(plan.move()))) {
                plan = new Plan(move, nowMs + delayMs(reason, move, rule));
            }
            if (plan.dueMs() <= nowMs) {
                make(move, reason, nowMs);
                evaluation.wakeAt(nowMs + BATCH_MS);
                return;
            }
            plans.put(reason, plan);
            evaluation.wakeAt(plan.dueMs());
        }
    }

    /**
     * Passes all discovered peers to the rule, publishes their states, and sets the timer for the first peer that
     * becomes dialable.
     */
    private ConnectionRule consultRule(long nowMs) {
        MeshTopology mesh = topology.get();
        List<Neighbor> neighbors = links.neighbors();
        gates.values().forEach(gate -> gate.onNeighbors(neighbors));
        ConnectionRule rule = new ConnectionRule(self, own, settings, neighbors, mesh, nowMs);
        dialing.removeIf(peer -> !peer.isDialing());
        long nextMs = Long.MAX_VALUE;
        for (Map.Entry<String, Map<Candidate, DiscoveredPeer>> source : bySource.entrySet()) {
            long dialableAtMs = rule.hasNeighbors() ? nowMs : nextDialMs(source.getKey(), nowMs);
            DialGate gate = gates.get(source.getKey());
            for (DiscoveredPeer peer : source.getValue().values()) {
                peer.resolveKey(mesh);
                long dueMs = isDialing(peer.candidate()) ? Long.MAX_VALUE : Math.max(peer.dueMs(), dialableAtMs);
                if (gate != null) {
                    dueMs = Math.max(dueMs, gate.opensAtMs(peer.candidate(), nowMs));
                }
                boolean isWeak = gate != null && gate.isWeak(peer.candidate());
                peer.publishStatus(rule.consider(peer, dueMs <= nowMs, isWeak));
                long changeMs = dueMs > nowMs ? dueMs : peer.declinedUntilMs();
                nextMs = changeMs > nowMs ? Math.min(nextMs, changeMs) : nextMs;
            }
        }
        evaluation.wakeAt(nextMs);
        return rule;
    }

    /**
     * Paces the dials of a first contact, which has no other delay. A dial to a dead address takes seconds, so the next
     * dial does not wait for its end. Each source is paced separately.
     */
    private long nextDialMs(String source, long nowMs) {
        return dialing.stream()
                .filter(peer -> peer.source().equals(source))
                .mapToLong(peer -> peer.dialingSinceMs() + TransportThreshold.DIAL_STAGGER_MS.value())
                .max()
                .orElse(nowMs);
    }

    private boolean isDialing(Candidate candidate) {
        for (DiscoveredPeer peer : dialing) {
            if (peer.candidate().addresses().equals(candidate.addresses())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the delay of a move. When many peers see the same outsider, the one with the smallest hash dials first,
     * and twice as many follow with each step.
     */
    private long delayMs(Reason reason, Move move, ConnectionRule rule) {
        return switch (reason) {
            case OVER_LIMIT, FORCED, FIRST_CONTACT -> 0;
            case BRIDGE -> SETTLE_MS + (move instanceof Dial dial ? stepsMs(rule.bridgesBefore(dial.peer())) : 0);
            case PROBE -> STEP_MS;
            case RETRY -> stepsMs(rule.meshSize());
            case UPGRADE -> randomness.below(STEP_MS);
            case OVERLAP -> SETTLE_MS + randomness.below(SETTLE_MS);
            case TRIM, RELIEF, SHORTCUT -> 2 * SETTLE_MS + randomness.below(JITTER_MS);
        };
    }

    private static long stepsMs(double competitors) {
        return (long) (STEP_MS * StrictMath.log1p(competitors) / StrictMath.log(2));
    }

    // ---- acting

    private void make(Move move, Reason reason, long nowMs) {
        switch (move) {
            case Drop(PeerKey peer, String text) -> links.drop(peer, text);
            case Dial(DiscoveredPeer peer) -> {
                DialGate gate = gates.get(peer.source());
                if (gate != null && !gate.confirmDial(peer.candidate())) {
                    return;
                }
                log.debug(
                        "Dialing the discovered peer at {}: {}",
                        peer.candidate().addresses(),
                        reason);
                peer.onDial(nowMs);
                dialing.add(peer);
                links.dial(peer.candidate(), new Attempt(peer));
            }
        }
    }

    private final class Attempt implements MeshLinks.DialListener {
        private final DiscoveredPeer peer;
        private final int restartsAtDial = restarts;

        Attempt(DiscoveredPeer peer) {
            this.peer = peer;
        }

        @Override
        public boolean identified(PeerKey key, String address, String transport) {
            if (restartsAtDial != restarts) {
                return false;
            }
            if (gates.containsKey(peer.source())
                    && !key.toString().startsWith(peer.candidate().keyPrefix())) {
                return false; // a stranger has replayed the token, and relayed the dial to another device
            }
            long nowMs = clock.monotonicMs();
            boolean isProbe = peer.key() == null && !peer.candidate().isForced();
            boolean isCancelled = peer.isDialCancelled(transport);
            peer.onIdentified(key, address, nowMs);
            meshChanged();
            if (isCancelled) {
                return false;
            }
            return !isProbe
                    || new ConnectionRule(self, own, settings, links.neighbors(), topology.get(), nowMs)
                            .wantsLinkTo(key);
        }

        @Override
        public void ended(MeshLinks.Outcome outcome) {
            if (restartsAtDial != restarts) {
                return;
            }
            ConnectionFailure failure = outcome.failure();
            if (failure != null) {
                boolean isNews = peer.candidate().isForced() && !failure.equals(peer.lastFailure());
                log.atLevel(isNews ? Level.WARN : Level.DEBUG)
                        .log(
                                "Cannot connect to the discovered peer at {}: {}; retrying",
                                peer.candidate().addresses(),
                                failure.text());
            }
            peer.onEnded(outcome, clock.monotonicMs(), randomness);
            meshChanged();
        }
    }
}
