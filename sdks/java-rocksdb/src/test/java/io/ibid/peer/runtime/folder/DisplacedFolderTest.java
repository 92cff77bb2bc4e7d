package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A write is confirmed only into the folder that was opened. Windows does not allow open files to be removed or
 * renamed.
 */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
@ParameterizedClass
@EnumSource(FolderKind.class)
class DisplacedFolderTest {
    @Parameter
    private FolderKind kind;

    @TempDir
    private Path root;

    private Path folder;
    private Path older;
    private OpenDatabase database;

    /** The older copy has order 1. The open database has order 1 in a table, and order 2 in its journal. */
    @BeforeEach
    void open() throws IOException {
        folder = root.resolve("shop");
        older = root.resolve("older");
        database = OpenDatabase.openDevice(kind.options(folder));
        insert(1);
        database.close();
        Folders.copy(folder, older);
        database = OpenDatabase.openDevice(kind.options(folder));
        insert(2);
    }

    @AfterEach
    void close() {
        database.close();
    }

    private void insert(int id) {
        Folders.run(database, "INSERT INTO orders DOCUMENTS ({'_id': " + id + "})");
    }

    private void assertWritesFail(String... words) {
        for (int id = 3; id < 5; id++) {
            int order = id;
            assertThatThrownBy(() -> insert(order))
                    .isInstanceOfSatisfying(
                            IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_BACKEND))
                    .hasMessageContainingAll(words);
        }
        assertThat(database.isReadOnly()).isTrue();
    }

    private List<String> ordersIn(Path closed) {
        try (OpenDatabase reopened = OpenDatabase.open(kind.options(closed))) {
            return Folders.run(reopened, "SELECT _id FROM orders ORDER BY _id").stream()
                    .map(row -> row.replaceAll("\\D", ""))
                    .toList();
        }
    }

    private static Map<Path, String> contents(Path tree) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.toList()) {
                contents.put(file, Files.isDirectory(file) ? "" : "#" + Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    private Path storeFile(String pattern) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("ditto_store"))) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void a_removed_folder_is_reported_instead_of_being_recreated() {
        // RocksDB creates and deletes files in the background, so one pass may not empty the folder.
        Wait.until(() -> removeTree(folder.toFile()));
        assertThat(Folders.run(database, "SELECT * FROM system:sync_diagnosis").toString())
                .contains("storage_failed", "the folder " + folder + " was removed");
        assertWritesFail(folder + " was removed");
        assertThatThrownBy(this::addPhoto).hasMessageContaining("was removed");
        assertThat(Folders.run(database, "SELECT * FROM orders")).hasSize(2);
        database.close();
        assertThat(folder).doesNotExist();
    }

    private static boolean removeTree(File tree) {
        Stream.ofNullable(tree.listFiles()).flatMap(Stream::of).forEach(DisplacedFolderTest::removeTree);
        return tree.delete();
    }

    private void addPhoto() {
        database.attachments().add(new ByteArrayInputStream(new byte[100_000]));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothing_is_written_into_a_copy_that_takes_the_place_of_the_folder(boolean writes) throws IOException {
        Path moved = Files.move(folder, root.resolve("moved"));
        Files.move(older, folder);
        Map<Path, String> before = contents(folder);
        if (writes) {
            assertWritesFail(folder + " was removed, moved or replaced");
            assertThatThrownBy(this::addPhoto).hasMessageContaining("replaced");
        }
        database.close();
        assertThat(contents(folder)).isEqualTo(before);
        assertThat(ordersIn(folder)).containsExactly("1");
        assertThat(ordersIn(moved)).startsWith("1", "2");
    }

    @Test
    void nothing_is_written_into_a_copy_that_takes_the_place_of_the_store() throws IOException {
        Path store = folder.resolve("ditto_store");
        Files.move(store, root.resolve("moved"));
        Files.move(older.resolve("ditto_store"), store);
        Map<Path, String> before = contents(store);
        assertWritesFail(store + " was removed, moved or replaced");
        database.close();
        assertThat(contents(store)).isEqualTo(before);
    }

    @Test
    void after_the_journal_is_removed_closing_still_saves_the_confirmed_writes() throws IOException {
        Path journal = storeFile("journal.*");
        Files.delete(journal);
        assertWritesFail(journal + " was removed");
        database.close();
        assertThat(ordersIn(folder)).startsWith("1", "2");
    }

    @Test
    void a_journal_that_is_overwritten_in_place_is_noticed() throws IOException {
        Path journal = storeFile("journal.*");
        byte[] earlier = Files.readAllBytes(journal);
        insert(0);
        Files.write(journal, earlier);
        assertWritesFail(journal + " was overwritten");
    }

    @ParameterizedTest
    @ValueSource(strings = {".*\\.(table|sst)", "manifest-a|MANIFEST.*", "manifest-b|CURRENT"})
    void a_removed_file_of_the_store_is_noticed(String pattern) throws IOException {
        Path file = storeFile(pattern);
        Files.delete(file);
        assertWritesFail(file + " was removed");
    }

    @Test
    void touching_and_reading_all_files_does_no_harm() throws IOException {
        for (Path file : contents(folder).keySet()) {
            Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
        }
        insert(3);
    }

    @Test
    void a_removed_lock_file_and_data_key_are_put_back() throws IOException {
        for (String name : List.of("__ditto_lock", "ibid_format", "ibid_encryption", "ibid_encryption.copy")) {
            Files.deleteIfExists(folder.resolve(name));
        }
        insert(3);
        assertThat(folder.resolve("__ditto_lock")).exists();
        Folders.copy(folder, root.resolve("killed"));
        assertThat(ordersIn(root.resolve("killed"))).containsExactly("1", "2", "3");
    }

    @Test
    void a_lock_file_that_another_process_may_hold_ends_the_writing() throws IOException {
        Files.delete(folder.resolve("__ditto_lock"));
        Files.createFile(folder.resolve("__ditto_lock"));
        assertWritesFail("__ditto_lock was removed or replaced");
        database.close();
        assertThat(ordersIn(folder)).startsWith("1", "2");
    }
}
