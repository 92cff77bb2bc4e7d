package io.ibid.server.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.server.RealServer;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class RemovedFolderTest {
    @TempDir
    private Path root;

    @Test
    void a_server_whose_folder_is_moved_acknowledges_nothing() throws IOException {
        int port = FreePort.choose();
        Path data = root.resolve("data");
        try (Ditto till = DittoFactory.create(new DittoConfig.Builder("demo")
                .serverConnect("http://127.0.0.1:" + port)
                .persistenceDirectory(root.resolve("till"))
                .build())) {
            till.getAuth()
                    .setExpirationHandler((ditto, left) -> ditto.getAuth()
                            .login("token", DittoAuthenticationProvider.development())
                            .thenRun(() -> {}));
            try (RealServer server = serve(data, port)) {
                till.getSync().start();
                till.store
                        .execute("INSERT INTO orders DOCUMENTS ({'_id': 'first'})")
                        .close();
                Wait.until(() -> server.execute("SELECT * FROM orders").body().contains("first"));

                Files.move(data, root.resolve("moved"));
                assertThat(server.send("GET", "/ready", null, null).statusCode())
                        .isEqualTo(503);
                assertThat(server.execute("v5", "INSERT INTO orders DOCUMENTS ({'_id': 'http'})", "{}")
                                .body())
                        .contains("was removed, moved or replaced");
                till.store
                        .execute("INSERT INTO orders DOCUMENTS ({'_id': 'second'})")
                        .close();
                Wait.until(() -> !till.store
                        .execute("SELECT * FROM system:sync_peers WHERE last_error LIKE '%was removed%'")
                        .getItems()
                        .isEmpty());
            }
            assertThat(data).doesNotExist();
            Files.move(root.resolve("moved"), data);
            try (RealServer server = serve(data, port)) {
                Wait.until(() -> server.execute("SELECT * FROM orders").body().contains("second"));
            }
        }
    }

    private static RealServer serve(Path data, int port) {
        return new RealServer(data, port, options -> options.developmentToken("token"));
    }
}
