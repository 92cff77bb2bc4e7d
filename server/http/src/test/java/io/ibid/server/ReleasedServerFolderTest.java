package io.ibid.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The data folder of a released server is served as before. The fixture is what {@code serve} and
 * {@code peer --connect URL} of that release left: they synced one note each, then the device wrote a third while the
 * server was down. {@code api-key.txt} is the generated key.
 */
@Tag("slow")
final class ReleasedServerFolderTest {
    private static final String SELECT = "SELECT * FROM notes";

    @TempDir
    Path folder;

    @Test
    void a_folder_of_0_1_0_keeps_its_operator_key_and_its_device() throws Exception {
        unpack("server-and-device-0.1.0.zip");
        String key = Files.readString(folder.resolve("api-key.txt")).strip();
        try (RealServer server = new RealServer(folder.resolve("server"), options -> options.operatorKey(null));
                OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(folder.resolve("device/demo"), "demo"))) {
            assertThat(server.http.generatedApiKey()).isNull();
            assertThat(run(server, key, SELECT))
                    .contains("old-of-server", "old-of-device")
                    .doesNotContain("written-offline");
            assertThat(server.send("POST", "/api/v5/databases", key, "{\"id\": \"shop\"}")
                            .statusCode())
                    .isEqualTo(201);
            run(server, key, "INSERT INTO notes DOCUMENTS ({'_id': 'new-of-server'})");

            String url = server.uri("").toString();
            device.subscribe(SELECT, Value.Struct.EMPTY);
            device.sync().logins().use(ServerAddress.parse(url), Logins.DEVELOPMENT, "development");
            device.sync().start(List.of(), List.of(url));
            Wait.until(() -> run(server, key, SELECT).contains("written-offline") && count(device) >= 4);
        }
    }

    private static String run(RealServer server, String key, String statement) {
        return server.send("POST", "/api/v5/store/execute", key, RealServer.body(statement, "{}"))
                .body();
    }

    private static int count(OpenDatabase device) {
        try (Execution notes = device.execute(SELECT, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return notes.rest().size();
        }
    }

    private void unpack(String name) throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(Objects.requireNonNull(getClass().getResourceAsStream(name)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(folder.resolve(entry.getName()));
                } else {
                    Files.copy(zip, folder.resolve(entry.getName()));
                }
            }
        }
    }
}
