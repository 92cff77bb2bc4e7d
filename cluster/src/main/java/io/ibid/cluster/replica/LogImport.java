package io.ibid.cluster.replica;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;

/** Fills a new log, which no replica follows yet, with the entries of an existing store. One thread. */
public final class LogImport implements AutoCloseable {

    /** @param log empty; closed with this import */
    public LogImport(ReplicationLog log) {}

    /**
     * Ships a batch, and blocks while too many are unconfirmed. Leaves out the position and the place mark of the source.
     *
     * @throws IbidException {@code cluster/unavailable} if the log stops responding; the import must begin again in a new log
     */
    public void write(Batch batch) {
        throw new UnsupportedOperationException("not built yet");
    }

    /**
     * Waits until the log has everything.
     *
     * @return the batch that turns the source store into a replica at the end of the log
     */
    public Batch finish() {
        throw new UnsupportedOperationException("not built yet");
    }

    @Override
    public void close() {}
}
