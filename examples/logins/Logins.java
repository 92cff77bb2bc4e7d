import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A login webhook. A real one would look the token up in your user database. Arguments: PORT [PERMISSIONS_FILE]. */
public final class Logins {
    record User(String name, String team) {}

    static final Set<String> DATABASES = Set.of("notes", "tasks");
    static final Map<String, User> USERS = Map.of(
            "ann", new User("ann", "red"),
            "bob", new User("bob", "red"),
            "eve", new User("eve", "blue"),
            "sam", new User("sam", "blue"),
            "kim", new User("kim", "green"));

    static Map<String, List<String>> rulesOfTeam(String database, String team) {
        if (database.equals("tasks")) {
            // A task's id names no team, so the whole to-do list belongs to one team.
            return team.equals("red") ? Map.of("tasks", List.of("true")) : Map.of();
        }
        var ownTeam = List.of("_id.team == '" + team + "'");
        return Map.of("notes", ownTeam, "photos", ownTeam);
    }

    static Map<String, Object> permissionsOfTeam(String database, String team) {
        var rules = Map.of("everything", false, "queriesByCollection", rulesOfTeam(database, team));
        return Map.of("read", rules, "write", rules);
    }

    static Map<String, Object> accept(String database, User user, Optional<Object> permissionsOfAll) {
        return Map.of(
                "authenticated",
                true,
                "userID",
                user.name(),
                "expirationSeconds",
                7 * 24 * 3600,
                "permissions",
                permissionsOfAll.orElse(permissionsOfTeam(database, user.team())));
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
            String database = login.path("databaseID").asText();
            User user =
                    DATABASES.contains(database) ? USERS.get(login.path("token").asText()) : null;
            call.sendResponseHeaders(200, 0);
            json.writeValue(
                    call.getResponseBody(),
                    user == null ? Map.of("authenticated", false) : accept(database, user, permissions));
        });
        server.start();
        System.out.println("The webhook is listening");
    }
}
