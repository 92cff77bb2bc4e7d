package io.ibid.bench.query;

import io.ibid.bench.Benchmark;
import io.ibid.bench.ChildJvm;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Statements of {@code query/*} on data that is ten times the cache, in a JVM with a small heap. RocksDB alone has a
 * page cache of 4 MiB. Three stores have 2 MiB each, and the sorted files a block cache of up to 6 MiB besides, so they
 * get more documents. SQLite has as much as the store with the most. The operating system still caches all files.
 */
record BeyondCacheBenchmark(String name, int documents, List<String> statements) implements Benchmark {
    private static final double GOAL = 1;
    private static final String RESULTS = "results";

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        boolean isRocksDbAlone = settings.stores().size() == 1;
        try (ChildJvm jvm = new ChildJvm(
                BeyondCacheBenchmark.class,
                List.of(isRocksDbAlone ? "-Xmx128m" : "-Xmx96m"),
                settings.folder(),
                settings.rounds(),
                settings.warmUp(),
                isRocksDbAlone ? documents : documents / 4 * 7,
                String.join(",", statements),
                settings.stores().stream().map(Object::toString).collect(Collectors.joining(",")))) {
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
        List<StoreVariant> stores =
                Stream.of(arguments[5].split(",")).map(StoreVariant::valueOf).toList();
        Settings settings =
                new Settings(Integer.parseInt(arguments[1]), Duration.parse(arguments[2]), false, folder, stores);
        int documents = Integer.parseInt(arguments[3]);
        List<QueryBenchmark> rows = QueryBenchmarks.statements(List.of(arguments[4].split(","))).stream()
                .map(row -> new QueryBenchmark(row.name() + "-beyond-cache", documents, row.slices(), row.work(), GOAL))
                .toList();
        List<Measurement> results = QueryBenchmark.run(rows, documents, settings);
        try (ObjectOutputStream out = new ObjectOutputStream(Files.newOutputStream(folder.resolve(RESULTS)))) {
            out.writeObject(results.toArray(new Measurement[0]));
        }
    }
}
