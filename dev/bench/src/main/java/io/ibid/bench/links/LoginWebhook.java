package io.ibid.bench.links;

import com.sun.net.httpserver.HttpServer;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.auth.WebhookProvider;
import io.ibid.server.auth.WebhookSigner;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * An identity provider on loopback that grants every user all permissions for a fixed time. The token {@link #READER}
 * may only read, and a token that is a JSON object states its own permissions.
 */
public final class LoginWebhook implements AutoCloseable {
    public static final String PROVIDER = "staff";
    public static final String READER = "reader";

    private final HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    public LoginWebhook(Duration lifetime) throws IOException {
        http.createContext("/", exchange -> {
            try (exchange) {
                String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                byte[] response = response(lifetime, token(request));
                exchange.sendResponseHeaders(200, response.length);
                exchange.getResponseBody().write(response);
            }
        });
        http.start();
    }

    private static String token(String request) throws IOException {
        if (Json.parse(request) instanceof Value.Struct fields
                && fields.get("token") instanceof Value.Text(String token)) {
            return token;
        }
        throw new IOException("the request of a login has no token");
    }

    /** Returns a token that states its user too. */
    public static String tokenOf(String user, String permissions) {
        return user + permissions;
    }

    private static byte[] response(Duration lifetime, String token) {
        int jsonAt = token.indexOf('{');
        String user = jsonAt > 0 ? token.substring(0, jsonAt) : "ann";
        String permissions = jsonAt >= 0 ? token.substring(jsonAt) : """
                {"read": {"everything": true}, "write": {"everything": %b}}""".formatted(!token.equals(READER));
        return """
                {"authenticated": true, "userID": "%s", "expirationSeconds": %d, "permissions": %s}""".formatted(user, lifetime.toSeconds(), permissions).getBytes(StandardCharsets.UTF_8);
    }

    public WebhookProvider provider() {
        String url = "http://127.0.0.1:" + http.getAddress().getPort();
        return new WebhookProvider(PROVIDER, url, new WebhookSigner(List.of()), Duration.ofSeconds(10));
    }

    @Override
    public void close() {
        http.stop(0);
    }
}
