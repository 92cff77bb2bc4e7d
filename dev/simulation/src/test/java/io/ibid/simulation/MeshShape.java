package io.ibid.simulation;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;

/** Measures a graph of numbered peers, independently of the rule's own searches. */
record MeshShape(int peers, int islands, int diameter, double meanDegree, int maxDegree) {

    static MeshShape of(List<Integer> peers, IntFunction<Collection<Integer>> neighbors) {
        int size = peers.stream().max(Integer::compare).orElseThrow() + 1;
        int[][] edges = new int[size][];
        peers.forEach(peer -> edges[peer] =
                neighbors.apply(peer).stream().mapToInt(Integer::intValue).toArray());
        int islands = 0;
        int diameter = 0;
        for (int peer : peers) {
            int[] hops = hops(peer, edges);
            diameter = Math.max(diameter, Arrays.stream(hops).max().orElseThrow());
            boolean isFirstOfIsland = Arrays.stream(hops, 0, peer).allMatch(distance -> distance < 0);
            islands += isFirstOfIsland ? 1 : 0;
        }
        IntSummaryStatistics degrees =
                peers.stream().mapToInt(peer -> edges[peer].length).summaryStatistics();
        return new MeshShape(peers.size(), islands, diameter, degrees.getAverage(), degrees.getMax());
    }

    private static int[] hops(int from, int[][] edges) {
        int[] hops = new int[edges.length];
        Arrays.fill(hops, -1);
        hops[from] = 0;
        Deque<Integer> queue = new ArrayDeque<>(List.of(from));
        while (!queue.isEmpty()) {
            int peer = queue.remove();
            for (int next : edges[peer]) {
                if (hops[next] < 0) {
                    hops[next] = hops[peer] + 1;
                    queue.add(next);
                }
            }
        }
        return hops;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d peers, %d islands, diameter %d, degree %.2f, at most %d",
                peers,
                islands,
                diameter,
                meanDegree,
                maxDegree);
    }
}
