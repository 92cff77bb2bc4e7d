package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** From an UPDATE of one field to the remote observer, with both fsyncs, in two processes that have done nothing but their first sync. */
record UpdateBenchmark(String name, int documents, int updates) implements Benchmark {
    private static final int PAUSE_MS = 10;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        List<Double> p50Ms = new ArrayList<>();
        List<Double> p99Ms = new ArrayList<>();
        List<Double> cpuMs = new ArrayList<>();
        for (int round = 0; round < settings.rounds(); round++) {
            // The observer must start with an empty result, so no round reuses the documents that another has updated.
            Path loaded = settings.folder().resolve("loaded-" + round);
            AppProcess.load(loaded, documents);
            try (AppPair pair = new AppPair(loaded)) {
                pair.firstSync(documents);
                pair.receiver().call("observe");
                pair.receiver().read(); // the observer's first result
                double cpuBeforeMs = pair.cpuMs();
                List<Double> sorted = latenciesMs(pair).stream().sorted().toList();
                cpuMs.add((pair.cpuMs() - cpuBeforeMs) / updates);
                p50Ms.add(sorted.get(updates / 2));
                p99Ms.add(sorted.get(updates * 99 / 100));
            }
        }
        return List.of(
                ColdBenchmarks.median(name, p50Ms, "ms", null),
                ColdBenchmarks.median(name + "-p99", p99Ms, "ms", null),
                ColdBenchmarks.median(name + "-cpu", cpuMs, "ms CPU", null));
    }

    private List<Double> latenciesMs(AppPair pair) throws InterruptedException {
        List<Double> latencies = new ArrayList<>();
        for (String id : Documents.loadedIds(updates)) {
            Thread.sleep(PAUSE_MS);
            long startedMicros = pair.sender().call("update", id);
            latencies.add((pair.receiver().read() - startedMicros) / 1e3);
        }
        return latencies;
    }
}
