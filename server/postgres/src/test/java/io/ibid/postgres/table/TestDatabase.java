package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import io.ibid.postgres.wal.Slots;
import io.ibid.server.http.Fields;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Programs;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Gives each test an empty database and a role without privileges, in one PostgreSQL that all such tests share. */
@SuppressWarnings("NullAway.Init")
public final class TestDatabase implements BeforeEachCallback, AfterEachCallback {
    public static final String SLOT = "ibid_shop_00000000";

    private final String name = "t" + UUID.randomUUID().toString().replace("-", "");
    private final List<Connection> connections = new ArrayList<>();
    private LocalPostgres postgres;
    private Connection owner;
    private ConnectorSettings settings;

    @Override
    public void beforeEach(ExtensionContext context) throws SQLException {
        Programs.require("postgres", LocalPostgres.find());
        postgres = context.getRoot()
                .getStore(ExtensionContext.Namespace.create(TestDatabase.class))
                .computeIfAbsent(LocalPostgres.class, type -> LocalPostgres.create("fsync=off"), LocalPostgres.class);
        try (Connection admin = DriverManager.getConnection(postgres.jdbcUrl("postgres"))) {
            Sql.execute(admin, "CREATE DATABASE " + name);
        }
        owner = closedLater(DriverManager.getConnection(postgres.jdbcUrl(name)));
        // The connector must not depend on these defaults.
        execute("""
                CREATE ROLE %1$s LOGIN REPLICATION PASSWORD 'secret';
                ALTER ROLE %1$s SET bytea_output = escape; ALTER ROLE %1$s SET extra_float_digits = 0;
                ALTER ROLE %1$s SET IntervalStyle = sql_standard; ALTER ROLE %1$s SET array_nulls = off""".formatted(name));
    }

    @Override
    public void afterEach(ExtensionContext context) throws SQLException {
        if (!connections.isEmpty()) {
            for (String slot : strings("SELECT slot_name FROM pg_replication_slots")) {
                Slots.drop(owner, slot);
            }
        }
        for (Connection connection : connections) {
            connection.abort(Runnable::run);
        }
    }

    private Connection closedLater(Connection connection) {
        connections.add(connection);
        return connection;
    }

    /** Starts PostgreSQL again after a test has stopped it. */
    public void restart() throws SQLException {
        postgres.start();
        owner = closedLater(DriverManager.getConnection(postgres.jdbcUrl(name)));
    }

    public LocalPostgres postgres() {
        return postgres;
    }

    /** Returns the name of both the database and the connector's role. */
    public String name() {
        return name;
    }

    /** Runs statements as the superuser. */
    public void execute(String sql) throws SQLException {
        Sql.execute(owner, sql);
    }

    public List<String> strings(String query) throws SQLException {
        return Sql.strings(owner, query);
    }

    /** Returns a request for the connector {@code shop}. */
    public Value.Struct request(String... tables) {
        return Value.Struct.builder()
                .put("name", Value.of("shop"))
                .put("postgres", Value.of(postgres.url(name).replace("//postgres@", "//" + name + "@")))
                .put("password", Value.of("secret"))
                .put(
                        "tables",
                        new Value.Array(
                                List.of(tables).stream().<Value>map(Value::of).toList()))
                .build();
    }

    /** Runs the setup script in psql as a plain owner, and returns the tables after all checks. */
    public List<Table> setUp(String... tables) throws SQLException {
        postgres.sql(name, LocalPostgres.asPlainOwner(SetupSql.of("shop", name, List.of(tables), List.of())));
        settings = ConnectorSettings.parse(new Fields(request(tables)));
        return Catalog.check(connect(), settings, true);
    }

    public ConnectorSettings settings() {
        return settings;
    }

    public Connection connect() throws SQLException {
        return closedLater(settings.connect());
    }

    public Connection connectForReplication() throws SQLException {
        return closedLater(settings.connectForReplication());
    }
}
