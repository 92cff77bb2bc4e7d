package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.processes.Child;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * One database of a running process, and a key for it. A test opens the console on it, and prepares and checks it over
 * HTTP.
 *
 * @param url the URL of the console's page, with a slash at the end
 */
record Site(Child process, URI url, String key) {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /**
     * Starts {@code serve} or {@code peer} with its data in the folder and with the operator key. The caller closes it.
     */
    static Child start(Path folder, String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of("--data", folder.resolve("data").toString(), "--api-key", Child.API_KEY));
        try {
            return Child.start(arguments[0], folder, command.toArray(String[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The main database, with the operator key. */
    static Site of(Child process) {
        return new Site(process, process.url(), Child.API_KEY);
    }

    /** Creates an empty database on the same server. */
    Site createDatabase(String id) {
        of(process).call("POST", "api/v5/databases", "{\"id\":" + json(id) + "}");
        return new Site(process, process.url().resolve(id + "/"), Child.API_KEY);
    }

    /** Lets devices log in to this database with a development token. */
    void acceptToken(String token) {
        call("POST", "api/v5/auth/providers", "{\"type\":\"development\",\"token\":" + json(token) + "}");
    }

    /** The same database with a new key. */
    Site withNewKey(String name, String role) {
        Value.Struct created = call("POST", "api/v5/keys", "{\"name\":" + json(name) + ",\"role\":" + json(role) + "}");
        return new Site(process, url, ((Value.Text) created.get("key")).value());
    }

    /** The link that opens a view, such as {@code /data/cars}, signed in. */
    String link(String view) {
        return url + "#key=" + URLEncoder.encode(key, StandardCharsets.UTF_8) + "&view=" + view;
    }

    /** Runs a statement that must succeed, and returns its rows. */
    List<Value> execute(String statement) {
        return execute(statement, "{}");
    }

    List<Value> execute(String statement, String argumentsJson) {
        String body = "{\"statement\":" + json(statement) + ",\"args\":" + argumentsJson + "}";
        return ((Value.Array) call("POST", "api/v5/store/execute", body).get("items")).elements();
    }

    /** Sends a request that must succeed, and returns its JSON. */
    Value.Struct call(String method, String path, String bodyJson) {
        HttpResponse<String> response = send(request(path)
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(bodyJson)));
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 201);
        return (Value.Struct) Json.parse(response.body());
    }

    /** A request with the key, to a path without a leading slash. */
    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(url.resolve(path)).header("Authorization", "Bearer " + key);
    }

    HttpResponse<String> send(HttpRequest.Builder request) {
        return CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    /** A string as JSON. */
    static String json(String text) {
        return Json.write(Value.of(text));
    }
}
