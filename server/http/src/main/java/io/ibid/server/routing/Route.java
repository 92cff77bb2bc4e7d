package io.ibid.server.routing;

import io.helidon.http.Method;
import io.ibid.runtime.statement.AccessRule;
import io.ibid.runtime.statement.AccessRules;
import io.ibid.server.http.Failure;

/**
 * One entry of the {@link RouteTable}.
 *
 * @param method a GET route also serves HEAD
 * @param path as in OpenAPI, without the database: {@code /api/v5/keys/{name}}
 * @param rule which credentials may call the route
 */
public record Route(Method method, String path, AccessRule rule, Scope scope, Handler handler, ErrorWriter errors) {

    /** What a route works on. */
    public enum Scope {
        /** The database that the request addresses. */
        DATABASE,
        /** The whole server. Credentials are those of the main database. */
        SERVER
    }

    /**
     * Serves a request on the connection's thread. It reports a failure by throwing a {@link Rejection} or an
     * {@link IbidException}.
     */
    public interface Handler {
        void handle(Exchange exchange) throws InterruptedException;
    }

    /**
     * Sends a failure in the format that the route's clients expect. The status and the failure's headers are already
     * set.
     */
    public interface ErrorWriter {
        void send(Exchange exchange, Failure failure);
    }

    /** Creates a route with the rule of its row in {@link AccessRules}. */
    public static Route database(Method method, String path, Handler handler) {
        return new Route(method, path, ruleOf(method, path), Scope.DATABASE, handler, Exchange::sendEnvelope);
    }

    public static Route server(Method method, String path, Handler handler) {
        return new Route(method, path, ruleOf(method, path), Scope.SERVER, handler, Exchange::sendEnvelope);
    }

    /** Creates a route for the program that embeds the server. Such a route has no row in {@link AccessRules}. */
    public static Route database(Method method, String path, Role role, Handler handler) {
        return new Route(method, path, role.rule(), Scope.DATABASE, handler, Exchange::sendEnvelope);
    }

    public static Route server(Method method, String path, Role role, Handler handler) {
        return new Route(method, path, role.rule(), Scope.SERVER, handler, Exchange::sendEnvelope);
    }

    private static AccessRule ruleOf(Method method, String path) {
        return AccessRules.ofRoute(method.text() + " " + path);
    }

    /** Returns the lowest role that may call this route. */
    public Role role() {
        return Role.of(rule);
    }

    /** Returns the same route with another error format than the envelope of {@code execute}. */
    public Route withErrors(ErrorWriter writer) {
        return new Route(method, path, rule, scope, handler, writer);
    }
}
