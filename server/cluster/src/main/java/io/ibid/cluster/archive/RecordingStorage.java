package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.LogPosition;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.HeapFullException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Numbers the writes of a store, and copies each into the {@link Spool} first. The store gets its position in the same
 * batch, so after a crash it tells which of the spool's writes have taken effect. No write waits for the archive.
 */
final class RecordingStorage implements Storage {
    private static final Logger LOG = LoggerFactory.getLogger(RecordingStorage.class);

    /** The state of the store at a cut. */
    record State(Stamp cut, Snapshot snapshot) {}

    private final Storage store;
    private final Spool spool;
    private final ArchiveClock clock;
    private final String run;
    private final Spool.@Nullable Shipped recovered;
    private final boolean isNew;

    /** Null on a single server. */
    private final @Nullable ReplayPoints replayPoints;

    /** Guards the spool and the fields below, and keeps them in step with the store. */
    private final ReentrantLock writes = new ReentrantLock();

    private final ReentrantLock fsyncs = new ReentrantLock();

    private volatile Position position;
    private volatile Lineage lineage;
    private volatile long durable = -1;
    private volatile boolean isClosed;
    private volatile Runnable beforeClose = () -> {};
    private volatile Runnable afterSync = () -> {};

    /** The lineage that the store has. The next write replaces it if it differs. */
    private Lineage storedLineage;

    /** The effect of the next write. It begins with that of the writes which have passed no recorder. */
    private WriteEffect upcoming = new WriteEffect();

    private boolean hasBulkWrite;

    /** False until there is something to continue: the archive of an earlier process, or a base. */
    private boolean isRecording;

    /** @param run the id of this process in the store's lineage */
    RecordingStorage(Storage store, Spool spool, ArchiveClock clock, String run) {
        this(store, spool, clock, run, null);
    }

    /** @param replayPoints those of the store, if it is that of a term in a cluster */
    RecordingStorage(Storage store, Spool spool, ArchiveClock clock, String run, @Nullable ReplayPoints replayPoints) {
        this.replayPoints = replayPoints;
        this.store = store;
        this.spool = spool;
        this.clock = clock;
        this.run = run;
        long headCommit;
        try (Snapshot snapshot = store.snapshot()) {
            byte[] stored = snapshot.get(ArchiveKeys.POSITION);
            byte[] runs = snapshot.get(ArchiveKeys.LINEAGE);
            this.isNew = snapshot.get(Keys.meta(Keys.HEAD)) == null;
            this.position = stored == null
                    ? Position.ORIGIN
                    : ArchiveKeys.stampOf(stored, 0).position();
            // A release that knows no lineage may have written the store since.
            boolean isKnown = runs != null && stored != null && position.commit() != Position.UNKNOWN_COMMIT;
            this.storedLineage = isKnown ? Lineage.read(new ByteReader(Objects.requireNonNull(runs))) : Lineage.UNKNOWN;
            headCommit = isNew ? 0 : Metadata.head(snapshot).commit();
        }
        this.recovered = spool.recover(written());
        this.isRecording = recovered != null || (replayPoints != null && replayPoints.isContinuous());
        if (isRecording && position.commit() < headCommit) {
            position = new Position(position.write(), position.changes(), headCommit); // format 1 has not recorded it
        } else if (!isRecording && !isNew) {
            upcoming.countUnrecorded(headCommit);
        }
        this.lineage = storedLineage.continuedBy(run, position);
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
    void continueFrom(Generation generation, Stamp state) {
        locked(() -> {
            long commit = read(snapshot -> Metadata.head(snapshot).commit());
            position = new Position(
                    state.write(),
                    state.position().changes(),
                    Math.max(commit, state.position().commit()));
            storedLineage = generation.lineage().at(state.write());
            lineage = storedLineage.continuedBy(run, position);
            upcoming = new WriteEffect();
            isRecording = true;
            Batch batch = new Batch();
            ArchiveKeys.putPosition(batch, position, state.timeUs());
            batch.put(
                    ArchiveKeys.LINEAGE, storedLineage.writeTo(new ByteWriter()).toByteArray());
            store.write(batch);
            spool.saveShipped(new Spool.Shipped(generation.id(), position, state.timeUs()), true);
        });
    }

    /** Returns the number of the last write. Does not block. */
    long written() {
        return position.write();
    }

    /** Does not block. */
    Position position() {
        return position;
    }

    /** Returns the runs that have written the store, which end with this one. Does not block. */
    Lineage lineage() {
        return lineage;
    }

    /** Names the generation of format 1 that has archived the store before its first run. */
    void adoptRoot(String generation) {
        locked(() -> lineage = lineage.withRoot(generation));
    }

    /**
     * Writes the lineage and further entries of the archive's own, beside the database's writes.
     *
     * @param isChange whether the write counts as a change, which makes this run a branch of its own
     * @return false if nothing was written, because a bulk write excludes all others, or the store has failed
     */
    boolean tryWriteOwn(Batch entries, boolean isChange) {
        return get(() -> {
            if (isChange) {
                upcoming.countAsChange();
            }
            try {
                requireOpen();
                if (!hasBulkWrite) {
                    write(entries);
                }
                return !hasBulkWrite;
            } catch (IbidException e) {
                LOG.warn("Cannot record the state of the archive in the store: {}", e.getMessage());
                return false;
            }
        });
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
        try {
            locked(() -> writeNumbered(batch));
        } catch (OutOfMemoryError full) {
            throw HeapFullException.of(full);
        }
    }

    private void writeNumbered(Batch batch) {
        Batch numbered = new Batch();
        WriteEffect effect = upcoming.copy();
        for (Batch.Operation operation : batch.operations()) {
            numbered.add(operation);
            effect.add(operation);
        }
        LongConsumer prepare = timeUs -> {
            if (isRecording) {
                spool.append(position, numbered, timeUs);
            }
        };
        record(effect, numbered, prepare, () -> store.write(numbered));
    }

    /**
     * Adds the new position to the last batch of a write, and then performs that write.
     *
     * @throws OutOfMemoryError only if the write has had no effect
     */
    private void record(WriteEffect effect, Batch last, LongConsumer prepare, Runnable commit) {
        WriteEffect empty = new WriteEffect();
        Position next = effect.after(position);
        if (!lineage.equals(storedLineage)) {
            last.put(ArchiveKeys.LINEAGE, lineage.writeTo(new ByteWriter()).toByteArray());
        }
        if (replayPoints != null) {
            replayPoints.addTo(last);
        }
        try {
            long timeUs = spool.nowUs();
            ArchiveKeys.putPosition(last, next, timeUs);
            prepare.accept(timeUs);
            try {
                commit.run();
            } catch (OutOfMemoryError full) {
                throw HeapFullException.inDoubt(full);
            }
        } catch (Throwable e) {
            spool.cut(position);
            throw e;
        }
        position = next;
        storedLineage = lineage;
        upcoming = empty;
        if (replayPoints != null) {
            replayPoints.onWritten();
        }
    }

    @Override
    public @Nullable BulkWrite startBulkWrite(long bytes) {
        return get(() -> Optional.ofNullable(store.startBulkWrite(bytes)).map(RecordedBulkWrite::new))
                .orElse(null);
    }

    private final class RecordedBulkWrite implements BulkWrite {
        private final BulkWrite bulk;
        private final Spool.Bulk copy = spool.new Bulk();
        private final WriteEffect effect = upcoming.copy();

        RecordedBulkWrite(BulkWrite bulk) {
            this.bulk = bulk;
            hasBulkWrite = true;
        }

        @Override
        public boolean accepts(Batch.Operation operation) {
            return bulk.accepts(operation);
        }

        @Override
        public void add(Batch batch) {
            batch.operations().forEach(effect::add);
            locked(() -> copy.add(batch));
            bulk.add(batch);
        }

        @Override
        public void commit() {
            try {
                locked(this::commitNumbered);
            } catch (OutOfMemoryError full) {
                throw HeapFullException.of(full);
            }
        }

        private void commitNumbered() {
            Batch last = new Batch();
            spool.cut(position);
            LongConsumer prepare = timeUs -> {
                if (isRecording) {
                    copy.finish(written() + 1, last, timeUs);
                }
                bulk.add(last);
            };
            record(effect, last, prepare, bulk::commit);
        }

        @Override
        public void close() {
            try (bulk) {
                locked(copy::discard);
            } finally {
                locked(() -> hasBulkWrite = false);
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
    Stamp cut() {
        return get(() -> {
            spool.cut(position);
            if (replayPoints != null) {
                replayPoints.onCut(written(), read(LogPosition::of));
            }
            return new Stamp(position, clock.nowUs(), ArchiveClock.monotonicMs());
        });
    }

    /** Takes the snapshot for a base, which the caller closes, and spools every later write. */
    State cutForBase() {
        return get(() -> {
            requireOpen();
            Snapshot snapshot = store.snapshot();
            isRecording = true;
            Stamp cut = cut();
            spool.resume();
            return new State(cut, snapshot);
        });
    }

    /** Frees the spool's disk space, because only a new base can continue the archive. */
    void abandonSpool() {
        locked(() -> {
            spool.cut(position);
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
        if (replayPoints == null) {
            spool.saveShipped(shipped, isDurable);
        } else {
            locked(() -> replayPoints.onShipped(shipped.write()));
        }
    }

    /** Returns the first offset of the log that a successor may need. After a gap, it needs none. */
    long neededOffset() {
        return get(() -> spool.isStopped()
                ? Long.MAX_VALUE
                : Objects.requireNonNull(replayPoints).neededOffset(written()));
    }

    /** Lets a task spool the writes of earlier terms, and queues them before this term's if it returns true. */
    boolean inherit(Predicate<Spool> task) {
        Spool earlier = spool.forEarlierWrites();
        boolean isComplete = false;
        try {
            isComplete = task.test(earlier);
            return isComplete;
        } finally {
            if (isComplete) {
                locked(() -> spool.prepend(earlier));
            } else {
                earlier.abandon();
            }
        }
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
                spool.cut(position);
            });
        } finally {
            fsyncs.unlock();
        }
        store.close();
    }
}
