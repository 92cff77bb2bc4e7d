package io.ibid.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.sorted.Background;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.disk.SimulatedFolder.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * One seeded history of a store over several processes. Before every write, fsync and deletion it cuts the power of a
 * copy of the disk, and opens that copy: the content must be the last acknowledged state or a later one. Each process
 * starts from a crash of the one before, so the power is also cut during recovery.
 */
final class CrashRun {
    /** A fault of the store that the run must notice, imitated on the disk. Returns false to skip the operation. */
    interface Sabotage {
        Sabotage NONE = (folder, operation, file) -> true;

        boolean before(SimulatedFolder folder, Operation operation, String file);
    }

    /** A disk, and the states that a store may find on it. */
    private record Crash(SimulatedFolder folder, List<MemoryStorage> allowed) {}

    private final long seed;
    private final Random random;
    private final Workload workload;
    private final Sabotage sabotage;
    private final StoreCipher cipher = new NonceCheckingCipher();

    private SimulatedFolder folder = new SimulatedFolder();
    private MemoryStorage model = new MemoryStorage();
    private List<MemoryStorage> allowed = new ArrayList<>(List.of(model));
    private @Nullable Crash crash;
    private int operations;
    private int cuts;
    private boolean injectsErrors;
    /** Whether the store is being changed. The reads that compare it with the model do not fail. */
    private boolean isActing;

    /** Kept here, because the store would catch it in a background step. */
    private @Nullable Throwable violation;

    CrashRun(long seed, Sabotage sabotage) {
        this.seed = seed;
        this.sabotage = sabotage;
        random = new Random(new Random(seed).nextLong());
        workload = new Workload(random);
    }

    /** Returns the number of power cuts. */
    int run(ThresholdCoverage coverage) {
        Tuning tuning = Tuning.tiny(seed)
                .with(DiskThreshold.MERGE_STEP_BYTES, 256 << random.nextInt(6))
                .with(DiskThreshold.BULK_SORT_BYTES, 1 << 10)
                .with(DiskThreshold.RECLAIM_MIN_BYTES, 4 << 10)
                .recordingTo(coverage);
        try (Tuning.Scope scope = tuning.install()) {
            for (int process = 0; process < 4 && violation == null; process++) {
                runProcess();
            }
        } catch (RuntimeException | AssertionError failure) {
            violation = violation == null ? failure : violation;
        }
        if (violation != null) {
            throw new AssertionError("seed " + seed + ": " + violation.getMessage(), violation);
        }
        return cuts;
    }

    private Storage open(SimulatedFolder disk, Background background, long memtableBytes, boolean mayBeTorn) {
        MemoryAccount memory =
                MemoryAccounts.ofHeap(16 << 10 << random.nextInt(14)).of(MemoryUse.STORE);
        return SortedStorage.open(disk, new StoreOptions(cipher, background, memtableBytes, memory, warning -> {
            boolean isOfTornSector = mayBeTorn && warning.contains("is torn or damaged");
            if (!isOfTornSector && !isOfInjectedFault(warning) && !warning.contains("restored from its copy")) {
                violation = new AssertionError(warning);
            }
        }));
    }

    private static boolean isOfInjectedFault(String message) {
        return message.contains("injected") || message.contains("space") || message.contains("full");
    }

    private void runProcess() {
        operations = 0;
        folder.setHook(this::beforeOperation);
        ManualBackground background = new ManualBackground();
        Storage storage = open(folder, background, 2_000 << random.nextInt(4), false);
        model = match(storage);
        acknowledge();
        injectsErrors = random.nextInt(3) == 0;
        folder.setReadHook(file -> {
            if (injectsErrors && isActing && random.nextInt(15) == 0) {
                throw new IOException("injected");
            }
            return true;
        });
        if (random.nextInt(4) == 0) {
            folder.setCapacity(folder.usedBytes() + random.nextInt(100 << 10));
        }
        int diligence = random.nextInt(5);
        for (int round = random.nextInt(12); round > 0 && violation == null; round--) {
            try (Snapshot held = storage.snapshot();
                    Snapshot expected = model.snapshot()) {
                isActing = true;
                for (int i = 0; i < 6; i++) {
                    for (int steps = random.nextInt(2 * diligence + 1); steps > 0; steps--) {
                        background.runOne(random);
                    }
                    act(storage);
                }
                isActing = false;
                workload.compare(held, expected, () -> background.runOne(random));
            }
            try (Snapshot newest = storage.snapshot();
                    Snapshot expected = model.snapshot()) {
                workload.compare(newest, expected, () -> background.runOne(random));
            }
        }
        injectsErrors = false;
        folder.setCapacity(Long.MAX_VALUE);
        write(storage); // it has healed
        storage.close();
        acknowledge();
        cutPower("after closing");
        assertThat(folder.openFiles()).isZero();
        if (crash != null && random.nextInt(5) > 0) {
            folder = crash.folder;
            allowed = crash.allowed;
        }
    }

    private void act(Storage storage) {
        try {
            switch (random.nextInt(20)) {
                case 0 -> storage.erase(List.of(new byte[0]));
                case 1 -> storage.deferMerges(random.nextInt(3) == 0);
                case 2, 3 -> writeInBulk(storage);
                default -> write(storage);
            }
            if (random.nextBoolean()) {
                storage.sync();
                acknowledge();
            }
        } catch (IbidException failure) {
            if (failure.code() != ErrorCode.STORE_BACKEND || !isOfInjectedFault(String.valueOf(failure.getMessage()))) {
                throw failure;
            }
        }
    }

    private void write(Storage storage) {
        Batch batch = workload.batch(model);
        storage.write(batch);
        model = model.fork();
        model.write(batch);
        allowed.add(model);
    }

    private void writeInBulk(Storage storage) {
        MemoryStorage next = model.fork();
        try (BulkWrite bulk = Objects.requireNonNull(storage.startBulkWrite(Long.MAX_VALUE))) {
            for (int left = random.nextInt(8); left > 0; left--) {
                Batch batch = workload.batch(next);
                bulk.add(batch);
                next.write(batch);
                if (left % 3 != 0) {
                    bulk.flush();
                }
            }
            if (random.nextInt(5) > 0) {
                allowed.add(next);
                bulk.commit();
                model = next;
            }
        }
    }

    private void acknowledge() {
        allowed = new ArrayList<>(List.of(model));
    }

    private boolean beforeOperation(Operation operation, String file) throws IOException {
        cutPower("before " + operation + " " + file);
        if (random.nextInt(++operations) == 0) {
            crash = new Crash(
                    random.nextBoolean() ? folder.afterPowerCut(random) : folder.afterKill(), new ArrayList<>(allowed));
        }
        if (injectsErrors && random.nextInt(15) == 0) {
            throw new IOException("injected");
        }
        return sabotage.before(folder, operation, file);
    }

    private void cutPower(String when) {
        try {
            if (violation == null) {
                cuts++;
                match(open(folder.afterTearingPowerCut(random), new ManualBackground(), 1 << 20, true));
            }
        } catch (RuntimeException | AssertionError failure) {
            violation = new AssertionError("power cut " + cuts + " " + when + ": " + failure.getMessage(), failure);
        }
    }

    private MemoryStorage match(Storage storage) {
        List<ByteBuffer> content = Workload.content(storage);
        return allowed.stream()
                .filter(state -> Workload.content(state).equals(content))
                .findFirst()
                .orElseThrow(
                        () -> new AssertionError("the store holds neither the acknowledged state nor a later one"));
    }
}
