package io.ibid.bench.sdk;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.ChildJvm;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Measures the time from the start of the JVM to the result of the first query, in a small program that opens an
 * existing database. The references are the same program when it ends earlier: at its start, and once the database is
 * open.
 */
record FirstQueryBenchmark(String name) implements Benchmark {

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Path folder = settings.folder().resolve("small");
        millis(folder, FirstQuery.Stage.QUERIED); // makes the database
        Rounds rounds = Rounds.take(
                settings,
                1,
                Better.LOWER,
                List.of(
                        slice -> millis(folder, FirstQuery.Stage.QUERIED),
                        slice -> millis(folder, FirstQuery.Stage.BEGUN),
                        slice -> millis(folder, FirstQuery.Stage.OPEN)));
        return List.of(
                rounds.compare(name, "until-main", 1, "ms", Better.LOWER, null),
                rounds.compare(name, "until-open", 2, "ms", Better.LOWER, null));
    }

    private static double millis(Path folder, FirstQuery.Stage last) throws IOException {
        long startedNs = System.nanoTime();
        try (ChildJvm program = new ChildJvm(FirstQuery.class, List.of(), folder, last)) {
            String reached = program.readLine();
            double tookMs = (System.nanoTime() - startedNs) / 1e6;
            if (!last.name().equals(reached)) {
                throw new BenchmarkFailure("the small program has printed " + reached + " instead of " + last);
            }
            return tookMs;
        }
    }
}
