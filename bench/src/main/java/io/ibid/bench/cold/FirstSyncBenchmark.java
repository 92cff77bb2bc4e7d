package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The first sync between two fresh processes, until the documents are durable and visible at the receiver. The last line is the
 * receiver's peak resident memory, which is NaN where the system is not Linux.
 */
record FirstSyncBenchmark(String name, int documents) implements Benchmark {
    private static final double MEMORY_GOAL_MIB = 300;

    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        Path loaded = settings.folder().resolve("loaded");
        AppProcess.load(loaded, documents);
        List<Double> wallMs = new ArrayList<>();
        List<Double> cpuMs = new ArrayList<>();
        List<Double> residentMib = new ArrayList<>();
        for (int round = 0; round < settings.rounds(); round++) {
            try (AppPair pair = new AppPair(loaded)) {
                AppPair.Cost cost = pair.firstSync(documents);
                wallMs.add(cost.wallMs());
                cpuMs.add(cost.cpuMs());
                long bytes = pair.receiver().call("resident");
                residentMib.add(bytes < 0 ? Double.NaN : bytes / (double) (1 << 20));
            }
        }
        return List.of(
                ColdBenchmarks.median(name, wallMs, "ms", null),
                ColdBenchmarks.median(name + "-cpu", cpuMs, "ms CPU", null),
                ColdBenchmarks.median(name + "-memory", residentMib, "MiB", MEMORY_GOAL_MIB));
    }
}
