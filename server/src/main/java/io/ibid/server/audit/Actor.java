package io.ibid.server.audit;

import io.ibid.server.database.HostedDatabase;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;

/**
 * Who made a request, from which address, and to which database. Unlike the exchange, it may pass to another thread.
 *
 * @param generation see {@link HostedDatabase#generation}; it keeps a request that outlives its database out of a
 *     successor's log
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
