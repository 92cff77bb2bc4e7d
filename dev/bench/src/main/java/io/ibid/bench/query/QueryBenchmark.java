package io.ibid.bench.query;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Resources;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.bench.side.IbidSide;
import io.ibid.bench.side.PutSizes;
import io.ibid.bench.side.QuerySide;
import io.ibid.bench.side.RocksSide;
import io.ibid.bench.side.SqliteSide;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One kind of statement, run by Ibid and by SQLite, and as plain reads and writes by RocksDB.
 *
 * @param work creates the work from the loaded ids
 * @param goal the goal for the ratio to SQLite, or null if there is none
 */
record QueryBenchmark(
        String name,
        int documents,
        int slices,
        Function<List<String>, QueryWork> work,
        @Nullable Double goal) implements Benchmark {

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        return run(List.of(this), documents, settings);
    }

    /** Loads the sides once, and measures the rows in their order. */
    static List<Measurement> run(List<QueryBenchmark> rows, int documents, Settings settings)
            throws IOException, InterruptedException {
        PutSizes sizes = PutSizes.learn(settings.folder().resolve("sample"));
        Path folder = settings.folder();
        try (Resources ours = new Resources();
                QuerySide sqlite = new SqliteSide(
                        folder.resolve("sqlite"),
                        SqliteSide.Layout.BINARY,
                        settings.stores().size());
                QuerySide floor = new RocksSide(folder.resolve("rocksdb"), Profile.SMALL, sizes, true)) {
            List<QuerySide> sides = new ArrayList<>();
            for (StoreVariant store : settings.stores()) {
                sides.add(ours.add(new IbidSide(folder.resolve(store.name("ours")), Profile.SMALL, store)));
            }
            sides.addAll(List.of(sqlite, floor));
            for (QuerySide side : sides) {
                QueryWork.load(side, documents);
                side.checkDurability(1);
            }
            List<String> ids = Documents.loadedIds(documents);
            List<Measurement> lines = new ArrayList<>();
            for (QueryBenchmark row : rows) {
                lines.addAll(row.measure(ids, sides, settings));
            }
            return lines;
        }
    }

    /** @param sides Ibid on each store, SQLite, and plain RocksDB */
    private List<Measurement> measure(List<String> ids, List<QuerySide> sides, Settings settings)
            throws IOException, InterruptedException {
        QueryWork job = work.apply(ids);
        TreeMap<Integer, Long> checksums = new TreeMap<>();
        List<Rounds.Side> turns = new ArrayList<>();
        for (QuerySide side : sides) {
            TreeMap<Integer, Long> compared = side instanceof RocksSide ? new TreeMap<>() : checksums;
            turns.add(slice -> rate(job, side, slice, compared));
        }
        Rounds rounds = Rounds.takeOnStores(settings, slices, Better.HIGHER, turns);
        List<StoreVariant> stores = settings.stores();
        int sqlite = stores.size();
        List<Measurement> lines = new ArrayList<>();
        for (int side = 0; side < stores.size(); side++) {
            lines.add(rounds.from(side)
                    .compare(stores.get(side).name(name), "sqlite", sqlite, job.unit(), Better.HIGHER, goal));
        }
        lines.add(rounds.compare(name, "rocksdb", sqlite + 1, job.unit(), Better.HIGHER, null));
        lines.addAll(StoreVariant.compare(stores, rounds, name, job.unit(), Better.HIGHER, StoreVariant.SPEED_GOAL));
        return lines;
    }

    double rate(QueryWork job, QuerySide side, int slice, TreeMap<Integer, Long> checksums) {
        QueryWork.Slice work = job.slices().of(new Random(slice), slice);
        long start = System.nanoTime();
        QueryWork.Done done = work.run(side);
        long nanos = System.nanoTime() - start;
        if (job.writes()) {
            side.checkDurability(1);
        }
        Long other = checksums.put(slice, done.checksum());
        if (other != null && other != done.checksum()) {
            throw new BenchmarkFailure("two sides returned different results for slice " + slice);
        }
        return done.operations() * 1e9 / nanos;
    }
}
