package io.ibid.core.mesh;

import io.ibid.core.env.PeerKey;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The paths from this peer to the others, and the documents that they can carry. The first hop comes from the peer's own links, which are
 * more recent than the presence graph. Caches its searches, so it serves one decision. Loop only.
 */
final class MeshPaths {
    /** How sure it is that two peers have documents for each other, in ascending order. */
    enum Overlap {
        NONE,
        /** They subscribe to one collection with different filters, which may or may not select the same documents. */
        POSSIBLE,
        CERTAIN
    }

    private record TopicPair(Topic own, Topic remote) {}

    private final MeshTopology topology;
    private final int self;
    private final SubscriptionSummary own;
    private final int[] first;
    private final int[] hops;
    private final Map<TopicPair, int[]> relayedHops = new LinkedHashMap<>();

    MeshPaths(MeshTopology topology, PeerKey self, SubscriptionSummary own, List<PeerKey> neighbors) {
        this(topology, topology.number(self), own, topology.numbersOf(neighbors));
    }

    private MeshPaths(MeshTopology topology, int self, SubscriptionSummary own, int[] first) {
        this.topology = topology;
        this.self = self;
        this.own = own;
        this.first = first;
        this.hops = topology.hops(first, node -> node != self);
    }

    /** The paths that would remain without the link to this neighbor. */
    MeshPaths withoutLinkTo(int neighbor) {
        return new MeshPaths(
                topology,
                self,
                own,
                Arrays.stream(first).filter(node -> node != neighbor).toArray());
    }

    /** Returns {@link MeshTopology#ABSENT} if there is no path. */
    int hopsTo(int node) {
        return node == MeshTopology.ABSENT ? MeshTopology.ABSENT : hops[node];
    }

    /** The number of peers that can be reached, this one included. */
    int meshSize() {
        int size = 1;
        for (int node = 0; node < hops.length; node++) {
            size += node != self && hops[node] != MeshTopology.ABSENT ? 1 : 0;
        }
        return size;
    }

    int farthestHops() {
        return Arrays.stream(hops).max().orElse(0);
    }

    /** The neighbor's other neighbors, if all paths to them lead through it. */
    int[] onlyBehind(int neighbor) {
        int[] around = topology.hops(first, node -> node != self && node != neighbor);
        return Arrays.stream(topology.neighbors(neighbor))
                .filter(node -> node != self && around[node] == MeshTopology.ABSENT)
                .toArray();
    }

    /** Whether this peer and that one are interested in a common collection. */
    boolean sharesCollectionWith(int node) {
        for (Topic mine : own.topics()) {
            for (Topic theirs : topology.subscriptions(node).topics()) {
                if (overlap(mine, theirs) != Overlap.NONE) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether this peer and that one have an overlap of this kind that no path carries, because some peer on each does not subscribe. */
    boolean isCutOff(int node, Overlap kind) {
        for (Topic mine : own.topics()) {
            for (Topic theirs : topology.subscriptions(node).topics()) {
                // The first search is shared by all remote topics, and usually settles the matter.
                if (overlap(mine, theirs) == kind && !carries(node, mine, mine) && !carries(node, mine, theirs)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static Overlap overlap(Topic a, Topic b) {
        if (a.collection() != b.collection() || (a.filter() == Topic.NONE && b.filter() == Topic.NONE)) {
            return Overlap.NONE;
        }
        boolean areDifferentFilters = a.isFiltered() && b.isFiltered() && !(a.isExact() && a.equals(b));
        return areDifferentFilters ? Overlap.POSSIBLE : Overlap.CERTAIN;
    }

    /** A document that both topics select passes through a peer that subscribes to either. */
    private boolean carries(int target, Topic mine, Topic theirs) {
        int[] relayed = relayedHops.computeIfAbsent(
                new TopicPair(mine, theirs),
                pair -> topology.hops(
                        first,
                        node -> node != self
                                && (topology.subscriptions(node).relays(mine)
                                        || topology.subscriptions(node).relays(theirs))));
        return relayed[target] != MeshTopology.ABSENT;
    }
}
