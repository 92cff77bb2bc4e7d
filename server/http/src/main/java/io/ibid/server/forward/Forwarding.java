package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.FORWARDED_BUFFER_BYTES;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.CloseConnectionException;
import io.ibid.server.auth.Login;
import io.ibid.server.http.RequestBody;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The filter on the port for clients that runs a request locally if this server leads its database, and forwards it
 * otherwise. Runs before authentication.
 */
final class Forwarding implements Filter {
    private final ClusterDatabases databases;
    private final Leaders leaders;
    private final ForwardedHeaders headers;
    private final MemberConnections connections;
    private final Predicate<Exchange> isOperator;
    private final BooleanSupplier isStopping;
    private final LongAdder forwarded;

    Forwarding(
            ClusterDatabases databases,
            Leaders leaders,
            ForwardedHeaders headers,
            MemberConnections connections,
            Predicate<Exchange> isOperator,
            BooleanSupplier isStopping,
            LongAdder forwarded) {
        this.isStopping = isStopping;
        this.databases = databases;
        this.leaders = leaders;
        this.headers = headers;
        this.connections = connections;
        this.isOperator = isOperator;
        this.forwarded = forwarded;
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        RouteKind kind = RouteKind.of(exchange, databases);
        if (kind == RouteKind.LOCAL || (kind == RouteKind.OPERATOR && isOperator.test(exchange))) {
            next.run();
            return;
        }
        resolveHostAgain(exchange);
        try {
            RequestBody.bufferIfSmall(exchange.request(), FORWARDED_BUFFER_BYTES);
            exchange.routeTo(kind == RouteKind.LOGIN ? Login.databaseOf(exchange, databases) : exchange.databaseId());
            serve(exchange, kind, next);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CloseConnectionException("the server is stopping", e);
        }
    }

    /**
     * Resolves the host name again with a fresh list of databases. A server that has missed a creation treats the new
     * database's host name as its own. The main database then rejects every credential except the operator key, so only
     * a request with that key needs the costly refresh.
     *
     * @throws io.ibid.server.http.Rejection 404 if the host name begins with the id of a database
     */
    private void resolveHostAgain(Exchange exchange) {
        String host = exchange.header(HeaderNames.HOST);
        if (!exchange.namesDatabase() && databases.hosts().isGuessed(host) && isOperator.test(exchange)) {
            databases.refresh();
            databases.hosts().resolve(host);
        }
    }

    private void serve(Exchange exchange, RouteKind kind, Runnable next) throws InterruptedException {
        ForwardedRequest request = new ForwardedRequest(exchange, kind, headers, connections, isStopping);
        while (leaders.reach(exchange.databaseId(), request::sendTo)
                instanceof Leaders.Found.Here<Integer>(Term term)) {
            if (new Fence(exchange, kind, term).tryRun(next)) {
                return;
            }
        }
        forwarded.increment();
    }
}
