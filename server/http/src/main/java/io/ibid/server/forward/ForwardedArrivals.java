package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.FORWARDED_BUFFER_BYTES;

import io.helidon.http.Headers;
import io.helidon.websocket.WsListener;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.server.http.Failure;
import io.ibid.server.http.RequestBody;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Principal;
import io.ibid.server.routing.Route;
import io.ibid.server.sync.DeviceRouter;
import org.jspecify.annotations.Nullable;

/**
 * Runs the requests and accepts the devices that other servers forward to the internal port. It rejects them if this
 * server does not lead their database, and never forwards them again, so forwarding cannot loop. A forwarded request is
 * authenticated here like any other.
 */
final class ForwardedArrivals implements Filter, DeviceRouter {
    private final ClusterDatabases databases;

    ForwardedArrivals(ClusterDatabases databases) {
        this.databases = databases;
    }

    /** The first filter: sets the exchange's client address, and the database that the forwarder has chosen. */
    static void identify(Exchange exchange, Runnable next) {
        Headers headers = exchange.request().headers();
        if (ForwardedHeaders.isFromServer(headers)) {
            exchange.authenticateAs(Principal.SERVER);
        } else {
            exchange.setClientAddress(ForwardedHeaders.clientSocket(headers).getAddress());
            exchange.routeTo(chosenDatabase(exchange));
        }
        next.run();
    }

    /**
     * Returns the forwarder's choice of database, after checking it. A forwarder that has yet to learn of a new
     * database routes its host name to the main database.
     */
    private static String chosenDatabase(Exchange exchange) {
        String chosen =
                exchange.request().headers().first(ForwardedHeaders.DATABASE).orElse(exchange.databaseId());
        Route route = exchange.route();
        boolean isNamed = exchange.namesDatabase() && route != null && route.scope() != Route.Scope.SERVER;
        if (isNamed && !chosen.equals(exchange.databaseId())) {
            throw Failure.unavailable("the server that received the request does not know the database "
                            + exchange.databaseId() + " yet")
                    .with("Connection", "close")
                    .rejection();
        }
        return chosen;
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        if (exchange.principal().equals(Principal.SERVER)) {
            next.run();
            return;
        }
        Term term = databases.term(exchange.databaseId());
        if (term != null) {
            RequestBody.bufferIfSmall(exchange.request(), FORWARDED_BUFFER_BYTES);
        }
        if (term == null || !new Fence(exchange, RouteKind.of(exchange, databases), term).tryRun(next)) {
            throw ForwardedHeaders.misdirected(exchange.databaseId());
        }
    }

    @Override
    public void admit(String databaseId) {
        if (databases.term(databaseId) == null) {
            throw ForwardedHeaders.misdirected(databaseId);
        }
    }

    @Override
    public @Nullable WsListener forward(String databaseId, Headers upgrade, PeerAddress client) {
        return null;
    }

    @Override
    public PeerAddress clientOf(Headers upgrade, PeerAddress connected) {
        return ForwardedHeaders.client(upgrade);
    }
}
