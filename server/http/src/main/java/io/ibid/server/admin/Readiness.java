package io.ibid.server.admin;

import io.helidon.http.HeaderNames;
import io.ibid.core.value.Value;
import io.ibid.server.database.Databases;
import io.ibid.server.routing.Exchange;

/** {@code GET /ready}: whether the server should get traffic. It needs no key, so its response names no database. */
public final class Readiness {
    private static final String READY = "ready";

    private final Databases databases;
    private final Drain drain;
    private final boolean isInCluster;

    public Readiness(Databases databases, Drain drain, boolean isInCluster) {
        this.isInCluster = isInCluster;
        this.databases = databases;
        this.drain = drain;
    }

    public void send(Exchange exchange) {
        String status = status(exchange);
        exchange.response().header(HeaderNames.CACHE_CONTROL, "no-store");
        exchange.sendJson(
                status.equals(READY) ? 200 : 503,
                Value.Struct.builder(1).put("status", Value.of(status)).build());
    }

    private String status(Exchange exchange) {
        if (drain.hasBegun()) {
            return "draining";
        }
        if (databases.all().stream()
                .filter(database -> !exchange.namesDatabase() || database.id().equals(exchange.databaseId()))
                .anyMatch(database -> database.open().isReadOnly())) {
            return "read-only";
        }
        if (databases.isServed(exchange.databaseId())) {
            return READY;
        }
        return isInCluster ? "no-leader" : "starting";
    }
}
