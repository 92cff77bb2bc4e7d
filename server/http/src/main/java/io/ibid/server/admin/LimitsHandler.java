package io.ibid.server.admin;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.admission.Admission;
import io.ibid.server.admission.Resource;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.routing.Exchange;

/** The routes that show and change the limits of a database. */
public final class LimitsHandler {
    private final Admission admission;
    private final AuditLog audit;

    public LimitsHandler(Admission admission, AuditLog audit) {
        this.admission = admission;
        this.audit = audit;
    }

    public void show(Exchange exchange) {
        HostedDatabase database = exchange.database();
        Value.Struct used = Value.Struct.builder()
                .put("diskBytes", Value.of(database.open().diskQuota().measure()))
                .put("statementMemoryBytes", held(Resource.STATEMENT_MEMORY, database))
                .put("runningStatements", held(Resource.RUNNING_STATEMENTS, database))
                .put("liveQueries", held(Resource.LIVE_QUERIES, database))
                .build();
        exchange.sendJson(
                200,
                Value.Struct.builder()
                        .put("limits", admission.of(database).limits().describe())
                        .put("used", used)
                        .build());
    }

    private Value held(Resource resource, HostedDatabase database) {
        return Value.of(admission.held(resource, database.id()));
    }

    public void change(Exchange exchange) throws InterruptedException {
        if (!(exchange.readBody() instanceof Value.Struct changes)) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot set the limits: the body must be an object with the limits to change");
        }
        admission.of(exchange.database()).change(changes);
        audit.record(exchange, "limits.update", changes);
        show(exchange);
    }
}
