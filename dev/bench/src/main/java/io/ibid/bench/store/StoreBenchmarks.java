package io.ibid.bench.store;

import io.ibid.bench.Benchmark;
import java.util.ArrayList;
import java.util.List;

/** The rows {@code store/*}. */
public final class StoreBenchmarks {

    private static final int THREADS = 8;

    private StoreBenchmarks() {}

    public static List<Benchmark> all() {
        List<Benchmark> rows = new ArrayList<>(works());
        rows.add(disk(100_000));
        return rows;
    }

    /** Returns the rows {@code schema/*} that repeat the statements of this suite. */
    public static List<Benchmark> underSchema() {
        return works().stream().<Benchmark>map(SchemaWorkBenchmark::new).toList();
    }

    public static Benchmark disk(int documents) {
        return new DiskBenchmark("store/disk", documents);
    }

    private static List<WorkBenchmark> works() {
        return List.of(
                new WorkBenchmark(
                        "store/insert-100", settings -> new StoreWork.Insert(1, settings.size(25, 125), 100), 1.0, 0.4),
                new WorkBenchmark(
                        "store/insert-1", settings -> new StoreWork.Insert(1, settings.size(200, 2_000), 1), 0.8, null),
                new WorkBenchmark(
                        "store/update-8threads",
                        settings -> new StoreWork.Update(
                                THREADS, settings.size(10_000, 100_000), settings.size(800, 5_000)),
                        3.0,
                        null),
                new WorkBenchmark(
                        "store/delete-100",
                        settings -> new StoreWork.Delete(settings.size(20_000, 200_000), settings.size(10, 50), 100),
                        null,
                        null));
    }
}
