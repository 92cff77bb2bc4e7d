package io.ibid.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.sorted.Background;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.core.threshold.Threshold;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.contract.StorageContract;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** The storage contract on sorted files, with real threads in the background. */
@Tag("slow")
class SortedContractTest {
    @TestFactory
    Stream<DynamicTest> with_production_thresholds() {
        return checks(Tuning.production(), 4 << 20);
    }

    @TestFactory
    Stream<DynamicTest> with_the_smallest_thresholds() {
        Tuning tuning = Tuning.production();
        for (Threshold threshold : ThresholdGroup.TABLE.members()) {
            tuning = tuning.with(threshold, threshold.range().tinyMin());
        }
        return checks(tuning, 2 << 10);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a step reports its failure as a warning
    private static Stream<DynamicTest> checks(Tuning tuning, long memtableBytes) {
        return StorageContract.checks().stream()
                .map(check -> DynamicTest.dynamicTest(check.sentence(), () -> {
                    ScheduledExecutorService pool = Executors.newScheduledThreadPool(2);
                    SimulatedFolder folder = new SimulatedFolder();
                    Queue<String> warnings = new ConcurrentLinkedQueue<>();
                    MemoryAccount memory = MemoryAccounts.ofHeap(256 << 20).of(MemoryUse.STORE);
                    Background background = (delayMs, step) -> pool.schedule(step, delayMs, TimeUnit.MILLISECONDS);
                    try (Tuning.Scope scope = tuning.install()) {
                        check.run(() -> SortedStorage.open(
                                folder,
                                new StoreOptions(StoreCipher.NONE, background, memtableBytes, memory, warnings::add)));
                    } finally {
                        pool.shutdownNow();
                    }
                    assertThat(warnings).isEmpty();
                    assertThat(folder.openFiles()).isZero();
                    assertThat(memory.usedBytes()).isZero();
                }));
    }
}
