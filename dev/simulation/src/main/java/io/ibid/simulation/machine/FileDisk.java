package io.ibid.simulation.machine;

import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.salvage.SalvagingStorage;
import io.ibid.core.salvage.SortedFiles;
import io.ibid.core.salvage.StoreFiles;
import io.ibid.core.salvage.StoreSalvage;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.sorted.Background;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.simulation.disk.Destruction;
import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.disk.SimulatedFolder;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A disk on which the store of sorted files runs as it does in production, without a model. Faults affect its files:
 * reads and writes fail, the disk fills up, a power cut tears sectors in the middle of an operation, and stored bytes
 * change. One thread.
 */
public final class FileDisk implements Disk {
    /** A transient fault. It lasts until {@link #repair}, also across restarts, and destroys nothing. */
    public enum TransientFault {
        /** Some reads fail. */
        READ_ERRORS,
        /** Some writes, fsyncs and deletions fail. */
        WRITE_ERRORS,
        /** The files can grow by a few kilobytes at most. */
        FULL
    }

    /** How the stored bytes of a file change. */
    public enum Damage {
        ONE_BIT,
        /** More bits in one sector than a checksum could correct. */
        SEVERAL_BITS,
        GARBAGE_SECTOR
    }

    /** This heap is so small that the store's own cache cannot hide damage for long. */
    private static final long HEAP_BYTES = 16 << 10;

    static final int FAILING_ONE_IN = 3;
    private static final int FREE_BYTES_MAX = 80 << 10;

    private final Random random;
    private final Inspection inspection;
    private final SimulatedFolder folder;
    private @Nullable TransientFault fault;
    private long capacityBytes = Long.MAX_VALUE;
    private @Nullable PowerCut powerCut;
    private @Nullable Storage storage;
    private boolean hadTransientFault;
    private boolean wasEverFullOrSalvaged;
    /** Whether a bit was ever flipped or the power cut, which may have torn a sector. */
    private boolean mayBeDamaged;

    private Destruction destruction = new Destruction();

    /** A power cut that waits for one of the next operations. */
    private static final class PowerCut {
        private final Runnable onCut;
        private int operationsLeft;
        /** The files as the cut has left them; null before it. */
        private @Nullable SimulatedFolder left;

        PowerCut(int operationsLeft, Runnable onCut) {
            this.operationsLeft = operationsLeft;
            this.onCut = onCut;
        }
    }

    /** An empty disk. */
    public FileDisk(long seed, Inspection inspection) {
        this(new Random(seed), inspection, new SimulatedFolder());
    }

    private FileDisk(Random random, Inspection inspection, SimulatedFolder folder) {
        this.random = random;
        this.inspection = inspection;
        this.folder = folder;
        folder.setHook((operation, file) -> beforeChange());
        folder.setReadHook(file -> beforeRead());
    }

    private boolean beforeRead() throws IOException {
        if (inspection.isActive()) {
            return false;
        }
        if (fault == TransientFault.READ_ERRORS && random.nextInt(FAILING_ONE_IN) == 0) {
            throw new IOException("input/output error while reading");
        }
        return true;
    }

    private boolean beforeChange() throws IOException {
        if (powerCut != null && powerCut.operationsLeft-- == 0) {
            powerCut.left = folder.afterTearingPowerCut(random);
            powerCut.onCut.run();
        }
        if (hasLostPower()) {
            throw new IOException("the power is off");
        }
        if (fault == TransientFault.WRITE_ERRORS && random.nextInt(FAILING_ONE_IN) == 0) {
            throw new IOException("input/output error while writing");
        }
        return true;
    }

    /** Opens the store as a server does, without an automatic salvage. */
    Storage open(Background background) {
        storage = SortedStorage.open(folder, options(background));
        return storage;
    }

    /**
     * Opens the store as a device does, with an automatic salvage.
     *
     * @param onSalvage called inside each salvage, at the opening or later
     */
    SalvagingStorage openSalvaging(Background background, StoreSalvage.Surroundings surroundings, Runnable onSalvage) {
        noteDestruction();
        SortedFiles files = new SortedFiles(folder, StoreCipher.NONE, () -> options(background), opened -> {});
        SalvagingStorage salvaging = SalvagingStorage.open(new WatchedFiles(files, onSalvage), surroundings, List.of());
        storage = salvaging;
        return salvaging;
    }

    private StoreOptions options(Background background) {
        return new StoreOptions(
                StoreCipher.NONE,
                background,
                4 << 10 << random.nextInt(4),
                MemoryAccounts.ofHeap(HEAP_BYTES).of(MemoryUse.STORE),
                warning -> {});
    }

    /** Records the destroyed entries before a salvage changes the files. */
    private final class WatchedFiles implements StoreFiles {
        private final StoreFiles files;
        private final Runnable onSalvage;

        WatchedFiles(StoreFiles files, Runnable onSalvage) {
            this.files = files;
            this.onSalvage = onSalvage;
        }

        @Override
        public Folder folder() {
            return files.folder();
        }

        @Override
        public StoreCipher cipher() {
            return files.cipher();
        }

        @Override
        public Storage open() {
            return files.open();
        }

        @Override
        public void repair(StoreSalvage salvage) {
            if (!mayBeDamaged) {
                throw new AssertionError("a store is salvaged although nothing has damaged its files");
            }
            noteDestruction();
            wasEverFullOrSalvaged = true;
            onSalvage.run();
            files.repair(salvage);
        }
    }

    private void noteDestruction() {
        if (folder.isDamaged()) {
            destruction.add(folder);
        }
    }

    /**
     * Returns the entries that were destroyed at the openings and salvages since the last call. The store may not have
     * found all of them yet.
     */
    public Destruction takeDestruction() {
        Destruction taken = destruction;
        destruction = new Destruction();
        return taken;
    }

    /** Returns false after a failed salvage, which leaves the store unusable until the next one. */
    public boolean isOpen() {
        return !(storage instanceof SalvagingStorage salvaging) || salvaging.isOpen();
    }

    // ---- faults

    /** Starts a transient fault, which replaces the current one. */
    public void begin(TransientFault next) {
        wasEverFullOrSalvaged |= next == TransientFault.FULL;
        setFault(
                next,
                next == TransientFault.FULL ? folder.usedBytes() + random.nextInt(FREE_BYTES_MAX) : Long.MAX_VALUE);
    }

    /** Ends the transient fault, and cancels a power cut that has not happened yet. Damage stays. */
    public void repair() {
        setFault(null, Long.MAX_VALUE);
        powerCut = hasLostPower() ? powerCut : null;
    }

    private void setFault(@Nullable TransientFault next, long capacity) {
        fault = next;
        capacityBytes = capacity;
        folder.setCapacity(capacity);
    }

    /**
     * Returns whether the last process ended during a transient fault or lost power, which excuses its failure to open.
     */
    public boolean hadTransientFault() {
        return hadTransientFault;
    }

    /**
     * Cuts the power just before one of the next operations that change the disk. All later operations fail.
     *
     * @param onCut called inside that operation. It must kill the process before any other event runs
     */
    public void cutPowerAtOperation(int skipped, Runnable onCut) {
        if (!hasLostPower()) {
            powerCut = new PowerCut(skipped, onCut);
        }
    }

    private boolean hasLostPower() {
        return powerCut != null && powerCut.left != null;
    }

    /** Damages a random file, and returns its name; null if there is none. */
    public @Nullable String damage(Damage damage) {
        List<String> names = folder.names().stream()
                .filter(name -> folder.durableBytes(name) > 0)
                .toList();
        if (names.isEmpty()) {
            return null;
        }
        String name = names.get(random.nextInt(names.size()));
        damage(name, damage);
        return name;
    }

    /** Flips bits at a random position of this file. */
    public void damage(String name, Damage damage) {
        int position = random.nextInt(folder.durableBytes(name));
        int sector = position - position % SimulatedFolder.SECTOR_BYTES;
        int sectorBytes = Math.min(SimulatedFolder.SECTOR_BYTES, folder.durableBytes(name) - sector);
        int flips = switch (damage) {
            case ONE_BIT -> 1;
            case SEVERAL_BITS -> random.nextInt(2, 9);
            case GARBAGE_SECTOR -> 4 * sectorBytes;
        };
        mayBeDamaged = true;
        for (int i = 0; i < flips; i++) {
            folder.flip(name, sector + random.nextInt(sectorBytes), random.nextInt(Byte.SIZE));
        }
    }

    public boolean wasEverFullOrSalvaged() {
        return wasEverFullOrSalvaged;
    }

    public boolean isDamaged() {
        return folder.isDamaged();
    }

    /** Reads the whole store, as an app does over time. Returns the error, or null. */
    public @Nullable IbidException readAll() {
        try (Snapshot snapshot = snapshot();
                Cursor cursor = snapshot.scan(new byte[0], null, false)) {
            while (cursor.next()) {
                snapshot.get(cursor.key());
            }
            return null;
        } catch (IbidException failure) {
            return failure;
        }
    }

    // ---- the disk

    @Override
    public FileDisk cutPower() {
        mayBeDamaged = true;
        return next(folder.afterTearingPowerCut(random));
    }

    @Override
    public FileDisk reopen() {
        return next(folder.afterKill());
    }

    private FileDisk next(SimulatedFolder files) {
        SimulatedFolder left = powerCut == null ? null : powerCut.left;
        FileDisk next = new FileDisk(random, inspection, left == null ? files : left);
        next.setFault(fault, capacityBytes);
        next.mayBeDamaged = mayBeDamaged || left != null;
        next.destruction = destruction;
        next.wasEverFullOrSalvaged = wasEverFullOrSalvaged;
        next.hadTransientFault = fault != null || left != null;
        return next;
    }

    @Override
    public FileDisk copy(long seed) {
        FileDisk copy = new FileDisk(new Random(seed), inspection, folder.afterKill());
        copy.mayBeDamaged = mayBeDamaged;
        return copy;
    }

    @Override
    public Snapshot snapshot() {
        return Objects.requireNonNull(storage, "the store is not open").snapshot();
    }
}
