package io.ibid.bench.store;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.bench.side.IbidSide;
import io.ibid.bench.side.PutSizes;
import io.ibid.bench.side.RocksSide;
import io.ibid.bench.side.StoreSide;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Opening a store of 200,000 documents after a clean stop, until the first document is read. */
record OpenBenchmark(String name, Profile profile) implements Benchmark {

    private static final int DOCUMENTS = 200_000;
    private static final double GOAL = 2.0;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Path folder = settings.folder();
        PutSizes sizes = PutSizes.learn(folder.resolve("sample"));
        List<Supplier<StoreSide>> openers = new ArrayList<>();
        for (StoreVariant store : settings.stores()) {
            openers.add(() -> new IbidSide(folder.resolve(store.name("ours")), profile, store));
        }
        openers.add(() -> new RocksSide(folder.resolve("rocksdb"), profile, sizes, false));
        String id = Documents.loadedIds(1).getFirst();
        List<Rounds.Side> turns = new ArrayList<>();
        for (Supplier<StoreSide> opener : openers) {
            try (StoreSide side = opener.get()) {
                Documents.load(DOCUMENTS, side::insert);
            }
            turns.add(slice -> millis(opener, id));
        }
        Rounds rounds = Rounds.takeOnStores(settings, 2, Better.LOWER, turns);
        List<Measurement> lines = new ArrayList<>();
        lines.add(rounds.compare(name, "rocksdb", turns.size() - 1, "ms", Better.LOWER, GOAL));
        lines.addAll(
                StoreVariant.compare(settings.stores(), rounds, name, "ms", Better.LOWER, 1 / StoreVariant.SPEED_GOAL));
        return lines;
    }

    private static double millis(Supplier<StoreSide> opener, String id) {
        long start = System.nanoTime();
        try (StoreSide side = opener.get()) {
            side.select(id);
            return (System.nanoTime() - start) / 1e6;
        }
    }
}
