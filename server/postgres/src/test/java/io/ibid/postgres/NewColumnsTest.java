package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.SetupSql;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Migrations bring no secret to the documents, and those that stop the connector have the right remedy. */
class NewColumnsTest extends ConnectorFixture {
    private static final String PLAIN = "{'_id':1,'n':1}";
    private static final String OMIT = "{'omit':['pay']}";

    private String role = LocalPostgres.USER;

    @Test
    void a_new_column_is_held_back_until_it_is_allowed() throws Exception {
        connectWith(OMIT);
        dql("INSERT INTO t DOCUMENTS ({'_id':2,'token':'early'})");
        awaitConfirmation();
        sql(
                "ALTER TABLE t ADD token text, ADD \"payNew\" text DEFAULT 'classified', ADD m int; UPDATE t SET m = 3, token = pay");
        allow("t.m");
        awaitDocuments("SELECT m, token, payNew FROM t ORDER BY _id", "{'m':3}", "{'m':3,'token':'early'}");
        assertThat(shown("newColumns")).contains("heldBack", "--allow-column t.token", "payNew");

        dql("UPDATE t SET token = 'mine' WHERE _id = 1");
        awaitDocuments(
                "SELECT sqlState, `values` FROM connector_rejections",
                "{'sqlState':'25006','values':{'token':'mine'}}");
        awaitDocuments("SELECT token FROM t WHERE _id = 1", "{}");
        assertThat(connectors.unapplied("shop").retry(null).skipped()).isOne();

        update("{'omit':['pay','payNew'],'allow':['m','token']}");
        awaitDocuments("SELECT token FROM t ORDER BY _id", "{'token':'classified'}", "{'token':'early'}");
        waiting().untilValue(() -> sql("SELECT token FROM t WHERE id = 2"), List.of("early")::equals);
        assertThat(shown("newColumns")).isEmpty();
    }

    @Test
    void a_secret_stays_hidden_when_columns_swap_names() throws Exception {
        connectWith(OMIT);
        sql("ALTER TABLE t ADD note text; UPDATE t SET note = 'open'");
        allow("t.note");
        awaitDocuments("SELECT note FROM t", "{'note':'open'}");
        awaitConfirmation();
        awaitState(Connector.State.STREAMING);
        String swap =
                "ALTER TABLE t RENAME pay TO x; ALTER TABLE t RENAME note TO pay; ALTER TABLE t RENAME x TO note;";
        sql(swap + "UPDATE t SET n = 2;" + swap);
        awaitDocuments("SELECT n FROM t", "{'n':2}");
        assertThat(dql("SELECT note FROM t")).containsExactly(json("{'note':'open'}"));
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void a_column_stays_hidden_through_changes_of_the_schema(Connector.Keep keep) throws Exception {
        connectWith(OMIT);
        connectors.close();
        sql("ALTER TABLE t ADD brief text, ADD token text; UPDATE t SET brief = pay, token = pay");
        sql("ALTER TABLE t DROP brief; ALTER TABLE t RENAME pay TO wage");
        connectors = new Connectors(database, () -> allowed);
        awaitShown("tableOptions", "[\"wage\"]");
        sql("ALTER TABLE t RENAME token TO code");
        awaitShown("newColumns", "t.code");

        sql(
                "CREATE TABLE u AS SELECT code, wage, 2 AS n, id FROM t; DROP TABLE t; ALTER TABLE u RENAME TO t; ALTER TABLE t ADD PRIMARY KEY (id)");
        awaitDocuments("SELECT * FROM t", "{'_id':1,'n':2}");
        update("{'omit':['pay'],'collection':'staff'}");
        connectors.resync("shop", keep);
        awaitState(Connector.State.STREAMING);

        awaitDocuments("SELECT * FROM staff", "{'_id':1,'n':2}");
        awaitConfirmation();
        assertThat(sql("SELECT code || wage FROM t")).containsExactly("classifiedclassified");
        assertThat(shown("newColumns")).contains("t.code");
    }

    @Test
    @Tag("long")
    void a_column_that_takes_an_omitted_name_is_purged() throws Exception {
        connectWith(OMIT);
        sql("ALTER TABLE t ADD x text; UPDATE t SET x = pay");
        allow("t.x");
        awaitDocuments("SELECT x FROM t", "{'x':'classified'}");
        dql("UPDATE t SET n = -1");
        awaitDocuments("SELECT document FROM connector_rejections", "{'document':{'n':-1,'x':'classified'}}");

        sql("ALTER TABLE t DROP pay; ALTER TABLE t RENAME x TO pay");

        awaitDocuments("SELECT * FROM t", PLAIN);
        awaitDocuments("SELECT document FROM connector_rejections", "{'document':{'n':-1}}");
    }

    @Test
    void a_table_without_options_holds_back_a_column_with_a_harmless_name() throws Exception {
        connectWith("{}");
        sql("ALTER TABLE t ADD bonus text DEFAULT 'x'; UPDATE t SET n = 2");
        awaitDocuments("SELECT n, bonus FROM t", "{'n':2}");
        assertThat(shown("newColumns")).contains("heldBack", "--allow-column t.bonus");
    }

    @Test
    void the_log_does_not_reveal_a_short_lived_column() throws Exception {
        connectWith("{}");
        connectors.close();
        sql("ALTER TABLE t ADD brief text; UPDATE t SET brief = 'classified', n = 2");
        sql("ALTER TABLE t DROP brief");
        connectors = new Connectors(database, () -> allowed);
        awaitDocuments("SELECT n, brief FROM t", "{'n':2}");
    }

    @Test
    void a_creation_refuses_an_undecided_secret() throws Exception {
        sql("CREATE TABLE users (id int PRIMARY KEY, name text, password_hash text)");
        assertThatThrownBy(() -> create("users"))
                .hasMessageContainingAll("--omit-column users.password_hash", "--allow-column users.password_hash");
        assertThat(connectors.list()).isEmpty();
    }

    @Test
    void an_update_refuses_options_that_forget_a_secret() throws Exception {
        connectWith(OMIT);
        sql("ALTER TABLE t RENAME pay TO password");
        awaitShown("tableOptions", "password");
        assertThatThrownBy(() -> update("{}")).hasMessageContaining("looks like a secret");
    }

    @Test
    @Tag("long")
    void a_secret_does_not_become_the_id_unasked() throws Exception {
        connectWith("{'columns':'n'}");
        sql("ALTER TABLE t DROP CONSTRAINT t_pkey, ADD token text PRIMARY KEY DEFAULT 'x'");
        awaitState(Connector.State.PAUSED);
        assertThat(progress().problem().remedy()).contains("--allow-column t.token");

        update("{'columns':['n','token']}");
        awaitDocuments("SELECT * FROM t", "{'_id':'x','n':1}");
    }

    @Test
    void the_message_of_a_trigger_loses_the_hidden_values() throws Exception {
        connectWith(OMIT);
        sql(trigger("t", "RAISE 'bad row %', NEW").replace("INSERT", "UPDATE"));
        dql("UPDATE t SET n = 2");

        awaitDocuments("SELECT message FROM connector_rejections", "{'message':'bad row (1,2,[hidden])'}");
    }

    @Test
    @Tag("long")
    void the_setup_is_the_remedy_for_row_level_security_and_for_a_dropped_schema() throws Exception {
        role = "limited";
        sql("CREATE ROLE limited LOGIN REPLICATION PASSWORD '" + postgres.password() + "'");
        connectWith(OMIT);
        for (String change : List.of(
                "ALTER TABLE t ENABLE ROW LEVEL SECURITY",
                "DROP POLICY ibid_shop ON t",
                "ALTER POLICY ibid_shop ON t USING (false)")) {
            sql(change);
            awaitState(Connector.State.PAUSED);
            assertThat(progress().problem().remedy())
                    .contains("ibid connectors setup")
                    .doesNotContain("BYPASSRLS");
            setUp();
            awaitState(Connector.State.STREAMING);
        }

        sql("DROP SCHEMA ibid CASCADE");
        dql("UPDATE t SET n = 2");
        awaitState(Connector.State.FAILING);
        assertThat(progress().problem().remedy()).containsSubsequence("connectors setup", "connectors resync");
        setUp();
        connectors.resync("shop", Connector.Keep.POSTGRES);
        awaitState(Connector.State.STREAMING);
        waiting().untilValue(() -> sql("SELECT n FROM t"), List.of("2")::equals);
    }

    private void connectWith(String options) throws Exception {
        sql(
                "CREATE TABLE t (id int PRIMARY KEY, n int CHECK (n > 0), pay text); INSERT INTO t VALUES (1, 1, 'classified')");
        setUp();
        connectors.create(
                json("{'name':'shop','tables':{'t':" + options + "}}")
                        .with(
                                "postgres",
                                Value.of(postgres.url(sql.getCatalog()).replace("//postgres@", "//" + role + "@")))
                        .with("password", Value.of(postgres.password())),
                Role.ADMIN);
        awaitState(Connector.State.STREAMING);
    }

    private void setUp() throws Exception {
        sql(LocalPostgres.asPlainOwner(SetupSql.of("shop", role, List.of("t"), List.of())));
    }

    private void update(String options) throws InterruptedException {
        connectors.update("shop", json("{'tables':{'t':" + options + "}}"), Role.ADMIN);
        awaitState(Connector.State.STREAMING);
    }

    private String shown(String field) {
        Value value = connectors.show("shop").settings().get(field);
        return value instanceof Value.Missing ? "" : Json.write(value);
    }

    private void awaitShown(String field, String part) {
        waiting().untilValue(() -> shown(field), text -> text.contains(part));
    }
}
