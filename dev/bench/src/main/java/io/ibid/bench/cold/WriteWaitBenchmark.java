package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Measurement;
import io.ibid.bench.Samples;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import java.io.IOException;
import java.util.List;

/** The longest time of a durable insert during a first sync between two fresh processes, on the store of devices. */
record WriteWaitBenchmark(String name, int documents) implements Benchmark {
    static final double GOAL_MS = 50;

    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        LoadedFolder sender = LoadedFolder.create(settings, StoreVariant.SORTED, documents);
        Samples longestMs = new Samples(name, "ms");
        for (int round = 0; round < settings.rounds(); round++) {
            try (AppPair pair = new AppPair(sender, List.of())) {
                longestMs.add(sender.store(), pair.longestWriteMsDuringFirstSync(documents));
            }
        }
        return longestMs.bounded(GOAL_MS);
    }
}
