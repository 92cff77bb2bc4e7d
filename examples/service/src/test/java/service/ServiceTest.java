package service;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.junit.SyncedPair;
import io.ibid.junit.TempDatabase;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@Timeout(900)
class ServiceTest {
    private final HttpClient client = HttpClient.newHttpClient();

    @LocalServerPort
    private int port;

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private String get(String path) throws Exception {
        return client.send(request(path).build(), BodyHandlers.ofString()).body();
    }

    private int status(String method, String path, String body) throws Exception {
        HttpRequest request = request(path)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return client.send(request, BodyHandlers.discarding()).statusCode();
    }

    private static void awaitEvent(BufferedReader events, String text) throws Exception {
        String line = events.readLine();
        while (line != null && !(line.startsWith("data:") && line.contains(text))) {
            line = events.readLine();
        }
        assertThat(line).as("an event with %s", text).isNotNull();
    }

    @Test
    void a_browser_sees_every_change() throws Exception {
        try (BufferedReader events = new BufferedReader(new InputStreamReader(
                client.send(request("/tasks/live").build(), BodyHandlers.ofInputStream())
                        .body(),
                StandardCharsets.UTF_8))) {
            awaitEvent(events, "[]");
            assertThat(status("POST", "/tasks", "{\"title\":\"milk\"}")).isEqualTo(201);
            awaitEvent(events, "\"title\":\"milk\"");
            String id = get("/tasks").replaceFirst(".*\"_id\":\"([^\"]+)\".*", "$1");
            assertThat(status("PUT", "/tasks/" + id + "/done", "true")).isEqualTo(204);
            awaitEvent(events, "\"done\":true");
            assertThat(status("DELETE", "/tasks/" + id, "")).isEqualTo(204);
            awaitEvent(events, "[]");
        }
        assertThat(status("POST", "/tasks", "{}")).isEqualTo(400);
        assertThat(status("DELETE", "/tasks/none", "")).isEqualTo(404);
    }

    @Test
    void the_service_is_up_without_its_server() throws Exception {
        assertThat(get("/actuator/health/ibid")).contains("\"status\":\"UP\"", "\"servers\":0");
        assertThat(get("/actuator/metrics")).contains("ibid.undelivered");
        assertThat(get("/tasks/refused")).isEqualTo("[]");
    }

    @Test
    void a_removed_task_stays_removed_if_another_service_ticks_it_off(
            @TempDatabase(schemaFile = "schema.dql", subscriptions = "SELECT * FROM tasks") SyncedPair pair) {
        Service ann = new Service(pair.first());
        Service bob = new Service(pair.second());
        Service.Task milk = ann.add(Map.of("title", "milk"));
        pair.awaitSync();
        assertThat(bob.list()).containsExactly(milk);

        pair.disconnect();
        ann.remove(milk._id());
        bob.done(milk._id(), true);
        pair.reconnect();
        pair.awaitSync();
        assertThat(ann.list()).isEmpty();
        assertThat(bob.list()).isEmpty();
    }
}
