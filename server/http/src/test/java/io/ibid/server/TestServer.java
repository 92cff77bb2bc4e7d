package io.ibid.server;

import static io.ibid.server.threshold.ServerThreshold.HTTP_BODY_BYTES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_COMMIT_WAIT_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_QUEUED_STATEMENTS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_READ_TIMEOUT_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_REQUEST_TIMEOUT_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_RESPONSE_BYTES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_RUNNING_STATEMENTS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_SPOOL_MEMORY_BYTES;

import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;

/** A server with a {@link ScriptedDatabase} on a free loopback port, and a client with real sockets. */
public final class TestServer implements AutoCloseable {
    public static final String KEY = "a key of this test";

    public final ScriptedDatabase database;
    public final Server endpoint;
    public final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Tuning.Scope scope;
    private final OpenDatabase main;

    public TestServer(Path directory, Tuning limits) {
        scope = limits.install();
        database = new ScriptedDatabase(directory);
        main = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
        endpoint = Server.start(main, new ServerOptions("127.0.0.1", 0).operatorKey(KEY), open -> database);
    }

    public static Tuning limits(Duration timeout, int threads, int queueLength) {
        return limits(Duration.ofSeconds(75), timeout, threads, queueLength);
    }

    public static Tuning limits(Duration silence, Duration timeout, int threads, int queueLength) {
        return Tuning.production()
                .with(HTTP_BODY_BYTES, 1 << 20)
                .with(HTTP_RESPONSE_BYTES, 4 << 20)
                .with(HTTP_SPOOL_MEMORY_BYTES, 4096)
                .with(HTTP_READ_TIMEOUT_MS, silence.toMillis())
                .with(HTTP_REQUEST_TIMEOUT_MS, timeout.toMillis())
                .with(HTTP_COMMIT_WAIT_MS, 150)
                .with(HTTP_RUNNING_STATEMENTS, threads)
                .with(HTTP_QUEUED_STATEMENTS, queueLength);
    }

    public URI uri(String path) {
        return URI.create("http://127.0.0.1:" + endpoint.port() + path);
    }

    public HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(uri(path))
                .header("Authorization", "Bearer " + KEY)
                .header("Content-Type", "application/json")
                .timeout(Wait.LIMIT);
    }

    public HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString());
    }

    public HttpResponse<String> execute(String statement) throws IOException, InterruptedException {
        return send(post(statement));
    }

    public HttpRequest.Builder post(String statement) {
        Value.Struct body =
                Value.Struct.builder().put("statement", Value.of(statement)).build();
        return request("/api/v5/store/execute").POST(BodyPublishers.ofString(Json.write(body)));
    }

    public static Value.Struct envelope(HttpResponse<String> response) {
        return (Value.Struct) Json.parse(response.body());
    }

    /** A field of {@code error}. */
    public static String error(HttpResponse<String> response, String field) {
        return envelope(response).get("error") instanceof Value.Struct error
                        && error.get(field) instanceof Value.Text(String text)
                ? text
                : "none in " + response.body();
    }

    @Override
    public void close() {
        database.released.countDown();
        endpoint.close(); // first: the client would wait for its open requests
        client.close();
        main.close();
        scope.close();
    }
}
