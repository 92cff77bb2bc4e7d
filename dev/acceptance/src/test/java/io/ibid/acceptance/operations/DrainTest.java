package io.ibid.acceptance.operations;

import static io.ibid.acceptance.operations.RunningServer.KEY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DrainTest {
    private static final String INSERT = "{\"statement\":\"INSERT INTO c DOCUMENTS ({'_id': 1})\"}";
    private static final Duration LONG = Duration.ofMinutes(5);

    @TempDir
    private Path folder;

    /** A request that has reached its handler, which waits for the body. */
    private static final class StartedRequest implements AutoCloseable {
        private final Socket socket;
        private final BufferedReader response;

        StartedRequest(RunningServer server, String path, String body) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), server.server.port());
            response = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            send("POST " + path + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + KEY
                    + "\r\nContent-Type: application/json\r\nExpect: 100-continue\r\nContent-Length: " + body.length()
                    + "\r\n\r\n");
            assertThat(response.readLine()).contains("100");
            assertThat(response.readLine()).isEmpty();
        }

        void send(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(UTF_8));
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static String readiness(RunningServer server) throws Exception {
        HttpResponse<String> response = server.get("/ready", "");
        return response.statusCode() + " " + response.body();
    }

    @Test
    void a_server_is_ready_only_between_its_start_and_its_drain() throws Exception {
        try (RunningServer server = new RunningServer(folder)) {
            assertThat(readiness(server)).isEqualTo("503 {\"status\":\"starting\"}");
            server.database.sync().start(List.of(), List.of());
            assertThat(readiness(server)).isEqualTo("200 {\"status\":\"ready\"}");

            Thread drain = Thread.ofPlatform().start(() -> server.server.drain(LONG, LONG));
            Wait.until(() -> !readiness(server).startsWith("200"));
            assertThat(readiness(server)).isEqualTo("503 {\"status\":\"draining\"}");
            assertThat(server.execute(KEY, "SELECT * FROM c").statusCode()).isEqualTo(200);
            drain.interrupt();
            drain.join();
        }
    }

    @Test
    void a_running_request_is_answered_while_new_ones_are_told_to_retry() throws Exception {
        try (RunningServer server = new RunningServer(folder);
                StartedRequest running = new StartedRequest(server, "/api/v5/store/execute", INSERT)) {
            server.database.sync().start(List.of(), List.of());
            Thread drain = Thread.ofPlatform().start(() -> server.server.drain(Duration.ZERO, LONG));
            HttpResponse<String> refused;
            do {
                refused = server.execute(KEY, "SELECT * FROM c");
            } while (refused.statusCode() == 200);
            assertThat(refused.statusCode()).isEqualTo(503);
            assertThat(refused.headers().firstValue("Retry-After")).contains("1");
            assertThat(server.get("/health", "").statusCode()).isEqualTo(200);
            assertThat(server.database.sync().isActive()).isTrue();

            running.send(INSERT);
            assertThat(running.response.readLine()).contains("200");
            drain.join();
            assertThat(server.database.publishedCommit()).isEqualTo(1);
            assertThat(server.database.sync().isActive()).isFalse();
        }
    }

    @Test
    void a_drain_ends_a_live_query_stream() throws Exception {
        String select = "{\"statement\":\"SELECT * FROM c\"}";
        try (RunningServer server = new RunningServer(folder);
                StartedRequest stream = new StartedRequest(server, "/api/v5/store/observe", select)) {
            stream.send(select);
            assertThat(stream.response.lines().anyMatch(line -> line.startsWith("data:")))
                    .isTrue();
            server.server.drain(Duration.ZERO, LONG);
            assertThat(stream.response.lines().anyMatch("0"::equals))
                    .as("the last chunk")
                    .isTrue();
        }
    }

    @Test
    void a_request_that_never_finishes_delays_the_drain_only_until_its_timeout() throws Exception {
        try (RunningServer server = new RunningServer(folder);
                StartedRequest stuck = new StartedRequest(server, "/api/v5/store/execute", INSERT)) {
            stuck.send("{");
            server.server.drain(Duration.ZERO, Duration.ofMillis(50));
            assertThat(readiness(server)).startsWith("503");
        }
    }
}
