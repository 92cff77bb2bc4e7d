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
 * Measures a reconnect after many changes, of which only the last concerns the peer. The value is the time until that
 * change arrives, divided by the number of changes that the remote peer had to scan.
 */
record ScanBenchmark(String name, int documents) implements Benchmark {
    /** 100,000 changes a second. */
    private static final double MICROS_MAX = 10;

    private static final int WARM_UP_ROUNDS = 10;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        List<Double> micros = new ArrayList<>();
        try (Peers peers = new Peers()) {
            OpenDatabase author = peers.open();
            OpenDatabase reader = peers.wanting("SELECT * FROM c WHERE number < 0", author);
            Peers.fill(author, 0, documents);
            int warmUp = settings.warms() ? WARM_UP_ROUNDS : 0;
            for (int round = 1; round <= warmUp + settings.rounds(); round++) {
                Peers.awaitQuiet(List.of(author, reader)); // until each knows where it stands with the other
                Peers.connect(reader);
                Peers.execute(author, "UPDATE c SET late = " + round, Value.Struct.EMPTY);
                Peers.execute(author, "INSERT INTO c DOCUMENTS ({'number': -1})", Value.Struct.EMPTY);
                int wanted = round;
                Peers.connect(reader, author);
                long nanos = Peers.await("the last change", () -> Peers.count(reader) == wanted);
                if (round > warmUp) {
                    micros.add(nanos / 1e3 / documents);
                }
            }
        }
        return List.of(Figure.of(name, "goal", micros, MICROS_MAX, "us/change", Better.LOWER, MICROS_MAX));
    }
}
