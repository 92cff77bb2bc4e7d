package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Value;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.TaskScheduler;
import io.ibid.postgres.table.SetupSql;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Situations in which other consumers of PostgreSQL's log have failed. Each test names the public report. */
@Tag("long")
class OperationalFaultsTest extends ConnectorFixture {
    private static final class NoSteps implements TaskScheduler {
        @Override
        public void start(ConnectorSession session) {}

        @Override
        public long monotonicMs() {
            return THREADS.monotonicMs();
        }

        @Override
        public long nowMs() {
            return THREADS.nowMs();
        }
    }

    @BeforeEach
    void connectTable() throws Exception {
        sql(
                "CREATE TABLE t (id int PRIMARY KEY, gone int, pay text, n int); INSERT INTO t VALUES (1, 0, 'classified', 1)");
        sql("ALTER TABLE t DROP gone");
        sql(setup());
        connectors.create(at(postgres, "{'name':'shop','tables':{'t':{'omit':'pay'}}}"), Role.ADMIN);
        awaitState(Connector.State.STREAMING);
    }

    /** readysettech/readyset 263. */
    @Test
    void the_slot_advances_while_only_another_database_is_written() throws Exception {
        postgres.sql("template1", "CREATE TABLE busy AS SELECT generate_series(1, 10000); DROP TABLE busy");
        String lsn = sql("SELECT pg_current_wal_lsn()").getFirst();
        awaitRows("SELECT confirmed_flush_lsn >= '" + lsn + "' FROM pg_replication_slots", "t");
    }

    /** debezium/debezium 3970. */
    @Test
    void a_slot_that_was_created_again_halts_the_connector() throws Exception {
        stop();
        String slot = sql("SELECT slot_name FROM pg_replication_slots").getFirst();
        sql("SELECT pg_drop_replication_slot('" + slot + "'); UPDATE t SET n = 2");
        sql("SELECT pg_create_logical_replication_slot('" + slot + "', 'pgoutput')");
        start();
        resyncAfterHalt();
    }

    /** powersync-ja/powersync-service 387. */
    @Test
    void an_invalidated_slot_is_replaced() throws Exception {
        stop();
        postgres.sql("postgres", "ALTER SYSTEM SET max_slot_wal_keep_size = 1; SELECT pg_reload_conf()");
        waiting()
                .untilTrue(() ->
                        sql("UPDATE t SET n = 2; SELECT pg_switch_wal(); CHECKPOINT; SELECT wal_status FROM pg_replication_slots")
                                .contains("lost"));
        postgres.sql("postgres", "ALTER SYSTEM RESET max_slot_wal_keep_size; SELECT pg_reload_conf()");
        start();
        awaitDocuments("SELECT * FROM t", "{'_id':1,'n':2}");
        awaitState(Connector.State.STREAMING);
    }

    @Test
    void a_dropped_slot_is_replaced_without_losing_writes() throws Exception {
        stop();
        sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots; UPDATE t SET n = 2");
        dql("INSERT INTO t DOCUMENTS ({'_id':2,'n':5})");
        start();
        awaitRows("SELECT sum(n) FROM t", "7");
        awaitDocuments("SELECT sum(n) AS n FROM t", "{'n':7}");
    }

    @Test
    void a_slot_that_is_gone_with_the_last_heartbeats_halts_the_connector() throws Exception {
        sql("UPDATE t SET n = 2");
        awaitDocuments("SELECT n FROM t", "{'n':2}");
        stop();
        sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
        sql("UPDATE ibid.positions SET seen_at = seen_at - interval '1 hour'");
        start();
        resyncAfterHalt();
    }

    @Test
    void a_creation_needs_a_limit_of_the_wal_or_the_operators_consent() throws Exception {
        connectors.delete("shop", false);
        Value.Struct request = at(postgres, "{'name':'shop','tables':['t'],'keep':'postgres'}");
        try {
            postgres.sql("postgres", "ALTER SYSTEM SET max_slot_wal_keep_size = -1; SELECT pg_reload_conf()");
            awaitRows("SHOW max_slot_wal_keep_size", "-1");
            assertThatThrownBy(() -> connectors.create(request, Role.ADMIN))
                    .hasMessageContaining("max_slot_wal_keep_size is unlimited");
            connectors.create(request.with("unlimitedWal", Value.TRUE), Role.ADMIN);
            awaitState(Connector.State.STREAMING);
        } finally {
            postgres.sql("postgres", "ALTER SYSTEM RESET max_slot_wal_keep_size; SELECT pg_reload_conf()");
        }
    }

    @Test
    void a_deletion_gives_up_unconfirmed_writes_only_if_forced() throws Exception {
        sql("ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES t");
        dql("INSERT INTO t DOCUMENTS ({'_id':2,'n':9})");
        awaitDocuments("SELECT state FROM connector_rejections", "{'state':'waiting'}");
        assertThatThrownBy(() -> connectors.delete("shop", false)).hasMessageContaining("has not confirmed");
        stop();
        dql("UPDATE t SET n = 2 WHERE _id = 1");

        try (Connectors idle =
                new Connectors(database, () -> allowed, () -> new PostgresConnectorType(new NoSteps()))) {
            idle.delete("shop", true);
        }
        start();

        assertThat(dql("SELECT state, sqlState, `values`.n AS n FROM connector_rejections ORDER BY _id.id"))
                .containsExactly(
                        json("{'state':'rejected','sqlState':'IB008','n':2}"),
                        json("{'state':'rejected','sqlState':'IB008','n':9}"));
    }

    /** electric-sql/electric 1703. The new table numbers its columns as a restored dump does. */
    @Test
    void a_renamed_column_stays_hidden_on_another_server() throws Exception {
        sql("ALTER TABLE t RENAME pay TO wage; UPDATE t SET n = 3");
        awaitDocuments("SELECT n FROM t", "{'n':3}");
        try (LocalPostgres other = LocalPostgres.create("fsync=off")) {
            other.sql(
                    "postgres",
                    "CREATE TABLE t (id int PRIMARY KEY, wage text, n int); INSERT INTO t VALUES (1, 'classified', 2);"
                            + setup());
            connectors.update("shop", at(other, "{}"), Role.ADMIN);
            resyncAfterHalt();
            connectors.delete("shop", false);
        }
        sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
    }

    /** Trendyol/go-pq-cdc 160. */
    @Test
    void both_directions_resume_after_all_connections_were_terminated() throws Exception {
        sql(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'ibid'; UPDATE t SET n = 2");
        dql("INSERT INTO t DOCUMENTS ({'_id':2,'n':5})");
        awaitRows("SELECT sum(n) FROM t", "7");
        awaitDocuments("SELECT sum(n) AS n FROM t", "{'n':7}");
    }

    @Test
    void the_stream_stays_closed_while_it_could_be_a_synchronous_standby() throws Exception {
        try {
            setStandbys("*");
            awaitState(Connector.State.FAILING);
            assertThat(progress().problem().error()).contains("synchronous_standby_names");
            awaitRows("SELECT count(*) FROM pg_stat_replication", "0");
            assertThatThrownBy(() -> connectors.update("shop", json("{'tables':['t']}"), Role.ADMIN))
                    .hasMessageContaining("list your standbys by name");
        } finally {
            setStandbys("");
        }
        sql("UPDATE t SET n = 2");
        awaitDocuments("SELECT n FROM t", "{'n':2}");
    }

    private void setStandbys(String names) throws Exception {
        sql("ALTER SYSTEM SET synchronous_standby_names = '" + names + "'");
        sql("SELECT pg_reload_conf()");
    }

    /** electric-sql/electric 3810. */
    @Test
    void a_publication_without_truncate_fails_until_the_setup_has_run() throws Exception {
        sql("ALTER PUBLICATION ibid_shop SET (publish = 'insert, update, delete'); TRUNCATE t");
        awaitState(Connector.State.FAILING);
        assertThat(progress().problem().remedy()).contains("connectors setup");
        sql(setup());
        awaitDocuments("SELECT * FROM t");
    }

    /** PeerDB-io/peerdb 1512 and rocicorp/mono 6194. */
    @Test
    void an_added_column_has_its_first_default() throws Exception {
        sql(
                "ALTER TABLE t ADD m int NULL DEFAULT 1; ALTER TABLE t ALTER m SET DEFAULT 2; ALTER TABLE t ALTER pay TYPE varchar(20)");
        allow("t.m");
        awaitDocuments("SELECT * FROM t", "{'_id':1,'n':1,'m':1}");
    }

    /** amelielabs/amelie 61. */
    @Test
    void the_log_does_not_reveal_an_omitted_column_that_was_dropped() throws Exception {
        stop();
        sql("INSERT INTO t VALUES (2, 'classified', 2)");
        sql("ALTER TABLE t DROP pay");
        try (Connectors idle =
                new Connectors(database, () -> allowed, () -> new PostgresConnectorType(new NoSteps()))) {
            idle.update("shop", json("{'tables':['t']}"), Role.ADMIN);
        }
        start();
        awaitState(Connector.State.STREAMING);
        awaitDocuments("SELECT n FROM t WHERE _id = 2", "{'n':2}");
        assertThat(dql("SELECT pay FROM t")).containsOnly(Value.Struct.EMPTY);
    }

    /** ClickHouse/ClickHouse 111552. */
    @Test
    void an_unchanged_large_value_survives_two_changes_of_its_key() throws Exception {
        sql(
                "ALTER TABLE t REPLICA IDENTITY DEFAULT, ADD body text; ALTER TABLE t ALTER body SET STORAGE EXTERNAL; UPDATE t SET body = repeat('x', 9000)");
        allow("t.body");
        awaitDocuments("SELECT char_length(body) AS size FROM t", "{'size':9000}");
        awaitState(Connector.State.STREAMING);
        sql("UPDATE t SET id = 2; UPDATE t SET id = 3");
        awaitDocuments("SELECT _id, char_length(body) AS size FROM t", "{'_id':3,'size':9000}");
    }

    private void resyncAfterHalt() throws Exception {
        awaitState(Connector.State.HALTED);
        connectors.resync("shop", Connector.Keep.POSTGRES);
        awaitState(Connector.State.STREAMING);
        awaitDocuments("SELECT * FROM t", "{'_id':1,'n':2}");
    }

    private void stop() {
        connectors.close();
        awaitRows("SELECT active FROM pg_replication_slots", "f");
    }

    private void start() {
        connectors = new Connectors(database, () -> allowed);
    }

    private void awaitRows(String query, String expected) {
        waiting().untilValue(() -> sql(query), List.of(expected)::equals);
    }

    private static String setup() {
        return SetupSql.of("shop", LocalPostgres.USER, List.of("t"), List.of());
    }

    private static Value.Struct at(LocalPostgres server, String request) {
        return json(request)
                .with("postgres", Value.of(server.url("postgres")))
                .with("password", Value.of(server.password()));
    }
}
