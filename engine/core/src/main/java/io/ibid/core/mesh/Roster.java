package io.ibid.core.mesh;

import io.ibid.core.auth.Attestation;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PeerRecord.Version;
import io.ibid.core.mesh.PresenceGraph.Member;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.threshold.Threshold;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.ParseBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The latest record of every other peer, and the graph that these records span. A link counts when both of its ends
 * list it, so the death of a peer shows as soon as its neighbours have noticed. A peer that is unreachable over such
 * links is not shown, and its record expires.
 *
 * <p>A new record costs work in proportion to its links and to the peers that it makes reachable. Only {@link #members}
 * visits the whole graph, and so only it notices that a peer has become unreachable. Loop only.
 */
final class Roster {
    private static final Logger log = Logs.of(Roster.class);

    private static final int RECORD_OVERHEAD_BYTES = 400;
    private static final int CONNECTION_OVERHEAD_BYTES = 100;

    private static final long REACHABLE = Long.MIN_VALUE;

    interface Listener {
        /**
         * Reports that the owner of a record is reachable, and that remote peers may lack the record.
         *
         * @param source the neighbour that sent the record and so has it; null if unknown
         */
        void onNews(PeerKey owner, @Nullable PeerKey source);

        void onRemoved(PeerKey owner);
    }

    private static final class Node {
        private SignedRecord signed;
        /** The nodes that this node lists, and that list it too. */
        private final List<Node> links = new ArrayList<>(4);
        /**
         * The neighbour that sent the record, while the record is held back because its owner is unreachable; else
         * null.
         */
        private @Nullable PeerKey heldFrom;
        /** The time since which the owner is unreachable, or {@link #REACHABLE}. */
        private long goneSinceMs;
        /** The number of the last search that visited this node. */
        private long search;
        /** Null after a change, until the next graph needs it. */
        private @Nullable Member member;

        private Node(SignedRecord signed, long nowMs) {
            this.signed = signed;
            this.goneSinceMs = nowMs;
        }

        private PeerRecord record() {
            return signed.record();
        }

        private PeerKey key() {
            return record().owner();
        }

        private boolean isReachable() {
            return goneSinceMs == REACHABLE;
        }

        /**
         * Estimates the node's memory. Strings are held twice: encoded and decoded. Readers of the graph parse all
         * metadata, which may take four times the roster's limit.
         */
        private long size() {
            return RECORD_OVERHEAD_BYTES
                    + Math.max(2L * signed.bytes().length, parsedMetadataBytes() / 4)
                    + (long) record().connections().size() * CONNECTION_OVERHEAD_BYTES;
        }

        private long parsedMetadataBytes() {
            ParseBudget measured = ParseBudget.unlimited();
            Json.parse(record().description().metadata(), measured);
            return measured.usedBytes();
        }
    }

    private final PeerKey own;
    private final Listener listener;
    private final SortedMap<PeerKey, Node> nodes = new TreeMap<>();
    /** This peer's link to each neighbour. */
    private final SortedMap<PeerKey, Connection> neighbours = new TreeMap<>();

    private long bytes;
    private long searches;
    private boolean hasWarned;

    Roster(PeerKey own, Listener listener) {
        this.own = own;
        this.listener = listener;
    }

    int size() {
        return nodes.size();
    }

    @Nullable
    SignedRecord get(PeerKey owner) {
        Node node = nodes.get(owner);
        return node == null ? null : node.signed;
    }

    boolean isReachable(PeerKey owner) {
        Node node = nodes.get(owner);
        return node != null && node.isReachable();
    }

    /** Returns whether the roster has neither this version of the owner's record nor a later one. */
    boolean isNews(PeerKey owner, Version version) {
        Node node = nodes.get(owner);
        return node == null || version.isAfter(node.record().version());
    }

    /** Returns all records except those that are held back. */
    List<SignedRecord> relayable() {
        return nodes.values().stream()
                .filter(node -> node.heldFrom == null)
                .map(node -> node.signed)
                .toList();
    }

    /** Returns this peer's own links, ascending by key. */
    List<Connection> connections() {
        return List.copyOf(neighbours.values());
    }

    // ---- changes

    /** @param link this peer's link to the neighbour; null if there is none any more */
    void setNeighbour(PeerKey neighbour, @Nullable Connection link, long nowMs) {
        if (link == null) {
            neighbours.remove(neighbour);
        } else {
            neighbours.put(neighbour, link);
        }
        Node node = nodes.get(neighbour);
        if (node != null) {
            node.member = null;
            if (link != null) {
                spreadFrom(node, nowMs);
            }
        }
    }

    /** Replaces the owner's record. */
    void put(SignedRecord signed, PeerKey source, long nowMs) {
        Node node = nodes.get(signed.record().owner());
        if (node == null) {
            node = new Node(signed, nowMs);
            nodes.put(node.key(), node);
        } else {
            detach(node);
            node.signed = signed;
        }
        node.heldFrom = source;
        attach(node);
        if (node.isReachable()
                || neighbours.containsKey(node.key())
                || node.links.stream().anyMatch(Node::isReachable)) {
            spreadFrom(node, nowMs);
        }
        if (ChannelThreshold.PRESENCE_ROSTER_BYTES.isExceededBy(bytes)) {
            evict();
        }
    }

    private void attach(Node node) {
        bytes += node.size();
        for (Connection connection : node.record().connections()) {
            Node other = nodes.get(connection.peer());
            if (other != null && other != node && other.record().lists(node.key())) {
                node.links.add(other);
                other.links.add(node);
                other.member = null;
            }
        }
    }

    private void detach(Node node) {
        bytes -= node.size();
        for (Node other : node.links) {
            other.links.remove(node);
            other.member = null;
        }
        node.links.clear();
        node.member = null;
    }

    /** Marks a node as reachable, and also all nodes that it leads to. */
    private void spreadFrom(Node start, long nowMs) {
        List<Node> arrived = new ArrayList<>(List.of(start));
        markReachable(start, nowMs);
        for (int i = 0; i < arrived.size(); i++) {
            for (Node next : arrived.get(i).links) {
                if (!next.isReachable()) {
                    markReachable(next, nowMs);
                    arrived.add(next);
                }
            }
        }
    }

    private void markReachable(Node node, long nowMs) {
        boolean mayHaveExpiredElsewhere =
                !node.isReachable() && ChannelThreshold.PRESENCE_REANNOUNCE_MS.isReachedBy(nowMs - node.goneSinceMs);
        if (mayHaveExpiredElsewhere || node.heldFrom != null) {
            listener.onNews(node.key(), mayHaveExpiredElsewhere ? null : node.heldFrom);
        }
        node.heldFrom = null;
        node.goneSinceMs = REACHABLE;
    }

    /** Stops showing the identities that are no longer valid. Their records are relayed unchanged. */
    void removeIdentities(BiPredicate<PeerKey, Attestation> isInvalid) {
        for (Node node : nodes.values()) {
            Attestation identity = node.record().identity();
            if (identity != null && isInvalid.test(node.record().owner(), identity)) {
                node.signed = node.signed.withoutIdentity();
                node.member = null;
            }
        }
    }

    // ---- removal

    /** Returns whether any record waits to expire. */
    boolean hasUnreachable() {
        return nodes.values().stream().anyMatch(node -> !node.isReachable());
    }

    /** Removes the records whose owners have been unreachable for long enough. */
    void expire(long nowMs) {
        nodes.values().stream()
                .filter(node -> !node.isReachable() && expiryOf(node.record()).isReachedBy(nowMs - node.goneSinceMs))
                .toList()
                .forEach(this::remove);
    }

    private Threshold expiryOf(PeerRecord record) {
        return record.lists(own) && record.connectionTo(own).transport().equals(RadioScheduler.TRANSPORT)
                ? TransportThreshold.NEIGHBOR_RECORD_MS
                : ChannelThreshold.PRESENCE_EXPIRY_MS;
    }

    void clear() {
        List.copyOf(nodes.values()).forEach(this::remove);
    }

    /**
     * Frees a quarter of the capacity. A record is charged to the peers on the path to its owner or, if there is no
     * path, to the neighbour that sent it. So a flood of invented peers displaces only those behind the peer that
     * invents them.
     */
    private void evict() {
        MaxMinBudget<Node> tree = new MaxMinBudget<>();
        Map<Node, MaxMinBudget<Node>.Branch> branches = new LinkedHashMap<>();
        search(
                node -> true,
                (parent, node) -> branches.put(
                        node, branches.getOrDefault(parent, tree.root()).add(node, node.size())));
        Map<PeerKey, MaxMinBudget<Node>.Branch> bySource = new LinkedHashMap<>();
        for (Node node : nodes.values()) {
            if (node.search != searches) {
                bySource.computeIfAbsent(node.heldFrom, source -> tree.root().add(null, 0))
                        .add(node, node.size());
            }
        }
        List<Node> surplus = tree.surplus(ChannelThreshold.PRESENCE_ROSTER_BYTES.value() * 3 / 4);
        if (!hasWarned) {
            hasWarned = true;
            log.warn(
                    "The presence graph is full at {} peers, so those of its largest branch are dropped; a peer may be inventing them",
                    nodes.size());
        }
        surplus.forEach(this::remove);
    }

    private void remove(Node node) {
        detach(node);
        nodes.remove(node.key());
        listener.onRemoved(node.key());
    }

    // ---- the graph

    /** Returns the reachable peers, ascending by key, and starts the expiry of the others. */
    List<Member> members(long nowMs) {
        search(node -> true, (parent, node) -> {});
        List<Member> members = new ArrayList<>(nodes.size());
        for (Node node : nodes.values()) {
            if (node.search == searches) {
                members.add(member(node));
            } else if (node.isReachable()) {
                node.goneSinceMs = nowMs;
            }
        }
        int described = members.size();
        neighbours.forEach((key, link) -> {
            if (!nodes.containsKey(key)) {
                members.add(new Member(key, null, false, List.of(new Connection(own, link.transport())), null));
            }
        });
        if (members.size() > described) {
            members.sort(PresenceGraph.BY_KEY);
        }
        return members;
    }

    private Member member(Node node) {
        if (node.member == null) {
            PeerRecord record = node.record();
            node.member = new Member(
                    node.key(), record.description(), record.hasServer(), confirmedConnections(node), record.details());
        }
        return node.member;
    }

    private List<Connection> confirmedConnections(Node node) {
        PeerRecord record = node.record();
        Connection ownLink = neighbours.get(node.key());
        if (ownLink == null && node.links.size() == record.connections().size()) {
            return record.connections();
        }
        List<Connection> connections = new ArrayList<>();
        node.links.forEach(other -> connections.add(record.connectionTo(other.key())));
        if (ownLink != null) {
            connections.add(new Connection(own, ownLink.transport()));
        }
        connections.sort(Comparator.comparing(Connection::peer));
        return connections;
    }

    /** Returns the records of the peers that are reachable through included peers alone. */
    List<SignedRecord> region(Predicate<PeerRecord> isIncluded) {
        List<SignedRecord> region = new ArrayList<>();
        search(node -> isIncluded.test(node.record()), (parent, node) -> region.add(node.signed));
        return region;
    }

    /**
     * Searches breadth-first from this peer. The visitor gets each node after its parent, which is null for a
     * neighbour.
     */
    private void search(Predicate<Node> isIncluded, BiConsumer<@Nullable Node, Node> visitor) {
        searches++;
        List<Node> found = new ArrayList<>();
        BiConsumer<@Nullable Node, Node> visit = (parent, node) -> {
            if (node.search != searches && isIncluded.test(node)) {
                node.search = searches;
                found.add(node);
                visitor.accept(parent, node);
            }
        };
        for (PeerKey neighbour : neighbours.keySet()) {
            Node node = nodes.get(neighbour);
            if (node != null) {
                visit.accept(null, node);
            }
        }
        for (int i = 0; i < found.size(); i++) {
            Node parent = found.get(i);
            for (Node next : parent.links) {
                visit.accept(parent, next);
            }
        }
    }
}
