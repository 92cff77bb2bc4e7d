package io.ibid.server.feed;

import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Exchange;
import org.jspecify.annotations.Nullable;

/** The routes that retry a connector's rejected writes, and end the wait of others. */
public final class UnappliedWritesHandler {
    private final PerDatabase<Connectors> connectors;
    private final AuditLog audit;

    public UnappliedWritesHandler(PerDatabase<Connectors> connectors, AuditLog audit) {
        this.connectors = connectors;
        this.audit = audit;
    }

    public void retry(Exchange exchange) throws InterruptedException {
        Value rejection = chosen(exchange.readBody());
        UnappliedWrites.Retried result = of(exchange).retry(rejection);
        Value.Struct counts = Value.Struct.builder()
                .put("retried", Value.of(result.retried()))
                .put("skipped", Value.of(result.skipped()))
                .build();
        respond(exchange, "connector.retry", rejection, counts);
    }

    public void giveUp(Exchange exchange) throws InterruptedException {
        Value rejection = chosen(exchange.readBody());
        long ended = of(exchange).giveUp(rejection);
        respond(exchange, "connector.give-up", rejection, Value.Struct.EMPTY.with("ended", Value.of(ended)));
    }

    private UnappliedWrites of(Exchange exchange) {
        return connectors.of(exchange.database()).unapplied(exchange.parameter("name"));
    }

    /** Returns null if the request concerns all. */
    private static @Nullable Value chosen(Value body) {
        Fields request = new Fields(body instanceof Value.Struct fields ? fields : Value.Struct.EMPTY);
        request.allowOnly("rejection", "all");
        if (request.flag("all") == request.has("rejection")) {
            throw Fields.invalid("the body needs either \"rejection\" with the _id of a rejection, or \"all\": true");
        }
        return request.has("rejection") ? request.object("rejection") : null;
    }

    /** The audit entry names no document, since an id may have to be erased. */
    private void respond(Exchange exchange, String action, @Nullable Value rejection, Value.Struct counts) {
        audit.record(
                exchange,
                action,
                counts.with("name", Value.of(exchange.parameter("name"))).with("all", Value.of(rejection == null)));
        exchange.sendJson(200, counts);
    }
}
