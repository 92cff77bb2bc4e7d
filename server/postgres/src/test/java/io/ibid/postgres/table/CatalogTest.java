package io.ibid.postgres.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.wal.TableReader;
import io.ibid.server.http.Fields;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CatalogTest {
    @RegisterExtension
    final TestDatabase database = new TestDatabase();

    @Test
    void the_setup_takes_any_name_and_may_be_repeated() throws Exception {
        String odd = "\"Sales 'x'\".\"a\"\"; $setup$ %I ? \\ é.b\"";
        database.execute("""
                CREATE SCHEMA "Sales 'x'";
                CREATE TABLE %1$s ("shop?" text, "N""o" int, "select" serial, PRIMARY KEY ("N""o", "shop?"));
                CREATE TABLE lines (_id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, shop text, n int,
                  ticket int GENERATED ALWAYS AS IDENTITY, FOREIGN KEY (n, shop) REFERENCES %1$s)""".formatted(odd));
        Value shape = new TableShape(database.setUp("lines", odd).getFirst()).shape();

        List<Table> tables = database.setUp("lines", odd);

        assertThat(tables).extracting(Table::collection).containsExactly("a\"; $setup$ %I ? \\ é.b", "lines");
        assertThat(tables.getLast().columns())
                .filteredOn(Column::isGenerated)
                .extracting(Column::name)
                .containsExactly("ticket");
        Table orders = tables.getFirst();
        assertThat(new TableShape(orders).shape()).isEqualTo(shape);
        Connection connection = database.connect();
        assertThat(Catalog.isEmpty(connection, orders)).isTrue();
        Sql.execute(connection, "INSERT INTO " + orders.sqlName() + " VALUES ('a', 7)");
        assertThat(Catalog.isEmpty(connection, orders)).isFalse();
        Value.Struct id = Value.Struct.of(Map.of("shop?", Value.of("a"), "N\"o", Value.of(7)));
        assertThat(TableReader.find(connection, orders, List.of(id, id.with("more", Value.TRUE), Value.of(7))))
                .extracting(RowImage::fields)
                .containsExactly((Value.Struct) Json.parse("{\"select\":1}"), null, null);
    }

    @Test
    void the_sql_that_a_check_names_fixes_its_problem() throws Exception {
        database.execute("""
                CREATE TABLE t (id serial PRIMARY KEY, a int);
                CREATE TABLE p (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE p1 PARTITION OF p DEFAULT""");
        database.setUp("t", "p");
        Connection connection = database.connect();
        for (String damage : """
                ALTER ROLE %1$s NOREPLICATION
                ALTER TABLE t REPLICA IDENTITY NOTHING
                ALTER TABLE p1 REPLICA IDENTITY DEFAULT
                ALTER PUBLICATION ibid_shop DROP TABLE t
                ALTER PUBLICATION ibid_shop DROP TABLE t; ALTER PUBLICATION ibid_shop ADD TABLE t WHERE (a > 0)
                ALTER PUBLICATION ibid_shop DROP TABLE t; ALTER PUBLICATION ibid_shop ADD TABLE t (id)
                REVOKE SELECT, DELETE ON t, ibid.positions FROM %1$s
                REVOKE USAGE ON SCHEMA ibid FROM %1$s
                REVOKE ALL ON t_id_seq FROM %1$s
                ALTER TABLE t ENABLE ROW LEVEL SECURITY""".formatted(database.name()).lines().toList()) {
            database.execute(damage);
            Throwable problems = catchThrowable(() -> Catalog.check(connection, database.settings()));
            assertThat(problems).as(damage).isInstanceOf(IbidException.class);
            for (String problem : String.valueOf(problems.getMessage()).lines().toList()) {
                database.execute(problem.replaceFirst(".*?; run ", ""));
            }
            assertThat(Catalog.check(connection, database.settings())).hasSize(2);
        }
        database.execute("ALTER PUBLICATION ibid_shop SET (publish = 'insert')");
        assertThatThrownBy(() -> Catalog.check(connection, database.settings()))
                .hasMessageContaining("ibid connectors setup shop");
        assertThat(database.setUp("t", "p")).hasSize(2);
    }

    @Test
    void one_error_lists_all_unsuitable_tables() throws Exception {
        database.execute("""
                CREATE TABLE keyless (a int); CREATE TABLE floating (a real PRIMARY KEY);
                CREATE TABLE deferred (a int PRIMARY KEY DEFERRABLE); CREATE TABLE clash (a int PRIMARY KEY, _id int);
                CREATE TABLE parent (a int PRIMARY KEY); CREATE TABLE heir () INHERITS (parent);
                CREATE UNLOGGED TABLE fleeting (a int PRIMARY KEY); CREATE VIEW v AS SELECT 1;
                CREATE TABLE stock (id int PRIMARY KEY, shelf int, weight real)""");
        assertThatThrownBy(() -> database.setUp("keyless", "floating", "deferred", "clash", "parent", "stock"))
                .hasMessageContainingAll("no primary key", "the type real", "deferrable", "RENAME _id", "inherit");

        Value.Struct request = database.request("fleeting", "v", "absent", "stock")
                .with("counters", Json.parse("[\"stock.shelf\", \"stock.weight\", \"stock.id\"]"));
        assertThatThrownBy(() -> Catalog.check(database.connect(), ConnectorSettings.parse(new Fields(request))))
                .hasMessageContainingAll("SET LOGGED", "is not a table", "does not exist", "\"weight\"", "\"id\"")
                .hasMessageNotContaining("shelf");
    }

    @Test
    void a_change_that_the_stream_would_hide_halts() throws Exception {
        database.execute("""
                CREATE TABLE t (id int PRIMARY KEY, a int NOT NULL, b int) PARTITION BY RANGE (id);
                CREATE TABLE t1 PARTITION OF t DEFAULT""");
        Table table = database.setUp("t").getFirst();
        Connection connection = database.connect();
        database.execute("ALTER TABLE t ADD c int, DROP b; CREATE TABLE t2 PARTITION OF t FOR VALUES FROM (0) TO (9)");
        new TableShape(Catalog.reread(connection, database.settings(), table))
                .requireShape(new TableShape(table).shape());

        for (String line : """
                ALTER TABLE t RENAME c TO d | renamed to "d"
                ALTER TABLE t DROP d, ADD d int | column "d" was redefined
                ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, a) | its primary key is now "id", "a"
                TRUNCATE t1 | a partition
                ALTER TABLE t DETACH PARTITION t2 | a partition
                ALTER PUBLICATION ibid_shop DROP TABLE t; ALTER PUBLICATION ibid_shop ADD TABLE t | for a time
                DROP TABLE t | does not exist""".lines().toList()) {
            String[] parts = line.split(" \\| ", -1);
            Value shape = new TableShape(Catalog.reread(connection, database.settings(), table)).shape();
            database.execute(parts[0]);
            assertThatThrownBy(() -> new TableShape(Catalog.read(connection, database.settings())
                                    .getFirst())
                            .requireShape(shape))
                    .isInstanceOf(Halt.class)
                    .hasMessageContaining(parts[1]);
        }
    }

    @Tag("long")
    @Test
    void tls_trusts_only_the_given_ca_and_checks_the_host(@TempDir Path folder) throws Exception {
        String other = certificate(folder);
        String own = certificate(folder);
        assertThatThrownBy(() -> isEncrypted("?sslmode=require", Value.NULL)).isInstanceOf(SQLException.class);
        assertThatThrownBy(() -> isEncrypted("?channel_binding=require", Value.NULL))
                .hasMessageContaining("Channel Binding");
        String data = database.strings("SHOW data_directory").getFirst();
        for (String file : List.of("server.crt", "server.key")) {
            Path copy = Files.copy(folder.resolve(file), Path.of(data, file));
            Files.setOwner(copy, Files.getOwner(Path.of(data)));
        }
        database.execute("ALTER SYSTEM SET ssl = on");
        database.execute("SELECT pg_reload_conf()");
        try {
            Wait.until(() -> isEncrypted("", Value.NULL));
            assertThat(isEncrypted("?sslmode=require&channel_binding=require", Value.NULL))
                    .isTrue();
            assertThat(isEncrypted("?sslmode=disable", Value.NULL)).isFalse();
            assertThat(isEncrypted("?sslmode=verify-ca", Value.of(own))).isTrue();
            assertThatThrownBy(() -> isEncrypted("", Value.of(own))).hasMessageContaining("could not be verified");
            assertThatThrownBy(() -> isEncrypted("?sslmode=require", Value.of(other)))
                    .hasMessageContaining("SSL error");
            assertThatThrownBy(() -> isEncrypted("?sslmode=verify-ca", Value.NULL))
                    .hasMessageContaining("SSL error");
        } finally {
            database.execute("ALTER SYSTEM RESET ssl");
            database.execute("SELECT pg_reload_conf()");
        }
    }

    private static String certificate(Path folder) throws Exception {
        Command.of(Programs.require("openssl"))
                .arguments("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes")
                .arguments("-subj", "/CN=db.example", "-keyout", "server.key", "-out", "server.crt")
                .in(folder)
                .output();
        return Files.readString(folder.resolve("server.crt"));
    }

    private boolean isEncrypted(String query, Value ca) throws SQLException {
        Value.Struct request = database.request("t").with("ca", ca);
        Value url = Value.of(new Fields(request).text("postgres") + query);
        try (Connection connection = ConnectorSettings.parse(new Fields(request.with("postgres", url)))
                .connect()) {
            return Sql.exists(connection, "SELECT FROM pg_stat_ssl WHERE pid = pg_backend_pid() AND ssl");
        }
    }
}
