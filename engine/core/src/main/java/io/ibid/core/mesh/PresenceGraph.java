package io.ibid.core.mesh;

import io.ibid.core.auth.Attestation;
import io.ibid.core.env.PeerKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The mesh as one peer sees it. Immutable.
 *
 * @param hasServer whether this peer has a link to a server
 * @param connections the links of this peer, ascending by key; those to servers are left out, and a server has only
 *     those to devices that report a mesh
 * @param others the peers that can be reached over links, directly or through others, ascending by key
 */
public record PresenceGraph(boolean hasServer, List<Connection> connections, List<Member> others) {
    static final Comparator<Member> BY_KEY = (one, other) -> one.key().compareTo(other.key());

    public PresenceGraph {
        connections = List.copyOf(connections);
        others = List.copyOf(others);
    }

    /**
     * Another peer of the mesh.
     *
     * @param description null until the peer's record has arrived. Only a neighbour is visible without a record
     * @param connections the peer's links to other peers of this graph
     * @param details null without a record, and if the peer runs version 0.1
     */
    public record Member(
            PeerKey key,
            @Nullable PeerDescription description,
            boolean hasServer,
            List<Connection> connections,
            @Nullable PeerDetails details) {
        public Member {
            connections = List.copyOf(connections);
        }

        /** Returns the peer's sync group, or 0 if it has announced none. */
        public long syncGroup() {
            return details == null ? 0 : details.syncGroup();
        }

        /** Returns null if the peer has not announced its subscriptions. */
        public @Nullable SubscriptionSummary subscriptions() {
            return details == null ? null : details.subscriptions();
        }

        /**
         * Returns the identity of the peer's user. Returns null unless a trusted authority attests it, and the login is
         * neither revoked nor expired.
         */
        public @Nullable Attestation identityAt(long wallMs) {
            Attestation identity = details == null ? null : details.identity();
            return identity == null || identity.isExpiredAt(wallMs) ? null : identity;
        }
    }

    /** Returns null for an unreachable peer, and for this peer itself. */
    public @Nullable Member member(PeerKey key) {
        int index = Collections.binarySearch(others, new Member(key, null, false, List.of(), null), BY_KEY);
        return index < 0 ? null : others.get(index);
    }

    /** Returns the number of links on the shortest path to each other peer. Searches the whole graph. */
    public SortedMap<PeerKey, Integer> hops() {
        SortedMap<PeerKey, Integer> hops = new TreeMap<>();
        List<Connection> frontier = connections;
        for (int distance = 1; !frontier.isEmpty(); distance++) {
            List<Connection> next = new ArrayList<>();
            for (Connection connection : frontier) {
                Member member = member(connection.peer());
                if (member != null && hops.putIfAbsent(member.key(), distance) == null) {
                    next.addAll(member.connections());
                }
            }
            frontier = next;
        }
        return hops;
    }

    /** Returns the connected components of the graph without this peer, each with this peer's links into it. */
    public List<PresenceGraph> meshes() {
        Map<PeerKey, Connection> ownLinks = new TreeMap<>();
        connections.forEach(connection -> ownLinks.put(connection.peer(), connection));
        Set<PeerKey> seen = new TreeSet<>();
        List<PresenceGraph> meshes = new ArrayList<>();
        for (Member start : others) {
            if (seen.add(start.key())) {
                List<Member> mesh = reachableFrom(start, seen);
                List<Connection> links = mesh.stream()
                        .flatMap(member -> Stream.ofNullable(ownLinks.get(member.key())))
                        .toList();
                meshes.add(new PresenceGraph(hasServer, links, mesh));
            }
        }
        return meshes;
    }

    /** Returns the members that are reachable from the start, ascending by key, and adds them to {@code seen}. */
    private List<Member> reachableFrom(Member start, Set<PeerKey> seen) {
        List<Member> reached = new ArrayList<>(List.of(start));
        for (int i = 0; i < reached.size(); i++) {
            for (Connection connection : reached.get(i).connections()) {
                Member next = member(connection.peer());
                if (next != null && seen.add(next.key())) {
                    reached.add(next);
                }
            }
        }
        reached.sort(BY_KEY);
        return reached;
    }

    /** Returns the part of the graph that consists of its owner {@code own} and the owner's direct neighbours. */
    PresenceGraph neighboursOf(PeerKey own) {
        SortedSet<PeerKey> shown = new TreeSet<>(List.of(own));
        connections.forEach(connection -> shown.add(connection.peer()));
        List<Member> neighbours = others.stream()
                .filter(member -> shown.contains(member.key()))
                .map(member -> new Member(
                        member.key(),
                        member.description(),
                        member.hasServer(),
                        member.connections().stream()
                                .filter(connection -> shown.contains(connection.peer()))
                                .toList(),
                        member.details()))
                .toList();
        return new PresenceGraph(hasServer, connections, neighbours);
    }
}
