package io.ibid.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ibid.cli.options.ServerChoice;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The client of a command asks for the server's version before its first request. */
class ServerReleaseTest {
    private final List<String> routes = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private ApiClient client;

    private void start(int whoAmIStatus, String whoAmI) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                String route = exchange.getRequestURI().getPath().replace("/api/v5/", "");
                routes.add(route);
                byte[] body = (route.equals("whoami") ? whoAmI : "{}").getBytes(UTF_8);
                exchange.sendResponseHeaders(route.equals("whoami") ? whoAmIStatus : 200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        client = CommandLine.populateCommand(new ServerChoice(), "--url", url, "--api-key", "key")
                .connect(null);
    }

    @AfterEach
    void stop() {
        client.close();
        server.stop(0);
    }

    @Test
    void an_unsupported_release_gets_no_request() throws IOException {
        start(200, "{\"version\":\"0.5.0\"}");
        assertThatThrownBy(() -> client.call("GET", "keys", null))
                .hasMessageContainingAll("runs Ibid 0.5.0", "needs 0.6.0 or later");
        assertThat(routes).containsExactly("whoami");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.6.0", "0.10.0"})
    void a_supported_release_is_asked_once(String version) throws IOException {
        start(200, "{\"version\":\"" + version + "\"}");
        client.call("GET", "keys", null);
        client.call("GET", "keys", null);
        assertThat(routes).containsExactly("whoami", "keys", "keys");
    }

    @Test
    void a_response_without_a_version_stops_nothing() throws IOException {
        start(404, "Not Found");
        client.call("GET", "keys", null);
        assertThat(routes).containsExactly("whoami", "keys");
    }

    @Test
    void a_forbidden_write_does_not_blame_the_key() throws IOException {
        start(401, "{\"error\": {\"code\": \"query/permission-denied\", \"description\": \"Cannot delete it\"}}");
        assertThatThrownBy(() -> client.call("GET", "keys", null)).hasMessage("Cannot delete it");
    }

    @Test
    void a_wrong_key_is_sent_once() throws IOException {
        start(401, "{}");
        assertThatThrownBy(() -> client.call("GET", "keys", null)).hasMessage("the server rejected the API key");
        assertThat(routes).containsExactly("whoami");
    }
}
