package io.ibid.core.mesh;

import io.ibid.core.env.PeerKey;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The mesh as one peer sees it. Immutable.
 *
 * @param hasServer whether this peer has a link to a server
 * @param connections the links of this peer, ascending by key; those to servers are left out
 * @param others the peers that can be reached over links, directly or through others, ascending by key
 */
public record PresenceGraph(boolean hasServer, List<Connection> connections, List<Member> others) {

    public PresenceGraph {
        connections = List.copyOf(connections);
        others = List.copyOf(others);
    }

    /**
     * Another peer.
     *
     * @param description null as long as it has told nothing, which only a neighbour can be seen without
     * @param connections its links to peers that this one can see as well
     */
    public record Member(
            PeerKey key, @Nullable PeerDescription description, boolean hasServer, List<Connection> connections) {
        public Member {
            connections = List.copyOf(connections);
        }
    }

    /** The part of this graph that consists of the peer {@code own}, whose graph it is, and its direct neighbours. */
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
                                .toList()))
                .toList();
        return new PresenceGraph(hasServer, connections, neighbours);
    }
}
