package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Samples;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** From the start of the JVM to the result of the first query, on an existing database. */
record OpenBenchmark(String name, int documents) implements Benchmark {

    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        List<LoadedFolder> folders = LoadedFolder.forEachStore(settings, documents);
        Samples wallMs = new Samples(name, "ms");
        Samples cpuMs = new Samples(name + "-cpu", "ms CPU");
        for (int round = 0; round < settings.rounds(); round++) {
            for (LoadedFolder folder : folders) {
                long startedNs = System.nanoTime();
                try (AppProcess app = folder.open()) {
                    long counted = app.call("count");
                    wallMs.add(folder.store(), (System.nanoTime() - startedNs) / 1e6);
                    cpuMs.add(folder.store(), app.cpuMs());
                    if (counted != documents) {
                        throw new BenchmarkFailure(
                                "the database has " + counted + " documents instead of " + documents);
                    }
                }
            }
        }
        List<Measurement> lines = new ArrayList<>(wallMs.lines(1 / StoreVariant.SPEED_GOAL));
        lines.addAll(cpuMs.lines(null));
        return lines;
    }
}
