package io.ibid.bench.search;

import io.ibid.bench.Benchmark;
import java.util.List;

/** The rows {@code search/*}. They need Debian's {@code wordnet-base}, so they run only when they are named. */
public final class SearchBenchmarks {
    private SearchBenchmarks() {}

    /** @param divisor divides the number of entries, for tests */
    public static List<Benchmark> all(int divisor) {
        return List.of(
                new QueriesBenchmark("search/queries", divisor),
                new BuildBenchmark("search/build", divisor),
                new TypingBenchmark("search/typing", divisor));
    }
}
