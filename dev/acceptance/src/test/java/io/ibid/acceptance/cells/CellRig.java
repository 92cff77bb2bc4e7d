package io.ibid.acceptance.cells;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.ibid.cli.Main;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.server.ServerOptions;
import io.ibid.server.auth.WebhookProvider;
import io.ibid.server.auth.WebhookSigner;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A centre, its cells and their tills in this JVM, on real sockets and with a login webhook. */
final class CellRig implements AutoCloseable {
    static final String KEY = "key-of-the-operator";
    static final String KEEP_ORDERS = "{\"orders\":\"SmallPeersOnly\"}";
    static final List<String> SHARED = List.of("menu", "members");

    /** The token of a cell that may write everything at the centre. */
    static final String TRUSTED = "trusted";

    /** The token of a cell that may write only the shared collections. */
    static final String GUARDED = "guarded";

    /** The token of a user whose shops stand in {@code members}. Any other token is the name of a shop. */
    static final String MEMBER = "member";

    private static final String DATABASE = "demo";

    private final Path folder;
    private final HttpServer webhook;
    private final Deque<CellPeer> peers = new ArrayDeque<>();
    private final Map<String, Integer> ports = new HashMap<>();

    CellRig(Path folder) throws IOException {
        this.folder = folder;
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", call -> {
            try (call) {
                var login = (Value.Struct)
                        Json.parse(new String(call.getRequestBody().readAllBytes(), UTF_8));
                String token = ((Value.Text) login.get("token")).value();
                String reply = "{'authenticated':true,'userID':'%s','expirationSeconds':86400,'permissions':{%s}}"
                        .formatted(token, permissions(token));
                call.sendResponseHeaders(200, 0);
                call.getResponseBody()
                        .write(reply.replace('\'', '"').replace('`', '\'').getBytes(UTF_8));
            }
        });
        webhook.start();
    }

    private static String permissions(String token) {
        return switch (token) {
            case TRUSTED -> "'read':{'everything':true},'write':{'everything':true}";
            case GUARDED ->
                "'read':{'everything':true},'write':{'queriesByCollection':{'menu':['true'],'members':['true']}}";
            case MEMBER ->
                "'sets':[{'name':'shops','query':'SELECT shop FROM members WHERE _id = :user'}],"
                        + ofTill("_id.shop IN {{shops}}");
            default -> ofTill("_id.shop == `" + token + "`");
        };
    }

    private static String ofTill(String rule) {
        return "'read':{'queriesByCollection':{'menu':['true'],'orders':['%1$s']}},'write':{'queriesByCollection':{'orders':['%1$s']}}"
                .formatted(rule);
    }

    String webhookUrl() {
        return "http://127.0.0.1:" + webhook.getAddress().getPort();
    }

    CellPeer centre() throws IOException {
        return server("centre", "{}", null);
    }

    CellPeer cell(String name) throws IOException {
        CellPeer cell = server(name, KEEP_ORDERS, TRUSTED);
        cell.run("CREATE INDEX IF NOT EXISTS by_shop ON orders (_id.shop)");
        return cell;
    }

    /**
     * Starts a server as {@code serve} does, on the folder and the port that belong to its name.
     *
     * @param token its login at the centre, or null for a server without an upstream
     */
    CellPeer server(String name, String scopes, String token) throws IOException {
        CellPeer server = open(serverOptions(name, scopes));
        List<String> upstream = token == null ? List.of() : List.of("http://127.0.0.1:" + port("centre"));
        for (String url : upstream) {
            server.database.sync().actAsRegionalServer();
            server.database.sync().logins().use(ServerAddress.parse(url), "staff", token);
            SHARED.forEach(server::subscribe);
        }
        var provider = new WebhookProvider("staff", webhookUrl(), new WebhookSigner(List.of()), Wait.LIMIT);
        server.serve(new ServerOptions("127.0.0.1", port(name)).operatorKey(KEY).providers(List.of(provider)));
        server.database.sync().start(List.of(), upstream);
        return server;
    }

    DatabaseOptions serverOptions(String name, String scopes) {
        return DatabaseOptions.server(folder.resolve(name).resolve(DATABASE), DATABASE)
                .withParameters(Value.Struct.of(Map.of("user_collection_sync_scopes", Json.parse(scopes))));
    }

    /** Starts the one till of a token, on the folder that it has had before. */
    CellPeer till(String token, String url) {
        CellPeer till = open(DatabaseOptions.peer(folder.resolve("till-" + token), DATABASE));
        till.database.sync().logins().use(ServerAddress.parse(url), "staff", token);
        till.subscribe("menu");
        till.subscribe("orders");
        till.database.attachments().fetchAutomatically();
        till.database.sync().start(List.of(), List.of(url));
        return till;
    }

    CellPeer open(DatabaseOptions options) {
        peers.push(new CellPeer(OpenDatabase.open(options)));
        return peers.element();
    }

    private int port(String name) throws IOException {
        if (!ports.containsKey(name)) {
            ports.put(name, FreePort.choose());
        }
        return ports.get(name);
    }

    /** Runs a command in this JVM, and returns its output with single spaces, followed by its exit code. */
    static String ibid(String... words) {
        StringWriter out = new StringWriter();
        int code = Main.run(new PrintWriter(out), new PrintWriter(out), words);
        return (out + " exit " + code).replaceAll("\\s+", " ");
    }

    static String status(String url) {
        return ibid("status", "--url", url, "--api-key", KEY);
    }

    static String doctor(String url) {
        return ibid("doctor", "--url", url, "--api-key", KEY, "--ignore", "no_archive");
    }

    @Override
    public void close() {
        peers.forEach(CellPeer::close);
        webhook.stop(0);
    }
}
