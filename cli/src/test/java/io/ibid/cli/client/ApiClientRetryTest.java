package io.ibid.cli.client;

import static io.ibid.server.threshold.ForwardingThreshold.CLIENT_RETRY_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.Cancellation;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A request is retried only if a cluster reports that it has had no effect. */
class ApiClientRetryTest {
    private final List<String> received = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private ApiClient client;

    /** The first two requests fail. */
    private void start(int status, String code) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                received.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                boolean fails = received.size() <= 2;
                String body = fails ? "{\"error\":{\"code\":\"" + code + "\",\"description\":\"the reason\"}}" : "{}";
                exchange.getResponseHeaders().add("Retry-After", "0");
                exchange.sendResponseHeaders(fails ? status : 200, body.length());
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            }
        });
        server.start();
        client = new ApiClient("http://127.0.0.1:" + server.getAddress().getPort(), null, "key");
    }

    @AfterEach
    void stop() {
        client.close();
        server.stop(0);
    }

    @Test
    void a_request_is_repeated_while_the_cluster_is_unavailable() throws IOException {
        start(503, "cluster/unavailable");
        assertThat(client.call("POST", "keys", Value.Struct.EMPTY)).isEqualTo(Value.Struct.EMPTY);
        assertThat(received).containsExactly("{}", "{}", "{}");
    }

    @ParameterizedTest
    @CsvSource({"504,cluster/outcome-unknown", "503,store/closed", "503,http/unavailable"})
    void no_other_failure_is_repeated(int status, String code) throws IOException {
        start(status, code);
        assertThatThrownBy(() -> client.call("POST", "keys", Value.Struct.EMPTY))
                .hasMessage("the reason");
        assertThat(received).hasSize(1);
    }

    @Test
    void a_stream_is_not_sent_again() throws IOException {
        start(503, "cluster/unavailable");
        InputStream once = new ByteArrayInputStream(new byte[1]);
        HttpRequest.Builder upload =
                client.request("attachments/upload").POST(BodyPublishers.ofInputStream(() -> once));
        assertThat(client.rejection(client.send(upload, new Cancellation()))).hasMessage("the reason");
    }

    @Test
    void the_retries_end() throws IOException {
        start(503, "cluster/unavailable");
        try (Tuning.Scope scope = Tuning.production().with(CLIENT_RETRY_MS, 0).install()) {
            assertThatThrownBy(() -> client.call("GET", "keys", null)).hasMessage("the reason");
        }
    }
}
