package io.ibid.postgres.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.ibid.core.value.Value;
import io.ibid.postgres.wal.TableReader;
import io.ibid.server.http.Fields;
import io.ibid.testkit.Wait;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the setup as roles that own tables and nothing else. */
@Tag("slow")
class SetupSqlTest {
    @RegisterExtension
    final TestDatabase database = new TestDatabase();

    private final String ann = "ann_" + database.name();
    private final String bob = "bob_" + database.name();

    @BeforeEach
    void createOwners() throws SQLException {
        database.execute("""
                CREATE ROLE %1$s; CREATE ROLE %2$s; GRANT CREATE ON DATABASE %3$s TO %1$s;
                GRANT CREATE ON SCHEMA public TO %1$s;
                CREATE TABLE a (id serial PRIMARY KEY, note text); ALTER TABLE a OWNER TO %1$s;
                CREATE TABLE b (id int PRIMARY KEY); ALTER TABLE b OWNER TO %2$s""".formatted(ann, bob, database.name()));
    }

    @Test
    void each_missing_right_has_a_remedy_that_works() throws Exception {
        assertThatThrownBy(() -> setUp(ann, "shop", "a", "b"))
                .hasMessageContaining("public.b belongs to the role " + bob);
        assertThatThrownBy(() -> runAs(ann, SetupSql.of("shop", "absent", List.of("a"), List.of())))
                .hasMessageContainingAll("may not create it", "CREATE ROLE absent LOGIN REPLICATION");
        setUp(ann, "other", "a");

        follow("Have its owner run ", catchThrowable(() -> setUp(bob, "shop", "b")));
        assertThatThrownBy(() -> setUp(bob, "other", "b")).hasMessageContaining("publication ibid_other belongs to");
        assertThatThrownBy(() -> setUp("postgres", "shop", "b")).hasMessageContaining("belongs to the role " + ann);
        follow("tables share: ", catchThrowable(() -> setUp(bob, "shop", "b")));
        setUp(bob, "shop", "b");
        setUp(ann, "other", "a");

        try (Connection connection = settings("b").connect()) {
            assertThat(Catalog.check(connection, settings("b"), true)).hasSize(1);
        }
    }

    @Tag("long")
    @Test
    void an_owner_who_may_create_roles_creates_the_role_without_replication() throws Exception {
        String login = "new_" + database.name();
        database.execute("ALTER ROLE " + ann + " CREATEROLE");
        runAs(ann, SetupSql.of("shop", login, List.of("a"), List.of()));
        assertThat(database.strings(
                        "SELECT rolcanlogin AND NOT rolreplication FROM pg_roles WHERE rolname = '" + login + "'"))
                .containsExactly("t");
    }

    @Test
    void the_setup_gives_the_grants_that_triggers_need() throws Exception {
        database.execute("""
                CREATE SCHEMA auth; CREATE TABLE auth.secrets (s text); GRANT USAGE ON SCHEMA auth TO %s;
                CREATE FUNCTION auth.uid() RETURNS text LANGUAGE sql AS $$ SELECT current_setting('app.user', true) $$
                """.formatted(ann));
        setUp(ann, "shop", "a");
        runAs(ann, """
                CREATE TABLE "Audit" (n bigserial, who text); CREATE TABLE totals (n int); CREATE TABLE private (n int);
                CREATE FUNCTION count_up() RETURNS void LANGUAGE sql AS 'UPDATE totals SET n = n + 1';
                CREATE FUNCTION definer() RETURNS void LANGUAGE sql SECURITY DEFINER AS 'DELETE FROM public.private';
                CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                  -- DELETE FROM private
                  IF NEW.id < 0 THEN RAISE EXCEPTION 'do not delete from private'; END IF;
                  IF NEW.id < 0 THEN PERFORM s FROM auth.secrets; END IF;
                  INSERT INTO "Audit"(who) VALUES (auth.uid()); PERFORM count_up(), definer(); RETURN NEW; END $$;
                CREATE TRIGGER audit AFTER INSERT ON a FOR EACH ROW EXECUTE FUNCTION audit();
                ALTER TABLE a ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON a USING (note = auth.uid());""");

        assertThat(missingGrants())
                .containsExactlyInAnyOrder(
                        "INSERT ON TABLE public.\"Audit\"",
                        "USAGE ON SEQUENCE public.\"Audit_n_seq\"",
                        "SELECT ON TABLE public.totals",
                        "UPDATE ON TABLE public.totals",
                        "USAGE ON SCHEMA auth",
                        "SELECT ON TABLE auth.secrets");
        assertThat(warnings().getLast()).contains("who writes", "public.audit()", "the policy own");

        setUp(ann, "shop", "a");
        assertThat(missingGrants()).containsExactly("SELECT ON TABLE auth.secrets", "USAGE ON SCHEMA auth");
        setUp("postgres", "shop", "a");
        assertThat(missingGrants())
                .as("more than the table's owner has")
                .containsExactly("SELECT ON TABLE auth.secrets");

        try (Connection connection = settings("a").connect()) {
            assertThat(Catalog.check(connection, settings("a"), true)).hasSize(1);
            Sql.execute(connection, SearchPath.USUAL + "; INSERT INTO a (note) VALUES ('of somebody')");
            assertThat(Sql.strings(connection, "SELECT note FROM a")).containsExactly("of somebody");
            database.execute("CREATE POLICY narrow ON a AS RESTRICTIVE USING (id > 5)");
            assertThatThrownBy(() -> Catalog.check(connection, settings("a"), true))
                    .hasMessageContaining("row-level security");
        }
    }

    @Test
    void a_table_in_use_does_not_block_the_readers_of_another() throws Exception {
        runAs(
                ann,
                "CREATE TABLE busy (id int PRIMARY KEY); ALTER TABLE a ENABLE ROW LEVEL SECURITY; ALTER TABLE busy ENABLE ROW LEVEL SECURITY");
        try (Connection reader = DriverManager.getConnection(database.postgres().jdbcUrl(database.name()))) {
            Sql.execute(reader, "BEGIN; SELECT FROM busy");
            FutureTask<Object> setup = new FutureTask<>(() -> setUp(ann, "shop", "a", "busy"), "done");
            Thread.ofPlatform().start(setup);
            Wait.until(() -> setup.isDone()
                    || !database.strings("SELECT pid FROM pg_locks WHERE NOT granted")
                            .isEmpty());

            assertThat(database.strings("SELECT count(*) FROM a")).containsExactly("0");

            Sql.execute(reader, "COMMIT");
            assertThat(setup.get()).isEqualTo("done");
        }
    }

    @Tag("long")
    @Test
    void the_setup_gives_up_on_a_table_that_stays_in_use() throws Exception {
        database.execute("ALTER TABLE a ENABLE ROW LEVEL SECURITY");
        database.execute("BEGIN; SELECT FROM a");
        assertThatThrownBy(() -> setUp(ann, "shop", "a")).hasMessageContainingAll("open transaction", "public.a");
        database.execute("COMMIT");
        assertThat(database.strings("SELECT pubname FROM pg_publication")).isEmpty();
    }

    @Test
    void a_table_whose_index_needs_the_usual_path_is_read() throws Exception {
        assumeThat(database.strings("SHOW server_version_num").getFirst()).isLessThan("170000");
        runAs(ann, """
                CREATE FUNCTION inner_key(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower($1)';
                CREATE FUNCTION sort_key(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT inner_key($1)';
                CREATE INDEX ON a (sort_key(note));
                INSERT INTO a (id, note) VALUES (1, 'Tea');""");
        setUp(ann, "shop", "a");
        try (Connection connection = settings("a").connect()) {
            Table table = Catalog.check(connection, settings("a"), true).getFirst();
            assertThat(TableReader.find(connection, table, List.of(Value.of(1)))
                            .getFirst()
                            .fields())
                    .isEqualTo(Value.Struct.EMPTY.with("note", Value.of("Tea")));
        }
    }

    /** Runs the SQL that follows these words in a hint. */
    private void follow(String words, Throwable failure) throws SQLException {
        assertThat(failure).hasMessageContaining(words);
        database.execute(
                String.valueOf(failure.getMessage()).replaceFirst("(?s).*" + words + "([^\\n]*)[.;]\\n.*", "$1"));
    }

    private List<String> missingGrants() throws SQLException {
        return warnings().stream()
                .filter(warning -> warning.contains("GRANT"))
                .map(warning -> warning.replaceFirst(".*GRANT (.*) TO .*", "$1"))
                .toList();
    }

    private List<String> warnings() throws SQLException {
        try (Connection connection = settings("a").connect()) {
            return Catalog.warnings(connection, settings("a"));
        }
    }

    private ConnectorSettings settings(String table) {
        return ConnectorSettings.parse(new Fields(database.request(table)));
    }

    private void setUp(String role, String connector, String... tables) {
        runAs(role, SetupSql.of(connector, database.name(), List.of(tables), List.of()));
    }

    private void runAs(String role, String script) {
        database.postgres().sql(database.name(), "SET SESSION AUTHORIZATION " + role + ";\n" + script);
    }
}
