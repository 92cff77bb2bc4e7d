package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the writes of a store, and copies each into the {@link Spool} first. The store gets the number in the same
 * batch, so after a crash it tells which of the spool's writes have taken effect. No write waits for the archive.
 */
final class RecordingStorage implements Storage {
    /** Lies among a replica's log positions, which every release's check accepts and no ordinary backup holds. */
    private static final byte[] POSITION = {Keys.META, Keys.LOG_POSITION, 'a'};

    /** The moment after a write. The spool's closed files end with it, unless they have a gap. */
    record Cut(long write, long commit, long timeUs) {}

    /** The state of the store at a cut. */
    record State(Cut cut, Snapshot snapshot) {}

    private final Storage store;
    private final Spool spool;
    private final Spool.@Nullable Shipped recovered;
    private final boolean isNew;

    /** Guards the spool, and keeps it in step with the store. */
    private final ReentrantLock writes = new ReentrantLock();

    private final ReentrantLock fsyncs = new ReentrantLock();

    private final AtomicLong written = new AtomicLong();
    private volatile long durable = -1;
    private volatile boolean isClosed;
    private volatile Runnable beforeClose = () -> {};
    private volatile Runnable afterSync = () -> {};
    private long commit;

    /** False until there is something to continue: the archive of an earlier process, or a base. */
    private boolean isRecording;

    RecordingStorage(Storage store, Spool spool) {
        this.store = store;
        this.spool = spool;
        try (Snapshot snapshot = store.snapshot()) {
            byte[] position = snapshot.get(POSITION);
            if (position != null) {
                written.set(new ByteReader(position).varint());
            }
            this.isNew = snapshot.get(Keys.meta(Keys.HEAD)) == null;
            if (!isNew) {
                commit = Metadata.head(snapshot).commit();
            }
        }
        this.recovered = spool.recover(written(), commit);
        this.isRecording = recovered != null;
    }

    /** Returns how far an earlier process has archived; null if a base is needed. */
    Spool.@Nullable Shipped recovered() {
        return recovered;
    }

    /** Whether the store was empty when it was opened. */
    boolean isNew() {
        return isNew;
    }

    /** Declares that the store has exactly a state that the archive has, and spools every later write. */
    void continueFrom(Spool.Shipped state) {
        locked(() -> {
            written.set(state.write());
            isRecording = true;
            store.write(position(new Batch(), state.write()));
            spool.saveShipped(state, true);
        });
    }

    /** Returns the number of the last write. Does not block. */
    long written() {
        return written.get();
    }

    long pendingBytes() {
        return spool.bytes();
    }

    /** Sets the task that runs when the database has ended its writes, and the store is still open. */
    void beforeClose(Runnable task) {
        beforeClose = task;
    }

    @Override
    public void write(Batch batch) {
        locked(() -> {
            if (!isRecording) {
                store.write(batch);
                return;
            }
            Batch numbered = new Batch();
            batch.operations().forEach(numbered::add);
            record(commitOf(batch), () -> {
                spool.append(written() + 1, commit, batch);
                store.write(withPosition(numbered));
            });
        });
    }

    private Batch withPosition(Batch batch) {
        return position(batch, written() + 1);
    }

    private static Batch position(Batch batch, long write) {
        batch.put(POSITION, Metadata.number(write));
        return batch;
    }

    private static long commitOf(Batch batch) {
        long newest = 0;
        for (Batch.Operation operation : batch.operations()) {
            if (operation instanceof Batch.Put put) {
                newest = Math.max(newest, Metadata.commitOf(put));
            }
        }
        return newest;
    }

    private void record(long newCommit, Runnable write) {
        try {
            write.run();
        } catch (Throwable e) {
            spool.cut(written(), commit);
            throw e;
        }
        commit = Math.max(commit, newCommit);
        written.incrementAndGet();
    }

    @Override
    public @Nullable BulkWrite startBulkWrite(long bytes) {
        BulkWrite bulk = store.startBulkWrite(bytes);
        return bulk == null ? null : new RecordedBulkWrite(bulk);
    }

    private final class RecordedBulkWrite implements BulkWrite {
        private final BulkWrite bulk;
        private final Spool.Bulk copy = spool.new Bulk();
        private long newCommit;

        RecordedBulkWrite(BulkWrite bulk) {
            this.bulk = bulk;
        }

        @Override
        public boolean accepts(Batch.Operation operation) {
            return bulk.accepts(operation);
        }

        @Override
        public void add(Batch batch) {
            newCommit = Math.max(newCommit, commitOf(batch));
            locked(() -> copy.add(batch));
            bulk.add(batch);
        }

        @Override
        public void commit() {
            locked(() -> {
                if (!isRecording) {
                    bulk.commit();
                    return;
                }
                spool.cut(written(), commit);
                record(newCommit, () -> {
                    copy.finish(written() + 1);
                    bulk.add(withPosition(new Batch()));
                    bulk.commit();
                });
            });
        }

        @Override
        public void close() {
            try (bulk) {
                locked(copy::discard);
            }
        }
    }

    @Override
    public void sync() {
        fsync(Long.MAX_VALUE);
        afterSync.run();
    }

    /** Sets the task with which each {@link #sync} ends, and whose failure is that of the fsync. */
    void afterSync(Runnable task) {
        afterSync = task;
    }

    /** Returns once a write is durable. The archive must not get ahead of the store. */
    void makeDurable(long write) {
        if (durable < write) {
            fsync(write);
        }
    }

    private void fsync(long needed) {
        fsyncs.lock();
        try {
            if (durable < needed) {
                requireOpen();
                long covered = written();
                store.sync();
                durable = covered;
            }
        } finally {
            fsyncs.unlock();
        }
    }

    /** Closes the spool's open file. */
    Cut cut() {
        return get(() -> {
            spool.cut(written(), commit);
            return new Cut(written(), commit, Micros.now());
        });
    }

    /** Takes the snapshot for a base, which the caller closes, and spools every later write. */
    State cutForBase() {
        return get(() -> {
            requireOpen();
            Snapshot snapshot = store.snapshot();
            commit = Metadata.head(snapshot).commit();
            isRecording = true;
            Cut cut = cut();
            spool.resume();
            return new State(cut, snapshot);
        });
    }

    /** Frees the spool's disk space, because only a new base can continue the archive. */
    void abandonSpool() {
        locked(() -> {
            spool.cut(written(), commit);
            spool.abandon();
        });
    }

    @Nullable
    SpoolFile oldestPending() {
        return get(() -> Optional.ofNullable(spool.oldest())).orElse(null);
    }

    void release(SpoolFile file) {
        locked(() -> spool.remove(file));
    }

    void saveShipped(Spool.Shipped shipped, boolean isDurable) {
        requireOpen();
        spool.saveShipped(shipped, isDurable);
    }

    /** Reads a few entries, on a thread that may outlive the store. */
    <T> T read(Function<Snapshot, T> reader) {
        return get(() -> {
            requireOpen();
            try (Snapshot snapshot = store.snapshot()) {
                return reader.apply(snapshot);
            }
        });
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IbidException(ErrorCode.STORE_CLOSED, "the database is closed");
        }
    }

    private void locked(Runnable task) {
        writes.lock();
        try {
            task.run();
        } finally {
            writes.unlock();
        }
    }

    private <T> T get(Supplier<T> task) {
        writes.lock();
        try {
            return task.get();
        } finally {
            writes.unlock();
        }
    }

    @Override
    public Snapshot snapshot() {
        return store.snapshot();
    }

    @Override
    public void deferMerges(boolean isDeferred) {
        store.deferMerges(isDeferred);
    }

    @Override
    public void verifyFiles() {
        store.verifyFiles();
    }

    @Override
    public void erase(List<byte[]> keyPrefixes) {
        store.erase(keyPrefixes);
    }

    @Override
    public void verifyBlocks() {
        store.verifyBlocks();
    }

    @Override
    public void watchDamage(Consumer<IbidException> listener) {
        store.watchDamage(listener);
    }

    @Override
    public List<String> doubts() {
        return store.doubts();
    }

    @Override
    public void dropCache() {
        store.dropCache();
    }

    @Override
    public long sizeBytes() {
        return store.sizeBytes();
    }

    @Override
    public long syncs() {
        return store.syncs();
    }

    /** Lets the archiver finish first, because a base holds a snapshot. */
    @Override
    public void closeSnapshots() {
        beforeClose.run();
        store.closeSnapshots();
    }

    @Override
    public void close() {
        beforeClose.run();
        fsyncs.lock();
        try {
            locked(() -> {
                isClosed = true;
                spool.cut(written(), commit);
            });
        } finally {
            fsyncs.unlock();
        }
        store.close();
    }
}
