package io.ibid.server.admin;

import io.ibid.core.auth.Revocation;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.auth.DeviceCredentials;
import io.ibid.server.auth.RevocationEffect;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.routing.Exchange;
import java.util.List;

/** Creates and lists the revocations of a database. There is no route that deletes one. */
public final class RevocationsHandler {
    private static final List<String> FIELDS = List.of("filter", "args", "reason");

    private final PerDatabase<DeviceCredentials> credentials;
    private final AuditLog audit;

    public RevocationsHandler(PerDatabase<DeviceCredentials> credentials, AuditLog audit) {
        this.credentials = credentials;
        this.audit = audit;
    }

    public void create(Exchange exchange) throws InterruptedException {
        if (!(exchange.readBody() instanceof Value.Struct body
                && body.get("filter") instanceof Value.Text(String filter))) {
            throw invalid("the body must be an object with a string in \"filter\", such as \"userID = 'ann'\"");
        }
        for (int i = 0; i < body.size(); i++) {
            if (!FIELDS.contains(body.name(i))) {
                throw invalid("unknown field \"" + body.name(i) + "\"; expected " + String.join(", ", FIELDS));
            }
        }
        if (!(orElse(body.get("args"), Value.Struct.EMPTY) instanceof Value.Struct args)) {
            throw invalid("\"args\" must be an object");
        }
        if (!(orElse(body.get("reason"), Value.of("")) instanceof Value.Text(String reason))) {
            throw invalid("\"reason\" must be a string");
        }
        RevocationEffect effect = credentials.of(exchange.database()).revoke(filter, args, reason);
        Value.Struct created = effect.revocation()
                .describe()
                .put("matchedDevices", Value.of(effect.matchedDevices()))
                .put(
                        "warnings",
                        new Value.Array(
                                effect.warnings().stream().<Value>map(Value::of).toList()))
                .build();
        audit.record(exchange, "revocation.create", created);
        exchange.sendJson(200, created);
    }

    public void list(Exchange exchange) {
        List<Value> rows = credentials.of(exchange.database()).revocations().stream()
                .<Value>map(Revocation::toValue)
                .toList();
        exchange.sendJson(
                200,
                Value.Struct.builder(1)
                        .put("revocations", new Value.Array(rows))
                        .build());
    }

    private static Value orElse(Value value, Value fallback) {
        return value instanceof Value.Missing || value instanceof Value.Null ? fallback : value;
    }

    private static IbidException invalid(String cause) {
        return new IbidException(ErrorCode.VALIDATION, "cannot create the revocation: " + cause);
    }
}
