package io.ibid.simulation.population;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** How the peers of a run are linked. Peer 0 is the hub of a star, the root of a tree and the first peer of a chain. */
public enum Topology {
    /** Each peer is linked with every other peer. */
    FULL_MESH,
    /** Each peer is linked with the hub. */
    STAR,
    CHAIN,
    TREE,
    /** A tree with some additional links. */
    RANDOM;

    /** Whether the topology has no cycle, so that there is exactly one path between two peers. */
    public boolean isTree() {
        return this != FULL_MESH && this != RANDOM;
    }

    /** Returns the peer's neighbour towards peer 0. It is random if the topology leaves a choice. */
    private int parent(SplittableRandom random, int peer) {
        return switch (this) {
            case STAR -> 0;
            case CHAIN -> peer - 1;
            case TREE, RANDOM, FULL_MESH -> random.nextInt(peer);
        };
    }

    /** Returns the parent of each peer. Peer 0 is its own parent. */
    List<Integer> parents(SplittableRandom random, int count) {
        List<Integer> parents = new ArrayList<>();
        parents.add(0);
        for (int peer = 1; peer < count; peer++) {
            parents.add(parent(random, peer));
        }
        return parents;
    }

    /**
     * Returns the peers that each peer dials, along the tree of parents and any additional links. The direction of each
     * link is random.
     */
    List<List<Integer>> dials(SplittableRandom random, List<Integer> parents) {
        int count = parents.size();
        List<TreeSet<Integer>> edges = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            edges.add(new TreeSet<>());
        }
        for (int i = 1; i < count; i++) {
            link(random, edges, i, parents.get(i));
        }
        if (this == RANDOM) {
            for (int extra = random.nextInt(count); extra > 0; extra--) {
                link(random, edges, random.nextInt(count), random.nextInt(count));
            }
        } else if (this == FULL_MESH) {
            for (int i = 0; i < count; i++) {
                for (int j = 0; j < i; j++) {
                    link(random, edges, i, j);
                }
            }
        }
        return edges.stream().map(List::copyOf).toList();
    }

    /** Adds a link. Sometimes both peers dial, so that sync must close one of the two connections. */
    private static void link(SplittableRandom random, List<TreeSet<Integer>> edges, int a, int b) {
        if (a != b) {
            int choice = random.nextInt(12);
            if (choice < 7) {
                edges.get(a).add(b);
            }
            if (choice > 5) {
                edges.get(b).add(a);
            }
        }
    }
}
