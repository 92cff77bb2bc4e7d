package io.ibid.bench.server;

import io.helidon.http.HeaderValues;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.HttpRouting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Helidon with its default settings and one route, which reads the body and sends a constant response. */
final class BareHelidon implements AutoCloseable {

    /** Handles a request's body before the route responds. */
    @FunctionalInterface
    interface Work {
        void accept(byte[] body) throws IOException, InterruptedException;
    }

    private final WebServer server;

    BareHelidon(String json, Work work) {
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        server = WebServer.builder()
                .host(BenchServer.HOST)
                .port(0)
                .shutdownHook(false)
                .addRouting(HttpRouting.builder().post(BenchServer.EXECUTE_PATH, (request, response) -> {
                    work.accept(request.content().inputStream().readAllBytes());
                    response.header(HeaderValues.CONTENT_TYPE_JSON).send(bytes);
                }))
                .build()
                .start();
    }

    int port() {
        return server.port();
    }

    @Override
    public void close() {
        server.stop();
    }
}
