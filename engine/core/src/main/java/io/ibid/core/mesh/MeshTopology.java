package io.ibid.core.mesh;

import io.ibid.core.env.PeerKey;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The presence graph with numbered nodes, for the many searches of the connection rule. Loop only. */
public final class MeshTopology {
    /** The number of a peer that is not in the graph, and the distance to one that cannot be reached. */
    static final int ABSENT = -1;

    private final List<Node> nodes;
    private final Map<PeerKey, Integer> numbers = new LinkedHashMap<>();
    private final int[][] edges;
    private final TreeMap<String, PeerKey> byText = new TreeMap<>();

    /** @param links the peers to which the node has a link. Those that are not nodes count only towards its degree */
    public record Node(PeerKey key, List<PeerKey> links, SubscriptionSummary subscriptions, KnownRights rights) {}

    public MeshTopology(List<Node> nodes) {
        this.nodes = nodes;
        nodes.forEach(node -> numbers.put(node.key(), numbers.size()));
        this.edges = nodes.stream().map(node -> numbersOf(node.links())).toArray(int[][]::new);
    }

    /** Builds the topology. A peer that has not announced its subscriptions is assumed to relay nothing. */
    public static MeshTopology of(PresenceGraph graph) {
        Map<PeerKey, KnownRights> rights = KnownRights.of(graph);
        return new MeshTopology(graph.others().stream()
                .map(member -> new Node(
                        member.key(),
                        member.connections().stream().map(Connection::peer).toList(),
                        Objects.requireNonNullElse(member.subscriptions(), SubscriptionSummary.NONE),
                        Objects.requireNonNull(rights.get(member.key()))))
                .toList());
    }

    int number(@Nullable PeerKey key) {
        return numbers.getOrDefault(key, ABSENT);
    }

    /** Returns the numbers of the peers, and skips those that are not in the graph. */
    int[] numbersOf(List<PeerKey> keys) {
        return keys.stream()
                .mapToInt(this::number)
                .filter(node -> node != ABSENT)
                .toArray();
    }

    int degree(int node) {
        return nodes.get(node).links().size();
    }

    int[] neighbors(int node) {
        return edges[node];
    }

    Flow.End end(int node) {
        return new Flow.End(nodes.get(node).subscriptions(), nodes.get(node).rights());
    }

    /** Returns a peer whose key begins with this text, or null. */
    @Nullable
    PeerKey find(String keyPrefix) {
        if (byText.isEmpty()) {
            nodes.forEach(node -> byText.put(node.key().toString(), node.key()));
        }
        Map.Entry<String, PeerKey> next = byText.ceilingEntry(keyPrefix);
        return next != null && next.getKey().startsWith(keyPrefix) ? next.getValue() : null;
    }

    /**
     * Breadth-first search. Returns the hops to each node, or {@link #ABSENT}.
     *
     * @param first the nodes that are one hop away
     * @param isRelay whether a path may continue through a node
     */
    int[] hops(int[] first, IntPredicate isRelay) {
        int[] hops = new int[nodes.size()];
        Arrays.fill(hops, ABSENT);
        int[] queue = Arrays.copyOf(first, nodes.size());
        int end = first.length;
        for (int node : first) {
            hops[node] = 1;
        }
        for (int at = 0; at < end; at++) {
            int node = queue[at];
            if (isRelay.test(node)) {
                for (int next : edges[node]) {
                    if (hops[next] == ABSENT) {
                        hops[next] = hops[node] + 1;
                        queue[end++] = next;
                    }
                }
            }
        }
        return hops;
    }
}
