package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What happens to the running and waiting requests of a credential that ends. */
@Tag("slow")
final class RevokedRequestsTest {
    /** Would run for days. */
    private static final String ENDLESS =
            "SELECT COUNT(*) AS total FROM n a JOIN n b USE INDEX '' ON b._id + a._id >= 0 JOIN n c USE INDEX '' ON c._id + a._id >= 0"
                    + " JOIN n d USE INDEX '' ON d._id + a._id >= 0 WHERE a._id + b._id + c._id + d._id < 0";

    private static volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private static RealServer server;
    private static int keys;

    @BeforeAll
    static void start(@TempDir Path folder) {
        server = new RealServer(folder, options -> options.clock(() -> now).developmentToken("secret"));
        rows(
                server,
                IntStream.range(0, 1_000)
                        .mapToObj(id -> "({'_id': " + id + "})")
                        .collect(Collectors.joining(", ", "INSERT INTO n DOCUMENTS ", "")));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String newKey() {
        return TestDevice.field(
                server.call("POST", "/api/v5/keys", "{'name': 'k" + ++keys + "', 'role': 'write', 'expires': '1h'}"),
                "key");
    }

    private static CompletableFuture<HttpResponse<String>> begin(
            String method, String path, String credential, String body) {
        return CompletableFuture.supplyAsync(
                () -> server.send(method, path, credential, body), Thread::startVirtualThread);
    }

    private static void awaitActive(String text) {
        Wait.until(() ->
                rows(server, "SELECT * FROM system:active_requests").toString().contains(text));
    }

    private static void assertRefused(CompletableFuture<HttpResponse<String>> request) {
        HttpResponse<String> response = request.join();
        assertThat(response.statusCode() + " " + response.body())
                .startsWith("401")
                .contains("has expired or was revoked");
        assertThat(rows(server, "SELECT * FROM written")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "key, execute, INSERT INTO written",
        "key, execute, ''",
        "key, observe, ''",
        "login, execute, INSERT INTO written",
        "expiry, execute, INSERT INTO written"
    })
    void a_running_statement_is_cancelled(String end, String route, String insert) throws Exception {
        String credential =
                end.equals("login") ? new TestDevice().jwt(server, "__playgroundProvider", "secret") : newKey();
        var running =
                begin("POST", "/api/v5/store/" + route, credential, RealServer.body(insert + " " + ENDLESS, "{}"));
        if (route.equals("execute")) {
            awaitActive("AS total");
        } else {
            awaitUse();
        }

        switch (end) {
            case "key" ->
                assertThat(server.call("DELETE", "/api/v5/keys/k" + keys, null).statusCode())
                        .isEqualTo(200);
            case "login" ->
                assertThat(server.call("POST", "/api/v5/auth/revocations", "{'filter': 'true'}")
                                .statusCode())
                        .isEqualTo(200);
            default -> now = now.plus(Duration.ofHours(1));
        }

        assertRefused(running);
        Wait.until(() ->
                !rows(server, "SELECT * FROM system:active_requests").toString().contains("AS total"));
    }

    @Test
    void an_upload_is_refused_before_its_end() throws IOException {
        String key = newKey();
        try (RawConnection connection = new RawConnection(server.http.port())) {
            connection.send(
                    "POST /api/v5/attachments/upload HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + key
                            + "\r\nContent-Type: application/octet-stream\r\nContent-Length: 1000000\r\nExpect: 100-continue\r\n\r\n");
            assertThat(connection.response()).startsWith("HTTP/1.1 100 ");
            server.call("DELETE", "/api/v5/keys/" + key, null);
            assertThat(connection.send("x".repeat(100_000)).response()).startsWith("HTTP/1.1 401 ");
        }
    }

    /** Waits until a request with the newest key has been authenticated. */
    private static void awaitUse() {
        Wait.until(() -> server.call("GET", "/api/v5/keys", null).body().contains("Z\",\"name\":\"k" + keys + "\""));
    }

    @Test
    void writes_that_wait_for_the_write_lock_do_not_commit() {
        String key = newKey();
        List<CompletableFuture<HttpResponse<String>>> waiting;
        CompletableFuture<HttpResponse<String>> revocation;
        try (HeldWriteLock lock = new HeldWriteLock(server.database)) {
            waiting = List.of(
                    begin(
                            "POST",
                            "/api/v4/store/write",
                            key,
                            FakeProvider.json(
                                    "{'commands': [{'method': 'upsert', 'collection': 'written', 'id': 1, 'value': {'a': 1}}]}")),
                    begin(
                            "POST",
                            "/api/v5/store/execute",
                            key,
                            RealServer.body("INSERT INTO written DOCUMENTS ({'queued': 1})", "{}")));
            awaitUse();
            revocation = begin("DELETE", "/api/v5/keys/" + key, RealServer.KEY, null);
            Wait.until(() -> server.send("GET", "/api/v5/whoami", key, null).statusCode() == 401);
            assertThat(revocation).isNotDone();
        }

        assertThat(revocation.join().statusCode()).isEqualTo(200);
        assertThat(waiting)
                .allSatisfy(request -> assertThat(request.join().statusCode()).isEqualTo(401));
        assertThat(rows(server, "SELECT * FROM written")).isEmpty();
    }
}
