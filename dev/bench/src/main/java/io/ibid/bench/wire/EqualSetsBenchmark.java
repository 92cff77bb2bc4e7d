package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.peer.runtime.OpenDatabase;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the first sync of two peers that have the same documents from a third peer, except for a few that only one
 * of them has. The time runs from dialing until each knows that it has all documents of the other. The bytes are those
 * of the whole session, including greetings and presence. {@code ReconcileTest} checks the bytes that a query adds.
 *
 * @param differences the number of documents that only one of them has
 */
record EqualSetsBenchmark(String name, int documents, int differences) implements Benchmark {
    private static final double DOCUMENTS_PER_SECOND_MIN = 500_000;
    private static final double DIFFERENCE_BYTES_FLOOR = 16;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        List<Double> rates = new ArrayList<>();
        List<Double> bytes = new ArrayList<>();
        for (int round = 0; round < settings.rounds(); round++) {
            try (Peers peers = new Peers()) {
                OpenDatabase third = peers.open();
                OpenDatabase one = peers.open(third);
                OpenDatabase other = peers.open(third);
                Peers.fill(third, 0, documents);
                for (OpenDatabase peer : List.of(one, other)) {
                    Peers.await("the documents", () -> Peers.count(peer) == documents);
                }
                Peers.awaitQuiet(List.of(one, other));
                third.sync().stop();
                one.sync().stop();
                other.sync().stop();
                if (differences > 0) {
                    Peers.fill(one, documents, differences);
                }
                long before = Peers.carried(other);
                long start = System.nanoTime();
                one.sync().start(List.of("127.0.0.1:0"), List.of());
                other.sync().start(List.of(), one.sync().listening());
                Peers.await("the first contact", () -> isComplete(one, other) && isComplete(other, one));
                rates.add(documents * 1e9 / (System.nanoTime() - start));
                if (Peers.count(other) != documents + differences) {
                    throw new BenchmarkFailure("complete, but without all documents");
                }
                Peers.awaitQuiet(List.of(other));
                bytes.add((double) Peers.carried(other) - before);
            }
        }
        if (differences == 0) {
            return List.of(
                    Figure.of(
                            name,
                            "goal",
                            rates,
                            DOCUMENTS_PER_SECOND_MIN,
                            "docs/s",
                            Better.HIGHER,
                            DOCUMENTS_PER_SECOND_MIN),
                    Figure.of(name + "-bytes", "one-query", bytes, 20, "B", Better.LOWER, null));
        }
        List<Double> each = bytes.stream().map(all -> all / differences).toList();
        return List.of(Figure.of(
                name, "8-to-16-bytes-each", each, DIFFERENCE_BYTES_FLOOR, "B/difference", Better.LOWER, null));
    }

    /** Returns whether a peer knows that it has all documents of its remote peer. */
    private static boolean isComplete(OpenDatabase peer, OpenDatabase remote) {
        String link = "links.`" + remote.peerKey() + "`.state";
        return Peers.number(peer, "SELECT COUNT(*) AS n FROM system:sync_subscriptions WHERE " + link + " = 'complete'")
                == 1;
    }
}
