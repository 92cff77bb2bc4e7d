package io.ibid.server.audit;

import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;

/** Who made a request, from which address, and to which database. Unlike the exchange, it may pass to another thread. */
public record Actor(Principal principal, String address, String database) {
    public static Actor of(Exchange exchange) {
        return new Actor(exchange.principal(), exchange.clientAddress().getHostAddress(), exchange.databaseId());
    }
}
