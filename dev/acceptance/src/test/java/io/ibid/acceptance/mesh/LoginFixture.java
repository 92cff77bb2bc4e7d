package io.ibid.acceptance.mesh;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.server.auth.WebhookProvider;
import io.ibid.server.auth.WebhookSigner;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A scenario with a running server, whose login webhook is the test. */
public abstract class LoginFixture {
    protected static final String PROVIDER = "shops";

    final Fixture fixture = new Fixture();
    protected Member server;
    protected String url;

    @TempDir
    protected Path folder;

    private HttpServer webhook;

    /** Returns the body of the webhook's response. Called on the webhook's thread. */
    protected abstract String authenticate(String token);

    @BeforeEach
    protected void start() throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", this::respond);
        webhook.start();
        WebhookProvider provider = new WebhookProvider(
                PROVIDER,
                "http://127.0.0.1:" + webhook.getAddress().getPort(),
                new WebhookSigner(List.of()),
                Duration.ofSeconds(20));
        server = fixture.server(folder);
        url = server.serve(options -> options.providers(List.of(provider)));
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            Value.Struct request =
                    (Value.Struct) Json.parse(exchange.getRequestBody().readAllBytes());
            String response = authenticate(((Value.Text) request.get("token")).value());
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(response.getBytes(UTF_8));
        }
    }

    @AfterEach
    protected void close() throws Exception {
        fixture.close();
        webhook.stop(0);
    }

    /** Logs in once, as an application does, so that nothing renews the login. */
    Member logIn(Member device, String token) throws IOException {
        device.database.sync().logins().login(ServerAddress.parse(url), PROVIDER, token);
        return device;
    }
}
