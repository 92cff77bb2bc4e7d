package io.ibid.peer.runtime.folder;

import static io.ibid.peer.runtime.folder.Folders.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Folders that are rolled back in place, or copied and run twice, on real files and sockets. Both histories must
 * survive.
 */
@Tag("slow")
class RolledBackFolderTest {
    private static final List<String> LOOPBACK = List.of("127.0.0.1:0");

    @TempDir
    private Path temporary;

    @ParameterizedTest
    @EnumSource(StoreKind.class)
    void a_rolled_back_folder_converges_after_offline_writes(StoreKind kind) throws IOException {
        Path folder = temporary.resolve("till");
        Path copy = temporary.resolve("copy");
        try (OpenDatabase remote = open(null, kind)) {
            remote.sync().start(LOOPBACK, List.of());
            try (OpenDatabase till = open(folder, kind)) {
                till.sync().start(List.of(), remote.sync().listening());
                run(till, "INSERT INTO orders DOCUMENTS ({'_id': 1})");
                write(till, "state = 'open'", 1);
                awaitOrder("{\"_id\":1,\"n\":1,\"state\":\"open\"}", remote);
                Folders.copy(folder, copy);
                write(till, "state = 'paid'", 10);
                awaitOrder("{\"_id\":1,\"n\":11,\"state\":\"paid\"}", remote);
            }
            // The files that mark the folder's place stay, as after a snapshot of the machine.
            FileTree.delete(folder.resolve("ditto_store"));
            Folders.copy(copy.resolve("ditto_store"), folder.resolve("ditto_store"));
            try (OpenDatabase till = open(folder, kind)) {
                write(till, "note = 'x'", 100);
                till.sync().start(List.of(), remote.sync().listening());
                awaitOrder("{\"_id\":1,\"n\":111,\"note\":\"x\",\"state\":\"paid\"}", till, remote);
            }
        }
    }

    @Test
    void two_copies_that_run_at_once_agree_with_their_remote_peer() throws IOException {
        Path folder = temporary.resolve("till");
        Path copy = temporary.resolve("copy");
        try (OpenDatabase till = open(folder, StoreKind.SORTED_FILES)) {
            run(till, "INSERT INTO orders DOCUMENTS ({'_id': 1})");
            write(till, "state = 'open'", 1);
        }
        Folders.copy(folder, copy);
        try (OpenDatabase remote = open(null, StoreKind.SORTED_FILES);
                OpenDatabase till = open(folder, StoreKind.SORTED_FILES);
                OpenDatabase twin = open(copy, StoreKind.SORTED_FILES)) {
            remote.sync().start(LOOPBACK, List.of());
            till.sync().start(List.of(), remote.sync().listening());
            twin.sync().start(List.of(), remote.sync().listening());
            for (int round = 1; round <= 3; round++) {
                write(till, "state = 'paid'", 10);
                write(twin, "note = 'x'", 100);
                awaitOrder(
                        "{\"_id\":1,\"n\":" + (1 + 110 * round) + ",\"note\":\"x\",\"state\":\"paid\"}",
                        till,
                        twin,
                        remote);
            }
        }
    }

    private static OpenDatabase open(Path folder, StoreKind kind) {
        OpenDatabase database = OpenDatabase.open(kind.chosenIn(DatabaseOptions.peer(folder, "shop")));
        database.subscribe("SELECT * FROM orders", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
        return database;
    }

    private static void write(OpenDatabase database, String assignment, int increment) {
        run(database, "UPDATE orders APPLY n INCREMENT BY " + increment + " SET " + assignment);
    }

    private static void awaitOrder(String json, OpenDatabase... databases) {
        for (OpenDatabase database : databases) {
            Wait.untilAsserted(
                    () -> assertThat(run(database, "SELECT * FROM orders")).containsExactly(json));
        }
    }
}
