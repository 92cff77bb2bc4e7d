import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A login webhook. A real one would look the token up in your user database. Arguments: PORT [PERMISSIONS_FILE]. */
public final class Logins {
    record User(String name, String team) {}

    static final Map<String, User> USERS = Map.of(
            "ann", new User("ann", "red"),
            "bob", new User("bob", "red"),
            "eve", new User("eve", "blue"),
            "sam", new User("sam", "blue"),
            "kim", new User("kim", "green"));

    static Map<String, Object> permissionsOfTeam(User user) {
        var ownTeam = List.of("_id.team == '" + user.team() + "'");
        var rules = Map.of("everything", false, "queriesByCollection", Map.of("notes", ownTeam, "photos", ownTeam));
        return Map.of("read", rules, "write", rules);
    }

    static Map<String, Object> accept(User user, Optional<Object> permissionsOfAll) {
        return Map.of(
                "authenticated",
                true,
                "userID",
                user.name(),
                "expirationSeconds",
                7 * 24 * 3600,
                "permissions",
                permissionsOfAll.orElse(permissionsOfTeam(user)));
    }

    public static void main(String[] args) throws Exception {
        if (args.length < 1 || args.length > 2 || !args[0].matches("\\d{1,5}")) {
            System.err.println("Name the port: ibid example logins 4090");
            System.exit(2);
        }
        ObjectMapper json = new ObjectMapper();
        Optional<Object> permissions =
                args.length == 2 ? Optional.of(json.readTree(new File(args[1]))) : Optional.empty();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 0);
        server.createContext("/login", call -> {
            var login = json.readTree(call.getRequestBody());
            boolean isOurDatabase = login.path("databaseID").asText().equals("notes");
            User user = isOurDatabase ? USERS.get(login.path("token").asText()) : null;
            call.sendResponseHeaders(200, 0);
            json.writeValue(
                    call.getResponseBody(), user == null ? Map.of("authenticated", false) : accept(user, permissions));
        });
        server.start();
        System.out.println("The webhook is listening");
    }
}
