package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.bench.libibid.NodeReferences;
import io.ibid.bench.libibid.NodeReferences.SyncTimes;
import io.ibid.bench.libibid.Product;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * A first sync and the updates after it between two fresh JVMs, beside the other products. The rows with
 * {@code -cached} start from a class cache, as the templates do. No side encrypts.
 */
record PeersBenchmark(String name, int documents, int updates) implements Benchmark {
    /** The references need Node. */
    @Override
    public boolean runsByDefault() {
        return false;
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        List<String> cacheOptions = TrainedCache.options(settings);
        NodeReferences references = new NodeReferences(settings.folder());
        List<SyncTimes> plain = new ArrayList<>();
        List<SyncTimes> cached = new ArrayList<>();
        Map<Product, List<SyncTimes>> others = new EnumMap<>(Product.class);
        for (int round = 0; round < settings.rounds(); round++) {
            plain.add(measure(settings, List.of()));
            cached.add(measure(settings, cacheOptions));
            for (Product product : Product.references()) {
                others.computeIfAbsent(product, first -> new ArrayList<>())
                        .add(references.measure(product, documents, updates));
            }
        }
        List<Measurement> lines = lines(name, plain, others);
        lines.addAll(lines(name + "-cached", cached, others));
        return lines;
    }

    private SyncTimes measure(Settings settings, List<String> options) throws IOException, InterruptedException {
        // The observer must start with an empty result, so no run reuses the documents that another has updated.
        LoadedFolder loaded = LoadedFolder.create(settings, StoreVariant.SORTED, documents);
        try (AppPair pair = new AppPair(loaded, options, options)) {
            AppPair.Cost sync = pair.firstSync(documents);
            pair.receiver().call("observe");
            pair.receiver().read(); // the observer's first result
            return new SyncTimes(
                    sync.wallMs(),
                    sync.cpuMs(),
                    UpdateBenchmark.sortedLatenciesMs(pair, updates).get(updates / 2));
        }
    }

    private static List<Measurement> lines(String row, List<SyncTimes> ours, Map<Product, List<SyncTimes>> others) {
        List<Measurement> lines = compare(row + "-sync", "ms", SyncTimes::syncMs, ours, others);
        lines.addAll(compare(row + "-sync-cpu", "ms CPU", SyncTimes::syncCpuMs, ours, others));
        lines.addAll(compare(row + "-update", "ms", SyncTimes::updateMs, ours, others));
        return lines;
    }

    private static List<Measurement> compare(
            String row,
            String unit,
            ToDoubleFunction<SyncTimes> figure,
            List<SyncTimes> ours,
            Map<Product, List<SyncTimes>> others) {
        List<Measurement> lines = new ArrayList<>();
        others.forEach((product, theirs) -> lines.add(Rounds.of(List.of(values(ours, figure), values(theirs, figure)))
                .compare(row, product.toString(), 1, unit, Better.LOWER, null)));
        return lines;
    }

    private static List<Double> values(List<SyncTimes> runs, ToDoubleFunction<SyncTimes> figure) {
        return runs.stream().mapToDouble(figure).boxed().toList();
    }
}
