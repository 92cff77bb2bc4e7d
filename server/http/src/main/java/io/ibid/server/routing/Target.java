package io.ibid.server.routing;

import io.helidon.http.Method;
import io.ibid.server.database.Databases;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The routes and the database that a request addresses.
 *
 * @param segments the segments of the path, without the database
 * @param routes the routes of the path, one for each method; empty if nothing is served there
 * @param databaseId the database that the path or the host name selects; null if neither selects one
 * @param problem why there are no routes; null if there are some
 */
record Target(
        List<String> segments,
        List<Route> routes,
        @Nullable String databaseId,
        boolean hasDatabaseInPath,
        @Nullable Failure problem) {
    /** The scheme and host with which a request line in absolute form begins. */
    private static final Pattern ORIGIN = Pattern.compile("(?i)^https?://[^/]*/?");

    /** Resolves a request. The whole path is matched first, so a database never hides a route, whatever its id. */
    static Target of(String rawPath, @Nullable String host, RouteTable table, Databases databases) {
        String path =
                rawPath.startsWith("/") ? rawPath : ORIGIN.matcher(rawPath).replaceFirst("/");
        try {
            return resolve(path, host, table, databases);
        } catch (Rejection unavailable) {
            return new Target(List.of(), List.of(), null, false, unavailable.failure());
        }
    }

    private static Target resolve(String path, @Nullable String host, RouteTable table, Databases databases) {
        List<String> segments = RouteTable.segments(path);
        List<Route> routes = table.matching(segments);
        if (!routes.isEmpty()) {
            boolean isOfServer = routes.stream().allMatch(route -> route.scope() == Route.Scope.SERVER);
            return new Target(
                    segments, routes, isOfServer ? null : databases.hosts().resolve(host), false, null);
        }
        List<String> rest = segments.subList(1, segments.size());
        routes = table.matching(rest);
        String named = routes.isEmpty()
                ? databases.resolve(segments.getFirst())
                : databases.resolveCurrent(segments.getFirst());
        if (named != null && !routes.isEmpty()) {
            return new Target(rest, routes, named, true, null);
        }
        boolean needsDatabase = !routes.isEmpty() || rest.equals(List.of("_ditto"));
        String problem = named == null && needsDatabase
                ? "this server has no database " + segments.getFirst()
                : nothingAt(path, named == null ? segments : rest);
        return new Target(segments, List.of(), null, false, Failure.notFound(problem));
    }

    private static String nothingAt(String path, List<String> segments) {
        if (segments.equals(List.of("_ditto"))) {
            return "nothing is served at /_ditto without a WebSocket upgrade; a proxy must pass on the headers Upgrade and Connection";
        }
        if (segments.size() > 2
                && segments.getFirst().equals("api")
                && !List.of("v4", "v5").contains(segments.get(1))) {
            return "the API version must be v4 or v5, not " + segments.get(1);
        }
        return "nothing is served at " + path;
    }

    @Nullable
    Route route(Method method) {
        Method wanted = method.equals(Method.HEAD) ? Method.GET : method;
        for (Route route : routes) {
            if (route.method().equals(wanted)) {
                return route;
            }
        }
        return null;
    }

    /** Returns why no route serves this method at this path. */
    Failure failure(Method method) {
        if (problem != null) {
            return problem;
        }
        List<String> allowed =
                routes.stream().map(route -> route.method().text()).toList();
        return new Failure(
                        405,
                        "http/method-not-allowed",
                        "HTTP method not allowed: " + method.text() + "; use " + String.join(" or ", allowed))
                .with("Allow", String.join(", ", allowed));
    }
}
