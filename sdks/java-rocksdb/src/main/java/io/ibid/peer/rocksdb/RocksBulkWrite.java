package io.ibid.peer.rocksdb;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkSorter;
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
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.slf4j.Logger;

/**
 * Writes the batches to SST files outside RocksDB's manifest. The commit has RocksDB ingest them together. Thread-safe,
 * because closing the storage closes it too.
 */
final class RocksBulkWrite implements BulkWrite {

    private static final Logger log = Logs.of(RocksBulkWrite.class);

    private static final String PREFIX = "bulk-";
    private static final String SUFFIX = ".tmp";
    private static final int BUFFERS_PER_HEAP = 16;

    /** No name is used twice: on Windows, a deleted link to an ingested file stays pending and blocks its name. */
    private static final AtomicLong LAST_FILE_NUMBER = new AtomicLong();

    private final RocksStorage storage;
    private final Path directory;
    private final Options options;
    private final BulkSorter sorter;
    private final List<Path> created = new ArrayList<>();

    /** Oldest first. */
    private final List<String> finished = new ArrayList<>();

    private long bytes;

    RocksBulkWrite(RocksStorage storage, Path directory, Options options) {
        this.storage = storage;
        this.directory = directory;
        this.options = options;
        this.sorter = new BulkSorter(
                SstFile::new,
                DiskThreshold.SST_FILE_BYTES.value(),
                Math.min(BulkSorter.BUFFER_BYTES_MAX, Runtime.getRuntime().maxMemory() / BUFFERS_PER_HEAP));
    }

    /** Deletes the files of all bulk writes. A file that RocksDB has ingested survives under its other link. */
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
    public synchronized void add(Batch batch) {
        if (!batch.isEmpty()) {
            batch.operations().forEach(operation -> Reserved.reject(operation.key()));
            storage.change(() -> {
                requireSpace(batch.bytes());
                sorter.add(batch);
                bytes += batch.bytes();
            });
        }
    }

    /**
     * Checks that the disk has space for this batch and for the merge of all files. RocksDB stops writes while many
     * files cannot be merged.
     */
    private void requireSpace(long batchBytes) {
        long freeBytes = FreeSpace.of(directory);
        long neededBytes = 2 * batchBytes + bytes + DiskThreshold.DISK_FULL_BYTES.value();
        if (freeBytes < neededBytes) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "cannot write to the store " + directory + ": the disk is full: " + neededBytes
                            + " bytes are needed, and " + freeBytes + " are free");
        }
    }

    private final class SstFile implements BulkSorter.SortedFile {
        private final Path path = directory.resolve(PREFIX + LAST_FILE_NUMBER.incrementAndGet() + SUFFIX);
        private final EnvOptions environment = new EnvOptions();
        private final SstFileWriter writer = new SstFileWriter(environment, options);

        SstFile() {
            created.add(path);
            try {
                writer.open(path.toString());
            } catch (RocksDBException cause) {
                close();
                throw Failures.of(directory, "write to", cause);
            }
        }

        @Override
        public void add(Batch.Operation operation) {
            try {
                switch (operation) {
                    case Batch.Put put -> writer.put(put.key(), put.value());
                    case Batch.Remove remove -> writer.delete(remove.key());
                    case Batch.RemoveOnce remove -> throw new AssertionError("removeOnce in a bulk write");
                }
            } catch (RocksDBException cause) {
                throw Failures.of(directory, "write to", cause);
            }
        }

        @Override
        public void finish() {
            try {
                writer.finish();
            } catch (RocksDBException cause) {
                throw Failures.of(directory, "write to", cause);
            }
            finished.add(path.toString());
        }

        @Override
        public void close() {
            writer.close();
            environment.close();
        }
    }

    @Override
    public synchronized void flush() {
        storage.change(sorter::flush);
    }

    @Override
    public synchronized void commit() {
        flush();
        if (!finished.isEmpty()) {
            storage.ingest(finished, bytes);
        }
    }

    @Override
    public synchronized void close() {
        try {
            sorter.close();
            if (!created.isEmpty() && storage.isInPlace()) {
                for (Path file : created) {
                    FileOperations.delete(file);
                }
            }
        } catch (IOException cause) {
            log.warn(
                    "Deleting the files of a bulk write in {} failed, and is left to the next opening: {}",
                    directory,
                    cause.toString());
        }
        created.clear();
        storage.closed(this);
    }
}
