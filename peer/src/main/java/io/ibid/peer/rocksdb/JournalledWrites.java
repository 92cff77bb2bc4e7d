package io.ibid.peer.rocksdb;

import io.ibid.core.storage.Batch;
import io.ibid.peer.journal.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Writes each batch to the journal and to RocksDB, whose own log is off.
 *
 * <p>RocksDB keeps what is new in memory and writes it to files when there is enough of it, always a whole beginning of all that was written. With each batch goes the
 * position behind it in the journal, so that the files themselves say what is in them: at the next opening, exactly the entries behind
 * that position are written again. Each once, because a key that is removed once must have been put once.
 */
final class JournalledWrites implements Journal.Home, AutoCloseable {

    /** How many files the journal may have. They are half as long as a memory table: their sum bounds what is replayed after a crash. */
    private static final int FILES_MAX = 8;

    /**
     * A reader steps over each key that was removed in the memory table, about 0.2 µs for one. A file has neither the key nor its removal,
     * so with this many the table becomes a file, however much room it has left.
     */
    private static final long REMOVALS_MAX = 65_536;

    private static final long COUNT_EVERY_BYTES = 256 << 10;

    private final Path directory;
    private final RocksDB database;
    private final WriteOptions unlogged;
    private final ReadOptions onlyFiles = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER);
    private final FlushOptions untilDone = new FlushOptions().setWaitForFlush(true);
    private final FlushOptions inBackground =
            new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true);
    private final ManifestMark manifest;
    private final Journal journal;
    private final long begin;
    /** What RocksDB's files held when the manifest was marked last. */
    private volatile long marked = -1;

    /** The position in the journal at which removals were counted last. */
    private long counted;

    /** Brings in what the journal holds of earlier processes. */
    JournalledWrites(Path directory, RocksDB database, Settings settings, ManifestMark manifest) throws IOException {
        this.directory = directory;
        this.database = database;
        this.unlogged = settings.unlogged;
        this.manifest = manifest;
        this.journal = new Journal(directory, settings.profile.writeBufferBytes / 2, FILES_MAX, this);
        try {
            if (!journal.recover(this::apply)) {
                settleAll();
            }
            begin = journal.next();
        } catch (IOException | RuntimeException cause) {
            close();
            throw cause;
        }
    }

    /**
     * For one thread at a time, or else the two would disagree about the order.
     *
     * @param batch in RocksDB's form
     */
    synchronized void write(byte[] batch) throws IOException {
        long position = journal.append(batch);
        apply(batch, position);
        if (position - counted >= COUNT_EVERY_BYTES) {
            counted = position;
            boundRemovals();
        }
    }

    private void boundRemovals() {
        try {
            if (database.getLongProperty("rocksdb.num-deletes-active-mem-table") >= REMOVALS_MAX) {
                database.flush(inBackground);
            }
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "flush", cause);
        }
    }

    private void apply(byte[] entry, long position) {
        try (WriteBatch writes = new WriteBatch(entry)) {
            writes.put(
                    Reserved.POSITION,
                    ByteBuffer.allocate(Long.BYTES).putLong(position).array());
            database.write(unlogged, writes);
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "write to", cause);
        }
    }

    void sync() throws IOException {
        journal.sync();
    }

    long syncs() {
        return journal.syncs();
    }

    @Override
    public long settled() {
        try {
            byte[] stored = database.get(onlyFiles, Reserved.POSITION);
            long position = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
            if (position > marked) {
                manifest.renew(); // before the journal lets go of it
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
    public void settle() {
        try {
            database.flush(untilDone);
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "flush", cause);
        }
    }

    /** Writes everything to RocksDB's files and leaves no journal. */
    void finish() throws IOException {
        if (journal.next() != begin) {
            settleAll();
        }
    }

    private void settleAll() throws IOException {
        apply(BatchForm.of(new Batch()), journal.next());
        settle();
        manifest.renew();
        journal.clear();
    }

    /** Leaves the journal for the next process. */
    @Override
    public void close() throws IOException {
        try (onlyFiles;
                untilDone;
                inBackground) {
            journal.close();
        }
    }
}
