package io.ibid.core.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.DamageReport;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.disk.DiskFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {

    private static final int HISTORIES = Boolean.getBoolean("ibid.long") ? 100_000 : 1_000;

    @TempDir
    private Path directory;

    private Tuning.Scope threeFiles;

    @BeforeEach
    void allowThreeFiles() {
        threeFiles = Tuning.production().with(DiskThreshold.JOURNAL_FILES, 3).install();
    }

    @AfterEach
    void restoreThresholds() {
        threeFiles.close();
    }

    @Test
    @Tag("slow")
    void synced_entries_survive_any_power_cut() throws IOException {
        for (int seed = 0; seed < HISTORIES; seed++) {
            try {
                liveThrough(new Random(seed));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static void liveThrough(Random random) throws IOException {
        PowerCutFolder folder = new PowerCutFolder(random);
        TestOwner owner = new TestOwner(folder, random.nextBoolean() ? 4 << 10 : 20 << 10);
        int synced = 0;
        for (int life = 0; life < 4; life++) {
            owner.open();
            assertThat(owner.size()).isGreaterThanOrEqualTo(synced);
            assertThat(owner.journal.doubts()).noneMatch(doubt -> doubt.contains("ends too early"));
            synced = owner.size();
            if (random.nextInt(4) == 0) {
                folder.space = random.nextInt(50_000);
            }
            synced = Math.max(synced, work(owner, folder, random));
            if (random.nextInt(4) == 0 && folder.space > 1 << 20) {
                owner.settleAll();
                synced = owner.size();
            }
            owner.journal.close();
            owner.crash();
            folder.losePower();
        }
    }

    /** Returns how many entries are certain to survive. The disk fills up, fails to fsync and regains space. */
    private static int work(TestOwner owner, PowerCutFolder folder, Random random) throws IOException {
        int synced = 0;
        for (int steps = random.nextInt(60); steps > 0; steps--) {
            folder.failsFsync |= random.nextInt(100) == 0;
            try {
                if (random.nextInt(12) == 0) {
                    owner.flushSome(random);
                } else if (random.nextInt(3) == 0) {
                    owner.journal.sync();
                    synced = owner.size();
                    owner.journal.recordSyncedEnd();
                } else {
                    owner.write(random);
                }
            } catch (IOException failed) {
                if (random.nextBoolean()) {
                    folder.space = random.nextInt(50_000);
                }
                if (owner.journal.isSuspect() && random.nextBoolean()) {
                    owner.settleAll();
                    synced = owner.size();
                }
            }
        }
        return synced;
    }

    @Test
    void a_full_disk_loses_only_the_rejected_entry() throws IOException {
        PowerCutFolder folder = new PowerCutFolder(new Random(1));
        TestOwner owner = new TestOwner(folder, 1 << 20);
        owner.open();
        owner.journal.append(new byte[100], position -> {});
        folder.space = 10_000;
        assertThatThrownBy(() -> owner.journal.append(new byte[200_000], position -> {
                    throw new AssertionError("an entry without space was accepted");
                }))
                .hasMessage("no space");
        folder.space = Long.MAX_VALUE;
        owner.journal.append(new byte[100], position -> {});
        owner.journal.sync();
        folder.losePower();
        assertThat(entriesIn(folder)).isEqualTo(2);
    }

    @Test
    void a_failed_write_is_repeated_by_the_next_sync() throws IOException {
        PowerCutFolder folder = new PowerCutFolder(new Random(1));
        TestOwner owner = new TestOwner(folder, 64 << 10);
        owner.open();
        owner.write(new Random(1));
        Error error = new OutOfMemoryError("of the test");
        folder.sudden = error;
        assertThatThrownBy(owner.journal::sync).isSameAs(error);
        owner.journal.sync();
        folder.losePower();
        assertThat(entriesIn(folder)).isEqualTo(1);
    }

    @Test
    void a_failed_fsync_is_never_repeated() throws IOException {
        PowerCutFolder folder = new PowerCutFolder(new Random(1));
        TestOwner owner = new TestOwner(folder, 64 << 10);
        owner.open();
        owner.write(new Random(1));
        folder.failsFsync = true;
        assertThatThrownBy(owner.journal::sync).hasMessage("input/output error");
        assertThatThrownBy(owner.journal::sync).hasMessage("an earlier fsync failed: input/output error");
        assertThatThrownBy(() -> owner.write(new Random(1))).hasMessageContaining("an earlier fsync failed");

        owner.settleAll();
        owner.write(new Random(1));
        owner.journal.sync();
        owner.crash();
        folder.losePower();
        owner.open();
        assertThat(owner.size()).isEqualTo(2);
    }

    @Test
    @Tag("slow")
    void every_flipped_bit_of_an_entry_is_refused_until_a_salvage() throws IOException {
        PowerCutFolder folder = groups(12, 4 << 10);
        assertThat(folder.names()).hasSizeGreaterThan(1);
        for (String name : folder.names()) {
            byte[] content = folder.content(name).now;
            int used = folder.names().indexOf(name) == 0 ? 8 : 4;
            for (int bit = 0; bit < content.length * Byte.SIZE; bit += bit < used * Block.BYTES * Byte.SIZE ? 37 : 41) {
                content[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
                int block = bit / Byte.SIZE / Block.BYTES * Block.BYTES;
                if (block < used * Block.BYTES) {
                    assertRefused(folder, name, block);
                    DamageReport report = new DamageReport();
                    assertThat(salvage(folder, report)).hasSize(12);
                    assertThat(report.hasLosses()).isFalse();
                } else {
                    assertThat(entriesIn(folder)).as("unused space").isEqualTo(12);
                    assertThat(read(folder).doubts()).isEmpty();
                }
                content[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            }
        }
    }

    @Test
    void the_position_of_a_bad_block_decides_whether_it_is_damage() throws IOException {
        for (int block = 0; block < 16; block++) {
            PowerCutFolder folder = groups(12, 64 << 10);
            int at = block * Block.BYTES;
            Arrays.fill(folder.content("journal-1.wal").now, at + 8, at + Block.BYTES / 2, (byte) 0x5a);
            if (block < 11) {
                assertRefused(folder, "journal-1.wal", at);
                DamageReport report = new DamageReport();
                assertThat(salvage(folder, report)).hasSize(11).doesNotContain(block);
                assertThat(report.hasLosses()).isTrue();
            } else {
                assertThat(entriesIn(folder)).isEqualTo(Math.min(block, 12));
                assertThat(read(folder).doubts()).hasSize(block <= 12 ? 1 : 0);
            }
        }
    }

    @Test
    void more_bad_blocks_at_the_end_than_a_torn_page_has_are_damage() throws IOException {
        PowerCutFolder folder = groups(12, 64 << 10);
        Arrays.fill(folder.content("journal-1.wal").now, 4 * Block.BYTES, 12 * Block.BYTES, (byte) 0x5a);
        assertThat(entriesIn(folder)).isEqualTo(4);
        Arrays.fill(folder.content("journal-1.wal").now, 3 * Block.BYTES, 4 * Block.BYTES, (byte) 0x5a);
        assertRefused(folder, "journal-1.wal", 3 * Block.BYTES);
    }

    @Test
    void later_blocks_reveal_a_block_that_the_disk_has_lost() throws IOException {
        PowerCutFolder folder = groups(12, 64 << 10);
        byte[] content = folder.content("journal-1.wal").now;
        int used = 12 * Block.BYTES;
        for (int block = 0; block < used; block += Block.BYTES) {
            byte[] kept = Arrays.copyOfRange(content, block, block + Block.BYTES);
            Arrays.fill(content, block, block + Block.BYTES, (byte) 0);
            if (block < used - Block.BYTES) {
                assertRefused(folder, "journal-1.wal", block);
            } else {
                assertThat(entriesIn(folder))
                        .as("nothing was written after the last")
                        .isEqualTo(11);
            }
            System.arraycopy(kept, 0, content, block, Block.BYTES);
        }
    }

    @Test
    void a_file_that_was_cut_off_or_deleted_after_a_sync_is_refused_by_name() throws IOException {
        PowerCutFolder folder = new PowerCutFolder(new Random(1));
        TestOwner owner = new TestOwner(folder, 64 << 10);
        owner.open();
        owner.write(new Random(1));
        owner.journal.sync();
        byte[] content = folder.content("journal-1.wal").now;
        for (int length : new int[] {0, 100, Block.BYTES}) {
            folder.content("journal-1.wal").now = Arrays.copyOf(content, length);
            assertThatThrownBy(owner::open).hasMessageContaining("journal-1.wal is truncated: it has " + length);
        }
        folder.content("journal-1.wal").now = Arrays.copyOf(content, 8192);
        JournalRecovery.read(folder, owner.recorded(), true, 0).requireWhole(); // only unused space is gone
        folder.delete("journal-1.wal");
        assertThatThrownBy(owner::open).hasMessageContaining("journal-1.wal is missing");
    }

    @Test
    void an_older_and_shorter_version_of_a_file_is_a_doubt() throws IOException {
        PowerCutFolder folder = new PowerCutFolder(new Random(1));
        TestOwner owner = new TestOwner(folder, 1 << 20);
        owner.open();
        owner.journal.append(new byte[100], position -> {});
        owner.journal.sync();
        byte[] older = folder.content("journal-1.wal").now.clone();
        owner.journal.append(new byte[older.length], position -> {});
        owner.journal.sync();
        folder.content("journal-1.wal").now = older;
        owner.open();
        assertThat(owner.journal.doubts()).singleElement().asString().contains("journal-1.wal is truncated");
    }

    @Test
    void a_newest_file_that_has_become_zeros_is_a_doubt() throws IOException {
        PowerCutFolder folder = groups(12, 4 << 10);
        Arrays.fill(folder.content("journal-2.wal").now, (byte) 0);
        assertThat(read(folder).doubts()).containsOnlyKeys("journal-2.wal");
    }

    @Test
    void damage_to_the_last_entry_is_a_doubt_also_if_it_begins_among_the_settled_ones() throws IOException {
        PowerCutFolder folder = groups(12, 64 << 10);
        Arrays.fill(folder.content("journal-1.wal").now, 10 * Block.BYTES, 12 * Block.BYTES, (byte) 0x5a);
        Map<String, Long> lengths = Map.of("journal-1.wal", 0L);
        assertThat(JournalRecovery.read(folder, lengths, true, 11 * Block.CONTENT_BYTES)
                        .doubts())
                .hasSize(1);
        assertThat(JournalRecovery.read(folder, lengths, true, 12 * Block.CONTENT_BYTES)
                        .doubts())
                .isEmpty();
    }

    @Test
    void a_file_without_a_noted_length_gives_what_is_whole() throws IOException {
        PowerCutFolder folder = groups(12, 64 << 10);
        byte[] content = folder.content("journal-1.wal").now;
        for (int length = 0; length < 14 * Block.BYTES; length += 100) {
            folder.content("journal-1.wal").now = Arrays.copyOf(content, length);
            assertThat(entriesIn(folder)).isEqualTo(Math.min(12, length / Block.BYTES));
        }
    }

    /** Returns a folder with {@code count} entries of less than a block, each with an fsync of its own. */
    private static PowerCutFolder groups(int count, long fileBytes) throws IOException {
        PowerCutFolder folder = new PowerCutFolder(new Random(1));
        TestOwner owner = new TestOwner(folder, fileBytes);
        owner.open();
        for (int i = 0; i < count; i++) {
            owner.journal.append(new byte[] {0, 0, 0, (byte) i, 1, 2, 3}, position -> {});
            owner.journal.sync();
        }
        assertThat(owner.journal.syncs()).isEqualTo(count);
        return folder;
    }

    private static void assertRefused(PowerCutFolder folder, String file, int at) {
        try {
            read(folder).requireWhole();
        } catch (IbidException e) {
            if (e.code() == ErrorCode.STORE_CORRUPT
                    && e.getMessage().contains("the file " + file + " is damaged at byte " + at + ";")) {
                return;
            }
            throw new AssertionError(e);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        throw new AssertionError("the damage of " + file + " at " + at + " was not noticed");
    }

    private static JournalRecovery read(Folder folder) throws IOException {
        Map<String, Long> lengths = new TreeMap<>();
        folder.names().forEach(name -> lengths.put(name, 0L));
        return JournalRecovery.read(folder, lengths, true, 0);
    }

    private static List<Integer> salvage(Folder folder, DamageReport report) throws IOException {
        List<Integer> numbers = new ArrayList<>();
        read(folder).salvage((entry, position) -> numbers.add((int) entry[3]), report);
        return numbers;
    }

    private static int entriesIn(Folder folder) throws IOException {
        List<byte[]> entries = new ArrayList<>();
        JournalRecovery recovery = JournalRecovery.read(folder, Map.of(), false, 0);
        recovery.requireWhole();
        recovery.replay((entry, position) -> entries.add(entry));
        return entries.size();
    }

    @Test
    void interrupted_threads_lose_no_entry() throws Exception {
        TestOwner owner = new TestOwner(new DiskFolder(directory), 64 << 10);
        owner.open();
        AtomicInteger done = new AtomicInteger();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            threads.add(Thread.ofPlatform().start(() -> {
                for (int round = 0; round < 50; round++) {
                    Thread.currentThread().interrupt();
                    try {
                        owner.journal.append(new byte[500], position -> {});
                        owner.journal.sync();
                    } catch (IOException e) {
                        throw new AssertionError(e);
                    }
                    done.incrementAndGet();
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(done).hasValue(400);
        assertThat(owner.journal.syncs()).isBetween(50L, 400L);
        owner.journal.close();
        assertThat(entriesIn(new DiskFolder(directory))).isEqualTo(400);
    }

    @Test
    void the_journal_keeps_only_the_files_it_needs() throws IOException {
        TestOwner owner = new TestOwner(new DiskFolder(directory), 64 << 10);
        owner.open();
        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            owner.write(random);
            owner.journal.sync();
            assertThat(owner.journal.syncs()).isEqualTo(i + 1);
        }
        try (var files = Files.list(directory)) {
            assertThat(files.count()).isBetween(2L, 4L);
        }
        owner.settleAll();
        assertThat(directory).isEmptyDirectory();
    }
}
