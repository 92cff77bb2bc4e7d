package io.ibid.server.filter;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.ibid.core.store.image.RequestIdTable;
import io.ibid.core.store.read.Published;
import io.ibid.server.admission.RequestIds;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Role;
import io.ibid.server.routing.Route;

/**
 * Rejects a write whose {@code X-Ibid-Request-Id} has arrived before. When a reused connection breaks before the
 * response, a browser resends even a POST without telling the page, which would increment a counter twice. Runs after
 * authentication.
 */
public final class RepeatedRequests implements Filter {
    private static final HeaderName REQUEST_ID = HeaderNames.create("X-Ibid-Request-Id");

    @Override
    public void apply(Exchange exchange, Runnable next) {
        String id = exchange.header(REQUEST_ID);
        if (id == null || !mayWrite(exchange)) {
            next.run();
            return;
        }
        RequestIds ids = exchange.share().requestIds();
        String credential = exchange.principal().name();
        String storedId = RequestIds.storedName(credential, id);
        if (isStored(exchange, storedId) || !ids.tryBegin(credential, id)) {
            throw new Failure(
                            409,
                            "http/repeated-request",
                            "a request with this X-Ibid-Request-Id has arrived before, so this one was not run;"
                                    + " check whether the first one has taken effect")
                    .rejection();
        }
        exchange.storeRequestId(storedId);
        exchange.whenEffectIsSettled(() -> {
            if (exchange.hasNoEffect()) {
                ids.forget(credential, id);
            } else {
                ids.remember(credential, id);
            }
        });
        try {
            next.run();
        } finally {
            exchange.settleEffect();
        }
    }

    /** Returns whether a write has stored the id, perhaps before a restart or under another leader. */
    private static boolean isStored(Exchange exchange, String storedId) {
        HostedDatabase database = exchange.hostedDatabase();
        if (database == null) {
            return false;
        }
        try (Published now = database.open().published()) {
            return RequestIdTable.contains(now.image().snapshot(), storedId);
        }
    }

    private static boolean mayWrite(Exchange exchange) {
        Route route = exchange.route();
        return route != null
                && !route.method().equals(Method.GET)
                && exchange.principal().role().includes(Role.WRITE);
    }
}
