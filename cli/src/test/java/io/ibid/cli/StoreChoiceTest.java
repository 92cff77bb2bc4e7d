package io.ibid.cli;

import static io.ibid.peer.runtime.folder.StoreKind.ROCKSDB;
import static io.ibid.peer.runtime.folder.StoreKind.SORTED_FILES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only a server creates RocksDB folders, although RocksDB is on the class path of all these peers. */
@Tag("slow")
final class StoreChoiceTest {
    private static final String API_KEY = "0123456789abcdef";

    @TempDir
    private Path root;

    @Test
    void an_app_and_a_command_create_sorted_files() {
        Path app = root.resolve("app");
        DittoFactory.create(new DittoConfig.Builder("shop")
                        .persistenceDirectory(app)
                        .build())
                .close();
        ibid("dql", "--data", root, "INSERT INTO cars DOCUMENTS ({'_id': 1})");

        assertThat(StoreKind.of(app)).isEqualTo(SORTED_FILES);
        assertThat(StoreKind.of(root.resolve("demo"))).isEqualTo(SORTED_FILES);
    }

    @Test
    void a_folder_keeps_the_store_that_the_variable_chose() {
        Path device = root.resolve("device");
        Path server = root.resolve("server");
        OpenDatabase.open(DatabaseOptions.peer(device, "demo").under(Map.of("IBID_STORE", "rocksdb")))
                .close();
        OpenDatabase.open(DatabaseOptions.server(server, "demo").under(Map.of("IBID_STORE", "sorted-files")))
                .close();
        ibid("dql", "--data", device, "INSERT INTO cars DOCUMENTS ({'_id': 1})");

        assertThat(StoreKind.of(device)).isEqualTo(ROCKSDB);
        assertThat(StoreKind.of(server)).isEqualTo(SORTED_FILES);
    }

    @Test
    void a_restore_keeps_the_store_kind_of_each_database() throws IOException {
        Path data = root.resolve("data");
        Path backup = root.resolve("all.backup");
        Path restored = root.resolve("restored");
        ibid(
                "import",
                Files.writeString(root.resolve("cars.jsonl"), "{\"_id\": \"red\"}"),
                "--collection",
                "cars",
                "--data",
                data);
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(data.resolve("demo"), "demo"));
                Server server = Server.start(database, new ServerOptions("127.0.0.1", 0).operatorKey(API_KEY))) {
            String url = "http://127.0.0.1:" + server.port();
            ibid("databases", "create", "shop", "--url", url, "--api-key", API_KEY);
            ibid("backup", backup, "--url", url, "--api-key", API_KEY);
        }
        ibid("restore", backup, "--data", restored);

        assertThat(Stream.of("data/demo", "data/shop", "restored/demo", "restored/shop"))
                .map(folder -> StoreKind.of(root.resolve(folder)))
                .containsExactly(SORTED_FILES, ROCKSDB, SORTED_FILES, ROCKSDB);
        assertThat(ibid("dql", "--data", restored, "SELECT * FROM cars")).contains("red");
    }

    private static String ibid(Object... words) {
        StringWriter output = new StringWriter();
        String[] arguments = Stream.of(words).map(Object::toString).toArray(String[]::new);
        assertThat(Main.run(new PrintWriter(output), new PrintWriter(output), arguments))
                .as(output::toString)
                .isZero();
        return output.toString();
    }
}
