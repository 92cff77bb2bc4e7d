package io.ibid.server.admin;

import io.helidon.http.HeaderNames;
import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.auth.ApiKeys;
import io.ibid.server.auth.KeyRequest;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.routing.Exchange;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;

/** The routes that create, list and revoke the API keys of a database. */
public final class KeysHandler {
    private final PerDatabase<ApiKeys> keys;
    private final AuditLog audit;
    private final InstantSource clock;

    public KeysHandler(PerDatabase<ApiKeys> keys, AuditLog audit, InstantSource clock) {
        this.keys = keys;
        this.audit = audit;
        this.clock = clock;
    }

    public void create(Exchange exchange) throws InterruptedException {
        Value body = exchange.readBody();
        KeyRequest request = KeyRequest.parse(body, clock.instant());
        ApiKeys.Created created = keys.of(exchange.database()).create(request, exchange.principal());
        boolean isShortened = ((Value.Struct) body).get("expires") instanceof Value.Text
                && !Objects.equals(request.expiresAt(), created.key().expiresAt());
        List<Value> warnings = isShortened
                ? List.of(Value.of("the key expires sooner than requested, together with "
                        + exchange.principal().name() + ", which created it"))
                : List.of();
        audit.record(exchange, "key.create", created.key().describe().build());
        exchange.response().header(HeaderNames.CACHE_CONTROL, "no-store");
        exchange.sendJson(
                201,
                created.key()
                        .describe()
                        .put("key", Value.of(created.secret()))
                        .put("warnings", new Value.Array(warnings))
                        .build());
    }

    public void list(Exchange exchange) {
        Instant now = clock.instant();
        List<Value> listed = keys.of(exchange.database()).list().stream()
                .<Value>map(key -> key.describe()
                        .put("expired", Value.of(key.isExpiredAt(now)))
                        .build())
                .toList();
        exchange.sendJson(
                200,
                Value.Struct.builder(1).put("keys", new Value.Array(listed)).build());
    }

    public void revoke(Exchange exchange) {
        ApiKeys.Revoked family = keys.of(exchange.database()).revoke(exchange.parameter("name"));
        List<Value> descendants = family.descendants().stream()
                .<Value>map(key -> Value.of(key.name()))
                .toList();
        Value.Struct revoked = family.key()
                .describe()
                .put("alsoRevoked", new Value.Array(descendants))
                .build();
        audit.record(exchange, "key.revoke", revoked);
        exchange.sendJson(200, revoked);
    }
}
