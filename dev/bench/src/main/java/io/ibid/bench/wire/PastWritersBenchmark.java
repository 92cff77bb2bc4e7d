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
 * Measures the bytes of one increment on a link that has carried the counter, in both directions, after many peers have
 * incremented it and left. The reference is a counter without past writers.
 */
record PastWritersBenchmark(String name, int writers) implements Benchmark {
    private static final double RATIO_MAX = 2;
    private static final int INCREMENTS = 50;
    /** The status rows are rebuilt shortly after a change. */
    private static final long SHOWN_AFTER_MS = 500;

    private static final String TOTAL = "SELECT n FROM c";

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        double fresh = bytesAfter(0, 1).getFirst();
        return List.of(Figure.of(
                name, "fresh", bytesAfter(writers, settings.rounds()), fresh, "B", Better.LOWER, RATIO_MAX * fresh));
    }

    private static List<Double> bytesAfter(int pastWriters, int rounds) throws InterruptedException {
        try (Peers peers = new Peers()) {
            OpenDatabase hub = peers.open();
            for (int i = 0; i < pastWriters; i++) {
                try (Peers past = new Peers()) {
                    increment(past.wanting("SELECT * FROM other", hub), hub, 1);
                }
            }
            OpenDatabase till = peers.open(hub);
            Peers.await("the counter", () -> Peers.number(till, TOTAL) == Peers.number(hub, TOTAL));
            increment(till, hub, 2);
            List<Double> bytes = new ArrayList<>();
            Thread.sleep(SHOWN_AFTER_MS);
            for (int round = 0; round < rounds; round++) {
                long before = Peers.carried(till);
                increment(till, hub, INCREMENTS);
                Thread.sleep(SHOWN_AFTER_MS);
                bytes.add((double) (Peers.carried(till) - before) / INCREMENTS);
            }
            return bytes;
        }
    }

    /** Each increment arrives before the next is made. */
    private static void increment(OpenDatabase writer, OpenDatabase hub, int times) throws InterruptedException {
        Peers.execute(writer, "INSERT INTO c INITIAL DOCUMENTS ({'_id': 'total'})", Value.Struct.EMPTY);
        for (int i = 0; i < times; i++) {
            long before = Peers.number(hub, TOTAL);
            Peers.execute(writer, "UPDATE c APPLY n INCREMENT BY 1", Value.Struct.EMPTY);
            Peers.await("an increment", () -> Peers.number(hub, TOTAL) > before);
        }
    }
}
