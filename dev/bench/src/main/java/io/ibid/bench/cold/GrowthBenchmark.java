package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Folders;
import io.ibid.bench.Measurement;
import io.ibid.bench.Samples;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * By which factor the costs grow with ten times the documents: the time to insert them, the time of their first sync
 * into a heap of 64 MiB, and the receiver's peak resident memory. The goal is the factor of n log n. One round.
 */
record GrowthBenchmark(String name, int documents) implements Benchmark {
    private static final int FACTOR = 10;
    private static final String UNIT = "times";

    private record Costs(double insertNs, AppPair.Cost sync) {}

    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        int few = settings.size(documents, FACTOR * documents);
        Samples insert = new Samples(name + "-insert", UNIT);
        Samples sync = new Samples(name + "-sync", UNIT);
        Samples memory = new Samples(name + "-memory", UNIT);
        for (StoreVariant store : settings.stores()) {
            Costs small = measure(settings, store, few);
            Costs large = measure(settings, store, FACTOR * few);
            insert.add(store, large.insertNs() / small.insertNs());
            sync.add(store, large.sync().wallMs() / small.sync().wallMs());
            memory.add(store, large.sync().residentMib() / small.sync().residentMib());
        }
        double goal = FACTOR * Math.log(FACTOR * few) / Math.log(few);
        return Stream.of(insert, sync, memory)
                .flatMap(samples -> samples.bounded(goal).stream())
                .toList();
    }

    private static Costs measure(Settings settings, StoreVariant store, int documents) throws IOException {
        long startedNs = System.nanoTime();
        LoadedFolder sender = LoadedFolder.create(settings, store, documents);
        double insertNs = (double) (System.nanoTime() - startedNs);
        try (AppPair pair = new AppPair(sender, List.of(FirstSyncBenchmark.SMALL_HEAP))) {
            return new Costs(insertNs, pair.firstSync(documents));
        } finally {
            Folders.delete(sender.path());
        }
    }
}
