package io.ibid.simulation.disk;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A store of sorted files under a simulated peer, paired with a model in memory. The peer reads from the files, and
 * each crash is checked against the model. The model alone decides how much a crash keeps, so a run has the same trace
 * with and without files.
 */
public final class SortedDisk {
    private final Random random;
    private final SimulatedFolder folder;
    private final ManualBackground background = new ManualBackground();
    private final Storage storage;

    public SortedDisk(long seed) {
        this(new Random(seed), new SimulatedFolder());
    }

    private SortedDisk(Random random, SimulatedFolder folder) {
        this.random = random;
        this.folder = folder;
        MemoryAccount memory = MemoryAccounts.ofHeap(4 << 20).of(MemoryUse.STORE);
        storage = SortedStorage.open(
                folder,
                new StoreOptions(StoreCipher.NONE, background, 8 << 10 << random.nextInt(4), memory, warning -> {
                    throw new AssertionError(warning);
                }));
    }

    public void write(Batch batch) {
        storage.write(batch);
        background.runOne(random);
    }

    public void sync() {
        storage.sync();
    }

    /** @param model supplies the weights, on which query plans depend. It is closed together with the result */
    public Snapshot snapshot(Snapshot model) {
        return new FileSnapshot(storage.snapshot(), model);
    }

    /**
     * Cuts the power and recovers.
     *
     * @param allowed the last durable state and all later ones
     * @param kept the state with which the result continues
     */
    public SortedDisk cutPower(List<MemoryStorage> allowed, MemoryStorage kept) {
        SortedDisk next = new SortedDisk(random, folder.afterPowerCut(random));
        if (allowed.stream().noneMatch(state -> next.changesTo(state).isEmpty())) {
            throw new AssertionError(
                    "after a power cut the sorted files hold neither the durable state nor a later one");
        }
        next.write(next.changesTo(kept));
        next.sync();
        return next;
    }

    private Batch changesTo(Storage wanted) {
        Batch changes = new Batch();
        forEachDifference(storage, wanted, (key, value) -> changes.remove(key));
        forEachDifference(wanted, storage, changes::put);
        return changes;
    }

    /** Visits the entries of one storage that the other lacks. */
    private static void forEachDifference(Storage one, Storage other, BiConsumer<byte[], byte[]> visit) {
        try (Snapshot own = one.snapshot();
                Snapshot compared = other.snapshot();
                Cursor cursor = own.scan(new byte[0], null, false)) {
            while (cursor.next()) {
                if (!Arrays.equals(cursor.value(), compared.get(cursor.key()))) {
                    visit.accept(cursor.key(), cursor.value());
                }
            }
        }
    }

    private record FileSnapshot(Snapshot files, Snapshot model) implements Snapshot {
        @Override
        public byte @Nullable [] get(byte[] key) {
            return files.get(key);
        }

        @Override
        public Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse) {
            return files.scan(from, to, reverse);
        }

        @Override
        public Cursor scanOnce(byte[] from, byte[] to) {
            return files.scanOnce(from, to);
        }

        @Override
        public long weight(byte[] from, byte[] to) {
            return model.weight(from, to);
        }

        @Override
        public void close() {
            files.close();
            model.close();
        }
    }
}
