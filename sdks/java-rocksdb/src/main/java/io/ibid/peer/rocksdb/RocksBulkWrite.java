package io.ibid.peer.rocksdb;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.disk.FreeSpace;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.slf4j.Logger;

/** Writes each batch to an SST file outside RocksDB's manifest. The commit has RocksDB ingest them together. */
final class RocksBulkWrite implements BulkWrite {

    private static final Logger log = Logs.of(RocksBulkWrite.class);

    private static final String PREFIX = "bulk-";
    private static final String SUFFIX = ".tmp";

    private final RocksStorage storage;
    private final Path directory;
    private final Options options;
    private final List<String> files = new ArrayList<>();
    private long bytes;

    RocksBulkWrite(RocksStorage storage, Path directory, Options options) {
        this.storage = storage;
        this.directory = directory;
        this.options = options;
    }

    /** Deletes the files of a bulk write. A file that RocksDB has ingested survives under its other link. */
    static void deleteFiles(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*" + SUFFIX)) {
            for (Path file : files) {
                FileOperations.delete(file);
            }
        }
    }

    /** Rejects {@code removeOnce}, because an externally written SST file cannot hold a SingleDelete. */
    @Override
    public boolean accepts(Batch.Operation operation) {
        return !(operation instanceof Batch.RemoveOnce);
    }

    @Override
    public void add(Batch batch) {
        if (!batch.isEmpty()) {
            List<Batch.Operation> operations = BulkWrite.sorted(batch);
            Reserved.reject(operations.getLast().key());
            storage.change(() -> {
                if (files.isEmpty()) {
                    // Writing over a leftover would change the ingested file that it is a link to.
                    deleteFiles(directory);
                }
                requireSpace(batch.bytes());
                String file = directory.resolve(PREFIX + files.size() + SUFFIX).toString();
                files.add(file);
                write(operations, file);
                bytes += batch.bytes();
            });
        }
    }

    /**
     * Checks that the disk has space for this file and for the merge of all files. RocksDB stops writes while many
     * files cannot be merged.
     */
    private void requireSpace(long fileBytes) {
        long freeBytes = FreeSpace.of(directory);
        long neededBytes = 2 * fileBytes + bytes + DiskThreshold.DISK_FULL_BYTES.value();
        if (freeBytes < neededBytes) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "cannot write to the store " + directory + ": the disk is full: " + neededBytes
                            + " bytes are needed, and " + freeBytes + " are free");
        }
    }

    private void write(List<Batch.Operation> operations, String file) {
        try (EnvOptions environment = new EnvOptions();
                SstFileWriter writer = new SstFileWriter(environment, options)) {
            writer.open(file);
            for (Batch.Operation operation : operations) {
                switch (operation) {
                    case Batch.Put put -> writer.put(put.key(), put.value());
                    case Batch.Remove remove -> writer.delete(remove.key());
                    case Batch.RemoveOnce remove -> throw new AssertionError("removeOnce in a bulk write");
                }
            }
            writer.finish();
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "write to", cause);
        }
    }

    @Override
    public void commit() {
        if (!files.isEmpty()) {
            storage.ingest(files, bytes);
        }
    }

    @Override
    public void close() {
        try {
            if (storage.isInPlace()) {
                deleteFiles(directory);
            }
        } catch (IOException cause) {
            log.warn(
                    "Deleting the files of a bulk write in {} failed, and will be retried: {}",
                    directory,
                    cause.toString());
        }
    }
}
