package io.ibid.bench.radio;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.util.List;

/**
 * The share of a first sync's bytes that are ids and values. Field names, CRDT metadata, frames, presence and TLS are
 * the rest. One round.
 */
record FirstSyncBenchmark(String name, int documents) implements Benchmark {
    private static final double GOAL_PERCENT = 80;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        try (RadioPair pair = new RadioPair(settings.folder())) {
            long documentBytes = pair.insert("orders", documents);
            pair.start();
            double percent = 100.0 * documentBytes / pair.bytesWhenQuiet();
            return List.of(RadioBenchmarks.line(name, List.of(percent), "%", Better.HIGHER, GOAL_PERCENT));
        }
    }
}
