package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.Store;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.thread.SecureRandomness;
import io.ibid.peer.runtime.thread.SystemClock;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores backups and copies folders, with real files. No data that other peers have is lost, and no write is dropped.
 */
class RestoredFolderTest {
    private static final String LOOPBACK = "127.0.0.1:0";
    private static final String ALL = "SELECT _id, n FROM c ORDER BY _id";

    @TempDir
    private Path temporary;

    private Path folder() {
        return temporary.resolve("folder");
    }

    private static OpenDatabase open(Path folder) {
        OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(folder, "t"));
        database.subscribe("SELECT * FROM c", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
        return database;
    }

    private static StoreId storeId(Path folder) {
        DatabaseDirectory directory = new DatabaseDirectory(DatabaseOptions.peer(folder, "t"));
        try (Store store = Store.open(
                directory.durable(),
                new StoreIdentity("t", directory.identity().devicePublicKey()),
                new SystemClock(),
                new SecureRandomness())) {
            return store.storeId();
        } finally {
            directory.close();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(file, target, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }

    private static void execute(OpenDatabase database, String statement) {
        database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE).close();
    }

    private static List<String> rows(OpenDatabase database) {
        try (Execution execution = database.execute(ALL, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.rest().stream().map(row -> Json.write(row.value())).toList();
        }
    }

    private static void await(Supplier<List<String>> actual, String... expected) {
        Wait.untilAsserted(() -> assertThat(actual.get()).containsExactly(expected));
    }

    @Test
    void a_folder_that_is_opened_again_renamed_or_not_stays_the_same_store() throws IOException {
        open(folder()).close();
        StoreId first = storeId(folder());
        open(folder()).close();
        assertThat(storeId(folder())).isEqualTo(first);
        Path renamed = temporary.resolve("renamed");
        Files.move(folder(), renamed);
        open(renamed).close();
        assertThat(storeId(renamed)).isEqualTo(first);
        copy(renamed, folder());
        open(folder()).close();
        assertThat(storeId(folder())).isNotEqualTo(first);
    }

    /** A new, empty store in its place would hide the loss of all data. */
    @Test
    void a_folder_whose_store_is_gone_is_refused() throws IOException {
        OpenDatabase database = open(folder());
        execute(database, "INSERT INTO c DOCUMENTS ({'_id': 1})");
        database.close();
        Files.move(folder().resolve("ditto_store"), temporary.resolve("elsewhere"));
        assertThatThrownBy(() -> open(folder()))
                .hasMessageFindingMatch("ditto_store or its (file CURRENT|manifest) is missing");
        Files.move(temporary.resolve("elsewhere"), folder().resolve("ditto_store"));
        try (OpenDatabase again = open(folder())) {
            assertThat(rows(again)).hasSize(1);
        }
    }

    @Test
    void writes_to_a_restored_folder_merge_with_all_earlier_ones() throws Exception {
        Path backup = temporary.resolve("backup");
        try (OpenDatabase other = open(null)) {
            try (OpenDatabase one = open(folder())) {
                execute(one, "INSERT INTO c DOCUMENTS ({'_id': 'kept', 'n': 1}), ({'_id': 'both', 'n': 1})");
                other.sync().start(List.of(LOOPBACK), List.of());
                one.sync().start(List.of(), other.sync().listening());
                await(() -> rows(other), "{\"_id\":\"both\",\"n\":1}", "{\"_id\":\"kept\",\"n\":1}");
            }
            copy(folder(), backup);
            try (OpenDatabase one = open(folder())) {
                execute(one, "INSERT INTO c DOCUMENTS ({'_id': 'after the backup', 'n': 2})");
                execute(one, "UPDATE c SET n = 2 WHERE _id = 'both'");
                execute(one, "UPDATE c SET m = 'seen by others' WHERE _id = 'both'");
                one.sync().start(List.of(), other.sync().listening());
                await(
                        () -> rows(other),
                        "{\"_id\":\"after the backup\",\"n\":2}",
                        "{\"_id\":\"both\",\"n\":2}",
                        "{\"_id\":\"kept\",\"n\":1}");
            }
            FileTree.delete(folder());
            copy(backup, folder());
            try (OpenDatabase one = open(folder())) {
                assertThat(rows(one)).hasSize(2);
                // This write comes before any peer could reveal the rollback, and restores the earlier number of
                // commits.
                execute(one, "UPDATE c SET n = 3 WHERE _id = 'kept'");
                execute(one, "UPDATE c SET k = 'written after' WHERE _id = 'both'");
                execute(one, "INSERT INTO c DOCUMENTS ({'_id': 'new', 'n': 3})");
                one.sync().start(List.of(), other.sync().listening());
                for (OpenDatabase database : List.of(one, other)) {
                    await(
                            () -> rows(database),
                            "{\"_id\":\"after the backup\",\"n\":2}",
                            "{\"_id\":\"both\",\"n\":2}",
                            "{\"_id\":\"kept\",\"n\":3}",
                            "{\"_id\":\"new\",\"n\":3}");
                    try (Execution both = database.execute(
                            "SELECT m, k FROM c WHERE _id = 'both'", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
                        assertThat(Json.write(both.rest().getFirst().value()))
                                .isEqualTo("{\"k\":\"written after\",\"m\":\"seen by others\"}");
                    }
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void two_processes_that_connect_with_one_device_key_both_become_other_stores() throws Exception {
        Path copy = temporary.resolve("copy");
        open(folder()).close();
        copy(folder(), copy);
        open(copy).close(); // takes an id of its own already
        StoreId first = storeId(folder());
        StoreId second = storeId(copy);
        try (OpenDatabase one = open(folder());
                OpenDatabase other = open(copy);
                LogLines log = new LogLines("io.ibid")) {
            one.sync().start(List.of(LOOPBACK), List.of());
            other.sync().start(List.of(), one.sync().listening());
            log.await("It gets a new store id", 2);
            execute(one, "INSERT INTO c DOCUMENTS ({'_id': 'still writes', 'n': 1})");
        }
        assertThat(List.of(storeId(folder()), storeId(copy)))
                .doesNotContain(first, second)
                .doesNotHaveDuplicates();
    }

    @Test
    @Tag("slow")
    void two_copies_that_run_side_by_side_write_as_two() throws Exception {
        Path copy = temporary.resolve("copy");
        try (OpenDatabase one = open(folder())) {
            execute(one, "INSERT INTO c DOCUMENTS ({'_id': 'a', 'n': 0})");
        }
        copy(folder(), copy);
        try (OpenDatabase middle = open(null)) {
            middle.sync().start(List.of(LOOPBACK), List.of());
            // The folders sync one after the other, because a device key has only one link to a remote peer.
            for (Path folder : List.of(folder(), copy)) {
                try (OpenDatabase one = open(folder)) {
                    execute(one, "UPDATE c SET " + (folder.equals(copy) ? "x" : "y") + " = 1, n = n + 1");
                    execute(one, "INSERT INTO c DOCUMENTS ({'_id': '" + folder.getFileName() + "', 'n': 1})");
                    one.sync().start(List.of(), middle.sync().listening());
                    await(
                            () -> rows(middle).stream()
                                    .filter(row ->
                                            row.contains(folder.getFileName().toString()))
                                    .toList(),
                            "{\"_id\":\"" + folder.getFileName() + "\",\"n\":1}");
                }
            }
            try (Execution both =
                    middle.execute("SELECT x, y FROM c WHERE _id = 'a'", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
                assertThat(Json.write(both.rest().getFirst().value())).isEqualTo("{\"x\":1,\"y\":1}");
            }
        }
    }
}
