package io.ibid.server;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A server in this process, on a free loopback port, started as {@code serve} does it. Its main database is
 * {@code demo}.
 */
public final class RealServer implements AutoCloseable {
    /** The operator key. */
    public static final String KEY = "0123456789abcdef";

    public final OpenDatabase database;
    public final Server http;
    public final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public RealServer(Path data) {
        this(data, options -> {});
    }

    /** @param data as {@code --data}: it gets a folder for each database */
    public RealServer(Path data, Consumer<ServerOptions> configure) {
        this(data, 0, configure);
    }

    /** @param port 0 for any free one */
    public RealServer(Path data, int port, Consumer<ServerOptions> configure) {
        ServerOptions options = new ServerOptions("127.0.0.1", port).operatorKey(KEY);
        configure.accept(options);
        database = OpenDatabase.open(DatabaseOptions.server(data.resolve("demo"), "demo"));
        try {
            http = Server.start(database, options);
            database.sync().start(List.of("127.0.0.1:0"), List.of());
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }

    public URI uri(String path) {
        return URI.create("http://127.0.0.1:" + http.port() + path);
    }

    /** Sends a request with a credential and a JSON body; either may be null. */
    public HttpResponse<String> send(String method, String path, @Nullable String credential, @Nullable String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri(path))
                .header("Content-Type", "application/json")
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (credential != null) {
            request.header("Authorization", "Bearer " + credential);
        }
        try {
            return client.send(request.build(), BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Sends a request with the operator key. The body has single quotes in place of JSON's double ones. */
    public HttpResponse<String> call(String method, String path, @Nullable String body) {
        return send(method, path, KEY, body == null ? null : body.replace('\'', '"'));
    }

    public HttpResponse<String> execute(String statement) {
        return execute("v5", statement, "{}");
    }

    public HttpResponse<String> execute(String version, String statement, String arguments) {
        return send("POST", "/api/" + version + "/store/execute", KEY, body(statement, arguments));
    }

    /** Sends a remote query to the connected devices. */
    public HttpResponse<String> ask(String version, String statement, String arguments) {
        return send("POST", "/api/" + version + "/sync/remote_execute", KEY, body(statement, arguments));
    }

    /** The body of a request to execute. */
    public static String body(String statement, String arguments) {
        return "{\"statement\":" + Json.write(Value.of(statement)) + ",\"args\":" + arguments + "}";
    }

    @Override
    public void close() {
        http.close();
        client.shutdownNow();
        database.close();
    }
}
