package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.rocksdb.CompressionType;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Measures the compacted size of the database on disk after one field of each of the {@link NoiseDocuments} has changed
 * many times. The reference is its size before.
 *
 * @param updates the updates of each document
 */
record GrowthBenchmark(String name, int documents, int updates) implements Benchmark {
    private static final double RATIO_MAX = 1.2;

    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        Path folder = settings.folder().resolve("database");
        Random random = new Random(7);
        try (OpenDatabase database =
                OpenDatabase.open(StoreVariant.ROCKSDB.chosenIn(DatabaseOptions.peer(folder, "growth")))) {
            NoiseDocuments.insert(database, documents);
        }
        double before = compacted(folder);
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(folder, "growth"))) {
            for (int i = 0; i < updates; i++) {
                Value.Struct arguments = Value.Struct.builder()
                        .put("noise", Value.of(NoiseDocuments.noise(random)))
                        .build();
                Peers.execute(database, "UPDATE c SET field3 = :noise", arguments);
            }
        }
        double after = compacted(folder);
        double ratio = after / before;
        return List.of(new Measurement(
                name, "before", after, before, "B/doc", Better.LOWER, ratio, ratio, ratio, RATIO_MAX, false));
    }

    /** Returns the bytes per document after compaction. */
    private double compacted(Path folder) throws IOException {
        // Opening and closing the database flushes its log into tables.
        OpenDatabase.open(DatabaseOptions.peer(folder, "growth")).close();
        try (Options options = new Options().setCompressionType(CompressionType.NO_COMPRESSION);
                RocksDB store =
                        RocksDB.open(options, folder.resolve("ditto_store").toString())) {
            store.compactRange();
            return store.getLiveFilesMetaData().stream()
                            .mapToDouble(LiveFileMetaData::size)
                            .sum()
                    / documents;
        } catch (RocksDBException e) {
            throw new IOException("the store cannot be compacted", e);
        }
    }
}
