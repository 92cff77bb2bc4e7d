package io.ibid.peer.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * A store with damaged files must either fail with an error that names the file, or lose nothing. The logs here are
 * RocksDB's own, which earlier versions wrote. The current journal has its own tests.
 */
final class DamageTest {

    private static final int ENTRIES = 400;

    @TempDir
    Path folder;

    private Path original;
    private Path damaged;

    @BeforeEach
    void setUp() throws IOException {
        original = Files.createDirectory(folder.resolve("original"));
        damaged = folder.resolve("damaged");
    }

    @Test
    @Tag("slow")
    void a_flipped_bit_in_the_head_of_a_log_record_is_refused() throws IOException {
        writeLogOnly(ENTRIES);
        Path log = only(original, ".log");
        byte[] content = Files.readAllBytes(log);
        List<Integer> records = recordStarts(content);
        for (int start : records.subList(records.size() - 3, records.size())) {
            for (int bit = 0; bit < 7 * Byte.SIZE; bit++) {
                assertRefused(log, flipped(content, start * Byte.SIZE + bit));
            }
        }
    }

    @Test
    void a_flipped_bit_somewhere_in_the_log_is_refused_by_name() throws IOException {
        writeLogOnly(ENTRIES);
        Path log = only(original, ".log");
        byte[] content = Files.readAllBytes(log);
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            assertRefused(log, flipped(content, random.nextInt(content.length * Byte.SIZE)));
        }
    }

    @Test
    @Tag("slow")
    void a_log_that_was_cut_off_anywhere_opens_with_what_is_whole() throws IOException {
        writeLogOnly(ENTRIES);
        Path log = only(original, ".log");
        byte[] content = Files.readAllBytes(log);
        Random random = new Random(1);
        for (int i = 0; i < 40; i++) {
            int length = random.nextInt(content.length);
            copyWith(log, Arrays.copyOf(content, length));
            long whole = recordStarts(content).stream()
                            .filter(start -> start <= length)
                            .count()
                    - 1;
            assertThat(entriesFound()).isBetween((int) whole - content.length / (32 << 10), (int) whole);
        }
    }

    @Test
    @Tag("slow")
    void a_log_that_ends_in_zeros_opens_with_what_is_whole() throws IOException {
        writeLogOnly(40);
        Path log = only(original, ".log");
        byte[] content = Files.readAllBytes(log);
        List<Integer> records = recordStarts(content);
        for (int sector = 512; sector < content.length - 7; sector += 512) {
            byte[] zeroed = content.clone();
            Arrays.fill(zeroed, sector, zeroed.length, (byte) 0);
            copyWith(log, zeroed);
            int from = sector;
            long before = records.stream().filter(start -> start <= from).count();
            assertThat(entriesFound()).isBetween((int) before - 1, (int) before);
        }
        copyWith(log, Arrays.copyOf(content, content.length + 10_000));
        assertThat(entriesFound()).isEqualTo(40);
    }

    @Test
    @Tag("slow")
    void a_flipped_bit_is_not_taken_for_an_interrupted_append_when_the_record_ends_in_zeros() throws IOException {
        writeLogged(database -> database.put(key(0), new byte[4_000]));
        Path log = only(damaged, ".log");
        byte[] content = Files.readAllBytes(log);
        for (int bit = 0; bit < content.length * Byte.SIZE; bit += 41) {
            Files.write(log, flipped(content, bit));
            assertThatThrownBy(() -> LogCheck.check(damaged))
                    .hasMessageContaining(log.getFileName().toString());
        }
    }

    @Test
    @Tag("slow")
    void a_flipped_bit_in_a_table_file_loses_nothing_in_silence() throws IOException {
        writeFlushed();
        int refused = flipEverywhere(only(original, ".sst"), 100);
        assertThat(refused).isGreaterThan(50);
    }

    @Test
    void a_lookup_of_several_keys_does_not_take_a_damaged_block_for_absence() throws IOException {
        writeFlushed();
        Path table = only(original, ".sst");
        copyWith(table, flipped(Files.readAllBytes(table), 8_000));
        try (Storage storage = new RocksStorage(damaged, Profile.SMALL);
                Snapshot snapshot = storage.snapshot()) {
            assertThatThrownBy(() -> snapshot.getAll(List.of(key(99), key(0))))
                    .hasMessageContaining(table.getFileName() + " is damaged");
        }
    }

    @Test
    void a_missing_manifest_is_refused_by_name_whatever_the_path_says() throws IOException {
        damaged = folder.resolve("timeclock-000001.sst");
        writeFlushed();
        copy();
        Path manifest = file(damaged, "MANIFEST");
        Files.delete(manifest);
        assertThatThrownBy(() -> new RocksStorage(damaged, Profile.SMALL))
                .hasMessageContaining(manifest.getFileName() + " is missing");
        Status full = new Status(Status.Code.IOError, Status.SubCode.NoSpace, "");
        assertThat(Failures.of(damaged, "write to", new RocksDBException("While appending to " + damaged, full)))
                .hasMessageContaining("the disk is full");
    }

    /** Tables are mapped into memory, where reading beyond the end of a file would end the process. */
    @Test
    void a_table_file_that_was_cut_off_is_refused_by_name() throws IOException {
        writeFlushed();
        Path table = only(original, ".sst");
        byte[] content = Files.readAllBytes(table);
        for (int length : new int[] {0, 1, content.length / 2, content.length - 4096, content.length - 1}) {
            assertRefused(table, Arrays.copyOf(content, length));
        }
    }

    @Test
    void a_flipped_bit_in_the_manifest_loses_nothing_in_silence() throws IOException {
        writeFlushed();
        flipEverywhere(file(original, "MANIFEST"), 100);
    }

    /** RocksDB would mistake it for an older state of the store, and delete the tables that it does not name. */
    @Test
    void a_manifest_that_was_cut_off_is_refused_by_name() throws IOException {
        writeFlushed();
        Path manifest = file(original, "MANIFEST");
        byte[] content = Files.readAllBytes(manifest);
        for (int length = 0; length < content.length; length += 7) {
            assertRefused(manifest, Arrays.copyOf(content, length));
        }
        assertRefused(manifest, Arrays.copyOf(content, content.length - 1));
    }

    @Test
    void a_damaged_note_of_the_length_of_the_manifest_is_refused_by_name() throws IOException {
        writeFlushed();
        assertRefused(original.resolve("ibid_manifest"), new byte[20]);
    }

    @Test
    void a_store_without_the_pointer_to_its_manifest_is_refused() throws IOException {
        writeFlushed();
        copy();
        Files.delete(damaged.resolve("CURRENT"));
        assertThatThrownBy(() -> new RocksStorage(damaged, Profile.SMALL)).hasMessageContaining("CURRENT is missing");
        assertThat(only(damaged, ".sst")).exists();
    }

    @Test
    void a_flipped_bit_in_the_pointer_to_the_manifest_loses_nothing_in_silence() throws IOException {
        writeFlushed();
        flipEverywhere(file(original, "CURRENT"), 60);
    }

    @Test
    void a_pointer_to_the_manifest_that_is_no_text_any_more_is_refused_by_name() throws IOException {
        writeFlushed();
        Path current = file(original, "CURRENT");
        assertRefused(current, flipped(Files.readAllBytes(current), Byte.SIZE - 1));
    }

    /** Flips random bits, one at a time; returns how often that was noticed. */
    private int flipEverywhere(Path file, int times) throws IOException {
        byte[] content = Files.readAllBytes(file);
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < times; i++) {
            copyWith(file, flipped(content, random.nextInt(content.length * Byte.SIZE)));
            try {
                assertThat(entriesFound()).isEqualTo(ENTRIES);
            } catch (IbidException expected) {
                assertThat(expected).hasMessageContaining(damaged.toString());
                refused++;
            }
        }
        return refused;
    }

    private void assertRefused(Path file, byte[] content) throws IOException {
        copyWith(file, content);
        assertThatThrownBy(() -> new RocksStorage(damaged, Profile.SMALL))
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CORRUPT))
                .hasMessageContaining(damaged.toString())
                .hasMessageContaining(file.getFileName().toString());
    }

    /** Returns the number of entries that point reads and a scan find. They must agree, and have the right content. */
    private int entriesFound() {
        try (Storage storage = new RocksStorage(damaged, Profile.SMALL);
                Snapshot snapshot = storage.snapshot()) {
            int found = 0;
            for (int i = 0; i < ENTRIES; i++) {
                byte[] value = snapshot.get(key(i));
                if (value != null) {
                    assertThat(value).isEqualTo(value(i));
                    found++;
                }
            }
            int scanned = 0;
            try (Cursor cursor = snapshot.scan(new byte[0], null, false)) {
                while (cursor.next()) {
                    scanned++;
                }
            }
            assertThat(scanned).isEqualTo(found);
            return found;
        }
    }

    private void writeLogOnly(int entries) throws IOException {
        writeLogged(database -> {
            for (int i = 0; i < entries; i++) {
                database.put(key(i), value(i));
            }
        });
        delete(original);
        Files.move(damaged, original);
    }

    private interface Work {
        void run(RocksDB database) throws RocksDBException;
    }

    /** Leaves a store whose process was killed, with everything in RocksDB's log. */
    private void writeLogged(Work work) throws IOException {
        NativeLibrary.load();
        // No background thread may delete an obsolete file while the folder is copied.
        try (Settings settings = new Settings(Profile.SMALL);
                RocksDB database =
                        RocksDB.open(settings.options.setAvoidUnnecessaryBlockingIO(false), original.toString())) {
            work.run(database);
            database.syncWal();
            copy();
        } catch (RocksDBException cause) {
            throw new AssertionError(cause);
        }
    }

    private void writeFlushed() {
        try (RocksStorage storage = new RocksStorage(original, Profile.SMALL)) {
            for (int i = 0; i < ENTRIES; i++) {
                storage.write(put(i, value(i)));
            }
        }
    }

    private void copyWith(Path file, byte[] content) throws IOException {
        copy();
        Files.write(damaged.resolve(file.getFileName()), content);
    }

    private void copy() throws IOException {
        delete(damaged);
        Files.createDirectory(damaged);
        for (Path file : list(original)) {
            if (!file.endsWith("LOCK")) {
                Files.copy(file, damaged.resolve(file.getFileName()));
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            for (Path file : list(directory)) {
                Files.delete(file);
            }
            Files.delete(directory);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static Path only(Path directory, String suffix) throws IOException {
        return list(directory).stream()
                .filter(file -> file.toString().endsWith(suffix))
                .reduce((a, b) -> {
                    throw new AssertionError("two files " + suffix);
                })
                .orElseThrow();
    }

    private static Path file(Path directory, String prefix) throws IOException {
        return list(directory).stream()
                .filter(file -> file.getFileName().toString().startsWith(prefix))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the offset of each batch's first record, and skips continuations in later blocks. */
    private static List<Integer> recordStarts(byte[] log) {
        List<Integer> starts = new ArrayList<>();
        int position = 0;
        while (position + 7 <= log.length) {
            if ((32 << 10) - position % (32 << 10) < 7) {
                position = (position / (32 << 10) + 1) * (32 << 10);
                continue;
            }
            if (log[position + 6] <= 2) {
                starts.add(position);
            }
            position += 7 + (log[position + 4] & 0xff) + ((log[position + 5] & 0xff) << 8);
        }
        return starts;
    }

    private static byte[] flipped(byte[] content, int bit) {
        byte[] changed = content.clone();
        changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
        return changed;
    }

    private static Batch put(int number, byte[] value) {
        Batch batch = new Batch();
        batch.put(key(number), value);
        return batch;
    }

    private static byte[] key(int number) {
        return ("key" + number).getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] value(int number) {
        byte[] value = new byte[200];
        new Random(number).nextBytes(value);
        return ByteBuffer.wrap(value).putInt(number).array();
    }
}
