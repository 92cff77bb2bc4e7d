package io.ibid.server.admin;

import io.helidon.http.HeaderNames;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes that create, list and drop the databases of a server. */
public final class DatabasesHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DatabasesHandler.class);

    private static final String SLOTS_MAY_REMAIN = "The database was not open on this server. If it had a PostgreSQL"
            + " connector, its replication slot may remain and fill PostgreSQL's disk. Find it with SELECT slot_name"
            + " FROM pg_replication_slots WHERE starts_with(slot_name, 'ibid_') AND NOT active, and drop it with"
            + " SELECT pg_drop_replication_slot('NAME').";

    private final Databases databases;
    private final AuditLog audit;

    public DatabasesHandler(Databases databases, AuditLog audit) {
        this.databases = databases;
        this.audit = audit;
    }

    public void create(Exchange exchange) throws InterruptedException {
        if (!(exchange.readBody() instanceof Value.Struct body
                && body.size() == (body.get("restore") instanceof Value.Bool ? 2 : 1)
                && body.get("id") instanceof Value.Text(String id))) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot create a database: the body must be an object with one string, \"id\", and optionally the boolean \"restore\"");
        }
        if (!body.get("restore").equals(Value.TRUE)) {
            requireNeverDropped(id);
        }
        databases.hosts().requireUnused(id, exchange.header(HeaderNames.HOST));
        exchange.sendJson(201, audited(exchange, "database.create", databases.create(id)));
    }

    private void requireNeverDropped(String id) {
        Collection<String> present = databases.currentIds(); // in a cluster, this also reads the latest drops
        if (databases.dropsOf(id) > 0 && present.stream().noneMatch(id::equalsIgnoreCase)) {
            throw Failure.conflict("cannot create the database " + id + ": a database of this id was dropped, and its"
                            + " devices would send their copies to the new one; choose another id, or add --restore"
                            + " (\"restore\": true) to bring that database back")
                    .rejection();
        }
    }

    public void drop(Exchange exchange) {
        HostedDatabase hosted = databases.hosted(exchange.parameter("id"));
        if (hosted != null) {
            requireNoConnector(hosted);
        }
        String id = databases.drop(exchange.parameter("id"));
        Value.Struct dropped = audited(exchange, "database.drop", id);
        if (hosted == null) {
            LOG.warn("The database {} is dropped. {}", id, SLOTS_MAY_REMAIN);
            dropped = dropped.with("warning", Value.of(SLOTS_MAY_REMAIN));
        }
        exchange.sendJson(200, dropped);
    }

    /** The slot of a dropped database's connector would fill PostgreSQL's disk, and nothing would report it. */
    private static void requireNoConnector(HostedDatabase database) {
        if (database.open().feeds().feeds().definitions().values().stream()
                .anyMatch(feed -> feed.source().isOfConnector())) {
            throw Failure.conflict("cannot drop the database " + database.id()
                            + ": delete its connectors first, which drops their replication slots")
                    .rejection();
        }
    }

    private Value.Struct audited(Exchange exchange, String action, String id) {
        Value.Struct database = Value.Struct.builder(1).put("id", Value.of(id)).build();
        audit.record(exchange, action, database);
        return database;
    }

    public void list(Exchange exchange) {
        Map<String, Value> rows = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        databases.currentIds().forEach(id -> rows.put(id, row(id, Value.NULL)));
        databases.unavailable().forEach((id, error) -> rows.put(id, row(id, Value.of(error))));
        exchange.sendJson(
                200,
                Value.Struct.builder(1)
                        .put("databases", new Value.Array(List.copyOf(rows.values())))
                        .build());
    }

    private Value row(String id, Value error) {
        return Value.Struct.builder(3)
                .put("id", Value.of(id))
                .put("main", Value.of(id.equals(databases.mainId())))
                .put("error", error)
                .build();
    }
}
