package io.ibid.bench.query;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.side.IbidSide;
import io.ibid.bench.side.PutSizes;
import io.ibid.bench.side.QuerySide;
import io.ibid.bench.side.RocksSide;
import io.ibid.bench.side.SqliteSide;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One kind of statement, run by ours and by SQLite, and the reads and writes of it alone of RocksDB.
 *
 * @param work made of the ids that are loaded
 * @param goal what the ratio to SQLite must reach; null: nothing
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
        try (QuerySide ours = new IbidSide(settings.folder().resolve("ours"), Profile.SMALL);
                QuerySide sqlite = new SqliteSide(settings.folder().resolve("sqlite"), SqliteSide.Layout.BINARY);
                QuerySide floor = new RocksSide(settings.folder().resolve("rocksdb"), Profile.SMALL, sizes, true)) {
            for (QuerySide side : List.of(ours, sqlite, floor)) {
                QueryWork.load(side, documents);
                side.checkDurability(1);
            }
            List<String> ids = Documents.loadedIds(documents);
            List<Measurement> lines = new ArrayList<>();
            for (QueryBenchmark row : rows) {
                lines.addAll(row.measure(ids, ours, sqlite, floor, settings));
            }
            return lines;
        }
    }

    private List<Measurement> measure(
            List<String> ids, QuerySide ours, QuerySide sqlite, QuerySide floor, Settings settings)
            throws IOException, InterruptedException {
        QueryWork job = work.apply(ids);
        TreeMap<Integer, Long> checksums = new TreeMap<>();
        TreeMap<Integer, Long> unchecked = new TreeMap<>();
        Rounds rounds = Rounds.take(
                settings,
                slices,
                Better.HIGHER,
                List.of(
                        slice -> rate(job, ours, slice, checksums),
                        slice -> rate(job, sqlite, slice, checksums),
                        slice -> rate(job, floor, slice, unchecked)));
        return List.of(
                rounds.compare(name, "sqlite", 1, job.unit(), Better.HIGHER, goal),
                rounds.compare(name, "rocksdb", 2, job.unit(), Better.HIGHER, null));
    }

    private double rate(QueryWork job, QuerySide side, int slice, TreeMap<Integer, Long> checksums) {
        QueryWork.Slice work = job.slices().of(new Random(slice), slice);
        long start = System.nanoTime();
        QueryWork.Done done = work.run(side);
        long nanos = System.nanoTime() - start;
        if (job.writes()) {
            side.checkDurability(1);
        }
        Long other = checksums.put(slice, done.checksum());
        if (other != null && other != done.checksum()) {
            throw new BenchmarkFailure("the two sides returned different results for slice " + slice);
        }
        return done.operations() * 1e9 / nanos;
    }
}
