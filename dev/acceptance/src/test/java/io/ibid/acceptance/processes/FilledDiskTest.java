package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseDeletion;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Other programs have filled the disk, and also fill any space that becomes free. */
@Tag("slow")
@ParameterizedClass
@EnumSource(StoreKind.class)
class FilledDiskTest {
    private static final int ORDERS = 5_000;

    @Parameter
    private StoreKind kind;

    @TempDir
    private Path root;

    private SmallDisk disk;
    private Path folder;
    private int fillers;

    @BeforeEach
    void mount() throws IOException {
        disk = new SmallDisk(root.resolve("disk"), 40);
        folder = disk.root().resolve("t");
        // The lock resolves links, and so looks for the folder outside the disk's namespace.
        Files.createDirectories(disk.mountPoint().resolve("t"));
    }

    @AfterEach
    void unmount() {
        disk.close();
    }

    private OpenDatabase open(Path directory) {
        return OpenDatabase.open(kind.chosenIn(DatabaseOptions.peer(directory, "t")));
    }

    private void fillDisk() throws IOException {
        disk.fill(0);
        Files.move(disk.root().resolve("filler"), disk.root().resolve("filler-" + fillers++));
    }

    private static void insert(OpenDatabase database, int first, int count) {
        List<Value> orders = new ArrayList<>();
        for (int n = first; n < first + count; n++) {
            orders.add(Value.Struct.builder()
                    .put("_id", Value.of(n))
                    .put("text", Value.of("x".repeat(1_000)))
                    .build());
        }
        Value.Struct arguments =
                Value.Struct.builder().put("orders", new Value.Array(orders)).build();
        database.execute("INSERT INTO orders DOCUMENTS (:orders)", arguments, ExecuteOptions.FLEXIBLE)
                .close();
    }

    private static int run(OpenDatabase database, String statement) {
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.rest().size();
        }
    }

    private void createAndFillDisk() throws IOException {
        try (OpenDatabase database = open(folder)) {
            for (int first = 0; first < ORDERS; first += 100) {
                insert(database, first, 100);
            }
        }
        fillDisk();
    }

    @Test
    void an_app_makes_room_by_eviction() throws IOException {
        createAndFillDisk();
        for (int opening = 0; opening < 2; opening++) {
            try (OpenDatabase database = open(folder)) {
                assertThat(run(database, "SELECT _id FROM orders")).isEqualTo(ORDERS);
                assertThatThrownBy(() -> insert(database, ORDERS, 1)).hasMessageContaining("the disk is full");
                fillDisk();
            }
        }
        try (OpenDatabase database = open(folder)) {
            fillDisk();
            run(database, "EVICT FROM orders WHERE _id >= 10");
        }
        try (OpenDatabase database = open(folder)) {
            insert(database, ORDERS, 1);
            assertThat(run(database, "SELECT _id FROM orders")).isEqualTo(11);
        }
    }

    @Test
    void a_killed_app_can_evict_on_a_full_disk() throws IOException {
        Path store = folder.resolve("ditto_store");
        Path killed = root.resolve("killed");
        try (OpenDatabase database = open(folder)) {
            for (int first = 0; first < ORDERS; first += 100) {
                insert(database, first, 100);
            }
            copy(store, killed);
        }
        FileTree.delete(store);
        copy(killed, store);
        fillDisk();
        try (OpenDatabase database = open(folder)) {
            assertThat(run(database, "SELECT _id FROM orders")).isEqualTo(ORDERS);
            run(database, "EVICT FROM orders WHERE _id >= 10");
            assertThat(run(database, "SELECT _id FROM orders")).isEqualTo(10);
        }
    }

    /** Copies an open, idle store. The copy has the same state that a killed process leaves. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    @Test
    void a_folder_without_a_reserve_opens_on_a_full_disk() throws IOException {
        try (OpenDatabase database = open(folder)) {
            insert(database, 0, 200);
        }
        for (String name : List.of("ibid_reserve", "ibid_owner", "ditto_auth/device_key.copy")) {
            Files.delete(folder.resolve(name));
        }
        fillDisk();
        try (OpenDatabase database = open(folder)) {
            assertThat(run(database, "SELECT _id FROM orders")).isEqualTo(200);
        }
        fillDisk();
        DatabaseDeletion.delete(folder, "t");
        assertThat(folder).doesNotExist();
    }
}
