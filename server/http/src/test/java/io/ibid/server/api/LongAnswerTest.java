package io.ibid.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.server.TestServer;
import io.ibid.server.threshold.ServerThreshold;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LongAnswerTest {
    @TempDir
    Path directory;

    private TestServer server;

    @BeforeEach
    void open() {
        server = new TestServer(directory, TestServer.limits(Wait.LIMIT, 1, 8));
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void an_answer_longer_than_the_memory_of_a_spool_arrives_whole() throws Exception {
        HttpResponse<String> response = server.execute("ROWS 3000 1000");
        assertThat(response.statusCode()).isEqualTo(200);
        Value.Array items = (Value.Array) TestServer.envelope(response).get("items");
        assertThat(items.elements()).hasSize(3000);
        assertThat(((Value.Struct) items.elements().getLast()).get("_id")).isEqualTo(Value.of(2999));
        assertThat(leftovers()).isZero();
    }

    @Test
    void a_response_above_the_limit_is_refused_with_400() throws Exception {
        HttpResponse<String> response = server.execute("ROWS 5000 1000");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(TestServer.error(response, "code")).isEqualTo("query/execution");
        assertThat(TestServer.error(response, "description"))
                .matches(
                        "query result is too large: its first 4\\d{3} documents fill the response limit of 4 MiB; add LIMIT");
        assertThat(response.body()).contains("\"tooLarge\":true");
        assertThat(server.database.open).hasValue(0);
        assertThat(leftovers()).isZero();
    }

    @Test
    void a_slow_reader_holds_neither_the_database_nor_a_thread() throws Exception {
        try (Socket socket = send("ROWS 3500 1000")) {
            InputStream in = socket.getInputStream();
            assertThat((char) in.read()).isEqualTo('H');
            // There is only one thread, and it must be free although the response has not been read.
            assertThat(server.execute("ROWS 1 1").statusCode()).isEqualTo(200);
            assertThat(server.database.open).hasValue(0);
            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8)).endsWith("\"totalWarningsCount\":0}");
        }
    }

    @Test
    @Tag("slow")
    void a_reader_that_goes_away_in_the_middle_harms_nobody() throws Exception {
        for (int i = 0; i < 20; i++) {
            try (Socket socket = send("ROWS 3500 1000")) {
                assertThat((char) socket.getInputStream().read()).isEqualTo('H');
            }
        }
        assertThat(server.execute("ROWS 1 1").statusCode()).isEqualTo(200);
        assertThat(server.database.open).hasValue(0);
    }

    @Test
    @Tag("slow")
    void a_statement_ends_when_its_client_goes_away() throws Exception {
        try (Socket socket = send("WAIT")) {
            assertThat(server.database.begun.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            assertThat(socket.isConnected()).isTrue();
        }
        assertThat(server.database.cancelled.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS))
                .isTrue();
        assertThat(server.execute("ROWS 1 1").statusCode()).isEqualTo(200);
    }

    @Test
    @Tag("slow")
    void a_statement_goes_on_while_its_client_waits() throws Exception {
        try (Socket socket = send("HOLD")) {
            assertThat(server.database.begun.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            awaitWatch();
            server.database.released.countDown();
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 200")
                    .contains("Connection: close");
        }
    }

    @Test
    @Tag("slow")
    void only_a_long_statement_costs_its_client_the_connection() throws Exception {
        try (Tuning.Scope patient = Tuning.inForce()
                .with(ServerThreshold.HTTP_CLIENT_WATCH_MS, Wait.LIMIT_MS)
                .install()) {
            assertThat(server.execute("ROWS 1 1").headers().firstValue("Connection"))
                    .contains("keep-alive");
        }
        CompletableFuture<HttpResponse<String>> held =
                server.client.sendAsync(server.post("HOLD").build(), BodyHandlers.ofString());
        awaitWatch();
        server.database.released.countDown();
        assertThat(held.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
        for (int i = 0; i < 10; i++) {
            assertThat(server.execute("ROWS 1 1").statusCode()).isEqualTo(200);
        }
    }

    private static void awaitWatch() {
        ThresholdCoverage coverage = Tuning.inForce().coverage();
        Wait.until("the watch of the client", () -> coverage.wasCrossed(ServerThreshold.HTTP_CLIENT_WATCH_MS));
    }

    private Socket send(String statement) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(32 * 1024);
        socket.setSoTimeout(Wait.LIMIT_MS);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.endpoint.port()));
        String body = "{\"statement\":\"" + statement + "\"}";
        String request = "POST /api/v5/store/execute HTTP/1.1\r\nHost: a\r\nAuthorization: " + TestServer.KEY
                + "\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private long leftovers() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.count();
        }
    }
}
