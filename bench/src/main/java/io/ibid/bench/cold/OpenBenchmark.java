package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** From the start of the JVM to the result of the first query, on an existing database. */
record OpenBenchmark(String name, int documents) implements Benchmark {

    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        Path loaded = settings.folder().resolve("loaded");
        AppProcess.load(loaded, documents);
        List<Double> wallMs = new ArrayList<>();
        List<Double> cpuMs = new ArrayList<>();
        for (int round = 0; round < settings.rounds(); round++) {
            long startedNs = System.nanoTime();
            try (AppProcess app = new AppProcess(loaded)) {
                long counted = app.call("count");
                wallMs.add((System.nanoTime() - startedNs) / 1e6);
                cpuMs.add(app.cpuMs());
                if (counted != documents) {
                    throw new BenchmarkFailure("the database has " + counted + " documents instead of " + documents);
                }
            }
        }
        return List.of(
                ColdBenchmarks.median(name, wallMs, "ms", null),
                ColdBenchmarks.median(name + "-cpu", cpuMs, "ms CPU", null));
    }
}
