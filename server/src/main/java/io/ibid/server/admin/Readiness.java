package io.ibid.server.admin;

import io.helidon.http.HeaderNames;
import io.ibid.core.value.Value;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.routing.Exchange;
import java.util.List;

/** {@code GET /ready}: whether the server should get traffic. It needs no key, so its response names no database. */
public final class Readiness {
    private static final String READY = "ready";

    private final Databases databases;
    private final Drain drain;

    public Readiness(Databases databases, Drain drain) {
        this.databases = databases;
        this.drain = drain;
    }

    public void send(Exchange exchange) {
        String status = status(exchange.namesDatabase() ? List.of(exchange.database()) : databases.all());
        exchange.response().header(HeaderNames.CACHE_CONTROL, "no-store");
        exchange.sendJson(
                status.equals(READY) ? 200 : 503,
                Value.Struct.builder(1).put("status", Value.of(status)).build());
    }

    private String status(List<HostedDatabase> asked) {
        if (drain.hasBegun()) {
            return "draining";
        }
        if (asked.stream().anyMatch(database -> database.open().isReadOnly())) {
            return "read-only";
        }
        // Sync is the last thing that starts.
        return databases.main().open().sync().isActive() ? READY : "starting";
    }
}
