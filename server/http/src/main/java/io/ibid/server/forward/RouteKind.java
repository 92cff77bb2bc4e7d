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
    /** The route needs no database and no credential, so every server serves it locally. */
    LOCAL,
    /**
     * With the operator key, the route concerns the whole server and needs no leader. Other keys can be verified only
     * by the leader.
     */
    OPERATOR,
    /**
     * The route runs one statement or transaction. The barrier comes after it, because its commit can serve as the
     * barrier.
     */
    STATEMENT,
    /** The response never ends by itself, so a release does not wait for it. */
    STREAM,
    /** The request's body names the database. */
    LOGIN,
    /** The route may commit several times after it has read its body. */
    IMPORT,
    /** The request's body may be as large as an attachment. */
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
     * Returns whether the request could change something, so that it must not be repeated. This may parse the
     * statement, so call it only after a failure.
     */
    static boolean mayWrite(Exchange exchange) {
        Route route = Objects.requireNonNull(exchange.route());
        if (route.method().equals(Method.GET) || READING_POSTS.contains(name(route))) {
            return false;
        }
        return !name(route).equals("execute") || !StatementRequests.isKnownToRead(exchange);
    }
}
