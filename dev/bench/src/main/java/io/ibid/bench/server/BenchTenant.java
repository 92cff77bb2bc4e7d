package io.ibid.bench.server;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One further database of a {@link BenchServer}, for the requests whose time is not measured. Any failure of one fails
 * the benchmark.
 */
record BenchTenant(HttpClient client, int port, String id) {
    static BenchTenant create(HttpClient client, int port, String id) throws IOException, InterruptedException {
        new BenchTenant(client, port, BenchServer.DATABASE)
                .call(BenchServer.SECRET, "databases", "{\"id\":\"" + id + "\"}");
        return new BenchTenant(client, port, id);
    }

    static String statement(String text) {
        return "{\"statement\":" + Json.write(Value.of(text)) + "}";
    }

    String path(String route) {
        return "/" + id + "/api/v5/" + route;
    }

    /** @param permissions JSON, or {@code null} */
    String createKey(String name, String role, String permissions) throws IOException, InterruptedException {
        String body = "{\"name\":\"" + name + "\",\"role\":\"" + role + "\",\"permissions\":" + permissions + "}";
        return ((Value.Text) call(BenchServer.SECRET, "keys", body).get("key")).value();
    }

    void execute(String key, String text) throws IOException, InterruptedException {
        call(key, "store/execute", statement(text));
    }

    /** Returns the database's current usage of one of its limits. */
    long used(String limit) throws IOException, InterruptedException {
        Value.Struct used =
                (Value.Struct) call(BenchServer.SECRET, "limits", null).get("used");
        return ((Value.Int) used.get(limit)).value();
    }

    /** @param body null for a GET */
    Value.Struct call(String key, String route, @Nullable String body) throws IOException, InterruptedException {
        try (InputStream response = open(key, route, body)) {
            return (Value.Struct) Json.parse(new String(response.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    void download(String key, String route) throws IOException, InterruptedException {
        try (InputStream response = open(key, route, null)) {
            response.transferTo(OutputStream.nullOutputStream());
        }
    }

    InputStream open(String key, String route, @Nullable String body) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://" + BenchServer.HOST + ":" + port + path(route)))
                .header("Authorization", key)
                .header("Content-Type", "application/json");
        if (body != null) {
            request.POST(HttpRequest.BodyPublishers.ofString(body));
        }
        HttpResponse<InputStream> response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        if (response.statusCode() >= 300) {
            try (InputStream failure = response.body()) {
                throw new BenchmarkFailure(path(route) + " got " + response.statusCode() + ": "
                        + new String(failure.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return response.body();
    }
}
