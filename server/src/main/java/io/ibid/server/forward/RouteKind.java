package io.ibid.server.forward;

import io.helidon.http.Method;
import io.ibid.server.admin.BackupHandler;
import io.ibid.server.api.StatementRequests;
import io.ibid.server.database.Databases;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Role;
import io.ibid.server.routing.Route;
import java.util.Objects;
import java.util.Set;

/** How a cluster treats the requests of a route. */
enum RouteKind {
    /** Needs no database and no credential, so every server serves it itself. */
    LOCAL,
    /**
     * Concerns the whole server if the operator asks, who needs no leader. Other keys can only be verified by the
     * leader.
     */
    OPERATOR,
    /** Runs one statement or transaction. If that commits, the commit is the barrier, so the barrier comes last. */
    STATEMENT,
    /** Never ends by itself, so a release does not wait for it. */
    STREAM,
    /** Its body names the database. */
    LOGIN,
    /** May commit several times after it has read its body. */
    IMPORT,
    /** Has a body that may be as large as an attachment. */
    UPLOAD,
    OTHER;

    private static final Set<String> READING_POSTS = Set.of("find", "findbyid", "count", "observe", "login");

    static RouteKind of(Exchange exchange, Databases databases) {
        Route route = exchange.route();
        if (route == null || route.path().equals("/ready")) {
            return LOCAL;
        }
        if (route.scope() == Route.Scope.SERVER) {
            return route.role() == Role.NONE ? LOCAL : OPERATOR;
        }
        return switch (name(route)) {
            case "execute", "write" -> STATEMENT;
            case "observe" -> STREAM;
            case "login" -> LOGIN;
            case "import" -> IMPORT;
            case "upload" -> UPLOAD;
            case "metrics", "audit" -> exchange.namesDatabase() ? OTHER : OPERATOR;
            case "backup" -> BackupHandler.namesWholeServer(exchange, databases) ? OPERATOR : OTHER;
            default -> OTHER;
        };
    }

    private static String name(Route route) {
        return route.path().substring(route.path().lastIndexOf('/') + 1);
    }

    /**
     * Whether the request could change something, so that it must not be repeated. It may parse the statement, so ask
     * only on failure.
     */
    static boolean mayWrite(Exchange exchange) {
        Route route = Objects.requireNonNull(exchange.route());
        if (route.method().equals(Method.GET) || READING_POSTS.contains(name(route))) {
            return false;
        }
        return !name(route).equals("execute") || !StatementRequests.isKnownToRead(exchange);
    }
}
