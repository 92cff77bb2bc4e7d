package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Samples;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * From an UPDATE of one field to the remote observer, with both fsyncs, in two processes that have done nothing but
 * their first sync.
 */
record UpdateBenchmark(String name, int documents, int updates) implements Benchmark {
    private static final int PAUSE_MS = 10;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Samples p50Ms = new Samples(name, "ms");
        Samples p99Ms = new Samples(name + "-p99", "ms");
        Samples cpuMs = new Samples(name + "-cpu", "ms CPU");
        for (int round = 0; round < settings.rounds(); round++) {
            // The observer must start with an empty result, so no round reuses the documents that another has updated.
            for (LoadedFolder sender : LoadedFolder.forEachStore(settings, documents)) {
                try (AppPair pair = new AppPair(sender, List.of())) {
                    pair.firstSync(documents);
                    pair.receiver().call("observe");
                    pair.receiver().read(); // the observer's first result
                    double cpuBeforeMs = pair.cpuMs();
                    List<Double> sorted = sortedLatenciesMs(pair, updates);
                    cpuMs.add(sender.store(), (pair.cpuMs() - cpuBeforeMs) / updates);
                    p50Ms.add(sender.store(), sorted.get(updates / 2));
                    p99Ms.add(sender.store(), sorted.get(updates * 99 / 100));
                }
            }
        }
        List<Measurement> lines = new ArrayList<>(p50Ms.lines(1 / StoreVariant.SPEED_GOAL));
        lines.addAll(p99Ms.lines(null));
        lines.addAll(cpuMs.lines(null));
        return lines;
    }

    static List<Double> sortedLatenciesMs(AppPair pair, int updates) throws InterruptedException {
        List<Double> latencies = new ArrayList<>();
        for (String id : Documents.loadedIds(updates)) {
            Thread.sleep(PAUSE_MS);
            long startedMicros = pair.sender().call("update", id);
            latencies.add((pair.receiver().read() - startedMicros) / 1e3);
        }
        latencies.sort(null);
        return latencies;
    }
}
