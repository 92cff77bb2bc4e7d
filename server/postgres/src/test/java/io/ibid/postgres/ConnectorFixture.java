package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.table.SetupSql;
import io.ibid.postgres.table.TablesEdit;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.feed.FeedHosts;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base of tests that run the connector {@code shop} between a store and a real PostgreSQL. A test class has one
 * PostgreSQL, and each test gets an empty store and an empty schema {@code public}.
 */
@Tag("slow")
abstract class ConnectorFixture {
    static final String STOCK =
            "CREATE TABLE stock (id int PRIMARY KEY, shelf int DEFAULT 0 CHECK (shelf >= 0), note varchar(8));";

    static LocalPostgres postgres;

    @TempDir
    Path folder;

    volatile FeedHosts allowed = new FeedHosts(List.of("*"));
    Connection sql;
    OpenDatabase database;
    Connectors connectors;

    @BeforeAll
    static void startPostgres() {
        Programs.require("postgres", LocalPostgres.find());
        postgres = LocalPostgres.create("fsync=off");
    }

    @AfterAll
    static void stopPostgres() {
        if (postgres != null) {
            postgres.close();
        }
    }

    @BeforeEach
    void open() throws SQLException {
        sql = session();
        sql("DROP PUBLICATION IF EXISTS ibid_shop; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
        database = OpenDatabase.open(DatabaseOptions.server(folder, "demo"));
        connectors = new Connectors(database, () -> allowed);
    }

    @AfterEach
    void close() throws Exception {
        try (Connection closedSql = sql;
                OpenDatabase closedDatabase = database;
                Connectors closedConnectors = connectors) {
            if (!connectors.list().isEmpty()) {
                connectors.delete("shop", true);
            }
            assertThat(sql("SELECT slot_name FROM pg_replication_slots")).isEmpty();
        }
    }

    void connect(String... names) throws SQLException, InterruptedException {
        create(names);
        awaitState(Connector.State.STREAMING);
    }

    /** Creates the connector, for which {@code prices} is read-only and {@code stock.shelf} a counter. */
    void create(String... names) throws SQLException, InterruptedException {
        List<String> tables =
                Arrays.stream(names).filter(name -> !name.equals("prices")).toList();
        List<String> readOnly = tables.size() < names.length ? List.of("prices") : List.of();
        sql(LocalPostgres.asPlainOwner(SetupSql.of("shop", LocalPostgres.USER, tables, readOnly)));
        Value.Struct request = Value.Struct.builder()
                .put("name", Value.of("shop"))
                .put("postgres", Value.of(postgres.url(sql.getCatalog())))
                .put("password", Value.of(postgres.password()))
                .put("tables", texts(tables))
                .put("readOnly", texts(readOnly))
                .put("counters", texts(tables.contains("stock") ? List.of("stock.shelf") : List.of()))
                .build();
        connectors.create(request, Role.ADMIN);
    }

    /** @param column {@code TABLE.COLUMN} */
    void allow(String column) throws InterruptedException {
        TablesEdit edit = new TablesEdit(connectors.show("shop").settings());
        edit.setSynced(column, true);
        connectors.update("shop", Value.Struct.EMPTY.with("tables", edit.tables()), Role.ADMIN);
    }

    /** Returns the SQL for the function {@code obstacle}, which runs a statement before each insert. */
    static String trigger(String table, String statement) {
        return """
                CREATE FUNCTION obstacle() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN %s; RETURN NEW; END $$;
                CREATE TRIGGER obstacle BEFORE INSERT ON %s FOR EACH ROW EXECUTE FUNCTION obstacle()""".formatted(statement, table);
    }

    Connector.Progress progress() {
        return connectors.show("shop").progress();
    }

    Wait waiting() {
        return Wait.explained(connectors::list);
    }

    void awaitState(Connector.State state) {
        waiting().untilTrue(() -> progress().state() == state);
    }

    void awaitConfirmation() {
        waiting().untilTrue(() -> connectors.show("shop").pendingEvents() == 0);
    }

    void awaitDocuments(String query, String... expected) {
        waiting()
                .untilValue(
                        () -> dql(query),
                        Arrays.stream(expected).map(ConnectorFixture::json).toList()::equals);
    }

    List<Value> dql(String text) {
        try (Execution execution = database.execute(text, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return execution.rest().stream().<Value>map(row -> row.value()).toList();
        }
    }

    /** Returns the first column of the script's results. */
    List<String> sql(String script) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = sql.createStatement()) {
            for (boolean hasRows = statement.execute(script);
                    hasRows || statement.getUpdateCount() >= 0;
                    hasRows = statement.getMoreResults()) {
                ResultSet rows = statement.getResultSet();
                while (hasRows && rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    static Connection session() throws SQLException {
        return DriverManager.getConnection(postgres.jdbcUrl("postgres"), LocalPostgres.USER, postgres.password());
    }

    static Value texts(List<String> texts) {
        return new Value.Array(texts.stream().<Value>map(Value::of).toList());
    }

    static Value.Struct json(String singleQuoted) {
        return (Value.Struct) Json.parse(singleQuoted.replace('\'', '"'));
    }
}
