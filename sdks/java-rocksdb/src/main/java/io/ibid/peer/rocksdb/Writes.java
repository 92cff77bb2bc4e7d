package io.ibid.peer.rocksdb;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * Writes batches to RocksDB: through a journal, or without one where nothing has to survive the process. Thread-safe.
 */
interface Writes extends Closeable {

    /**
     * Writes a batch. Has no effect if it throws.
     *
     * @param batch in RocksDB's format
     */
    void write(byte[] batch) throws IOException;

    /**
     * Moves SST files into RocksDB as one write. Has no effect if it throws.
     *
     * @param files oldest first
     */
    void ingest(List<String> files) throws IOException;

    /** Called before the first write after a failure. Throws while the cause lasts. */
    void resume() throws IOException;

    void sync() throws IOException;

    long syncs();

    /** See {@link io.ibid.core.storage.Storage#doubts}. */
    default List<String> doubts() {
        return List.of();
    }

    /** See {@link io.ibid.core.storage.journal.Journal#recordSyncedEnd}. */
    default void recordSyncedEnd() throws IOException {}

    /** Returns the journal's size on disk. */
    long journalBytes();

    /** Writes all durable data to SST files, and leaves no journal. */
    void checkpoint() throws IOException;
}
