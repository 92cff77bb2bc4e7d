package io.ibid.server.filter;

import io.ibid.server.admission.ClientShare;
import io.ibid.server.admission.Lease;
import io.ibid.server.admission.Resource;
import io.ibid.server.http.Connection;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Role;
import io.ibid.server.routing.Route;

/**
 * Counts an authenticated request against its rate limits, and its connection against its share. Runs after
 * authentication.
 */
public final class AdmitRequests implements Filter {
    @Override
    public void apply(Exchange exchange, Runnable next) {
        Connection connection = Connection.current();
        if (exchange.principal().role() == Role.NONE) {
            next.run();
            return;
        }
        ClientShare share = exchange.share();
        share.countRequest(isAdministration(exchange));
        try (Lease lease = share.take(Resource.CONNECTIONS)) {
            if (connection != null) {
                connection.claim(lease::close);
            }
            next.run();
        } finally {
            if (connection != null) {
                connection.unclaim();
            }
        }
    }

    private static boolean isAdministration(Exchange exchange) {
        Route route = exchange.route();
        return route != null
                && exchange.principal().role().includes(Role.ADMIN)
                && (route.role().includes(Role.ADMIN) || route.path().equals("/metrics"));
    }
}
