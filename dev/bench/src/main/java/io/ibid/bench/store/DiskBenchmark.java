package io.ibid.bench.store;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Documents;
import io.ibid.bench.Folders;
import io.ibid.bench.Measurement;
import io.ibid.bench.Samples;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.bench.side.IbidSide;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The size of a closed folder, after documents were inserted and given two indexes, and a fifth of them was updated.
 * One round.
 */
record DiskBenchmark(String name, int documents) implements Benchmark {
    private static final double GOAL = 1.3;

    /** Each changes a hundredth of the documents. */
    private static final int UPDATES = 20;

    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        Samples megabytes = new Samples(name, "MB");
        for (StoreVariant store : settings.stores()) {
            Path folder = settings.folder().resolve(store.name("ours"));
            try (IbidSide side = new IbidSide(folder, Profile.SMALL, store)) {
                Documents.load(settings.size(documents, 10 * documents), side::insert);
                side.index();
                for (int quantity = 0; quantity < UPDATES; quantity++) {
                    side.update(quantity, 0, "a note of the usual length");
                }
            }
            megabytes.add(store, Folders.bytes(folder) / 1e6);
        }
        return megabytes.lines(GOAL);
    }
}
