package io.ibid.server.feed;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.auth.ApiKeys;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Role;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/**
 * The routes that create, show, change and delete the connectors of a database. Responses and audit entries are made
 * from a {@link ConnectorStatus}, which holds no secret, and never from a request.
 */
public final class ConnectorsHandler {
    private final PerDatabase<Connectors> connectors;
    private final PerDatabase<ApiKeys> keys;
    private final AuditLog audit;

    public ConnectorsHandler(PerDatabase<Connectors> connectors, PerDatabase<ApiKeys> keys, AuditLog audit) {
        this.keys = keys;
        this.connectors = connectors;
        this.audit = audit;
    }

    public void create(Exchange exchange) throws InterruptedException {
        Value body = exchange.readBody();
        ConnectorStatus created = attempt(
                "create the connector",
                () -> of(exchange).create(object(body), exchange.principal().role(), keyOf(exchange)));
        audit.record(exchange, "connector.create", definition(created).build());
        exchange.sendJson(201, describeWithWarnings(exchange, created));
    }

    private Value.Struct describeWithWarnings(Exchange exchange, ConnectorStatus connector) {
        return describe(connector).with("warnings", texts(of(exchange).warnings(connector.name())));
    }

    public void list(Exchange exchange) {
        sendList(
                exchange,
                "connectors",
                of(exchange).list().stream()
                        .<Value>map(ConnectorsHandler::describe)
                        .toList());
    }

    public void show(Exchange exchange) {
        exchange.sendJson(200, describe(of(exchange).show(exchange.parameter("name"))));
    }

    /** Sends what {@code doctor} reports. Its key need not be an administrator's, and then gets no error's text. */
    public void diagnose(Exchange exchange) {
        boolean showsErrors = exchange.principal().role().includes(Role.ADMIN);
        sendList(exchange, "findings", ConnectorDiagnosis.of(of(exchange).list(), showsErrors));
    }

    public void updateConnection(Exchange exchange) throws InterruptedException {
        String name = exchange.parameter("name");
        Value body = exchange.readBody();
        ConnectorStatus updated = attempt(
                "update the connector " + name,
                () -> of(exchange)
                        .update(name, object(body), exchange.principal().role(), keyOf(exchange)));
        audit.record(exchange, "connector.update", definition(updated).build());
        boolean choosesTables = object(body).indexOf("tables") >= 0;
        exchange.sendJson(200, choosesTables ? describeWithWarnings(exchange, updated) : describe(updated));
    }

    public void resync(Exchange exchange) throws InterruptedException {
        String name = exchange.parameter("name");
        Value body = exchange.readBody();
        ConnectorStatus copying =
                attempt("resync the connector " + name, () -> of(exchange).resync(name, keep(object(body))));
        audit.record(
                exchange,
                "connector.resync",
                definition(copying).put("keep", object(body).get("keep")).build());
        exchange.sendJson(202, describe(copying));
    }

    private static Connector.Keep keep(Value.Struct body) {
        Fields request = new Fields(body);
        request.allowOnly("keep");
        Connector.Keep keep = Connector.Keep.of(request);
        if (keep == null) {
            throw Fields.invalid("\"keep\" must be postgres or ibid");
        }
        return keep;
    }

    public void delete(Exchange exchange) throws InterruptedException {
        String name = exchange.parameter("name");
        boolean force = isForced(exchange);
        ConnectorStatus last =
                attempt("delete the connector " + name, () -> of(exchange).delete(name, force));
        audit.record(
                exchange,
                "connector.delete",
                definition(last).put("force", Value.of(force)).build());
        exchange.sendJson(200, describe(last));
    }

    private static boolean isForced(Exchange exchange) {
        return switch (exchange.request().query().first("force").orElse("false")) {
            case "true" -> true;
            case "false" -> false;
            default -> throw Fields.invalid("the parameter force must be true or false");
        };
    }

    private Value keyOf(Exchange exchange) {
        return SinkSecrets.keyOf(exchange.principal(), keys.of(exchange.database()));
    }

    private Connectors of(Exchange exchange) {
        return connectors.of(exchange.database());
    }

    private static Value.Struct.Builder definition(ConnectorStatus connector) {
        Value.Struct.Builder fields = Value.Struct.builder();
        Value.Struct settings = connector.settings();
        for (int i = 0; i < settings.size(); i++) {
            fields.put(settings.name(i), settings.value(i));
        }
        return fields.put("name", Value.of(connector.name())).put("createdAt", time(connector.createdAt()));
    }

    private static Value.Struct describe(ConnectorStatus connector) {
        Connector.Progress progress = connector.progress();
        Connector.Problem problem = progress.problem();
        UnappliedWrites.Waiting waiting = connector.waiting();
        Connector.Problem refusal = waiting.problem();
        long walBytes = progress.retainedWalBytes();
        return definition(connector)
                .put("state", Value.of(progress.state().name().toLowerCase(Locale.ROOT)))
                .put("error", problem == null ? Value.NULL : Value.of(problem.error()))
                .put("remedy", problem == null ? Value.NULL : Value.of(problem.remedy()))
                .put("failingSince", problem == null ? Value.NULL : time(problem.since()))
                .put("keyWarnings", progress.keyWarnings().isEmpty() ? Value.MISSING : texts(progress.keyWarnings()))
                .put("missingTables", texts(progress.missingTables()))
                .put("pendingEvents", Value.of(connector.pendingEvents()))
                .put("pendingBytes", Value.of(connector.pendingBytes()))
                .put("waitingWrites", Value.of(waiting.writes()))
                .put("waitingBytes", Value.of(waiting.bytes()))
                .put("waitingSince", waiting.since() == null ? Value.NULL : time(waiting.since()))
                .put("waitingCause", refusal == null ? Value.NULL : Value.of(refusal.error()))
                .put("waitingRemedy", refusal == null ? Value.NULL : Value.of(refusal.remedy()))
                .put("pushLagSeconds", Value.of(connector.pushLagSeconds()))
                .put("pullLagSeconds", Value.of(progress.pullLagSeconds()))
                .put("retainedWalBytes", walBytes < 0 ? Value.NULL : Value.of(walBytes))
                .put("copiedRows", Value.of(progress.copiedRows()))
                .put("pulledRows", Value.of(progress.pulledRows()))
                .put("pushedEvents", Value.of(progress.pushedEvents()))
                .put("rejections", Value.of(progress.rejections()))
                .build();
    }

    private static Value texts(List<String> texts) {
        return new Value.Array(texts.stream().<Value>map(Value::of).toList());
    }

    private static Value time(Instant time) {
        return Value.of(time.truncatedTo(ChronoUnit.MILLIS).toString());
    }

    private static void sendList(Exchange exchange, String field, List<Value> elements) {
        exchange.sendJson(
                200,
                Value.Struct.builder(1).put(field, new Value.Array(elements)).build());
    }

    private static Value.Struct object(Value body) {
        if (body instanceof Value.Struct fields) {
            return fields;
        }
        throw Fields.invalid("the body must be an object");
    }

    private interface Change {
        ConnectorStatus run() throws InterruptedException;
    }

    /** Runs a change, and names the operation in an error that the request has caused. */
    private static ConnectorStatus attempt(String operation, Change change) throws InterruptedException {
        try {
            return change.run();
        } catch (IbidException e) {
            throw e.code() == ErrorCode.VALIDATION ? Fields.invalid("cannot " + operation + ": " + e.getMessage()) : e;
        }
    }
}
