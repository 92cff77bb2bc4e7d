package io.ibid.bench.links;

import com.sun.net.httpserver.HttpServer;
import io.ibid.server.auth.WebhookProvider;
import io.ibid.server.auth.WebhookSigner;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** An identity provider on loopback that gives everybody all rights, for a fixed time. */
final class LoginWebhook implements AutoCloseable {
    static final String PROVIDER = "staff";

    private final HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    LoginWebhook(Duration lifetime) throws IOException {
        byte[] response = """
                {"authenticated": true, "userID": "ann", "expirationSeconds": %d, "permissions": {
                 "read": {"everything": true, "queriesByCollection": {}},
                 "write": {"everything": true, "queriesByCollection": {}}}}""".formatted(lifetime.toSeconds()).getBytes(StandardCharsets.UTF_8);
        http.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, response.length);
                exchange.getResponseBody().write(response);
            }
        });
        http.start();
    }

    WebhookProvider provider() {
        String url = "http://127.0.0.1:" + http.getAddress().getPort();
        return new WebhookProvider(PROVIDER, url, new WebhookSigner(List.of()), Duration.ofSeconds(10));
    }

    @Override
    public void close() {
        http.stop(0);
    }
}
