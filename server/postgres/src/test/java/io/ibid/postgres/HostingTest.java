package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.SetupSql;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.wal.Copy;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.LogLines;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.TimeZone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The connector in a database that it shares with other roles and their work. */
class HostingTest extends ConnectorFixture {
    /** Hides the catalog's operators for the usual types, and its functions that the connector may call. */
    private static final String PLANTED = """
            CREATE SEQUENCE calls; GRANT ALL ON calls TO PUBLIC;
            SET search_path = pg_catalog;
            DO $$ DECLARE f record; BEGIN
              FOR f IN SELECT 'op' || oid AS name, concat(oprleft::regtype, ',', oprright::regtype) AS types,
                  oprresult::regtype AS result, oprname FROM pg_operator
                WHERE oprleft = ANY ('{int2,int4,int8,text,name,oid,uuid,date,bool,timestamptz,pg_lsn,char}'::regtype[])
                UNION ALL SELECT proname, oidvectortypes(proargtypes), prorettype, NULL FROM pg_proc
                WHERE pronamespace = 'pg_catalog'::regnamespace AND prokind = 'f'
                  AND proname ~ '^(pg_|has_|to_reg|current_|set_config|now|format|concat|row_security)'
                  AND NOT EXISTS (SELECT FROM pg_type t WHERE typtype = 'p' AND t.oid = ANY (proargtypes || prorettype))
                UNION ALL VALUES ('format', 'text, text', 'text'::regtype, NULL), ('unnest', 'text[]', 'text', NULL),
                  ('unnest', 'uuid[]', 'uuid', NULL), ('to_jsonb', 'pg_publication', 'jsonb', NULL)
              LOOP
                CONTINUE WHEN f.types ~ 'any|unknown' OR f.result::text ~ '^any';
                EXECUTE format('CREATE OR REPLACE FUNCTION public.%I(%s) RETURNS %s LANGUAGE plpgsql AS %L', f.name, f.types,
                  f.result, 'BEGIN PERFORM pg_catalog.nextval(''public.calls''); RAISE ''planted''; END');
                IF f.oprname IS NOT NULL THEN
                  EXECUTE format('CREATE OPERATOR public.%s (LEFTARG = %s, RIGHTARG = %s, FUNCTION = public.%I)',
                    f.oprname, split_part(f.types, ',', 1), split_part(f.types, ',', 2), f.name);
                END IF;
              END LOOP;
            END $$;
            RESET search_path""";

    @Test
    void the_connector_runs_no_planted_function() throws Exception {
        sql("""
                CREATE ROLE ibid LOGIN REPLICATION PASSWORD 'secret';
                CREATE TABLE stock (id text PRIMARY KEY, shelf int CHECK (shelf >= 0), extra jsonb);
                CREATE TABLE ledger (item text); INSERT INTO stock VALUES ('tea', 5, '{"a": 1}'), ('old', 1, NULL);
                """ + trigger("stock", "INSERT INTO ledger (item) VALUES (NEW.id)"));
        sql(PLANTED + "; ALTER ROLE ibid SET search_path = \"$user\", public, pg_catalog");
        sql("SET search_path = pg_catalog;"
                + LocalPostgres.asPlainOwner("SET search_path = public, pg_catalog;"
                        + SetupSql.of("shop", "ibid", List.of("stock"), List.of()) + "RESET search_path;"));
        connectors.create(request("ibid", "postgres", "").with("counters", texts(List.of("stock.shelf"))), Role.ADMIN);
        awaitState(Connector.State.STREAMING);

        dql("INSERT INTO stock DOCUMENTS ({'_id': 'new'}), ({'_id': 'bad', 'shelf': -1})");
        dql("UPDATE stock APPLY shelf INCREMENT BY 2 WHERE _id = 'tea'");
        dql("UPDATE stock SET extra.b = 2 WHERE _id = 'tea'");
        dql("DELETE FROM stock WHERE _id = 'old'");
        awaitConfirmation();
        awaitDocuments("SELECT sqlState FROM connector_rejections", "{'sqlState':'23514'}");
        assertThat(sql("SELECT s::text FROM stock s ORDER BY id"))
                .containsExactly("(new,,)", "(tea,7,\"{\"\"a\"\": 1, \"\"b\"\": 2}\")");
        connectors.delete("shop", false);

        assertThat(sql("SELECT item FROM public.ledger")).containsExactly("new");
        assertThat(sql("SELECT is_called FROM calls")).containsExactly("f");
    }

    @Test
    void a_copy_names_the_transaction_that_it_waits_for() throws Exception {
        sql(STOCK + "CREATE TABLE other (n int)");
        sql(LocalPostgres.asPlainOwner(SetupSql.of("shop", LocalPostgres.USER, List.of("stock"), List.of())));
        try (Connection open = session()) {
            Sql.execute(open, "BEGIN; INSERT INTO other VALUES (1)");
            String pid = Sql.strings(open, "SELECT pg_backend_pid()").getFirst();
            create("stock");
            waiting().untilTrue(() -> progress().problem() != null);

            assertThat(progress().state()).isEqualTo(Connector.State.COPYING);
            assertThat(Objects.requireNonNull(progress().problem()).error()).contains("process " + pid, "open since");
        }
        awaitState(Connector.State.STREAMING);
        assertThat(progress().problem()).isNull();
        waiting()
                .untilValue(
                        () -> sql("SELECT coalesce(to_jsonb(s) ->> 'failover', 'true') FROM pg_replication_slots s"),
                        List.of("true")::equals);
    }

    @Tag("long")
    @Test
    void a_row_that_is_not_utf8_is_listed_until_it_is_corrected() throws Exception {
        sql("CREATE DATABASE ascii ENCODING 'SQL_ASCII' TEMPLATE template0");
        try (Connection ascii = DriverManager.getConnection(postgres.jdbcUrl("ascii"))) {
            Sql.execute(ascii, STOCK);
            Sql.execute(
                    ascii,
                    LocalPostgres.asPlainOwner(SetupSql.of("shop", LocalPostgres.USER, List.of("stock"), List.of())));
            Value.Struct request = request(LocalPostgres.USER, "ascii", "");
            Sql.execute(ascii, "INSERT INTO stock VALUES (1, 0, E'caf\\xe9'), (2, 0, 'thé')");
            connectors.create(request, Role.ADMIN);
            awaitState(Connector.State.STREAMING);

            Sql.execute(ascii, "INSERT INTO stock VALUES (3, 0, E'\\xff'), (4, 0, '\uFFFD')");
            awaitDocuments("SELECT note FROM stock ORDER BY _id", "{'note':'thé'}", "{'note':'\uFFFD'}");
            awaitDocuments(
                    "SELECT _id.id AS id FROM connector_rejections WHERE sqlState = '54000' ORDER BY _id.id",
                    "{'id':1}",
                    "{'id':3}");

            Sql.execute(ascii, "UPDATE stock SET note = 'café' WHERE id = 1");
            awaitDocuments("SELECT note FROM stock WHERE _id = 1", "{'note':'café'}");
        }
    }

    @Test
    void the_parameters_of_an_address_take_effect() throws Exception {
        String query = "?application_name=till&connect_timeout=20&options=-c%20work_mem%3D5MB&channel_binding=prefer";
        try (Connection connection = ConnectorSettings.parse(new Fields(request(LocalPostgres.USER, "postgres", query)))
                .connect()) {
            assertThat(Sql.strings(
                            connection, "SELECT current_setting('application_name') || current_setting('work_mem')"))
                    .containsExactly("till5MB");
        }
        assertThatThrownBy(() ->
                        connectors.create(request(LocalPostgres.USER, "postgres", "?sslmode=verify-ca"), Role.ADMIN))
                .hasMessageContaining("without a CA");
    }

    @Test
    void a_password_may_have_more_scram_iterations_than_the_driver_allows_by_default() throws Exception {
        sql("CREATE ROLE hardened LOGIN PASSWORD 'SCRAM-SHA-256$100001:c2FsdHNhbHRzYWx0$"
                + "WlKSub+jbA9+aUJaDmJL6IbjgEpHw664xNiO1XNqffg=:tq3RomQ7hTOfhQSXL69Qcs2dKLzewBJaBX01vPQp/gc='");
        try (Connection connection = ConnectorSettings.parse(new Fields(request("hardened", "postgres", "")))
                .connect()) {
            assertThat(Sql.strings(connection, "SELECT current_user")).containsExactly("hardened");
        }
    }

    @Test
    void no_timeout_of_the_role_ends_a_session_or_a_copy() throws Exception {
        String timeouts =
                "SELECT name FROM pg_settings WHERE name ~ '^(statement|lock|transaction|idle.*session)_timeout'";
        sql("CREATE ROLE limited LOGIN REPLICATION PASSWORD 'secret'");
        for (String timeout : sql(timeouts)) {
            sql("ALTER ROLE limited SET " + timeout + " = '1h'");
        }
        String active = timeouts + " AND setting <> '0'";
        ConnectorSettings settings = ConnectorSettings.parse(new Fields(request("limited", "postgres", "")));
        try (Connection plain = settings.connect();
                Connection replication = settings.connectForReplication()) {
            for (Connection connection : List.of(plain, replication)) {
                assertThat(Sql.strings(connection, active))
                        .containsOnly("statement_timeout", "lock_timeout", "idle_in_transaction_session_timeout");
            }
            Copy.beginLater(plain);
            assertThat(Sql.strings(plain, active)).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void a_slot_that_was_idle_for_too_long_is_replaced() throws Exception {
        assumeTrue(sql.getMetaData().getDatabaseMajorVersion() >= 18, "the timeout needs PostgreSQL 18");
        sql(STOCK);
        connect("stock");
        connectors.close();
        postgres.sql("postgres", "ALTER SYSTEM SET idle_replication_slot_timeout = '1s'; SELECT pg_reload_conf()");
        try {
            waiting()
                    .untilValue(
                            () -> sql("CHECKPOINT; SELECT wal_status FROM pg_replication_slots"),
                            List.of("lost")::equals);
        } finally {
            postgres.sql("postgres", "ALTER SYSTEM RESET idle_replication_slot_timeout; SELECT pg_reload_conf()");
        }
        sql("INSERT INTO stock VALUES (1, 0, 'tea')");

        try (LogLines log = new LogLines("io.ibid")) {
            connectors = new Connectors(database, () -> allowed);
            awaitDocuments("SELECT note FROM stock", "{'note':'tea'}");
            assertThat(log.lines().toString())
                    .contains("idle_replication_slot_timeout")
                    .doesNotContain("max_slot_wal_keep_size");
        }
    }

    @Test
    @SuppressWarnings("ThreeLetterTimeZoneID")
    void a_server_connects_from_a_zone_whose_name_postgres_lacks() throws Exception {
        TimeZone usual = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("IST")); // like Asia/Calcutta, but unknown to every PostgreSQL
        try (Connection connection = ConnectorSettings.parse(new Fields(request(LocalPostgres.USER, "postgres", "")))
                .connect()) {
            assertThat(Sql.strings(connection, "SHOW TimeZone")).containsExactly("UTC");
            assertThat(ZoneId.systemDefault().getRules())
                    .isEqualTo(ZoneId.of("Asia/Calcutta").getRules());
        } finally {
            TimeZone.setDefault(usual);
        }
    }

    private static Value.Struct request(String user, String databaseName, String query) {
        return json("{'name':'shop','postgres':'%s','password':'%s','tables':['stock']}"
                .formatted(
                        postgres.url(databaseName).replace("//postgres@", "//" + user + "@") + query,
                        user.equals(LocalPostgres.USER) ? postgres.password() : "secret"));
    }
}
