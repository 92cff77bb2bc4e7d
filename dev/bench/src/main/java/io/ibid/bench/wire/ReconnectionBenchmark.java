package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures what each peer receives when peers meet that have all updated the same documents while they were apart. They
 * form a ring, in which each dials the next two. The reference is a new peer's first sync of the final state.
 */
record ReconnectionBenchmark(String name, int peers, int documents) implements Benchmark {
    private static final double RATIO_MAX = 6;
    /** The time for the last duplicates to arrive. Among so many links, some keepalive is always in flight. */
    private static final long SETTLE_MS = 5_000;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        try (Peers opened = new Peers()) {
            List<OpenDatabase> all = divergedPeers(opened);
            long before = Peers.received(all);
            for (int i = 0; i < peers; i++) {
                Peers.connect(all.get(i), all.get((i + 1) % peers), all.get((i + 2) % peers));
            }
            String siblings = "SELECT SUM(array_length(siblings(number))) AS n FROM c";
            for (OpenDatabase peer : all) {
                Peers.await("all updates", () -> Peers.number(peer, siblings) == (long) peers * documents);
            }
            Thread.sleep(SETTLE_MS);
            double received = (double) (Peers.received(all) - before) / peers;
            OpenDatabase newcomer = opened.open(all.getFirst());
            Peers.await("the final state", () -> Peers.count(newcomer) == documents);
            Peers.await("the status row", () -> Peers.received(newcomer) > 0);
            Peers.awaitQuiet(List.of(newcomer));
            double state = (double) Peers.received(newcomer);
            return List.of(Figure.of(name, "state", List.of(received), state, "B", Better.LOWER, RATIO_MAX * state));
        }
    }

    private List<OpenDatabase> divergedPeers(Peers opened) throws InterruptedException {
        List<OpenDatabase> all = new ArrayList<>(List.of(opened.open()));
        Peers.fill(all.getFirst(), 0, documents);
        while (all.size() < peers) {
            OpenDatabase peer = opened.open(all.getFirst());
            Peers.await("the documents", () -> Peers.count(peer) == documents);
            Peers.connect(peer);
            all.add(peer);
        }
        Peers.awaitQuiet(all);
        for (int i = 0; i < peers; i++) {
            Peers.execute(all.get(i), "UPDATE c SET number = number + " + (i + 1) * documents, Value.Struct.EMPTY);
        }
        return all;
    }
}
