package io.ibid.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.runtime.attachment.HeldBlob;
import java.io.ByteArrayInputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The routes of a release keep working. Rows are added with each release, and never changed. */
class ReleasedRoutesTest {
    private static RealServer server;
    private static HeldBlob attachment;

    @BeforeAll
    static void start(@TempDir Path folder) {
        server = new RealServer(folder);
        attachment =
                server.database.attachments().add(new ByteArrayInputStream("photo".getBytes(StandardCharsets.UTF_8)));
    }

    @AfterAll
    static void stop() {
        attachment.close();
        server.close();
    }

    /** {@code OpenApiTest} calls each route of the table. */
    @ParameterizedTest
    @ValueSource(strings = {"0.6.0"})
    void every_released_route_is_in_the_table_with_its_role(String release) throws Exception {
        List<String> released =
                Files.readAllLines(Path.of("src/test/resources/io/ibid/server/routes-" + release + ".txt"));
        assertThat(released).hasSizeGreaterThan(50);
        assertThat(server.http.routes())
                .map(route ->
                        route.method() + " " + route.path() + " " + route.role().text())
                .containsAll(released);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST | /api/v4/store/execute            | SELECT 1 AS n | 200 | "items":[{"n":1}]
            POST | /api/v5/store/execute            | SELECT 1 AS n | 200 | "items":[{"n":1}]
            POST | /demo/api/v4/store/execute       | SELECT 1 AS n | 200 | "items":[{"n":1}]
            POST | /demo/api/v5/store/execute       | SELECT 1 AS n | 200 | "items":[{"n":1}]
            POST | /api/v4/sync/remote_execute      | SYNC CONTEXT (PEERS WHERE true) SELECT * FROM c | 200 | "result"
            POST | /api/v5/sync/remote_execute      | SYNC CONTEXT (PEERS WHERE true) SELECT * FROM c | 200 | "result"
            POST | /demo/api/v5/sync/remote_execute | SYNC CONTEXT (PEERS WHERE true) SELECT * FROM c | 200 | "result"
            GET  | /api/v4/attachments/ID           |               | 200 | photo
            GET  | /api/v5/attachments/ID           |               | 200 | photo
            HEAD | /api/v5/attachments/ID           |               | 200 | ''
            GET  | /health                          |               | 200 | "status"
            HEAD | /health                          |               | 200 | ''
            GET  | /_ditto/auth/cert                |               | 200 | "challenge"
            POST | /_ditto/auth/login               | no login      | 401 | "clientInfo"
            """)
    void a_released_route_answers(String method, String path, String statement, int status, String fragment)
            throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        server.uri(path.replace("ID", attachment.id().toString())))
                .header("Authorization", "Bearer " + RealServer.KEY)
                .header("Content-Type", "application/json")
                .method(
                        method,
                        statement == null
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofString("{\"statement\":\"" + statement + "\"}"))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
            assertThat(response.body()).contains(fragment);
        }
    }
}
