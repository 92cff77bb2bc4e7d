package io.ibid.server.admin;

import io.ibid.core.value.Value;
import io.ibid.server.routing.Exchange;

/** {@code GET /health}: the process responds. */
public final class Health {
    private static final Value HEALTHY =
            Value.Struct.builder(1).put("status", Value.of("ok")).build();

    private Health() {}

    public static void send(Exchange exchange) {
        exchange.sendJson(200, HEALTHY);
    }
}
