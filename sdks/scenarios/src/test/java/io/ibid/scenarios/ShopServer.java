package io.ibid.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.auth.WebhookProvider;
import io.ibid.server.auth.WebhookSigner;
import io.ibid.server.tls.TlsChoice;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A real server with TLS from its own CA. Its provider takes {@code USER} or {@code USER:SECONDS} as a token. It rejects
 * {@code stranger}, and permits {@code manager} everything. Any other user may read {@code menu}, and read and write
 * the {@code orders} of the shop {@code north} and the collection that has the user's name.
 */
public final class ShopServer implements AutoCloseable {
    static final String DATABASE = "shop";
    static final String PROVIDER = "staff";

    private final HttpServer webhook;
    private final OpenDatabase database;
    private final Server server;
    private final Path caFile;
    private final String scheme;

    /** Starts a server on loopback. */
    public ShopServer(Path folder) throws IOException {
        this(folder, "127.0.0.1", true, DATABASE);
    }

    /** Starts a server on loopback whose database is that of {@link KilledLists}. */
    public static ShopServer forNotes(Path folder) throws IOException {
        return new ShopServer(folder, "127.0.0.1", true, "notes");
    }

    /** Starts a server on loopback that speaks plain HTTP, and also accepts the development token {@code any token}. */
    public static ShopServer withoutTls(Path folder) throws IOException {
        return new ShopServer(folder, "127.0.0.1", false, DATABASE);
    }

    private ShopServer(Path folder, String host, boolean hasTls, String databaseId) throws IOException {
        scheme = hasTls ? "https://" : "http://";
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", ShopServer::answerLogin);
        webhook.start();
        String webhookUrl = "http://127.0.0.1:" + webhook.getAddress().getPort();
        WebhookSigner signer = new WebhookSigner(List.of("c2VjcmV0"));
        database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("server"), databaseId));
        ServerOptions options = new ServerOptions(host, 0)
                .providerTimeout(Duration.ofMinutes(1))
                .providers(List.of(new WebhookProvider(PROVIDER, webhookUrl, signer, Duration.ofMinutes(1))));
        server = Server.start(
                database,
                hasTls
                        ? options.tls(new TlsChoice.FromOwnAuthority(List.of(host)))
                        : options.developmentToken("any token"));
        caFile = caFileIn(folder);
        if (hasTls) {
            CompletableFuture<String> authority = new CompletableFuture<>();
            server.followAuthority(certificate -> authority.complete(Pem.of(certificate)));
            Files.writeString(caFile, authority.join());
        }
        database.sync().start(List.of(), List.of());
    }

    /** Takes a folder and an address, prints the server's URL, and serves until the end of stdin. */
    public static void main(String[] arguments) throws IOException {
        try (ShopServer server = new ShopServer(Path.of(arguments[0]), arguments[1], true, DATABASE)) {
            System.out.println(server.url());
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    public static Path caFileIn(Path folder) {
        return folder.resolve("ca.pem");
    }

    public String url() {
        return scheme + address();
    }

    public String address() {
        return server.host() + ":" + server.port();
    }

    public Path caFile() {
        return caFile;
    }

    /** Runs a statement on the server, and returns its rows. */
    public List<Map<String, Object>> execute(String statement, Map<String, ?> arguments) {
        return database.execute(
                statement,
                PlainValues.arguments(arguments),
                ExecuteOptions.FLEXIBLE,
                execution -> execution.rest().stream()
                        .map(row -> PlainValues.map(row.value()))
                        .toList());
    }

    private static void answerLogin(HttpExchange exchange) throws IOException {
        Value.Struct request =
                (Value.Struct) Json.parse(exchange.getRequestBody().readAllBytes());
        String[] token = ((Value.Text) request.get("token")).value().split(":");
        byte[] body = verdict(token[0], token.length > 1 ? token[1] : "3600").getBytes(UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        try (OutputStream response = exchange.getResponseBody()) {
            response.write(body);
        }
    }

    private static String verdict(String user, String seconds) {
        if (user.equals("stranger")) {
            return "{\"authenticated\": false}";
        }
        return """
                {"authenticated": true, "userID": "%1$s", "expirationSeconds": %2$s, "clientInfo": {"name": "%1$s"},
                 "permissions": {
                  "read": {"everything": %3$s, "queriesByCollection": {%4$s, "menu": ["true"]}},
                  "write": {"everything": %3$s, "queriesByCollection": {%4$s}}}}
                """.formatted(
                        user,
                        seconds,
                        user.equals("manager"),
                        "\"orders\": [\"_id.shop == 'north'\"], \"" + user + "\": [\"true\"]");
    }

    @Override
    public void close() {
        server.close();
        database.close();
        webhook.stop(0);
    }
}
