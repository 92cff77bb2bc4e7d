package io.ibid.server.admin;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.login.Logins;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.auth.DatabaseProviders;
import io.ibid.server.auth.DeviceCredentials;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Exchange;
import java.util.ArrayList;
import java.util.List;

/** The routes below {@code /api/v5/auth/providers}. A change responds with the providers that are then in effect. */
public final class ProvidersHandler {
    private final PerDatabase<DatabaseProviders> providers;
    private final PerDatabase<DeviceCredentials> credentials;
    private final AuditLog audit;

    public ProvidersHandler(
            PerDatabase<DatabaseProviders> providers, PerDatabase<DeviceCredentials> credentials, AuditLog audit) {
        this.providers = providers;
        this.credentials = credentials;
        this.audit = audit;
    }

    public void list(Exchange exchange) {
        exchange.sendJson(200, body(providers.of(exchange.database()).describe()));
    }

    public void set(Exchange exchange) throws InterruptedException {
        Value request = exchange.readBody();
        DatabaseProviders ofDatabase = providers.of(exchange.database());
        List<Value.Struct> before = ofDatabase.describe();
        String name;
        try {
            if (!exchange.database().open().options().server()) {
                throw Fields.invalid("only a server has providers, and this is a peer");
            }
            if (!(request instanceof Value.Struct definition)) {
                throw Fields.invalid("the body must be an object");
            }
            name = ofDatabase.set(definition, credentials.of(exchange.database())::useProviders);
        } catch (IbidException e) {
            throw new IbidException(e.code(), "cannot set the provider: " + e.getMessage(), e);
        }
        respond(exchange, "provider.set", name, before);
    }

    public void delete(Exchange exchange) {
        String name = exchange.parameter("name");
        DatabaseProviders ofDatabase = providers.of(exchange.database());
        List<Value.Struct> before = ofDatabase.describe();
        if (!ofDatabase.delete(name, credentials.of(exchange.database())::useProviders)) {
            throw Failure.notFound("cannot delete the provider " + name + ": the database "
                            + exchange.database().id()
                            + " has none of its own with this name; those of the server are options of serve")
                    .rejection();
        }
        respond(exchange, "provider.delete", name, before);
    }

    private void respond(Exchange exchange, String action, String name, List<Value.Struct> before) {
        audit.record(
                exchange,
                action,
                Value.Struct.builder().put("name", Value.of(name)).build());
        List<Value.Struct> after = providers.of(exchange.database()).describe();
        exchange.sendJson(200, body(after).with("warnings", new Value.Array(warnings(before, after))));
    }

    /** Returns warnings about effects that the operator may not expect. */
    private static List<Value> warnings(List<Value.Struct> before, List<Value.Struct> after) {
        List<Value> warnings = new ArrayList<>();
        for (Value.Struct provider : before) {
            String name = nameOf(provider);
            if (after.stream().noneMatch(other -> nameOf(other).equals(name))) {
                warnings.add(Value.of(
                        name.equals(Logins.DEVELOPMENT)
                                ? "development logins no longer open this database, and the earlier ones have ended"
                                : "the provider " + name + " no longer serves this database; its logins last until they"
                                        + " expire, unless you revoke them with the filter provider = '" + name + "'"));
            }
        }
        for (Value.Struct provider : after) {
            if (provider.get("source").equals(Value.of("server")) && !before.contains(provider)) {
                warnings.add(Value.of("the server's provider " + nameOf(provider) + " now serves this database"));
            }
        }
        return warnings;
    }

    private static String nameOf(Value.Struct provider) {
        return new Fields(provider).text("name");
    }

    private static Value.Struct body(List<Value.Struct> described) {
        return Value.Struct.builder()
                .put("providers", new Value.Array(List.copyOf(described)))
                .build();
    }
}
