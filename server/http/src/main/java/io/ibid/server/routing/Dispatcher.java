package io.ibid.server.routing;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.RoutingResponse;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.ibid.core.error.IbidException;
import io.ibid.server.admission.Admission;
import io.ibid.server.database.Databases;
import io.ibid.server.http.ClientGoneException;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Limits;
import io.ibid.server.http.Rejection;
import io.ibid.server.http.RequestBody;
import java.util.List;

/** Passes every request through the filters to the handler of its route. Runs on the connection's thread. */
public final class Dispatcher implements Handler {
    private final RouteTable routes;
    private final List<Filter> filters;
    private final Databases databases;
    private final Limits limits;
    private final Admission admission;

    /**
     * Creates the dispatcher of a port.
     *
     * @param filters the outermost filter comes first
     */
    public Dispatcher(
            RouteTable routes, List<Filter> filters, Databases databases, Limits limits, Admission admission) {
        this.routes = routes;
        this.filters = List.copyOf(filters);
        this.databases = databases;
        this.limits = limits;
        this.admission = admission;
    }

    /** Returns a dispatcher with the same routes, for another port of this server. */
    public Dispatcher withFilters(List<Filter> others) {
        return new Dispatcher(routes, others, databases, limits, admission);
    }

    @Override
    public void handle(ServerRequest request, ServerResponse response) {
        String host = request.headers().first(HeaderNames.HOST).orElse(null);
        Target target = Target.of(request.path().rawPath(), host, routes, databases);
        Exchange exchange = new Exchange(request, response, target, databases, limits, admission);
        proceed(exchange, 0);
        if (reliesOnOwnHost(exchange)) {
            databases.hosts().noteOwn(host);
        }
        closeIfAnnounced(request, response);
    }

    /**
     * Returns whether a client has used the host as a name of the main database. Only an accepted POST counts, because
     * it had a credential or was a login, and is not a probe for whether a database exists.
     */
    private static boolean reliesOnOwnHost(Exchange exchange) {
        Route route = exchange.route();
        return route != null
                && route.scope() == Route.Scope.DATABASE
                && route.method().equals(Method.POST)
                && !exchange.namesDatabase()
                && exchange.response().status().family() == Status.Family.SUCCESSFUL;
    }

    private void proceed(Exchange exchange, int filter) {
        try {
            if (filter < filters.size()) {
                filters.get(filter).apply(exchange, () -> proceed(exchange, filter + 1));
            } else {
                Route route = exchange.requireRoute();
                exchange.principal().require(route.rule());
                try {
                    route.handler().handle(exchange);
                } finally {
                    exchange.releaseBody();
                }
            }
        } catch (Rejection | IbidException e) {
            if (exchange.response().isSent()) {
                throw new CloseConnectionException("the request failed after its response had begun", e);
            }
            exchange.fail(Failure.of(e, Deadline.ofRequest(limits)));
        } catch (ClientGoneException e) {
            throw new CloseConnectionException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CloseConnectionException("the server is stopping", e);
        }
    }

    /**
     * Closes the connection if either side has announced that. The web server would leave the closing to the client.
     */
    private void closeIfAnnounced(ServerRequest request, ServerResponse response) {
        if (response.headers().contains(HeaderValues.CONNECTION_CLOSE)
                || request.headers().contains(HeaderValues.CONNECTION_CLOSE)) {
            // The web server would send the last chunk of a body only after the handler has returned.
            ((RoutingResponse) response).commit();
            RequestBody.discardUnread(request, limits);
            throw new CloseConnectionException("this was the last request of its connection");
        }
    }
}
