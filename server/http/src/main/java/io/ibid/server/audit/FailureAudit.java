package io.ibid.server.audit;

import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog.Outcome;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Role;
import io.ibid.server.routing.Route;

/**
 * Records every request that is rejected because of its credential, and every administrative request that fails. The
 * handlers record successes.
 */
public final class FailureAudit implements Filter {
    private final AuditLog log;

    public FailureAudit(AuditLog log) {
        this.log = log;
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        Route route = exchange.route();
        if (route == null) {
            next.run();
        } else if (route.role() == Role.NONE) {
            // A login checks its credential itself. Its reason for a rejection is not recorded, because it may quote
            // the provider.
            next.run();
            record(exchange, route, exchange.response().status().code(), "the login was refused");
        } else {
            exchange.onFailure(failure -> record(exchange, route, failure.status(), failure.description()));
            next.run();
        }
    }

    private void record(Exchange exchange, Route route, int status, String error) {
        boolean isRefused = status == 401 || status == 403;
        boolean isAdministrative =
                route.role().includes(Role.ADMIN) && exchange.principal().role().includes(route.role());
        if (isRefused || isAdministrative) {
            log.record(
                    Actor.of(exchange),
                    route.method().text() + " " + route.path(),
                    isRefused ? Outcome.REFUSED : Outcome.FAILED,
                    Value.Struct.builder()
                            .put("status", Value.of(status))
                            .put("error", Value.of(error))
                            .build());
        }
    }
}
