package io.ibid.peer.rocksdb;

import io.ibid.core.env.Logs;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.journal.Journal;
import io.ibid.peer.disk.DiskFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.FlushOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;

/**
 * Writes each batch to the journal and to RocksDB, whose own log is off.
 *
 * <p>RocksDB keeps new writes in its memtable, and each flush adds a prefix of them to the SST files. Each batch also
 * stores its end position in the journal, so the files themselves record which entries they contain. The next opening
 * replays exactly the entries after that position. No entry is applied twice, because {@code removeOnce} requires that
 * the key was put only once.
 */
final class JournalledWrites implements Writes, Journal.Owner {

    private static final Logger LOG = Logs.of(JournalledWrites.class);

    /** Writes resume once the journal can take this much, so that a disk with a few free bytes still counts as full. */
    private static final int RESUME_BYTES = 128 << 10;

    private final Path directory;
    private final RocksDB database;
    private final MemtableWrites unlogged;
    private final ReadOptions onlyFiles = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER);
    /**
     * The options of a blocking flush. If it may not stall writes, a flush first waits for compactions, which never end
     * on a full disk.
     */
    private final FlushOptions untilDone =
            new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);

    private final FileLengths lengths;
    private final StoreSize size;
    private final Journal journal;
    private final long fileBytes;

    /**
     * The bytes written since the size of the journal's file was last checked. That check waits for a concurrent write
     * to the file.
     */
    private long uncheckedBytes;

    /** The position of the last checkpoint; negative while the journal still has the entries of an earlier process. */
    private long checkpointed = -1;

    /** The journal position that RocksDB's files had reached when the manifest's length was last recorded. */
    private volatile long marked = -1;

    /** The number of bulk writes so far, and how many of them the recorded length of the manifest covers. */
    private volatile long ingested;

    private final AtomicLong recordedIngested = new AtomicLong();

    /** Opens the journal, and replays the entries that earlier processes have left in it. */
    JournalledWrites(DiskFolder folder, RocksDB database, Settings settings, FileLengths lengths, StoreSize size)
            throws IOException {
        this.directory = folder.directory();
        this.database = database;
        this.unlogged = settings.unlogged;
        this.lengths = lengths;
        this.size = size;
        this.fileBytes = settings.journalFileBytes;
        this.journal = new Journal(folder, settings.journalFileBytes, this);
        try {
            if (journal.recover(this::apply)) {
                checkpointed = journal.next();
                lengths.beginAt(checkpointed);
            } else if (Flushes.haveSpace(directory, database)) { // on a full disk the store still opens for reading
                checkpoint();
            }
            journal.doubts().forEach(doubt -> LOG.warn("In the store {}, {}", directory, doubt));
        } catch (IOException | RuntimeException cause) {
            close();
            throw cause;
        }
    }

    /** Writes the batch. Writes are serialized, or else the journal and RocksDB would disagree about their order. */
    @Override
    public synchronized void write(byte[] batch) throws IOException {
        flushRecovered();
        syncIfOversized();
        journal.append(batch, position -> apply(batch, position));
        uncheckedBytes += batch.length;
    }

    private synchronized void flushRecovered() throws IOException {
        if (checkpointed < 0) {
            if (!Flushes.haveSpace(directory, database)) {
                throw new IOException(
                        "no space left for the SST file that must replace the journal of an earlier process");
            }
            checkpoint();
        }
    }

    /**
     * Applies back-pressure: a writer that stays ahead of all fsyncs waits for one, so that the journal can start its
     * next file.
     */
    private void syncIfOversized() throws IOException {
        if (uncheckedBytes >= fileBytes) {
            uncheckedBytes = 0;
            if (journal.isOversized()) {
                journal.sync();
            }
        }
    }

    /**
     * Ingests the files after a checkpoint, which keeps the SST files a prefix of the writes, and leaves no older entry
     * that a replay would apply over them.
     */
    @Override
    public synchronized void ingest(List<String> files) throws IOException {
        checkpoint();
        try (IngestExternalFileOptions options = new IngestExternalFileOptions().setMoveFiles(true)) {
            database.ingestExternalFile(files, options);
        } catch (RocksDBException cause) {
            throw Failures.ofWrite(directory, cause);
        }
        ingested++;
    }

    @Override
    public void resume() throws IOException {
        flushRecovered();
        sync();
        journal.reserve(RESUME_BYTES);
    }

    private void apply(byte[] entry, long position) {
        try (WriteBatch writes = new WriteBatch(entry)) {
            writes.put(
                    Reserved.POSITION,
                    ByteBuffer.allocate(Long.BYTES).putLong(position).array());
            unlogged.write(database, writes);
            size.onWritten(entry.length);
        } catch (RocksDBException cause) {
            throw Failures.ofWrite(directory, cause);
        }
    }

    /**
     * Fsyncs the journal. After a failed fsync only the memtable is known to have every batch, so a new SST file
     * replaces the journal.
     */
    @Override
    public void sync() throws IOException {
        recordIngested();
        if (!journal.isSuspect()) {
            journal.sync();
        } else if (Flushes.haveSpace(directory, database)) {
            checkpoint();
        } else {
            throw new IOException("no space left for the SST file that must replace the journal after a failed fsync");
        }
    }

    /**
     * Records the manifest's length after a bulk write. RocksDB has fsynced the manifest, but without its length a
     * truncated one would pass for the state before the bulk write.
     */
    private void recordIngested() throws IOException {
        long wanted = ingested;
        if (recordedIngested.get() < wanted) {
            lengths.recordManifest();
            recordedIngested.accumulateAndGet(wanted, Math::max);
        }
    }

    @Override
    public long syncs() {
        return journal.syncs() + recordedIngested.get();
    }

    @Override
    public List<String> doubts() {
        return journal.doubts();
    }

    @Override
    public void recordSyncedEnd() throws IOException {
        journal.recordSyncedEnd();
    }

    @Override
    public long journalBytes() {
        return lengths.recorded().values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public Journal.Lengths lengths() {
        return lengths;
    }

    @Override
    public long flushedPosition() {
        try {
            byte[] stored = database.get(onlyFiles, Reserved.POSITION);
            long position = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
            if (position > marked) {
                lengths.recordManifest(); // before the journal drops the entries up to this position
                marked = position;
            }
            return position;
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "read", cause);
        } catch (IOException cause) {
            throw Failures.of(directory, "write to", cause);
        }
    }

    @Override
    public void flush() {
        try {
            database.flush(untilDone);
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "flush", cause);
        }
    }

    @Override
    public synchronized void checkpoint() throws IOException {
        recordIngested();
        if (journal.next() != checkpointed) {
            if (!journal.isSuspect()) {
                journal.sync(); // if the flush fails, later entries must begin at the position that it records
            }
            flushAll();
            checkpointed = journal.next();
        }
    }

    private void flushAll() throws IOException {
        apply(BatchForm.of(new Batch()), journal.next());
        flush();
        lengths.recordManifest();
        journal.clear();
        lengths.beginAt(journal.next());
    }

    /** Closes the journal, and leaves its files for the next process. */
    @Override
    public void close() throws IOException {
        try (onlyFiles;
                untilDone) {
            journal.close();
        }
    }
}
