package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.check.Finding;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.testkit.Wait;
import io.ibid.testkit.WindowsRules;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Each kind of damage is reported, and a salvage leaves a consistent store with all readable data. */
@Tag("slow")
@ParameterizedClass
@EnumSource(StoreKind.class)
@ExtendWith(WindowsRules.class)
class SalvageTest {
    private static final String ID = "demo";
    private static final String ALL = "SELECT _id, n FROM c ORDER BY _id";

    @Parameter
    private StoreKind kind;

    @TempDir
    private Path temporary;

    private Path folder() {
        return temporary.resolve("damaged");
    }

    private Path store() {
        return folder().resolve("ditto_store");
    }

    private OpenDatabase open(Path folder) {
        return OpenDatabase.open(kind.chosenIn(DatabaseOptions.peer(folder, ID)));
    }

    private List<String> rows(String query) {
        try (OpenDatabase database = open(folder())) {
            return Folders.run(database, query);
        }
    }

    /** Salvages, and asserts that the result is consistent and that every old file is kept. */
    private Salvage.Outcome salvage() throws IOException {
        SortedMap<String, Integer> before = fingerprints(store());
        Salvage.Outcome outcome = Salvage.run(DatabaseOptions.peer(folder(), ID));
        assertThat(fingerprints(outcome.kept().resolve("ditto_store"))).isEqualTo(before);
        assertThat(Inspection.run(DatabaseOptions.peer(folder(), ID))).isEmpty();
        return outcome;
    }

    private static SortedMap<String, Integer> fingerprints(Path directory) throws IOException {
        SortedMap<String, Integer> files = new TreeMap<>();
        for (Path file : files(directory, "")) {
            files.put(file.getFileName().toString(), Arrays.hashCode(Files.readAllBytes(file)));
        }
        return files;
    }

    private static List<Path> files(Path directory, String part) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().contains(part))
                    .sorted()
                    .toList();
        }
    }

    private static void flipBit(Path file, long at) throws IOException {
        try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            content.seek(at);
            int old = content.read();
            content.seek(at);
            content.write(old ^ 1);
        }
    }

    private static void cut(Path file, long length) throws IOException {
        try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            content.setLength(length);
        }
    }

    private void assertCorrupt(Path file) {
        assertThatThrownBy(() -> Inspection.run(DatabaseOptions.peer(folder(), ID)))
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CORRUPT))
                .hasMessageContaining(file.getFileName().toString())
                .hasMessageContaining("check --salvage");
    }

    // ---- the journal

    /** Leaves the files of a process that is killed after 100 inserts, and returns its journal. */
    private Path killedAfterInserts() throws IOException {
        try (OpenDatabase database = open(temporary.resolve("running"))) {
            for (int i = 0; i < 100; i++) {
                Folders.run(database, "INSERT INTO c DOCUMENTS ({'_id': " + i + ", 'n': " + i + "})");
            }
            Folders.copy(temporary.resolve("running"), folder());
        }
        return store().resolve("journal-1.wal");
    }

    @Test
    void a_short_journal_keeps_its_beginning() throws IOException {
        Path journal = killedAfterInserts();
        cut(journal, 8192);
        assertCorrupt(journal);
        assertThat(salvage().losses()).anyMatch(loss -> loss.contains("journal-1.wal is truncated"));
        List<String> rows = rows(ALL);
        assertThat(rows).hasSizeBetween(5, 16);
        assertThat(rows.getLast()).contains(":" + (rows.size() - 1) + ",");
    }

    @Test
    void damage_behind_the_last_commit_loses_nothing() throws IOException {
        Path journal = killedAfterInserts();
        flipBit(journal, Files.size(journal) - 1);
        assertThat(Inspection.run(DatabaseOptions.peer(folder(), ID))).isEmpty();
        assertThat(rows("SELECT * FROM system:losses")).isEmpty();
        assertThat(rows(ALL)).hasSize(100);
    }

    @Test
    void a_missing_journal_is_named() throws IOException {
        Path journal = killedAfterInserts();
        Files.delete(journal);
        assertCorrupt(journal);
        assertThat(salvage().losses()).contains("the file journal-1.wal is missing");
        assertThat(rows(ALL)).isEmpty();
    }

    @Test
    void a_salvaged_store_converges_with_a_remote_peer() throws Exception {
        try (OpenDatabase other = open(null)) {
            other.subscribe("SELECT * FROM c", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
            other.sync().start(List.of("127.0.0.1:0"), List.of());
            try (OpenDatabase database = open(folder())) {
                Folders.run(database, "INSERT INTO c DOCUMENTS ({'_id': 0, 'n': 0})");
                for (int i = 1; i < 40; i++) {
                    Folders.run(database, "INSERT INTO c DOCUMENTS ({'_id': " + i + ", 'n': 1})");
                    Folders.run(database, "UPDATE c SET n = n + 1 WHERE _id = 0");
                }
                database.sync().start(List.of(), other.sync().listening());
                awaitRows(other, Folders.run(database, ALL));
                database.sync().stop();
                Folders.copy(store(), temporary.resolve("killed"));
            }
            FileTree.delete(store());
            Files.move(temporary.resolve("killed"), store());
            cut(store().resolve("journal-1.wal"), 10_000);
            assertThat(salvage().losses()).anyMatch(loss -> loss.contains("journal-1.wal is truncated"));
            try (OpenDatabase database = open(folder())) {
                assertThat(Folders.run(database, ALL)).hasSizeLessThan(40);
                Folders.run(database, "INSERT INTO c DOCUMENTS ({'_id': 40, 'n': 2})");
                List<String> expected = new ArrayList<>(Folders.run(other, ALL));
                expected.add("{\"_id\":40,\"n\":2}");
                database.subscribe("SELECT * FROM c", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
                database.sync().start(List.of(), other.sync().listening());
                awaitRows(database, expected);
                awaitRows(other, expected);
            }
        }
    }

    private static void awaitRows(OpenDatabase database, List<String> expected) {
        Wait.untilAsserted(() -> assertThat(Folders.run(database, ALL)).isEqualTo(expected));
    }

    // ---- tables

    private List<Path> tables() throws IOException {
        return files(store(), kind == StoreKind.ROCKSDB ? ".sst" : ".table");
    }

    /** Writes 300 documents of 1 kB with an index into one table, and returns that table. */
    private Path closedWithOneTable() throws IOException {
        try (OpenDatabase database = open(folder())) {
            Folders.run(database, "CREATE INDEX by_n ON c (n)");
            Folders.fill(database, "c", 300, 1_000);
        }
        return tables().getFirst();
    }

    @Test
    void a_damaged_block_costs_only_the_documents_listed_as_lost() throws IOException {
        Path table = closedWithOneTable();
        for (long at : new long[] {100, 100_000, 120_000, 200_000}) {
            flipBit(table, at);
            flipBit(table, at + 1); // a single bit would be corrected
        }
        assertCorrupt(table);
        Salvage.Outcome outcome = salvage();
        List<String> rows = rows("SELECT _id FROM c WHERE n >= 0");
        assertThat(rows)
                .as("%s", outcome.losses())
                .hasSize((int) outcome.documents())
                .hasSizeBetween(300 - 4 * 8, 296);
        for (int i = 0; i < 300; i++) {
            assertThat(outcome.losses().contains("lost the document " + i + " of c"))
                    .as("document %d in %s", i, outcome.losses())
                    .isNotEqualTo(rows.contains("{\"_id\":" + i + "}"));
        }
    }

    /**
     * Writes ten documents of 50 kB, and a newer table that overwrites the first. Damages the older table at the value
     * of one of them.
     */
    private Path closedWithDamagedValueOf(int id) throws IOException {
        try (OpenDatabase database = open(folder())) {
            Folders.fill(database, "c", 10, 50_000);
        }
        rows("UPDATE c SET body = 'short' WHERE _id = 0");
        Path table = tables().stream()
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
        flipBit(table, Files.readString(table, StandardCharsets.ISO_8859_1).indexOf(id + "-xxxx") + 1_000);
        return table;
    }

    @Test
    void the_check_finds_damage_in_a_dead_value_which_no_merge_reads() throws IOException {
        assumeTrue(kind == StoreKind.SORTED_FILES, "RocksDB may have dropped the value already");
        assertCorrupt(closedWithDamagedValueOf(0));
        Path copy = temporary.resolve("copy");
        Folders.copy(folder(), copy);
        assertThat(salvage().documents()).isEqualTo(10);
        try (Storage storage = kind.engine().open(copy.resolve("ditto_store"), Profile.SMALL)) {
            storage.erase(List.of()); // merges all runs, at the latest when it closes
        }
        assertThat(Inspection.run(DatabaseOptions.peer(copy, ID))).isEmpty();
    }

    @Test
    void a_damaged_server_keeps_serving_without_a_salvage() throws IOException {
        Path table = closedWithDamagedValueOf(5);
        if (kind == StoreKind.SORTED_FILES) {
            try (Storage storage = kind.engine().open(store(), Profile.SMALL)) {
                storage.erase(List.of()); // each later opening resumes this merge, and meets the damage
            }
        }
        for (int start = 0; start < 3; start++) {
            try (OpenDatabase server = OpenDatabase.open(DatabaseOptions.server(folder(), ID))) {
                assertThatThrownBy(() -> Folders.run(server, "SELECT body FROM c WHERE _id = 5"))
                        .hasMessageContaining("check");
                assertThat(Folders.run(server, "SELECT n FROM c WHERE _id = 0")).hasSize(1);
                assertThat(Folders.run(
                                server, "SELECT message FROM system:sync_diagnosis WHERE cause = 'store_damaged'"))
                        .singleElement()
                        .asString()
                        .contains(table.getFileName().toString());
            }
        }
        assertThat(salvage().losses()).contains("lost the document 5 of c");
    }

    @Test
    void a_torn_sector_behind_the_last_commit_costs_no_document() throws IOException {
        Path journal = killedAfterInserts();
        byte[] content = Files.readAllBytes(journal);
        int end = content.length;
        while (content[end - 1] == 0) {
            end--;
        }
        int sector = (end + 511) / 512 * 512;
        Arrays.fill(content, sector, sector + 256, (byte) 0x5a);
        Files.write(journal, content);
        assertThat(Inspection.run(DatabaseOptions.peer(folder(), ID)))
                .singleElement()
                .asString()
                .contains("journal-1.wal is torn");
        assertThat(Inspection.run(DatabaseOptions.peer(folder(), ID))).isEmpty();
        assertThat(rows(ALL)).hasSize(100);
        assertThat(rows("SELECT detail FROM system:losses"))
                .singleElement()
                .asString()
                .contains("torn or damaged at byte " + sector);
    }

    @Test
    void documents_whose_dictionaries_are_lost_are_rescued_as_json() throws IOException {
        Path table = closedWithOneTable();
        String content = Files.readString(table, StandardCharsets.ISO_8859_1);
        flipBit(table, content.lastIndexOf("ibid"));
        flipBit(table, content.lastIndexOf("ibid") + 1);
        Salvage.Outcome outcome = salvage();
        assertThat(Files.readAllLines(outcome.kept().resolve("rescued-1.jsonl")))
                .hasSize(300)
                .anyMatch(line -> line.startsWith("{\"_id\":7,\"body\":\"7-xxx"));
        assertThat(outcome.losses().getLast()).contains("rescued-1.jsonl");
    }

    /** Writes two tables, of which the second one updates, deletes and evicts. Returns the rows at the end. */
    private List<String> closedWithTwoTables() throws Exception {
        closedWithOneTable();
        if (kind == StoreKind.ROCKSDB) { // it merges two new files at once; a third one stays beside the result
            rows("INSERT INTO other DOCUMENTS ({'_id': 1})");
        }
        try (OpenDatabase database = open(folder())) {
            Wait.until(() -> tables().size() <= 1);
            Folders.run(database, "INSERT INTO other DOCUMENTS ({'_id': 1}) ON ID CONFLICT DO NOTHING");
            Folders.run(database, "UPDATE c SET n = -1 WHERE _id < 10");
            Folders.run(database, "DELETE FROM c WHERE _id = 20");
            Folders.run(database, "EVICT FROM c WHERE _id = 30");
            return Folders.run(database, ALL);
        }
    }

    @Test
    void without_the_manifest_the_newest_versions_are_found() throws Exception {
        List<String> expected = closedWithTwoTables();
        List<Path> manifests = files(store(), kind == StoreKind.ROCKSDB ? "MANIFEST" : "manifest");
        for (Path manifest : manifests) {
            cut(manifest, 30);
        }
        assertCorrupt(manifests.getLast());
        assertThat(salvage().documents()).isEqualTo(299);
        assertThat(rows(ALL)).isEqualTo(expected);
    }

    @Test
    void a_lost_file_hides_nothing_of_the_others() throws Exception {
        closedWithTwoTables();
        List<Path> tables = tables();
        assertThat(tables).hasSize(2);
        Files.delete(tables.getLast());
        assertCorrupt(tables.getLast());
        assertThat(salvage().losses().getFirst())
                .contains("the file " + tables.getLast().getFileName());
        assertThat(rows("SELECT _id FROM c WHERE n >= 0")).hasSize(300);
    }

    // ---- entries

    private void plant(Consumer<Batch> fault) {
        try (Storage storage = kind.engine().open(store(), Profile.SMALL)) {
            Batch batch = new Batch();
            fault.accept(batch);
            storage.write(batch);
        }
    }

    private static DocumentId id(long number) {
        return DocumentId.of(Value.of(number));
    }

    @Test
    void a_salvage_drops_only_what_it_cannot_rebuild() throws Exception {
        List<String> expected = new ArrayList<>(closedWithTwoTables());
        plant(batch -> {
            batch.put(Keys.document(1, id(5)), new byte[] {64, 1, 2});
            batch.put(Keys.change(1, 1, id(999)), new byte[2]);
            batch.put(Keys.meta(Keys.COUNT, 1), new byte[] {7, 0});
            batch.put(Keys.meta(Keys.LEASE), new byte[] {1, 1});
            batch.put(Keys.acknowledgement(new byte[33]), new byte[1]);
            batch.put(new byte[] {Keys.INDEX_ENTRIES, 1, 0x50}, new byte[0]);
            batch.remove(Keys.chainEntry(1));
        });
        assertThat(Inspection.run(DatabaseOptions.peer(folder(), ID))).hasSizeGreaterThan(6);
        assertThat(salvage().losses()).hasSize(4).anyMatch(loss -> loss.startsWith("dropped the document 5 of c"));
        expected.remove(5);
        assertThat(rows(ALL)).isEqualTo(expected);
        assertThat(rows("SELECT _id FROM c WHERE n = -1")).hasSize(9);
    }

    /** The first release wrote this folder through a cache that served outdated records. */
    @Test
    void a_store_that_the_first_release_has_left_inconsistent_is_repaired_without_loss() throws IOException {
        try (ZipInputStream zip = new ZipInputStream(SalvageTest.class.getResourceAsStream("stale-cache.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder().resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        assertThat(Inspection.run(DatabaseOptions.peer(folder(), ID)))
                .extracting(Finding::table)
                .contains("changes", "metadata");
        List<String> documents = rows(ALL);
        assertThat(salvage().losses()).isEmpty();
        assertThat(rows(ALL)).isEqualTo(documents).hasSize(3);
        assertThat(rows("SELECT COUNT(*) AS n FROM c")).containsExactly("{\"n\":3}");
    }

    @Test
    void a_salvage_that_was_killed_between_its_two_moves_can_be_run_again() throws IOException {
        closedWithOneTable();
        Files.createDirectories(folder().resolve("ibid_salvage/ditto_store"));
        Files.move(
                store(),
                Files.createDirectory(folder().resolve("ibid_damaged-1")).resolve("ditto_store"));
        assertThat(Salvage.run(DatabaseOptions.peer(folder(), ID)).documents()).isEqualTo(300);
        assertThat(folder().resolve("ibid_salvage")).doesNotExist();
    }
}
