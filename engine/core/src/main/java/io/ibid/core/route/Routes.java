package io.ibid.core.route;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cheapest route to every peer of one presence graph, over peers that relay circuits. Bellman-Ford finds them,
 * because its rounds bound the number of hops. Immutable.
 */
final class Routes {
    /** A radio link costs more than the longest route over networks. */
    private static final int RADIO_COST = 100;

    private final PresenceGraph graph;
    private final SortedMap<PeerKey, Path> cheapest = new TreeMap<>();

    /** @param before null if the peer is a neighbour */
    private record Path(PresenceGraph.Member peer, @Nullable Path before, int cost) {}

    Routes(PresenceGraph graph) {
        this.graph = graph;
        SortedMap<PeerKey, Path> improved = new TreeMap<>();
        extend(null, graph.connections(), improved);
        for (int hops = 1; !improved.isEmpty() && !ChannelThreshold.ROUTE_HOPS.isReachedBy(hops); hops++) {
            List<Path> frontier = List.copyOf(improved.values());
            improved.clear();
            frontier.forEach(path -> extend(path, path.peer().connections(), improved));
        }
    }

    private void extend(@Nullable Path path, List<Connection> connections, SortedMap<PeerKey, Path> improved) {
        for (Connection connection : connections) {
            PresenceGraph.Member next = graph.member(connection.peer());
            Path known = cheapest.get(connection.peer());
            int cost = (path == null ? 0 : path.cost()) + cost(connection);
            if (next != null && next.details() != null && (known == null || cost < known.cost())) {
                Path better = new Path(next, path, cost);
                cheapest.put(next.key(), better);
                improved.put(next.key(), better);
            }
        }
    }

    private static int cost(Connection connection) {
        return switch (connection.transport()) {
            case "bluetooth" -> RADIO_COST;
            case "websocket" -> 2;
            default -> 1;
        };
    }

    PresenceGraph graph() {
        return graph;
    }

    /** Returns the peers from a neighbour to the destination, or an empty list if there is no route. */
    List<PeerKey> to(PeerKey destination) {
        List<PeerKey> backwards = new ArrayList<>();
        for (Path path = cheapest.get(destination); path != null; path = path.before()) {
            backwards.add(path.peer().key());
        }
        return backwards.reversed();
    }

    /** Explains why {@link #to} returns an empty list. */
    String whyNoRouteTo(PeerKey destination) {
        PresenceGraph.Member member = graph.member(destination);
        if (member == null) {
            return "the device is not connected any more";
        }
        if (member.description() == null) {
            return "the device has not announced itself yet; try again";
        }
        if (member.details() == null) {
            return "the device runs version " + member.description().release()
                    + ", which responds only to a server that it is connected to; upgrade it";
        }
        int hops = graph.hops().getOrDefault(destination, 0);
        return hops > ChannelThreshold.ROUTE_HOPS.value()
                ? "the device is " + hops + " hops away, and a route has at most " + ChannelThreshold.ROUTE_HOPS.value()
                : "every route to the device passes a peer of an earlier version, which cannot relay remote queries;"
                        + " upgrade the peers in between";
    }
}
