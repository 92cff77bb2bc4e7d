package io.ibid.bench.sdk;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Measures the call that opens a cleanly closed database of 200,000 documents. The reference is plain RocksDB, which
 * opens a copy of the same files. Both have been read before, so the disk is not involved.
 */
record OpenBenchmark(String name) implements Benchmark {
    private static final int DOCUMENTS = 200_000;
    private static final double RATIO_GOAL = 2.0;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Path ours = settings.folder().resolve("ours");
        try (OpenDatabase database =
                OpenDatabase.open(StoreVariant.ROCKSDB.chosenIn(DatabaseOptions.peer(ours, "bench")))) {
            Documents.load(DOCUMENTS, documents -> {
                List<Value> structs = documents.stream()
                        .<Value>map(Documents.Document::struct)
                        .toList();
                Value.Struct arguments = Value.Struct.builder(1)
                        .put("documents", new Value.Array(structs))
                        .build();
                database.execute("INSERT INTO orders DOCUMENTS (:documents)", arguments, ExecuteOptions.FLEXIBLE)
                        .close();
            });
        }
        Path raw = settings.folder().resolve("raw");
        copy(ours.resolve("ditto_store"), raw);
        Rounds rounds = Rounds.take(settings, 3, Better.LOWER, List.of(slice -> openOurs(ours), slice -> openRaw(raw)));
        return List.of(rounds.compare(name, "rocksdb", 1, "ms", Better.LOWER, RATIO_GOAL));
    }

    private static double openOurs(Path folder) {
        DittoConfig config = new DittoConfig.Builder("bench")
                .persistenceDirectory(folder.toFile())
                .build();
        long startedNs = System.nanoTime();
        try (Ditto ditto = DittoFactory.create(config)) {
            double tookMs = (System.nanoTime() - startedNs) / 1e6;
            if (ditto.isClosed()) {
                throw new BenchmarkFailure("the database is closed as soon as it is open");
            }
            return tookMs;
        }
    }

    private static double openRaw(Path folder) {
        long startedNs = System.nanoTime();
        try (Options options = new Options();
                RocksDB database = RocksDB.open(options, folder.toString())) {
            double tookMs = (System.nanoTime() - startedNs) / 1e6;
            if (database.getLatestSequenceNumber() < DOCUMENTS) {
                throw new BenchmarkFailure("the copy has not all documents");
            }
            return tookMs;
        } catch (RocksDBException cause) {
            throw new BenchmarkFailure("RocksDB cannot open " + folder + ": " + cause.getMessage(), cause);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }
}
