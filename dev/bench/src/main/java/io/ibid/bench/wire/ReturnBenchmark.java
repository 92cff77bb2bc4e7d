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
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the time per change when a peer reconnects after changes to 1 % and to 10 % of the documents. The first is
 * the reference of the second, so a cost that grows with the changes and not with the documents has a ratio of one or
 * less.
 */
record ReturnBenchmark(String name, int documents) implements Benchmark {
    private static final long POLL_NANOS = 20_000;

    /** Enough for the JIT compilers to optimize the code. */
    private static final int WARM_UP_ROUNDS = 60;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        List<Double> few = new ArrayList<>();
        List<Double> many = new ArrayList<>();
        try (Peers peers = new Peers()) {
            OpenDatabase author = peers.open();
            OpenDatabase reader = peers.open(author);
            Peers.fill(author, 0, documents);
            Peers.await("the documents", () -> Peers.count(reader) == documents);
            Peers.awaitQuiet(List.of(author, reader)); // until each knows where it stands with the other
            int warmUp = settings.warms() ? WARM_UP_ROUNDS : 0;
            for (int round = 1; round <= warmUp + settings.rounds(); round++) {
                double ofFew = micros(author, reader, documents / 100, -2 * round);
                double ofMany = micros(author, reader, documents / 10, -2 * round - 1);
                if (round > warmUp) {
                    few.add(ofFew);
                    many.add(ofMany);
                }
            }
        }
        double one = few.stream().mapToDouble(value -> value).sorted().toArray()[few.size() / 2];
        return List.of(Figure.of(name, "a-tenth-of-it", many, one, "us/change", Better.LOWER, null));
    }

    private static double micros(OpenDatabase author, OpenDatabase reader, int changes, int value)
            throws InterruptedException {
        reader.sync().stop();
        Peers.execute(author, "UPDATE c SET late = " + value + " ORDER BY _id LIMIT " + changes, Value.Struct.EMPTY);
        String seen = "SELECT COUNT(*) AS n FROM c WHERE late = " + value;
        long start = System.nanoTime();
        long commit = reader.publishedCommit();
        reader.sync().start(List.of(), List.of(author.sync().listening().getFirst()));
        while (reader.publishedCommit() == commit) { // one unit brings all of them
            LockSupport.parkNanos(POLL_NANOS); // busy polling would take a core from the peers
        }
        double micros = (System.nanoTime() - start) / 1e3 / changes;
        Peers.await("the changes", () -> Peers.number(reader, seen) == changes);
        return micros;
    }
}
