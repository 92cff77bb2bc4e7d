package io.ibid.cluster.replica;

import io.ibid.core.replication.Term;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.HeapFullException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Presents a {@link Term} as a storage whose {@code sync} waits for the log instead of the local disk. Every wait ends
 * when the term does, at the latest.
 */
final class TermStorage implements Storage {
    private final Monitor monitor;
    private final Term term;
    private final AtomicLong syncs = new AtomicLong();

    TermStorage(Monitor monitor, Term term) {
        this.monitor = monitor;
        this.term = term;
    }

    @Override
    public Snapshot snapshot() {
        return monitor.get(term::snapshot);
    }

    @Override
    public void write(Batch batch) {
        try {
            monitor.awaitUninterruptibly(() -> {
                boolean accepts = term.acceptsWrite();
                if (accepts) {
                    term.write(batch);
                }
                return accepts;
            });
        } catch (OutOfMemoryError full) {
            throw HeapFullException.of(full);
        }
    }

    @Override
    public void sync() {
        long ticket = monitor.get(term::flush);
        monitor.awaitUninterruptibly(() -> term.isDurable(ticket));
        syncs.incrementAndGet();
    }

    @Override
    public void erase(List<byte[]> keyPrefixes) {
        term.erase(keyPrefixes);
    }

    @Override
    public long sizeBytes() {
        return term.sizeBytes();
    }

    @Override
    public long syncs() {
        return syncs.get();
    }

    /** Flushes the writes that no caller has waited for. The replica's store stays open. */
    @Override
    public void close() {
        monitor.run(term::flush);
    }
}
