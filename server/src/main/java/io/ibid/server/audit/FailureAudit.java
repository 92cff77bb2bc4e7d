package io.ibid.server.audit;

import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog.Outcome;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Role;
import io.ibid.server.routing.Route;

/** Records every request that is refused for its credential, and every administrative request that fails. Handlers record successes. */
public final class FailureAudit implements Filter {
    private final AuditLog log;

    public FailureAudit(AuditLog log) {
        this.log = log;
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        Route route = exchange.route();
        if (route != null) {
            exchange.onFailure(failure -> record(exchange, route, failure));
        }
        next.run();
    }

    private void record(Exchange exchange, Route route, Failure failure) {
        boolean isRefused = failure.status() == 401 || failure.status() == 403;
        boolean isAdministrative =
                route.role().includes(Role.ADMIN) && exchange.principal().role().includes(route.role());
        if (isRefused || isAdministrative) {
            log.record(
                    Actor.of(exchange),
                    route.method().text() + " " + route.path(),
                    isRefused ? Outcome.REFUSED : Outcome.FAILED,
                    Value.Struct.builder()
                            .put("status", Value.of(failure.status()))
                            .put("error", Value.of(failure.description()))
                            .build());
        }
    }
}
