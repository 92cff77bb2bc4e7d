package io.ibid.acceptance.processes;

import static io.ibid.acceptance.processes.ShopApp.JSON;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The login webhook of a shop chain. A user's token is the user's name. Thread-safe. */
final class ShopStaff implements AutoCloseable {
    static final String PROVIDER = "staff";

    private final HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, Rights> users = new ConcurrentHashMap<>();
    private final Map<String, Integer> logins = new ConcurrentHashMap<>();

    /** The shops whose orders a user may read and write. Everybody may read the menu. */
    record Rights(Duration lifetime, List<String> reads, List<String> writes, boolean writesMenu) {
        static Rights of(Duration lifetime, String... shops) {
            return new Rights(lifetime, List.of(shops), List.of(shops), false);
        }
    }

    ShopStaff() throws IOException {
        http.createContext("/", this::respond);
        http.start();
    }

    String url() {
        return "http://127.0.0.1:" + http.getAddress().getPort() + "/login";
    }

    /** Applies from the user's next login on. */
    void grant(String user, Rights rights) {
        users.put(user, rights);
    }

    /** Rejects the user's further logins, and returns the former rights. */
    Rights dismiss(String user) {
        return users.remove(user);
    }

    Rights rights(String user) {
        return users.get(user);
    }

    /** How many logins of the user were accepted. */
    int logins(String user) {
        return logins.getOrDefault(user, 0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String user = JSON.readTree(exchange.getRequestBody()).get("token").asText();
            Rights rights = users.get(user);
            byte[] body =
                    JSON.writeValueAsBytes(rights == null ? Map.of("authenticated", false) : accept(user, rights));
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Map<String, ?> accept(String user, Rights rights) {
        logins.merge(user, 1, Integer::sum);
        var permissions =
                Map.of("read", rules(rights.reads(), true), "write", rules(rights.writes(), rights.writesMenu()));
        long seconds = rights.lifetime().toSeconds();
        return Map.of("authenticated", true, "userID", user, "expirationSeconds", seconds, "permissions", permissions);
    }

    private static Map<String, ?> rules(List<String> shops, boolean hasMenu) {
        List<String> orders =
                shops.stream().map(shop -> "_id.shop == '" + shop + "'").toList();
        var collections = hasMenu ? Map.of("orders", orders, "menu", List.of("true")) : Map.of("orders", orders);
        return Map.of("everything", false, "queriesByCollection", collections);
    }

    @Override
    public void close() {
        http.stop(0);
    }
}
