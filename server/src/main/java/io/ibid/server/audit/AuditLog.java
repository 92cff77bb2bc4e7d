package io.ibid.server.audit;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Exchange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records administrative acts. Thread-safe. */
public final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.ibid.audit");

    /**
     * Records an act that has succeeded, with the principal, the database and the client's address.
     *
     * @param action such as {@code key.create}
     * @param details what the act applied to; never a secret
     */
    public void record(Exchange exchange, String action, Value.Struct details) {
        LOG.info(
                "{} by {} from {} in database {}: {}",
                action,
                exchange.principal().name(),
                exchange.request().remotePeer().host(),
                exchange.database().id(),
                Json.write(details));
    }
}
