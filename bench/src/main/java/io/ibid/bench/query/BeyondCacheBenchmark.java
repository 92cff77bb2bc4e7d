package io.ibid.bench.query;

import io.ibid.bench.Benchmark;
import io.ibid.bench.ChildJvm;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Statements of {@code query/*} on data that is ten times the cache. They run in a JVM with a heap of 128 MiB, where the cache takes
 * 4 MiB, and SQLite gets as much. The operating system still caches the files of both.
 */
record BeyondCacheBenchmark(String name, int documents, List<String> statements) implements Benchmark {
    private static final String HEAP = "-Xmx128m";
    private static final String RESULTS = "results";

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        try (ChildJvm jvm = new ChildJvm(
                BeyondCacheBenchmark.class,
                List.of(HEAP),
                settings.folder(),
                settings.rounds(),
                settings.warmUp(),
                documents,
                String.join(",", statements))) {
            jvm.awaitExit();
        }
        try (ObjectInputStream in =
                new ObjectInputStream(Files.newInputStream(settings.folder().resolve(RESULTS)))) {
            // The Helidon server of an earlier benchmark may have made the process reject every class.
            in.setObjectInputFilter(ObjectInputFilter.Config.createFilter("io.ibid.bench.*;java.lang.*;!*"));
            return List.of((Measurement[]) in.readObject());
        } catch (ClassNotFoundException e) {
            throw new IOException("cannot read the results of " + name, e);
        }
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path folder = Path.of(arguments[0]);
        Settings settings = new Settings(Integer.parseInt(arguments[1]), Duration.parse(arguments[2]), false, folder);
        int documents = Integer.parseInt(arguments[3]);
        List<QueryBenchmark> rows = QueryBenchmarks.statements(List.of(arguments[4].split(","))).stream()
                .map(row -> new QueryBenchmark(row.name() + "-beyond-cache", documents, row.slices(), row.work(), null))
                .toList();
        List<Measurement> results = QueryBenchmark.run(rows, documents, settings);
        try (ObjectOutputStream out = new ObjectOutputStream(Files.newOutputStream(folder.resolve(RESULTS)))) {
            out.writeObject(results.toArray(new Measurement[0]));
        }
    }
}
