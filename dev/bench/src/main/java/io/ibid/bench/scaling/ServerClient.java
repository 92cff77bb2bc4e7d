package io.ibid.bench.scaling;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.links.LoginWebhook;
import io.ibid.bench.server.BenchServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** A server in this JVM, and its HTTP API, which has no observers. Devices can log in and sync. */
final class ServerClient implements StatementClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final LoginWebhook logins = new LoginWebhook(Duration.ofHours(1));
    private final BenchServer server;

    ServerClient(Path folder) throws IOException {
        server = BenchServer.forDevices(folder, logins.provider());
    }

    String url() {
        return "http://" + BenchServer.HOST + ":" + server.port();
    }

    void setSyncing(boolean isSyncing) {
        server.setSyncing(isSyncing);
    }

    long count(String from) {
        return server.count(from);
    }

    @Override
    public Usage perform(Action action, String statement, Map<String, Object> arguments)
            throws IOException, InterruptedException {
        if (action != Action.EXECUTE) {
            throw new AssertionError("HTTP has no observers");
        }
        HttpRequest request = HttpRequest.newBuilder(URI.create(url() + "/api/v5/store/execute"))
                .header("Authorization", "Bearer " + BenchServer.SECRET)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        JSON.writeValueAsString(Map.of("statement", statement, "args", arguments))))
                .build();
        return Usage.of(() -> {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new BenchmarkFailure(response.body());
            }
        });
    }

    @Override
    public void close() {
        http.close();
        server.close();
        logins.close();
    }
}
