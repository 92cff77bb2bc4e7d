package io.ibid.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import io.ibid.core.storage.file.DamageReport;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.sorted.Background;
import io.ibid.core.storage.sorted.SortedSalvage;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.Tuning;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damages each file of a store that has merged tables, flushed tables and a journal. */
@Tag("slow")
class SortedDamageTest {
    private static final int STRIDE = Boolean.getBoolean("ibid.long") ? 1 : 29;

    private final SimulatedFolder original = new SimulatedFolder();
    private final StoreCipher cipher = new NonceCheckingCipher();
    private final ManualBackground background = new ManualBackground();
    private final List<String> warnings = new ArrayList<>();
    private final List<List<ByteBuffer>> history = new ArrayList<>();

    private Storage open(Folder folder) {
        return SortedStorage.open(folder, options(folder));
    }

    private StoreOptions options(Folder folder) {
        return options(folder, cipher);
    }

    private StoreOptions options(Folder folder, StoreCipher cipher) {
        MemoryAccount memory = MemoryAccounts.ofHeap(1 << 28).of(MemoryUse.STORE);
        Background steps = folder.equals(original) ? background : new ManualBackground();
        return new StoreOptions(cipher, steps, 4_000, memory, warnings::add);
    }

    @BeforeEach
    void fill() {
        Tuning small = Tuning.production()
                .with(DiskThreshold.TABLE_BLOCK_BYTES, 300)
                .with(DiskThreshold.TABLE_PARTITION_BLOCKS, 3);
        try (Tuning.Scope scope = small.install()) {
            Storage storage = open(original);
            MemoryStorage model = new MemoryStorage();
            Workload workload = new Workload(new Random(3));
            for (int i = 0; i < 26; i++) {
                Batch batch = workload.batch(model);
                model.write(batch);
                storage.write(batch);
                storage.sync();
                background.runAll();
                history.add(Workload.content(model));
            }
        }
        assertThat(original.names()).filteredOn(name -> name.endsWith(".table")).hasSizeGreaterThan(1);
        assertThat(original.names()).anyMatch(name -> name.endsWith(".wal"));
    }

    @Test
    void a_flipped_bit_is_detected() throws IOException {
        for (String name : original.names()) {
            byte[] content = original.content(name);
            for (int at = 0; at < content.length; at += STRIDE) {
                byte[] flipped = content.clone();
                flipped[at] ^= (byte) (1 << at % 8);
                assertDetected(name, with(name, flipped));
            }
        }
    }

    @Test
    void a_truncated_or_missing_file_is_detected() throws IOException {
        for (String name : original.names()) {
            byte[] content = original.content(name);
            for (int length = 0; length < content.length; length += 128) {
                assertDetected(name, with(name, Arrays.copyOf(content, length)));
            }
            assertDetected(name, with(name, Arrays.copyOf(content, content.length - 1)));
            SimulatedFolder folder = original.afterKill();
            folder.delete(name);
            assertDetected(name, folder);
        }
    }

    @Test
    void a_salvage_recovers_a_store_without_manifests() throws IOException {
        SimulatedFolder folder = original.afterKill();
        open(folder).close();
        folder.delete("manifest-a");
        folder.delete("manifest-b");
        assertThat(SortedStorage.exists(folder)).isTrue();
        assertThatThrownBy(() -> open(folder)).hasMessageContaining("both damaged or missing");
        assertThat(salvage(folder).hasLosses()).isTrue();
        try (Storage salvaged = open(folder)) {
            assertThat(Workload.content(salvaged)).isEqualTo(history.getLast());
        }
    }

    @Test
    void without_both_manifests_an_earlier_removal_does_not_undo_a_bulk_write() throws IOException {
        SimulatedFolder running = new SimulatedFolder();
        byte[] key = {1};
        Batch removal = new Batch();
        removal.remove(key);
        Batch returned = new Batch();
        returned.put(key, new byte[] {2});
        Storage storage = SortedStorage.open(running, options(running, StoreCipher.NONE));
        storage.write(removal);
        storage.sync();
        try (BulkWrite bulk = storage.startBulkWrite(Long.MAX_VALUE)) {
            bulk.add(returned);
            bulk.commit();
        }
        SimulatedFolder folder = running.afterKill();
        folder.delete("manifest-a");
        folder.delete("manifest-b");

        StoreOptions options = options(folder, StoreCipher.NONE);
        SortedSalvage.repair(folder, options, new DamageReport(), put -> 0, Batch::new);

        try (Storage salvaged = SortedStorage.open(folder, options);
                Snapshot snapshot = salvaged.snapshot()) {
            assertThat(snapshot.get(key)).containsExactly(2);
        }
    }

    @Test
    void a_salvage_keeps_no_copy_of_data_that_waits_for_its_erasure() {
        SimulatedFolder running = original.afterKill();
        Storage storage = open(running);
        for (boolean isErasing : new boolean[] {false, true}) {
            if (isErasing) {
                storage.erase(List.of());
            }
            SimulatedFolder folder = running.afterKill();
            String table = folder.names().stream()
                    .filter(name -> name.endsWith(".table"))
                    .findFirst()
                    .orElseThrow();
            folder.setContent(table, Arrays.copyOf(folder.content(table), 100));
            salvage(folder);
            assertThat(folder.names().contains("kept-" + table + ".bak")).isEqualTo(!isErasing);
        }
    }

    @Test
    void an_erasure_is_recorded_although_a_merge_has_met_damage() {
        SimulatedFolder running = original.afterKill();
        ManualBackground steps = new ManualBackground();
        MemoryAccount memory = MemoryAccounts.ofHeap(1 << 28).of(MemoryUse.STORE);
        Storage storage = SortedStorage.open(running, new StoreOptions(cipher, steps, 4_000, memory, warnings::add));
        running.names().stream().filter(name -> name.endsWith(".table")).forEach(name -> running.flip(name, 40, 0));
        Workload workload = new Workload(new Random(4));
        for (int i = 0; i < 200 && warnings.isEmpty(); i++) {
            storage.write(workload.batch(new MemoryStorage()));
            steps.runAll();
        }
        assertThat(warnings).singleElement().asString().contains("will reject writes");
        storage.erase(List.of());
        SimulatedFolder folder = running.afterKill();
        assertThat(salvage(folder).hasLosses()).isTrue();
        assertThat(folder.names()).noneMatch(name -> name.endsWith(".bak"));
    }

    private SimulatedFolder with(String name, byte[] content) {
        SimulatedFolder folder = original.afterKill();
        folder.setContent(name, content);
        return folder;
    }

    private void assertDetected(String name, SimulatedFolder folder) {
        salvage(folder.afterKill());
        warnings.clear();
        try (Storage storage = open(folder)) {
            storage.verifyBlocks();
            assertThat(Workload.content(storage)).isEqualTo(history.getLast());
            if (name.startsWith("manifest")) {
                assertThat(warnings).singleElement().asString().contains(name);
            } else {
                assertThat(name)
                        .as("only the unused space of a journal may be damaged unnoticed")
                        .endsWith(".wal");
            }
        } catch (IbidException damage) {
            assertThat(name).doesNotStartWith("manifest");
            assertThat(damage.code()).isEqualTo(ErrorCode.STORE_CORRUPT);
            assertThat(damage.getMessage()).contains(name, "--salvage");
        }
        assertThat(folder.openFiles()).isZero();
    }

    /**
     * Asserts that the result is whole, and that it differs from the last state only where the report admits losses.
     */
    private DamageReport salvage(SimulatedFolder folder) {
        DamageReport report = new DamageReport();
        SortedSalvage.repair(folder, options(folder), report, put -> 0, Batch::new);
        try (Storage salvaged = open(folder)) {
            salvaged.verifyBlocks();
            if (!report.hasLosses()) {
                assertThat(Workload.content(salvaged)).isEqualTo(history.getLast());
            }
        }
        assertThat(folder.openFiles()).isZero();
        return report;
    }
}
