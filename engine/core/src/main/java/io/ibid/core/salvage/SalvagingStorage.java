package io.ibid.core.salvage;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.storage.file.KeptFiles;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.check.Rebuild;
import io.ibid.core.store.check.SalvageReport;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The storage of a device, which has no operator. It salvages its files when it is opened, and again whenever its
 * database requests that. Only {@code store/corrupt} starts a salvage, so a newer format or a failed read is never
 * mistaken for damage.
 *
 * <p>Confinement as in {@link Storage}. A salvage closes all snapshots, whose reads then fail with
 * {@link SalvageInterruption}.
 */
public final class SalvagingStorage implements Storage {
    private static final Logger LOG = Logs.of(SalvagingStorage.class);

    private final StoreFiles files;
    private final StoreSalvage.Surroundings surroundings;
    private final UnaryOperator<IbidException> explain = this::explain;
    private final AtomicBoolean areNamesStale = new AtomicBoolean(true);
    private final AtomicBoolean isTidying = new AtomicBoolean();

    /** Null during a salvage, and after one that has left the store unusable. */
    private volatile @Nullable Storage current;

    private volatile Consumer<IbidException> listener = damage -> {};
    private volatile boolean hasBeenReplaced;
    private volatile boolean isClosed;
    private final AtomicLong earlierSyncs = new AtomicLong();

    /** When the {@link KeptFiles} are next checked for expiry. */
    private volatile long nextExpiryMs = Long.MIN_VALUE;

    private SalvagingStorage(StoreFiles files, StoreSalvage.Surroundings surroundings) {
        this.files = files;
        this.surroundings = surroundings;
    }

    /**
     * Opens or creates the storage, and salvages it if it is damaged. Blocks.
     *
     * @param knownDamage clauses about damage that the platform has found below the store. Any of them forces a salvage
     * @throws IbidException as {@link StoreFiles#open}; {@code store/backend} also if the store is unusable and its
     *     salvage lacks space
     */
    public static SalvagingStorage open(
            StoreFiles files, StoreSalvage.Surroundings surroundings, List<String> knownDamage) {
        SalvagingStorage storage = new SalvagingStorage(files, surroundings);
        if (!knownDamage.isEmpty()) {
            storage.install(storage.repairAndOpen(knownDamage, 0));
            return storage;
        }
        try {
            storage.install(storage.openFinished(0, true));
        } catch (IbidException failure) {
            if (failure.code() != ErrorCode.STORE_CORRUPT) {
                throw failure;
            }
            storage.salvageAtOpening(failure);
        }
        return storage;
    }

    private void salvageAtOpening(IbidException damage) {
        LOG.warn("The store is damaged, and is being salvaged: {}", Damage.withoutRemedy(damage));
        try {
            install(repairAndOpen(List.of(), 0));
        } catch (IbidException failure) {
            // The salvage may only lack space, and the intact data should be readable until there is some.
            try {
                install(openFinished(0, false));
            } catch (IbidException unusable) {
                failure.addSuppressed(unusable);
                throw failure;
            }
            LOG.warn(
                    "Salvaging the store failed, and is retried when the damage is met again: {}",
                    failure.getMessage());
        }
    }

    /**
     * Closes the storage with all its snapshots, salvages it, and opens it again. Requires the write lock, and that no
     * fsync is in flight.
     *
     * @param leastCommit the least commit at which a rebuilt store continues
     * @throws IbidException if the salvage has failed. The storage is then {@linkplain #isOpen open} as before, if that
     *     is possible
     */
    public void salvage(long leastCommit) {
        verifyFiles(); // the folder of this name may be another one by now
        try {
            closeUntilSalvaged();
            install(repairAndOpen(List.of(), leastCommit));
        } catch (IbidException | OutOfMemoryError failure) {
            try {
                install(openFinished(leastCommit, false));
            } catch (IbidException unusable) {
                failure.addSuppressed(unusable);
            }
            throw failure;
        }
    }

    /** Closes the storage with all its snapshots until the next {@link #salvage}, whose requirements apply. */
    public void closeUntilSalvaged() {
        Storage damaged = current;
        hasBeenReplaced = true;
        current = null;
        if (damaged != null) {
            earlierSyncs.addAndGet(damaged.syncs());
            closeUnderReaders(damaged);
        }
    }

    @RetriedOnFullHeap
    private static void closeUnderReaders(Storage damaged) {
        while (true) {
            damaged.closeSnapshots();
            try {
                damaged.close();
                return;
            } catch (IllegalStateException snapshotOpen) {
                // A reader was already past the check of `current`. No further one can follow it.
                LOG.debug("Closing the damaged store is repeated: {}", snapshotOpen.getMessage());
            } catch (IbidException unflushed) {
                // The storage is closed all the same, and all confirmed writes are in its journal.
                LOG.debug("Flushing the damaged store failed: {}", unflushed.getMessage());
                return;
            }
        }
    }

    /**
     * Opens a database on this storage. If that meets damage that opening the storage did not find, salvages and tries
     * once more.
     *
     * @param durable this storage, or its cache
     * @param opening leaves no task behind when it fails
     */
    public <T> T openSalvaged(Storage durable, Supplier<T> opening) {
        try {
            return opening.get();
        } catch (DamagedFileException damage) {
            LOG.warn("Opening the database has met damage, and the store is being salvaged: {}", damage.getMessage());
            salvage(0);
            durable.dropCache();
            return opening.get();
        }
    }

    public boolean isOpen() {
        return current != null;
    }

    private Storage repairAndOpen(List<String> knownDamage, long leastCommit) {
        StoreSalvage salvage = newSalvage(StoreSalvage.Mode.UNASKED, leastCommit);
        knownDamage.forEach(salvage.damage()::lose);
        files.repair(salvage);
        Storage repaired = openFinished(leastCommit, false);
        logFindings(salvage);
        return repaired;
    }

    @RetriedOnFullHeap
    private static void logFindings(StoreSalvage salvage) {
        List<String> findings = salvage.damage().sentences();
        LOG.warn(
                "The store is salvaged{}",
                findings.isEmpty()
                        ? ". All its data is intact"
                        : ", and system:losses lists what that has cost: " + String.join("; ", findings));
    }

    private StoreSalvage newSalvage(StoreSalvage.Mode mode, long leastCommit) {
        try {
            StoreSalvage salvage = new StoreSalvage(
                    surroundings, mode, SpareNames.read(files.folder(), files.cipher()), SalvageReport.NONE);
            salvage.continueFrom(leastCommit);
            return salvage;
        } catch (IOException cause) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "cannot salvage the store " + files.folder() + ": " + cause.getMessage(),
                    cause);
        }
    }

    /** Opens the files, finishes a salvage that has begun, and decodes the tables that opening a database reads. */
    private Storage openFinished(long leastCommit, boolean verifies) {
        Storage storage = files.open();
        try {
            boolean isUnfinished;
            try (Snapshot snapshot = storage.snapshot()) {
                Rebuild.requireKnownFormat(snapshot);
                isUnfinished = Metadata.isSalvaging(snapshot);
            }
            if (verifies && !DiskThreshold.VERIFIED_STORE_BYTES.isExceededBy(storage.sizeBytes())) {
                storage.verifyBlocks();
            }
            if (isUnfinished) {
                newSalvage(StoreSalvage.Mode.UNASKED, leastCommit).finish(storage);
            }
            String problem = Check.problemOfOpening(storage);
            if (problem != null) {
                StoreSalvage salvage = newSalvage(StoreSalvage.Mode.THOROUGH, leastCommit);
                salvage.damage().lose(problem);
                storage.write(salvage.mark());
                salvage.finish(storage);
            }
            return storage;
        } catch (RuntimeException | Error failure) {
            closeUnderReaders(storage);
            throw failure;
        }
    }

    @RetriedOnFullHeap
    private void install(Storage storage) {
        areNamesStale.set(true);
        nextExpiryMs = Long.MIN_VALUE;
        current = storage;
        storage.watchDamage(damage -> listener.accept(damage));
        if (isClosed) {
            close();
        }
    }

    private Storage require() {
        Storage storage = current;
        if (storage == null) {
            throw new SalvageInterruption();
        }
        return storage;
    }

    /** Rewords an error for a device, whose errors must not name an operator's command. */
    private IbidException explain(IbidException failure) {
        if (failure instanceof DamagedFileException) {
            return new DamagedFileException(
                    Damage.withoutRemedy(failure) + "; the device salvages itself, so try again", failure);
        }
        boolean isInterrupted = failure.code() == ErrorCode.STORE_CLOSED && hasBeenReplaced && !isClosed;
        return isInterrupted ? new SalvageInterruption() : failure;
    }

    @Override
    public Snapshot snapshot() {
        try {
            return new GuardedSnapshot(require().snapshot(), explain);
        } catch (IbidException failure) {
            throw explain(failure);
        }
    }

    @Override
    public void write(Batch batch) {
        boolean changesNames = SpareNames.concerns(batch);
        try {
            require().write(batch);
        } catch (IbidException failure) {
            throw explain(failure);
        }
        if (changesNames) {
            areNamesStale.set(true);
        }
    }

    @Override
    public @Nullable BulkWrite startBulkWrite(long bytes) {
        BulkWrite bulk = require().startBulkWrite(bytes);
        return bulk == null ? null : new TrackedBulkWrite(bulk, areNamesStale);
    }

    private record TrackedBulkWrite(BulkWrite bulk, AtomicBoolean areNamesStale) implements BulkWrite {
        @Override
        public boolean accepts(Batch.Operation operation) {
            return bulk.accepts(operation);
        }

        @Override
        public void add(Batch batch) {
            bulk.add(batch);
        }

        @Override
        public void flush() {
            bulk.flush();
        }

        @Override
        public void commit() {
            bulk.commit();
            areNamesStale.set(true);
        }

        @Override
        public void close() {
            bulk.close();
        }
    }

    @Override
    public void sync() {
        Storage storage = require();
        storage.sync();
        boolean isDue = areNamesStale.get()
                || (nextExpiryMs != Long.MAX_VALUE && surroundings.clock().wallMs() >= nextExpiryMs);
        if (isDue && isTidying.compareAndSet(false, true)) {
            try {
                tidy(storage);
            } finally {
                isTidying.set(false);
            }
        }
    }

    /** Updates the spare names and expires the kept files. A failure loses no write, and the next fsync retries. */
    private void tidy(Storage storage) {
        try {
            long nowMs = surroundings.clock().wallMs();
            if (nowMs >= nextExpiryMs) {
                nextExpiryMs = Long.MAX_VALUE;
                nextExpiryMs = KeptFiles.expire(files.folder(), nowMs);
            }
            if (areNamesStale.getAndSet(false)) {
                try (Snapshot snapshot = storage.snapshot()) {
                    SpareNames.update(files.folder(), files.cipher(), snapshot);
                }
            }
        } catch (IOException | IbidException failure) {
            areNamesStale.set(true);
            LOG.debug("Updating the spare files of the store {} failed: {}", files.folder(), failure.getMessage());
        }
    }

    /** The copies of damaged files hold the erased values too. */
    @Override
    public void erase(List<byte[]> keyPrefixes) {
        require().erase(keyPrefixes);
        if (nextExpiryMs != Long.MAX_VALUE) {
            try {
                KeptFiles.delete(files.folder());
            } catch (IOException failure) {
                LOG.warn(
                        "Deleting the damaged files that the store {} has kept failed: {}",
                        files.folder(),
                        failure.getMessage());
            }
        }
    }

    @Override
    public void deferMerges(boolean isDeferred) {
        Storage storage = current;
        if (storage != null) {
            storage.deferMerges(isDeferred);
        }
    }

    @Override
    public void verifyFiles() {
        Storage storage = current;
        if (storage != null) {
            storage.verifyFiles();
        }
    }

    @Override
    public void verifyBlocks() {
        require().verifyBlocks();
    }

    @Override
    public void watchDamage(Consumer<IbidException> next) {
        listener = next;
        require().watchDamage(next);
    }

    @Override
    public List<String> doubts() {
        return require().doubts();
    }

    @Override
    public long sizeBytes() {
        try {
            return require().sizeBytes();
        } catch (IbidException failure) {
            throw explain(failure);
        }
    }

    @Override
    public long syncs() {
        Storage storage = current;
        return earlierSyncs.get() + (storage == null ? 0 : storage.syncs());
    }

    @Override
    public void closeSnapshots() {
        isClosed = true;
        Storage storage = current;
        if (storage != null) {
            storage.closeSnapshots();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        Storage storage = current;
        if (storage != null) {
            storage.close();
        }
    }
}
