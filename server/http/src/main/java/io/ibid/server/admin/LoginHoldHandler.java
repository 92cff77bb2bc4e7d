package io.ibid.server.admin;

import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.auth.DeviceCredentials;
import io.ibid.server.auth.LoginHold;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.routing.Exchange;

/** Shows and ends the {@link LoginHold} of a database. */
public final class LoginHoldHandler {
    private final PerDatabase<DeviceCredentials> credentials;
    private final AuditLog audit;

    public LoginHoldHandler(PerDatabase<DeviceCredentials> credentials, AuditLog audit) {
        this.credentials = credentials;
        this.audit = audit;
    }

    public void show(Exchange exchange) {
        String since = credentials.of(exchange.database()).hold().since();
        exchange.sendJson(
                200,
                Value.Struct.builder()
                        .put("isHeld", Value.of(since != null))
                        .put("since", since == null ? Value.MISSING : Value.of(since))
                        .build());
    }

    /** Idempotent. */
    public void release(Exchange exchange) {
        LoginHold hold = credentials.of(exchange.database()).hold();
        String since = hold.since();
        if (since != null) {
            hold.release();
            audit.record(
                    exchange,
                    "logins.release",
                    Value.Struct.builder().put("heldSince", Value.of(since)).build());
        }
        show(exchange);
    }
}
