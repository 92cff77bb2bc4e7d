import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/** The login service of a chain with cells. Arguments: PORT CHAIN_FILE. Each request reads the file again. */
public final class Cells {
    static final ObjectMapper JSON = new ObjectMapper();
    static final Map<String, Object> REJECTED = Map.of("authenticated", false);
    static final List<String> ALL = List.of("true");
    static final int BODY_BYTES_MAX = 1 << 17;

    public static void main(String[] args) throws IOException {
        if (args.length != 2 || !args[0].matches("\\d{1,5}") || !new File(args[1]).isFile()) {
            System.err.println("Name the port and the chain's file: ibid example cells 4090 examples/cells/chain.json");
            System.exit(2);
        }
        File file = new File(args[1]);
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 0);
        // An app posts its token, and gets the URL of its cell.
        server.createContext("/cell", call -> {
            JsonNode chain = JSON.readTree(file);
            JsonNode url = chain.path("cells").path(cellOf(chain, body(call))).path("url");
            respond(call, url.isTextual() ? 200 : 401, url.asText());
        });
        // Each server has its name in the URL of its webhook.
        server.createContext("/login/", call -> {
            JsonNode chain = JSON.readTree(file);
            String name = call.getRequestURI().getPath().substring("/login/".length());
            JsonNode login = JSON.readTree(body(call));
            String token = login.path("token").asText();
            var reply = name.equals("centre") ? logInCell(chain, token) : logInTill(chain, name, token);
            boolean isOurs = login.path("databaseID").asText().equals("chain");
            respond(call, 200, JSON.writeValueAsString(isOurs ? reply : REJECTED));
        });
        server.start();
        System.out.println("listening on port " + args[0]);
    }

    /** Returns the empty string for an unknown token. */
    static String cellOf(JsonNode chain, String token) {
        String shop = chain.path("staff").path(token).path("shop").asText();
        return chain.path("shops").path(shop).asText();
    }

    /** A cell may write the menu, so that a restored centre gets it back. It may not write orders. */
    static Map<String, Object> logInCell(JsonNode chain, String token) {
        for (var cell : chain.path("cells").properties()) {
            if (token.equals(cell.getValue().path("token").textValue())) {
                return accept(cell.getKey(), Map.of("menu", ALL), Map.of("menu", ALL));
            }
        }
        return REJECTED;
    }

    /** Only the cell of a till's shop accepts it, so a wrong URL cannot split the shop's orders. */
    static Map<String, Object> logInTill(JsonNode chain, String cell, String token) {
        JsonNode user = chain.path("staff").get(token);
        if (user == null || !cell.equals(cellOf(chain, token))) {
            return REJECTED;
        }
        var ownShop = List.of("_id.shop == " + user.get("shop"));
        return accept(user.path("name").asText(), Map.of("menu", ALL, "orders", ownShop), Map.of("orders", ownShop));
    }

    static Map<String, Object> accept(String user, Map<String, List<String>> read, Map<String, List<String>> write) {
        var permissions =
                Map.of("read", Map.of("queriesByCollection", read), "write", Map.of("queriesByCollection", write));
        return Map.of(
                "authenticated", true, "userID", user, "expirationSeconds", 7 * 86_400, "permissions", permissions);
    }

    static String body(HttpExchange call) throws IOException {
        return new String(call.getRequestBody().readNBytes(BODY_BYTES_MAX), UTF_8);
    }

    static void respond(HttpExchange call, int status, String body) throws IOException {
        try (call) {
            call.sendResponseHeaders(status, 0);
            call.getResponseBody().write(body.getBytes(UTF_8));
        }
    }
}
