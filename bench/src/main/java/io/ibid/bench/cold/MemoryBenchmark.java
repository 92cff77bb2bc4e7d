package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The receiver's peak resident memory up to the end of a first sync: heap, compilers, code and RocksDB. Needs Linux. */
record MemoryBenchmark(String name, int documents) implements Benchmark {
    private static final double GOAL_MB = 300;

    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        Path loaded = settings.folder().resolve("loaded");
        AppProcess.load(loaded, documents);
        List<Double> megabytes = new ArrayList<>();
        for (int round = 0; round < settings.rounds(); round++) {
            try (AppPair pair = new AppPair(loaded)) {
                pair.firstSync(documents);
                long bytes = pair.receiver().call("resident");
                if (bytes < 0) {
                    throw new BenchmarkFailure("resident memory is read from /proc, which this system lacks");
                }
                megabytes.add(bytes / (double) (1 << 20));
            }
        }
        return List.of(ColdBenchmarks.median(name, megabytes, "MiB", GOAL_MB));
    }
}
