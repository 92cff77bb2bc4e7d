package io.ibid.acceptance.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A reverse proxy that serves a process under {@code /ibid/}, records the URLs that it is asked for, and can be stopped
 * and started again.
 */
final class PrefixProxy implements AutoCloseable {
    private static final String PREFIX = "/ibid/";

    final List<String> requested = new CopyOnWriteArrayList<>();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Site target;
    private HttpServer server;
    private int port;
    private final AtomicReference<String> responseToLose = new AtomicReference<>();

    PrefixProxy(Site target) throws IOException {
        this.target = target;
        start();
    }

    /** The target as it is reached through this proxy. */
    Site site() {
        URI url = URI.create(
                "http://127.0.0.1:" + port + PREFIX + target.url().getPath().substring(1));
        return new Site(target.process(), url, target.key());
    }

    void start() throws IOException {
        server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0, PREFIX, this::forward);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
        port = server.getAddress().getPort();
    }

    /** Also breaks the open connections. */
    void stop() {
        server.stop(0);
    }

    /** Forwards the next request whose body contains the text, and closes the connection instead of responding. */
    void loseResponseTo(String text) {
        responseToLose.set(text);
    }

    private void forward(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().toString();
        requested.add(path);
        byte[] requestBody = exchange.getRequestBody().readAllBytes();
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        target.process().url().resolve(path.substring(PREFIX.length())))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(requestBody));
        for (String name : List.of("Authorization", "Content-Type", "X-Ibid-Request-Id")) {
            exchange.getRequestHeaders().getOrDefault(name, List.of()).forEach(value -> request.header(name, value));
        }
        HttpResponse<InputStream> response = client.sendAsync(
                        request.build(), HttpResponse.BodyHandlers.ofInputStream())
                .join();
        String text = responseToLose.get();
        if (text != null && new String(requestBody, StandardCharsets.UTF_8).contains(text)) {
            responseToLose.set(null);
            response.body().close();
            exchange.close();
            return;
        }
        for (String name : List.of("Content-Type", "Content-Security-Policy", "Location")) {
            response.headers()
                    .firstValue(name)
                    .ifPresent(value -> exchange.getResponseHeaders().set(name, value));
        }
        exchange.sendResponseHeaders(response.statusCode(), 0);
        try (exchange;
                InputStream body = response.body()) {
            byte[] buffer = new byte[8192];
            for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
                exchange.getResponseBody().write(buffer, 0, length);
                exchange.getResponseBody().flush(); // an event must not wait for the next one
            }
        }
    }

    @Override
    public void close() {
        stop();
        client.shutdownNow();
    }
}
