package io.ibid.core.mesh;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.Flow.Need;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The paths from this peer to the others, and the documents that they can carry. The first hop comes from the peer's
 * own links, which are more recent than the presence graph. Caches its searches, so it serves one decision. Loop only.
 */
final class MeshPaths {
    private final MeshTopology topology;
    private final int self;
    private final Flow.End own;
    private final int[] first;
    private final long pairwiseLinksMax;
    private final int[] hops;
    private final Map<Flow, int[]> relayedHops = new LinkedHashMap<>();

    /** @param pairwiseLinksMax how many links a peer must spend on the {@link Need#PAIRWISE} flows of one collection */
    MeshPaths(MeshTopology topology, PeerKey self, Flow.End own, List<PeerKey> neighbors, long pairwiseLinksMax) {
        this(topology, topology.number(self), own, topology.numbersOf(neighbors), pairwiseLinksMax);
    }

    private MeshPaths(MeshTopology topology, int self, Flow.End own, int[] first, long pairwiseLinksMax) {
        this.topology = topology;
        this.self = self;
        this.own = own;
        this.first = first;
        this.pairwiseLinksMax = pairwiseLinksMax;
        this.hops = topology.hops(first, node -> node != self);
    }

    /** Returns the paths that would remain without the link to this neighbor. */
    MeshPaths withoutLinkTo(int neighbor) {
        return new MeshPaths(
                topology,
                self,
                own,
                Arrays.stream(first).filter(node -> node != neighbor).toArray(),
                pairwiseLinksMax);
    }

    /** Returns {@link MeshTopology#ABSENT} if there is no path. */
    int hopsTo(int node) {
        return node == MeshTopology.ABSENT ? MeshTopology.ABSENT : hops[node];
    }

    /** Returns the number of reachable peers, including this one. */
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

    /** Returns those of the neighbor's neighbors to which all paths lead through it. */
    int[] onlyBehind(int neighbor) {
        int[] around = topology.hops(first, node -> node != self && node != neighbor);
        return Arrays.stream(topology.neighbors(neighbor))
                .filter(node -> node != self && around[node] == MeshTopology.ABSENT)
                .toArray();
    }

    /** Returns whether this peer and the node may have documents for each other. */
    boolean sharesDocumentsWith(int node) {
        return !Flow.between(own, topology.end(node)).isEmpty();
    }

    /** Returns whether this peer and the node may have documents for each other that no path carries. */
    boolean wantsLinkTo(int node) {
        return Flow.between(own, topology.end(node)).stream().anyMatch(wanted -> !carries(node, wanted.flow()));
    }

    /** Works like {@link #wantsLinkTo}, for the documents that are worth the last free link of either peer. */
    boolean needsLinkTo(int node) {
        for (Flow.Wanted wanted : Flow.between(own, topology.end(node))) {
            if (wanted.need() != Need.POSSIBLE
                    && !carries(node, wanted.flow())
                    && (wanted.need() == Need.CERTAIN
                            || mayAddPairwiseLink(node, wanted.flow().collection()))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Limits the links for pairwise flows, so that a manager who writes the menu does not spend all links on the tills
     * that read it. Both ends of a link compute the same result.
     */
    private boolean mayAddPairwiseLink(int node, int collection) {
        return pairwiseLinks(own, first, collection) < pairwiseLinksMax
                && pairwiseLinks(topology.end(node), topology.neighbors(node), collection) < pairwiseLinksMax;
    }

    private long pairwiseLinks(Flow.End end, int[] neighbors, int collection) {
        return Arrays.stream(neighbors)
                .filter(neighbor -> neighbor != self
                        && Flow.between(end, topology.end(neighbor)).stream()
                                .anyMatch(wanted -> wanted.need() == Need.PAIRWISE
                                        && wanted.flow().collection() == collection))
                .count();
    }

    /** Returns whether a path carries the flow. The first search usually decides that. */
    private boolean carries(int target, Flow flow) {
        return relayedHops(flow.withoutOtherTopic())[target] != MeshTopology.ABSENT
                || relayedHops(flow)[target] != MeshTopology.ABSENT;
    }

    private int[] relayedHops(Flow flow) {
        return relayedHops.computeIfAbsent(
                flow,
                key -> topology.hops(
                        first, node -> node != self && topology.end(node).relays(flow)));
    }
}
