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
    void the_setup_takes_any_name() throws Exception {
        String odd = "\"Sales 'x'\".\"a\"\"; $setup$ %I ? \\ é.b\"";
        database.execute("""
                CREATE SCHEMA "Sales 'x'";
                CREATE TABLE %1$s ("shop?" text, "N""o" int, "select" serial, PRIMARY KEY ("N""o", "shop?"));
                CREATE TABLE lines (_id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, shop text, n int,
                  ticket int GENERATED ALWAYS AS IDENTITY, FOREIGN KEY (n, shop) REFERENCES %1$s)""".formatted(odd));
        database.setUp("lines", odd);
        Value shape = shape(database.connect(), Value.MISSING).encode();

        List<Table> tables = database.setUp("lines", odd);

        assertThat(tables).extracting(Table::collection).containsExactly("a\"; $setup$ %I ? \\ é.b", "lines");
        assertThat(tables.getLast().columns())
                .filteredOn(Column::isGenerated)
                .extracting(Column::name)
                .containsExactly("ticket");
        Table orders = tables.getFirst();
        assertThat(shape(database.connect(), Value.MISSING).encode()).isEqualTo(shape);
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
                ALTER TABLE p1 REPLICA IDENTITY NOTHING
                ALTER PUBLICATION ibid_shop DROP TABLE t
                ALTER PUBLICATION ibid_shop DROP TABLE t; ALTER PUBLICATION ibid_shop ADD TABLE t WHERE (a > 0)
                ALTER PUBLICATION ibid_shop DROP TABLE t; ALTER PUBLICATION ibid_shop ADD TABLE t (id); ALTER TABLE t REPLICA IDENTITY FULL
                REVOKE SELECT, DELETE ON t, ibid.positions FROM %1$s
                REVOKE USAGE ON SCHEMA ibid FROM %1$s
                REVOKE ALL ON t_id_seq FROM %1$s
                ALTER TABLE t ENABLE ROW LEVEL SECURITY""".formatted(database.name()).lines().toList()) {
            database.execute(damage);
            Throwable problems = catchThrowable(() -> Catalog.check(connection, database.settings(), true));
            assertThat(problems).as(damage).isInstanceOf(IbidException.class);
            for (String problem : String.valueOf(problems.getMessage()).lines().toList()) {
                database.execute(problem.replaceFirst(".*?; run ", ""));
            }
            assertThat(Catalog.check(connection, database.settings(), true)).hasSize(2);
        }
        database.execute("ALTER PUBLICATION ibid_shop SET (publish = 'insert')");
        assertThatThrownBy(() -> Catalog.check(connection, database.settings(), true))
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
        assertThatThrownBy(() -> Catalog.check(database.connect(), ConnectorSettings.parse(new Fields(request)), true))
                .hasMessageContainingAll("SET LOGGED", "is not a table", "does not exist", "\"weight\"", "\"id\"")
                .hasMessageNotContaining("shelf");
    }

    private TableShape shape(Connection connection, Value stored) throws SQLException {
        return TableShape.read(
                connection, database.settings(), database.settings().tables().getLast(), stored);
    }

    @Test
    void only_a_change_that_the_stream_would_hide_is_a_redefinition() throws Exception {
        database.execute("""
                CREATE TYPE mood AS ENUM ('sad'); CREATE DOMAIN moods AS mood[]; CREATE TYPE pair AS (x int);
                CREATE TABLE t (id int PRIMARY KEY, a int NOT NULL, b int, v varchar(5), m moods, p pair)""");
        database.setUp("t");
        Connection connection = database.connect();
        Value stored = shape(connection, Value.MISSING).encode();
        for (String line : """
                ALTER TABLE t ADD c int, DROP b | null
                ALTER TABLE t ALTER v TYPE varchar(9), ALTER a DROP NOT NULL; CREATE INDEX ON t (a) | null
                VACUUM FULL t | null
                ALTER TYPE mood ADD VALUE 'glad' | null
                ALTER TYPE mood RENAME VALUE 'glad' TO 'happy' | "m" has a type whose labels
                ALTER TYPE pair ADD ATTRIBUTE y int | "p" has a type whose labels
                ALTER TABLE t ALTER a TYPE int USING a * 100 | rewritten
                ALTER TABLE t ALTER v TYPE text USING upper(v) | rewritten
                ALTER TABLE t RENAME v TO d | "d" has a new name
                ALTER TABLE t RENAME d TO v | "v" has an earlier name
                ALTER TABLE t ADD b int | "b" was replaced
                ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, a) | its primary key is now "id", "a"
                ALTER PUBLICATION ibid_shop DROP TABLE t; ALTER PUBLICATION ibid_shop ADD TABLE t | for a time""".lines().toList()) {
            String[] parts = line.split(" \\| ", -1);
            Map<String, String> versions = CatalogVersions.read(
                    connection, database.settings(), database.settings().tables());
            database.execute(parts[0]);
            assertThat(CatalogVersions.read(
                            connection, database.settings(), database.settings().tables()))
                    .as(line)
                    .isNotEqualTo(versions);
            TableShape shape = shape(connection, stored);
            assertThat(String.valueOf(shape.change().redefinition())).as(line).contains(parts[1]);
            stored = shape.encode();
        }
        database.execute("DROP TABLE t");
        assertThatThrownBy(() -> shape(connection, Value.MISSING))
                .isInstanceOf(Halt.class)
                .hasMessageContaining("does not exist");
    }

    @Tag("long")
    @Test
    void tls_verifies_the_server_as_the_settings_demand(@TempDir Path folder) throws Exception {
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
