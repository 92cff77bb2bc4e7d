package io.ibid.postgres;

import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_STATEMENT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.server.feed.Connector;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No single write stops the others, whatever its error. */
class FailingWriteTest extends ConnectorFixture {
    @Test
    void a_write_whose_error_does_not_blame_its_values_waits_alone() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE ruled (id int PRIMARY KEY, n int);
                CREATE RULE keep AS ON UPDATE TO ruled DO INSTEAD NOTHING;
                """ + trigger("t", """
                        CASE NEW.id WHEN 1 THEN RAISE 'append only' USING ERRCODE = '55000';
                        WHEN 2 THEN PERFORM current_setting('app.user');
                        WHEN 3 THEN INSERT INTO absent VALUES (1);
                        WHEN 4 THEN RAISE disk_full;
                        ELSE END CASE"""));
        connect("t", "ruled");
        dql("INSERT INTO ruled DOCUMENTS ({'_id': 0, 'n': 1})");
        dql("INSERT INTO t DOCUMENTS ({'_id': 1}), ({'_id': 2}), ({'_id': 3}), ({'_id': 4}), ({'_id': 5})");
        awaitConfirmation();

        assertThat(sql("TABLE t")).containsExactly("5");
        assertThat(progress().state()).isEqualTo(Connector.State.STREAMING);
        awaitDocuments(
                "SELECT sqlState AS s FROM connector_rejections WHERE state = 'waiting' ORDER BY _id.id",
                "{'s':'0A000'}",
                "{'s':'55000'}",
                "{'s':'42704'}",
                "{'s':'42P01'}",
                "{'s':'53100'}");
        assertThat(dql("SELECT remedy FROM connector_rejections WHERE _id.id = 2"))
                .map(Value::toString)
                .allMatch(remedy -> remedy.contains("ALTER ROLE"));
    }

    @Test
    void a_locked_table_with_a_sequence_key_holds_up_only_its_own_writes() throws Exception {
        sql("CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE counted (id serial PRIMARY KEY)");
        connect("t", "counted");
        try (Connection other = session();
                Statement lock = other.createStatement()) {
            lock.execute("BEGIN; LOCK counted");
            dql("INSERT INTO counted DOCUMENTS ({'_id': 1})");
            dql("INSERT INTO t DOCUMENTS ({'_id': 2})");
            awaitConfirmation();

            assertThat(sql("TABLE t")).containsExactly("2");
            awaitDocuments(
                    "SELECT state, sqlState FROM connector_rejections", "{'state':'waiting','sqlState':'55P03'}");
        }
        waiting().untilValue(() -> sql("TABLE counted"), List.of("1")::equals);
    }

    @Test
    @Tag("long")
    void a_trigger_that_never_returns_is_cancelled() throws Exception {
        try (Tuning.Scope scope =
                Tuning.production().with(CONNECTOR_STATEMENT_MS, 1_000).install()) {
            sql("CREATE TABLE t (id int PRIMARY KEY);"
                    + trigger("t", "WHILE NEW.id = 2 LOOP PERFORM pg_sleep(1); END LOOP"));
            connect("t");
            dql("INSERT INTO t DOCUMENTS ({'_id': 1}), ({'_id': 2}), ({'_id': 3})");

            awaitDocuments("SELECT _id.id AS id, sqlState AS s FROM connector_rejections", "{'id':2,'s':'57014'}");
            assertThat(sql("SELECT id FROM t ORDER BY id")).containsExactly("1", "3");
        }
    }
}
