package io.ibid.server.audit;

import io.ibid.server.database.HostedDatabase;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;

/**
 * The credential, the client address and the database of a request. Unlike the exchange, an actor may be passed to
 * another thread.
 *
 * @param generation see {@link HostedDatabase#generation}. It keeps a request that outlives its database out of the log
 *     of a new database with the same id
 */
public record Actor(Principal principal, String address, String database, int generation) {
    public static Actor of(Exchange exchange) {
        HostedDatabase database = exchange.hostedDatabase();
        return new Actor(
                exchange.principal(),
                exchange.clientAddress().getHostAddress(),
                exchange.databaseId(),
                database == null ? 0 : database.generation());
    }

    Actor as(Principal other) {
        return new Actor(other, address, database, generation);
    }
}
