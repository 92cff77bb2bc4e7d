package service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Two services hold the list; a browser at one of them sees what is changed at the other. */
@Timeout(900)
class ServiceTest {
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    private ConfigurableApplicationContext start(String name, int listen, String connect) {
        return SpringApplication.run(
                Service.class,
                "--server.port=0",
                "--data=" + folder.resolve(name),
                "--listen=" + listen,
                "--connect=" + connect);
    }

    private static URI uri(ConfigurableApplicationContext service, String path) {
        return URI.create(
                "http://127.0.0.1:" + service.getEnvironment().getProperty("local.server.port") + "/tasks" + path);
    }

    private int status(URI uri, String method, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return client.send(request, BodyHandlers.discarding()).statusCode();
    }

    private static int freePort() throws Exception {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    private static void awaitEvent(BufferedReader events, String text) throws Exception {
        String line = events.readLine();
        while (line != null && !(line.startsWith("data:") && line.contains(text))) {
            line = events.readLine();
        }
        assertThat(line).as("an event with %s", text).isNotNull();
    }

    @Test
    void a_browser_sees_at_once_what_is_changed_at_another_service() throws Exception {
        int port = freePort();
        try (ConfigurableApplicationContext ann = start("ann", port, "");
                ConfigurableApplicationContext bob = start("bob", freePort(), "127.0.0.1:" + port)) {
            HttpRequest live = HttpRequest.newBuilder(uri(bob, "/live")).build();
            try (BufferedReader events = new BufferedReader(new InputStreamReader(
                    client.send(live, BodyHandlers.ofInputStream()).body(), StandardCharsets.UTF_8))) {
                awaitEvent(events, "[]");
                assertThat(status(uri(ann, ""), "POST", "{\"title\":\"milk\"}")).isEqualTo(201);
                awaitEvent(events, "\"title\":\"milk\"");
                String list = client.send(HttpRequest.newBuilder(uri(bob, "")).build(), BodyHandlers.ofString())
                        .body();
                String id = list.replaceFirst(".*\"_id\":\"([^\"]+)\".*", "$1");
                assertThat(status(uri(bob, "/" + id + "/done"), "PUT", "true")).isEqualTo(204);
                awaitEvent(events, "\"done\":true");
                assertThat(status(uri(ann, "/" + id), "DELETE", "")).isEqualTo(204);
                awaitEvent(events, "[]");
            }
            assertThat(status(uri(ann, ""), "POST", "{}")).isEqualTo(400);
            assertThat(status(uri(ann, "/none"), "DELETE", "")).isEqualTo(404);
        }
    }
}
