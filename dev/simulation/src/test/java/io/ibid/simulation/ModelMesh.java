package io.ibid.simulation;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rights;
import io.ibid.core.env.Clock;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Randomness;
import io.ibid.core.env.Timers;
import io.ibid.core.mesh.Candidate;
import io.ibid.core.mesh.ChooserSettings;
import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.ConnectionChooser;
import io.ibid.core.mesh.MeshLinks;
import io.ibid.core.mesh.MeshTopology;
import io.ibid.core.mesh.Neighbor;
import io.ibid.core.mesh.PeerDetails;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.mesh.SubscriptionSummary;
import io.ibid.core.value.Value;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A mesh of production {@link ConnectionChooser}s without databases, cheap enough for a thousand peers. Sessions and
 * presence are modelled: a link opens after a few milliseconds unless an end is full, and all peers see one presence
 * graph, which is one to two seconds old.
 */
final class ModelMesh {
    private static final long PRESENCE_US = 1_000_000;
    private static final long DIAL_TIMEOUT_US = 10_000_000;
    private static final ChooserSettings SETTINGS = new ChooserSettings(6, 4, false, true);

    private final VirtualTime time = new VirtualTime();
    private final SplittableRandom random;
    private final List<Peer> peers = new ArrayList<>();
    private final TreeMap<PeerKey, Peer> byKey = new TreeMap<>();
    private BiPredicate<Integer, Integer> inRange = (a, b) -> true;
    private MeshTopology presence = new MeshTopology(List.of());

    /** The graph as peers of version 0.2 read it. */
    private MeshTopology presenceWithoutRights = presence;

    private long dials;
    private long linkChanges;
    private long linkChangesInPresence;

    ModelMesh(long seed) {
        this.random = new SplittableRandom(seed);
        gossip();
    }

    /** The new peers, and those in range of them, discover each other within a second. */
    void join(int count) {
        for (int i = 0; i < count; i++) {
            Peer peer = new Peer();
            peers.add(peer);
            byKey.put(peer.key, peer);
        }
        discover();
    }

    /**
     * The subscriptions and permissions of a peer with a login.
     *
     * @param claimed the rights that it announces; null for a peer of version 0.2, which announces no rights and
     *     ignores those of others
     */
    record Role(
            SubscriptionSummary subscriptions,
            Permissions permissions,
            @Nullable Permissions claimed) {}

    /** Returns the number of the new peer. */
    int join(Role role) {
        join(1);
        logIn(peers.size() - 1, role);
        return peers.size() - 1;
    }

    /** Closes the peer's links, as a new login does. */
    void logIn(int number, Role role) {
        Peer peer = peers.get(number);
        Grant grant = new Grant("user", role.permissions(), Value.Struct.EMPTY, false, 1, Grant.NEVER);
        peer.disconnect(transport -> true, "a new login");
        peer.rights = Rights.of(role.permissions());
        peer.isReleased = role.claimed() == null;
        peer.details = new PeerDetails(
                0,
                role.subscriptions(),
                Attestation.of(grant, new byte[0]),
                false,
                role.claimed() == null ? null : Rights.of(role.claimed()));
        peer.chooser.setSubscriptions(role.subscriptions());
        peer.chooser.setLogin(peer.isReleased ? Grant.UNRESTRICTED : grant);
    }

    /** The shape of the links among these peers alone. */
    MeshShape shapeOf(List<Integer> members) {
        return MeshShape.of(
                members,
                peer -> peers.get(peer).links.keySet().stream()
                        .filter(members::contains)
                        .toList());
    }

    /** Random peers stop. Discovery keeps reporting them until the next {@link #join}. */
    void leave(int count) {
        for (int i = 0; i < count; i++) {
            List<Integer> running = running();
            Peer peer = peers.get(running.get(random.nextInt(running.size())));
            peer.isUp = false;
            peer.disconnect(transport -> true, "stopped");
        }
    }

    /** Breaks the links that are out of range from now on. */
    void setRange(BiPredicate<Integer, Integer> range) {
        inRange = range;
        for (Peer peer : peers) {
            List.copyOf(peer.links.keySet()).stream()
                    .filter(other -> !range.test(peer.number, other))
                    .forEach(other -> peer.close(peers.get(other), false));
        }
        discover();
    }

    private void discover() {
        running().stream()
                .map(peers::get)
                .forEach(peer -> peer.after(
                        random.nextLong(1_000),
                        () -> peer.chooser.setCandidates(
                                "mdns",
                                visibleFrom(peer.number).stream()
                                        .map(other -> peers.get(other).announcement)
                                        .toList())));
    }

    private List<Integer> running() {
        return peers.stream().filter(peer -> peer.isUp).map(peer -> peer.number).toList();
    }

    private List<Integer> visibleFrom(int number) {
        return running().stream()
                .filter(other -> other != number && inRange.test(number, other))
                .toList();
    }

    private void gossip() {
        if (linkChanges != linkChangesInPresence) {
            linkChangesInPresence = linkChanges;
            MeshTopology next = topology(true);
            MeshTopology nextWithoutRights = peers.stream().anyMatch(peer -> peer.isReleased) ? topology(false) : next;
            time.after(PRESENCE_US, () -> {
                presence = next;
                presenceWithoutRights = nextWithoutRights;
                peers.forEach(peer -> peer.chooser.meshChanged());
            });
        }
        time.after(PRESENCE_US, this::gossip);
    }

    private MeshTopology topology(boolean withRights) {
        return MeshTopology.of(new PresenceGraph(
                false,
                List.of(),
                running().stream()
                        .map(peer -> peers.get(peer).member(withRights))
                        .toList()));
    }

    void run(long ms) {
        time.runUntil(time.nowUs() + ms * 1_000);
    }

    /** Runs until no peer has dialed or closed a link for half a minute, and returns the seconds before that. */
    int settle(int secondsMax) {
        int quietSince = 0;
        for (int second = 1; second <= quietSince + 30; second++) {
            long before = dials + linkChanges;
            run(1_000);
            quietSince = dials + linkChanges == before ? quietSince : second;
            if (quietSince > secondsMax) {
                throw new AssertionError("the mesh has not settled in " + secondsMax + " s: " + shape());
            }
        }
        return quietSince;
    }

    long dials() {
        return dials;
    }

    MeshShape shape() {
        return MeshShape.of(running(), peer -> peers.get(peer).links.keySet());
    }

    /** The mesh in which all peers in range of each other are connected. */
    MeshShape visibility() {
        return MeshShape.of(running(), this::visibleFrom);
    }

    /** @param listener null at the end that accepted the link */
    private record End(Neighbor remote, MeshLinks.@Nullable DialListener listener) {}

    private final class Peer implements MeshLinks, Clock, Timers, Randomness {
        private final int number = peers.size();
        private final PeerKey key;
        private final Candidate announcement;
        private final SortedMap<Integer, End> links = new TreeMap<>();
        private final ConnectionChooser chooser;
        private Runnable onLinksChanged = () -> {};
        private boolean isUp = true;
        private boolean isReleased;
        private @Nullable Rights rights;
        private PeerDetails details = new PeerDetails(0, SubscriptionSummary.NONE, null, false);

        Peer() {
            byte[] bytes = new byte[PeerKey.LENGTH];
            random.nextBytes(bytes);
            key = PeerKey.of(bytes);
            announcement = Candidate.onLan(List.of(Integer.toString(number)), key.toString());
            chooser = new ConnectionChooser(
                    key, this, this, this, this, () -> isReleased ? presenceWithoutRights : presence, SETTINGS);
        }

        PresenceGraph.Member member(boolean withRights) {
            List<Connection> connections = links.keySet().stream()
                    .map(peers::get)
                    .map(other -> new Connection(other.key, "tls", withRights && !isReleased ? other.rights : null))
                    .toList();
            return new PresenceGraph.Member(
                    key,
                    null,
                    false,
                    connections,
                    withRights ? details : new PeerDetails(0, details.subscriptions(), null, false));
        }

        @Override
        public void dial(Candidate candidate, DialListener listener) {
            dials++;
            String address = candidate.addresses().getFirst();
            Peer target = peers.get(Integer.parseInt(address));
            after(5 + random.nextLong(50), () -> {
                if (!target.isUp || !inRange.test(number, target.number)) {
                    Outcome timeout = new Outcome(new ConnectionFailure(Kind.NO_RESPONSE, "timed out"), false, 0);
                    after(DIAL_TIMEOUT_US / 1_000, () -> listener.ended(timeout));
                } else if (!listener.identified(target.key, address, "simulated") || links.containsKey(target.number)) {
                    listener.ended(new Outcome(null, true, 0));
                } else if (Math.max(links.size(), target.links.size()) >= SETTINGS.lanLinksMax()) {
                    listener.ended(new Outcome(new ConnectionFailure(Kind.AT_CAPACITY, "at capacity"), true, 0));
                } else {
                    open(target, listener);
                    target.open(this, null);
                }
            });
        }

        private void open(Peer other, @Nullable DialListener listener) {
            links.put(other.number, new End(new Neighbor(other.key, LinkProfile.LAN, Neighbor.Kind.CHOSEN), listener));
            linkChanges++;
            onLinksChanged.run();
        }

        @Override
        public void drop(PeerKey peer, String reason) {
            close(byKey.get(peer), true);
        }

        @Override
        public void disconnect(Predicate<String> transports, String reason) {
            List.copyOf(links.keySet()).forEach(other -> close(peers.get(other), false));
        }

        private void close(Peer other, boolean isDeclined) {
            for (End end : List.of(links.remove(other.number), other.links.remove(number))) {
                if (end.listener() != null) {
                    end.listener().ended(new Outcome(null, isDeclined, 0));
                }
            }
            linkChanges++;
            onLinksChanged.run();
            other.onLinksChanged.run();
        }

        @Override
        public boolean isRunning() {
            return isUp;
        }

        @Override
        public List<Neighbor> neighbors() {
            return links.values().stream().map(End::remote).toList();
        }

        @Override
        public boolean hasDiscoveredLinks() {
            return !links.isEmpty();
        }

        @Override
        public void whenChanged(Runnable listener) {
            onLinksChanged = listener;
        }

        @Override
        public void configure(ChooserSettings settings, long syncGroup) {}

        @Override
        public Timer after(long delayMs, Runnable task) {
            boolean[] isCancelled = new boolean[1];
            time.after(delayMs * 1_000, () -> {
                if (isUp && !isCancelled[0]) {
                    task.run();
                }
            });
            return () -> isCancelled[0] = true;
        }

        @Override
        public long wallMs() {
            return monotonicMs();
        }

        @Override
        public long monotonicMs() {
            return time.nowUs() / 1_000;
        }

        @Override
        public void fill(byte[] bytes) {
            random.nextBytes(bytes);
        }

        @Override
        public long below(long bound) {
            return random.nextLong(bound);
        }
    }
}
