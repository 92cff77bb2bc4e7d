package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Measures the disk space of a closed database for each of its {@link NoiseDocuments}. The reference is their JSON. */
record MetadataBenchmark(String name, int documents) implements Benchmark {
    private static final double RATIO_MAX = 1.35;

    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        Path folder = settings.folder().resolve("database");
        long jsonBytes;
        try (OpenDatabase database =
                OpenDatabase.open(StoreVariant.ROCKSDB.chosenIn(DatabaseOptions.peer(folder, "metadata")))) {
            jsonBytes = NoiseDocuments.insert(database, documents);
        }
        // Opening and closing the database flushes its log into tables.
        OpenDatabase.open(DatabaseOptions.peer(folder, "metadata")).close();
        double json = (double) jsonBytes / documents;
        double ours = (double) bytes(folder.resolve("ditto_store")) / documents;
        double ratio = ours / json;
        return List.of(new Measurement(
                name, "json", ours, json, "B/doc", Better.LOWER, ratio, ratio, ratio, RATIO_MAX, false));
    }

    private static long bytes(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.mapToLong(
                            file -> file.toFile().isFile() ? file.toFile().length() : 0)
                    .sum();
        }
    }
}
