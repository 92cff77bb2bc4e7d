package io.ibid.bench.query;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The rows {@code query/*}. */
public final class QueryBenchmarks {
    private static final int DOCUMENTS = 100_000;

    private QueryBenchmarks() {}

    public static List<Benchmark> all() {
        List<Benchmark> rows = new ArrayList<>(statements());
        rows.add(new AfterDeletionsBenchmark("query/after-deletions", 200_000));
        rows.add(beyondCache(
                DOCUMENTS, statements().stream().map(Benchmark::name).toList()));
        return List.copyOf(rows);
    }

    /** Returns a benchmark of the named statements with a small cache. */
    public static Benchmark beyondCache(int documents, List<String> names) {
        return new BeyondCacheBenchmark("query/beyond-cache", documents, names);
    }

    /** Returns a benchmark of the named statements on stores that are loaded once. */
    public static Benchmark together(int documents, List<String> names) {
        return new Together("query", documents, statements(names));
    }

    private record Together(String name, int documents, List<QueryBenchmark> rows) implements Benchmark {
        @Override
        public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
            return QueryBenchmark.run(rows, documents, settings);
        }
    }

    static List<QueryBenchmark> statements(List<String> names) {
        return statements().stream().filter(row -> names.contains(row.name())).toList();
    }

    /** Returns all statements. Those that write come last. */
    static List<QueryBenchmark> statements() {
        return List.of(
                row("query/by-id", 4, ids -> QueryWork.byId(ids, 4_000), 0.7),
                row("query/index-equality-1pct", 4, ids -> QueryWork.equal(5), 0.5),
                row("query/index-range-order-limit20", 4, ids -> QueryWork.cheapest(400), 0.8),
                row("query/scan-filter-2-nested", 2, ids -> QueryWork.filtered(1), 1.0),
                row("query/group-3-aggregates", 2, ids -> QueryWork.grouped(1), 1.0),
                row("query/join-1000-by-index", 4, ids -> QueryWork.joined(5), 0.5),
                row("query/update-by-index", 2, ids -> QueryWork.update(), 1.0),
                row("query/insert-1000", 1, ids -> QueryWork.insert(1_000), 1.0));
    }

    private static QueryBenchmark row(String name, int slices, Function<List<String>, QueryWork> work, double goal) {
        return new QueryBenchmark(name, DOCUMENTS, slices, work, goal);
    }
}
