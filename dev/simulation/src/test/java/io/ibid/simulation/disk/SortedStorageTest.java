package io.ibid.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.HeapFullException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.SnapshotExpiredException;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.Tuning;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the store of sorted files uses disk space and memory, and how it behaves when either runs out. */
@Tag("slow")
class SortedStorageTest {
    private static final int ENTRIES = 4_000;
    private static final int JOURNALLED = 3_000;
    private static final int VALUE_BYTES = 500;
    private static final long BYTES = (long) ENTRIES * VALUE_BYTES;

    private final Tuning.Scope scope =
            Tuning.production().with(DiskThreshold.RECLAIM_MIN_BYTES, 32 << 10).install();
    private final MemoryAccount memory = MemoryAccounts.ofHeap(4 << 20).of(MemoryUse.STORE);
    private final List<String> warnings = new ArrayList<>();
    private final ManualBackground background = new ManualBackground();
    private final StoreOptions options =
            new StoreOptions(StoreCipher.NONE, background, 32 << 10, memory, warnings::add);
    private final SimulatedFolder folder = new SimulatedFolder();
    private final Storage storage = SortedStorage.open(folder, options);

    @AfterEach
    void close() {
        try (scope) {
            storage.close();
        }
    }

    /** Consecutive numbers give scattered keys. */
    private static byte[] key(int number) {
        return ByteBuffer.allocate(4).putInt(number * 0x9e3779b1).array();
    }

    private static Batch puts(int from, int to) {
        Batch batch = new Batch();
        for (int i = from; i < to; i++) {
            batch.put(key(i), new byte[VALUE_BYTES]);
        }
        return batch;
    }

    private void fill(Runnable afterEach) {
        for (int i = 0; i < ENTRIES; i += 20) {
            storage.write(puts(i, i + 20));
            storage.sync();
            afterEach.run();
        }
    }

    private void removeAllBut(int kept) {
        Batch batch = new Batch();
        for (int i = kept; i < ENTRIES; i++) {
            batch.remove(key(i));
        }
        storage.write(batch);
        storage.sync();
    }

    private static int count(Storage counted) {
        return Workload.content(counted).size() / 2;
    }

    @Test
    void scans_that_read_once_keep_their_blocks_out_of_the_cache() {
        fill(background::runAll);
        long usedBefore = memory.usedBytes();
        int entries = 0;
        try (Snapshot snapshot = storage.snapshot()) {
            for (int first = 0; first < 256; first++) {
                byte[] end = {(byte) first, -1, -1, -1, -1};
                try (Cursor cursor = snapshot.scanOnce(new byte[] {(byte) first}, end)) {
                    for (; cursor.next(); entries++) {
                        assertThat(cursor.value()).hasSize(VALUE_BYTES);
                    }
                }
            }
        }

        assertThat(entries).isEqualTo(ENTRIES);
        assertThat(memory.usedBytes() - usedBefore).as("the cached indexes").isLessThan(BYTES / 100);
    }

    @Test
    void space_comes_back_on_a_nearly_full_disk_while_the_newest_snapshot_is_open() {
        fill(background::runAll);
        removeAllBut(ENTRIES / 2);
        folder.setCapacity(folder.usedBytes() + BYTES / 8);
        try (Snapshot newest = storage.snapshot()) {
            background.runAll();
            assertThat(folder.usedBytes()).isLessThan(BYTES * 6 / 10);
            assertThat(storage.sizeBytes()).isBetween(BYTES / 2, folder.usedBytes());
            assertThat(newest.get(key(0))).hasSize(VALUE_BYTES);
        }
    }

    @Test
    void a_merge_that_does_not_fit_leaves_the_free_space_to_the_removals_that_make_it_fit() {
        try (BulkWrite bulk = Objects.requireNonNull(storage.startBulkWrite(Long.MAX_VALUE))) {
            for (int i = 0; i < ENTRIES; i += 500) {
                bulk.add(puts(i, i + 500));
            }
            bulk.commit();
        }
        folder.setCapacity(folder.usedBytes() + BYTES / 4);
        background.runAll();
        assertThat(warnings).isEmpty();
        storage.erase(List.of(new byte[0]));
        Random random = new Random(0);
        for (int step = 0; step < 30; step++) {
            background.runOne(random);
        }
        assertThat(warnings).singleElement().asString().contains("no space left");
        assertThat(folder.freeBytes()).isEqualTo(BYTES / 4);
        long writtenBefore = folder.writtenBytes();
        for (int step = 0; step < 600; step++) {
            background.runOne(random);
        }
        assertThat(folder.writtenBytes() - writtenBefore)
                .as("written by retries in about 200 reviews")
                .isBetween(1L, 2 * BYTES);

        removeAllBut(ENTRIES / 10);
        for (int step = 0; step < 60; step++) {
            background.runOne(random);
        }
        assertThat(folder.usedBytes()).isLessThan(BYTES / 8);
    }

    @Test
    void a_bulk_write_of_many_batches_keeps_few_files_open() {
        try (BulkWrite bulk = Objects.requireNonNull(storage.startBulkWrite(Long.MAX_VALUE))) {
            for (int i = 0; i < ENTRIES; i += 10) {
                bulk.add(puts(i, i + 10));
                bulk.flush();
            }
            bulk.commit();
        }
        assertThat(count(storage)).isEqualTo(ENTRIES);
        assertThat(folder.openFiles()).isEqualTo(DiskThreshold.OPEN_TABLES.intValue());
        background.runAll();
        assertThat(count(storage)).isEqualTo(ENTRIES);
    }

    @Test
    void an_older_snapshot_keeps_its_files_until_it_closes() {
        fill(background::runAll);
        try (Snapshot older = storage.snapshot()) {
            removeAllBut(0);
            background.runAll();
            assertThat(older.get(key(7))).hasSize(VALUE_BYTES);
        }
        background.runAll();
        assertThat(folder.names()).containsExactly("manifest-a", "manifest-b");
    }

    /** A snapshot whose cursor stands on the first entry, and the number that all its entries hold. */
    private record OldReader(Snapshot snapshot, Cursor cursor, int round) {}

    /**
     * Overwrites 50 entries with the round's number, which fills a memtable, and opens readers of that state. Only the
     * writer flushes.
     */
    private void writeAndOpen(int round, int readers, List<OldReader> open) {
        Batch batch = new Batch();
        byte[] value = new byte[1_000];
        value[0] = (byte) round;
        for (int i = 0; i < 50; i++) {
            batch.put(key(i), value);
        }
        storage.write(batch);
        for (int i = 0; i < readers; i++) {
            Snapshot snapshot = storage.snapshot();
            Cursor cursor = snapshot.scan(new byte[0], null, round % 2 == 0);
            assertThat(cursor.next()).isTrue();
            open.add(new OldReader(snapshot, cursor, round));
        }
    }

    private static void assertReadsItsState(OldReader reader) {
        Set<ByteBuffer> keys = new HashSet<>();
        byte[] first = new byte[1];
        do {
            assertThat(keys.add(ByteBuffer.wrap(reader.cursor.key()))).isTrue();
            assertThat(reader.cursor.value(first)).isEqualTo(1_000);
            assertThat(reader.cursor.value()[0]).isEqualTo(first[0]).isEqualTo((byte) reader.round);
        } while (reader.cursor.next());
        assertThat(keys).hasSize(50);
    }

    @Test
    void old_snapshots_spill_to_disk_beyond_the_memory_share() {
        List<OldReader> readers = new ArrayList<>();
        for (int round = 0; round < 60; round++) {
            writeAndOpen(round, 1, readers);
            assertThat(memory.usedBytes()).isBetween(Math.min(round, 8) * 50_000L, memory.shareBytes());
        }
        readers.forEach(SortedStorageTest::assertReadsItsState);

        readers.forEach(reader -> reader.snapshot.close());
        background.runAll();
        assertThat(folder.usedBytes()).isLessThan(500_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 9})
    void of_more_than_eight_snapshots_of_one_memtable_the_oldest_expire(int crowd) {
        List<OldReader> readers = new ArrayList<>();
        writeAndOpen(0, crowd, readers);
        readers.forEach(reader -> reader.snapshot.allowExpiry());
        for (int round = 1; round < 16; round++) {
            writeAndOpen(round, round == 1 ? 0 : 1, readers); // that state still has the first memtable
        }
        if (crowd > 8) {
            assertExpired(readers.getFirst(), "memory");
        }
        readers.subList(crowd - 8, readers.size()).forEach(SortedStorageTest::assertReadsItsState);
        readers.forEach(reader -> reader.snapshot.close());
    }

    private static void assertExpired(OldReader reader, String resource) {
        assertThatThrownBy(reader.cursor::next)
                .isInstanceOf(SnapshotExpiredException.class)
                .hasMessageContaining("too old: open readers kept more " + resource);
        assertThatThrownBy(() -> reader.snapshot.get(key(0))).isInstanceOf(SnapshotExpiredException.class);
    }

    @Test
    void the_oldest_snapshots_expire_when_their_files_outgrow_the_store() {
        List<OldReader> readers = new ArrayList<>();
        long largest = 0;
        for (int round = 0; round < 100; round++) {
            writeAndOpen(round, 1, readers);
            if (round > 0) {
                readers.getLast().snapshot.allowExpiry();
            }
            largest = Math.max(largest, storage.sizeBytes());
            assertThat(folder.usedBytes())
                    .as("the store, what old snapshots may keep, and the journal")
                    .isLessThan(largest + (largest * 5 / 4 + memory.shareBytes()) + 500_000);
        }
        assertReadsItsState(readers.getFirst());
        assertExpired(readers.get(1), "disk space");
        readers.subList(92, 100).forEach(SortedStorageTest::assertReadsItsState);
        readers.forEach(reader -> reader.snapshot.close());
    }

    @Test
    void a_lone_old_snapshot_keeps_its_files_until_a_write_needs_their_space() {
        fill(background::runAll);
        try (Snapshot old = storage.snapshot()) {
            old.allowExpiry();
            removeAllBut(0);
            background.runAll();
            assertThat(old.get(key(0))).hasSize(VALUE_BYTES);

            folder.setCapacity(folder.usedBytes());
            assertThatThrownBy(() -> storage.write(puts(0, 1_000))).hasMessageContaining("the disk is full");
            storage.write(puts(0, 1_000));
            assertThatThrownBy(() -> old.get(key(0))).isInstanceOf(SnapshotExpiredException.class);
        }
    }

    /** Moves 200 index entries 20,000 times, while a few photos arrive. Returns the bytes written for that. */
    private long updateBeside(int photos) {
        for (int i = 0; i < photos; i++) {
            writePhoto(i);
        }
        long before = folder.writtenBytes();
        for (int update = 0; update < 20_000; update += 50) {
            Batch batch = new Batch();
            for (int i = update; i < update + 50; i++) {
                batch.put(indexKey(i + 200), new byte[0]);
                batch.remove(indexKey(i));
            }
            storage.write(batch);
            background.runAll();
            if (update % 250 == 0) {
                writePhoto(photos + update);
            }
        }
        try (Snapshot snapshot = storage.snapshot()) {
            assertThat(snapshot.weight(indexKey(0), indexKey(Integer.MAX_VALUE)))
                    .as("entries and tombstones that a scan of the index passes")
                    .isLessThan(5_000);
        }
        return folder.writtenBytes() - before;
    }

    private void writePhoto(int number) {
        Batch batch = new Batch();
        batch.put(ByteBuffer.allocate(5).put((byte) 0).put(key(number)).array(), new byte[10_000]);
        storage.write(batch);
        background.runAll();
    }

    private static byte[] indexKey(int number) {
        return ByteBuffer.allocate(5).put((byte) 1).putInt(number).array();
    }

    static List<Integer> photoCounts() {
        return List.of(40, Boolean.getBoolean("ibid.long") ? 1_000 : 300);
    }

    @ParameterizedTest
    @MethodSource("photoCounts")
    void tombstones_cost_no_more_beside_many_large_values(int photos) {
        try (Tuning.Scope few =
                Tuning.production().with(DiskThreshold.MEMTABLE_REMOVALS, 500).install()) {
            assertThat(updateBeside(photos)).isLessThan(16_000_000);
        }
    }

    @Test
    void closing_gives_space_back() {
        fill(background::runAll);
        removeAllBut(ENTRIES / 10);
        storage.close();
        assertThat(folder.usedBytes()).isLessThan(BYTES / 8);
    }

    @Test
    void an_erased_entry_leaves_all_files_even_if_the_power_is_cut_meanwhile() {
        byte[] secret = "secret".getBytes(StandardCharsets.UTF_8);
        Batch put = new Batch();
        put.put(secret, secret);
        storage.write(put);
        fill(background::runAll);
        Batch removal = new Batch();
        removal.remove(secret);
        storage.write(removal);
        storage.sync();
        background.runAll();
        storage.erase(List.of(secret));
        SimulatedFolder crashed = folder.afterPowerCut(new Random(0));
        assertThat(filesWithSecret(crashed)).isNotEmpty();
        try (Storage reopened = SortedStorage.open(crashed, options)) {
            background.runAll();
            assertThat(filesWithSecret(folder)).isEmpty();
            assertThat(filesWithSecret(crashed)).isEmpty();
            assertThat(count(reopened)).isEqualTo(ENTRIES);
        }
    }

    private static Stream<String> filesWithSecret(SimulatedFolder disk) {
        return disk.names().stream()
                .filter(name -> new String(disk.content(name), StandardCharsets.ISO_8859_1).contains("secret"));
    }

    @Test
    void a_full_disk_makes_the_store_read_only_until_freed() {
        folder.setCapacity(BYTES / 4);
        assertThatThrownBy(() -> fill(() -> {})).hasMessageContaining("the disk is full");
        int kept = count(storage);
        assertThatThrownBy(() -> storage.write(new Batch())).hasMessageContaining("the disk is full");
        SimulatedFolder killed = folder.afterKill();
        killed.setCapacity(0);
        try (Storage reopened = SortedStorage.open(killed, options)) {
            assertThat(count(reopened)).isEqualTo(kept).isPositive();
            assertThatThrownBy(() -> reopened.write(puts(0, 1))).hasMessageContaining("the disk is full");
            killed.setCapacity(Long.MAX_VALUE);
            reopened.write(puts(kept, kept + 1));
            assertThat(count(reopened)).isEqualTo(kept + 1);
        }
        folder.setCapacity(Long.MAX_VALUE);
        fill(background::runAll);
        assertThat(count(storage)).isEqualTo(ENTRIES);
    }

    /**
     * The disk of a process that was killed with two memtables of 1 MiB in its journal, whose files have half of that.
     */
    private static SimulatedFolder killedWithLongJournal(StoreOptions large) {
        SimulatedFolder disk = new SimulatedFolder();
        try (Storage first = SortedStorage.open(disk, large)) {
            for (int i = 0; i < JOURNALLED; i += 20) {
                Batch batch = puts(i, i + 20);
                batch.remove(key(i / 2 - 1));
                first.write(batch);
                first.sync();
            }
            assertThat(disk.names()).noneMatch(name -> name.endsWith(".table"));
            return disk.afterKill();
        }
    }

    private static StoreOptions large(long memtableBytes) {
        MemoryAccount plenty = MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.STORE);
        return new StoreOptions(StoreCipher.NONE, new ManualBackground(), memtableBytes, plenty, warning -> {});
    }

    /** @param memtableBytes of the next process. If it is small, the replay itself freezes a memtable */
    @ParameterizedTest
    @ValueSource(ints = {1 << 20, 400 << 10})
    void a_journal_that_does_not_fit_beside_its_table_is_flushed_in_pieces(int memtableBytes) {
        SimulatedFolder disk = killedWithLongJournal(large(1 << 20));
        disk.setCapacity(disk.usedBytes() + 400_000);
        List<SimulatedFolder> cuts = new ArrayList<>();
        try (Storage reopened = SortedStorage.open(disk, large(memtableBytes))) {
            var content = Workload.content(reopened);
            assertThat(count(reopened)).isEqualTo(JOURNALLED - JOURNALLED / 20 + 1);
            long writtenBefore = disk.writtenBytes();
            for (int retry = 0; retry < 3; retry++) {
                assertThatThrownBy(() -> reopened.write(new Batch())).hasMessageContaining("the disk is full");
            }
            assertThat(disk.writtenBytes()).as("no table was started").isEqualTo(writtenBefore);

            disk.setCapacity(disk.usedBytes() + 700_000);
            Random random = new Random(memtableBytes);
            disk.setHook((operation, file) -> {
                cuts.add(disk.afterPowerCut(random));
                return true;
            });
            reopened.write(new Batch());
            disk.setHook((operation, file) -> true);

            assertThat(Workload.content(reopened)).isEqualTo(content);
            assertThat(cuts).hasSizeGreaterThan(30);
            for (SimulatedFolder cut : cuts) {
                try (Storage recovered = SortedStorage.open(cut, large(memtableBytes))) {
                    assertThat(Workload.content(recovered)).isEqualTo(content);
                }
            }
        }
    }

    @Test
    void a_flush_that_runs_out_of_memory_is_repeated() {
        folder.setHook((operation, file) -> {
            if (file.endsWith(".table") && warnings.isEmpty()) {
                throw new OutOfMemoryError("injected");
            }
            return true;
        });
        fill(background::runAll);
        assertThat(warnings).singleElement().asString().contains("will be retried");
        assertThat(count(storage)).isEqualTo(ENTRIES);
    }

    @Test
    void a_write_that_runs_out_of_memory_has_no_effect() {
        folder.setHook((operation, file) -> {
            throw new OutOfMemoryError("injected");
        });
        assertThatThrownBy(() -> storage.write(puts(0, 20))).isInstanceOf(HeapFullException.class);
        folder.setHook((operation, file) -> true);

        storage.write(puts(20, 25));
        storage.sync();

        assertThat(count(storage)).isEqualTo(5);
        try (Storage recovered = SortedStorage.open(folder.afterPowerCut(new Random(1)), options)) {
            assertThat(count(recovered)).isEqualTo(5);
        }
    }

    @Test
    void values_around_the_size_of_the_write_buffer_are_durable() {
        Random random = new Random(1);
        for (int i = 0; i < 40; i++) {
            byte[] value = new byte[i % 4 == 0 ? 10 : (64 << 10) - 2 + i % 4];
            random.nextBytes(value);
            Batch batch = new Batch();
            batch.put(key(i), value);
            storage.write(batch);
            background.runAll();
        }
        storage.sync();

        random.setSeed(1);
        try (Storage recovered = SortedStorage.open(folder.afterPowerCut(new Random(1)), options);
                Snapshot snapshot = recovered.snapshot()) {
            recovered.verifyBlocks();
            for (int i = 0; i < 40; i++) {
                byte[] value = new byte[i % 4 == 0 ? 10 : (64 << 10) - 2 + i % 4];
                random.nextBytes(value);
                assertThat(snapshot.get(key(i))).isEqualTo(value);
            }
        }
    }

    @Test
    void without_a_background_the_writer_bounds_files_and_memory() {
        for (int round = 0; round < 500; round++) {
            storage.write(puts(0, 60));
            storage.sync();
            assertThat(folder.names()).hasSizeLessThan(50);
            assertThat(memory.usedBytes()).isLessThan(memory.allowanceBytes());
        }
    }

    @Test
    void the_journal_stays_bounded_if_no_sync_catches_up_with_the_writer() {
        for (int round = 0; round < 500; round++) {
            storage.write(puts(0, 60));
            assertThat(folder.usedBytes()).isLessThan(BYTES);
        }
    }

    @Test
    void reads_stay_within_the_memory_budget() {
        fill(background::runAll);
        try (Snapshot snapshot = storage.snapshot()) {
            for (int i = 0; i < ENTRIES; i++) {
                assertThat(snapshot.get(key(i))).hasSize(VALUE_BYTES);
            }
        }
        assertThat(memory.usedBytes()).isBetween(memory.allowanceBytes() / 4, memory.allowanceBytes());
    }

    @Test
    void ascending_keys_are_written_once_to_a_scratch_store_which_never_fsyncs() {
        SimulatedFolder disk = new SimulatedFolder();
        disk.setHook((operation, file) -> {
            assertThat(operation).isEqualTo(SimulatedFolder.Operation.WRITE);
            return true;
        });
        try (Storage scratch = SortedStorage.scratch(disk, options)) {
            for (int i = 0; i < ENTRIES; i++) {
                Batch batch = new Batch();
                batch.put(ByteBuffer.allocate(4).putInt(i).array(), new byte[VALUE_BYTES]);
                scratch.write(batch);
                if (i % 100 == 0) {
                    background.runAll();
                }
            }
            assertThat(count(scratch)).isEqualTo(ENTRIES);
        }
        assertThat(disk.writtenBytes()).isLessThan(BYTES * 11 / 10);
    }

    @Test
    void keys_and_values_may_be_far_larger_than_a_block() {
        Batch batch = new Batch();
        for (int length = 0; length < 200_000; length = 2 * length + 1) {
            batch.put(new byte[length], new byte[200_000 - length]);
        }
        storage.write(batch);
        List<ByteBuffer> written = Workload.content(storage);
        storage.close();
        try (Storage reopened = SortedStorage.open(folder, options)) {
            assertThat(Workload.content(reopened)).isEqualTo(written);
        }
    }

    @Test
    void readers_see_whole_batches_under_concurrent_work() throws Exception {
        AtomicBoolean isDone = new AtomicBoolean();
        Runnable reader = () -> {
            try (Snapshot snapshot = storage.snapshot()) {
                for (int i = 0; i < ENTRIES; i += 20) {
                    assertThat(snapshot.get(key(i))).isEqualTo(snapshot.get(key(i + 19)));
                }
            }
            assertThat(count(storage) % 20).isZero();
            storage.erase(List.of(new byte[0]));
        };
        Runnable step = () -> background.runOne(new Random());
        try (ExecutorService pool = Executors.newCachedThreadPool()) {
            List<Future<?>> loops = new ArrayList<>();
            for (Runnable task : List.of(reader, reader, step, step, storage::sync)) {
                loops.add(pool.submit(() -> {
                    while (!isDone.get()) {
                        task.run();
                    }
                }));
            }
            try {
                for (int round = Boolean.getBoolean("ibid.long") ? 100 : 3; round > 0; round--) {
                    removeAllBut(0);
                    fill(() -> {});
                }
            } finally {
                isDone.set(true);
            }
            for (Future<?> loop : loops) {
                loop.get();
            }
        }
        assertThat(warnings).isEmpty();
        assertThat(count(SortedStorage.open(folder.afterPowerCut(new Random(0)), options)))
                .isEqualTo(ENTRIES);
    }
}
