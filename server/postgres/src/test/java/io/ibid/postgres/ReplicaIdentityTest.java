package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.SetupSql;
import io.ibid.postgres.table.TableChoice;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backend's statements succeed on a connected table, and the stream tells which documents they concern. */
class ReplicaIdentityTest extends ConnectorFixture {
    private static final String TENANT = "{'id':['shop','id']}";

    @Test
    void a_new_partition_of_a_tenant_table_needs_no_action() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, shop text, n int) PARTITION BY RANGE (id);
                CREATE TABLE t1 PARTITION OF t FOR VALUES FROM (0) TO (10); INSERT INTO t VALUES (1, 'a', 1), (2, 'a', 2)""");
        connectWith(TENANT);
        sql("CREATE TABLE t2 PARTITION OF t DEFAULT; INSERT INTO t VALUES (11, 'a', 3), (12, 'a', 4), (13, 'a', 5)");
        awaitEqual("_id.shop");
        connectors.close();
        sql(
                "UPDATE t SET shop = 'b' WHERE id IN (1, 11); DELETE FROM t WHERE id = 12; UPDATE t SET id = id + 20 WHERE id IN (2, 13)");
        connectors = new Connectors(database, () -> allowed);
        awaitEqual("_id.shop");

        dql("DELETE FROM t WHERE _id.id = 11");
        awaitConfirmation();
        assertThat(sql("SELECT id FROM t ORDER BY id")).containsExactly("1", "22", "33");
    }

    @Test
    @Tag("long")
    void rows_may_change_between_dropping_and_adding_a_key() throws Exception {
        sql("CREATE TABLE t (id int PRIMARY KEY, shop text, n int); INSERT INTO t VALUES (1, 'a', 1), (2, 'a', 2)");
        connectWith("{}");
        String migration = """
                ALTER TABLE t DROP CONSTRAINT t_pkey; UPDATE t SET n = 7; DELETE FROM t WHERE id = 2;
                ALTER TABLE t ADD PRIMARY KEY (id, shop);""";
        if (isVersion18()) { // which has no identity that allows both this and a virtual column
            assertThatThrownBy(() -> sql(migration)).hasMessageContaining("replica identity");
            sql("ALTER TABLE t REPLICA IDENTITY FULL;" + migration + "ALTER TABLE t REPLICA IDENTITY DEFAULT");
        } else {
            sql(migration);
        }
        awaitDocuments("SELECT * FROM t", "{'_id':{'id':1,'shop':'a'},'n':7}");
    }

    @Test
    @Tag("long")
    void a_tenant_table_may_have_generated_columns() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, shop text, n int, twice int GENERATED ALWAYS AS (2 * n) STORED);
                ALTER TABLE t REPLICA IDENTITY FULL; INSERT INTO t VALUES (1, 'a', 1), (2, 'a', 2), (3, 'a', 3)""");
        connectWith(TENANT);
        assertThat(sql("SELECT relreplident FROM pg_class WHERE relname = 't'")).containsExactly("d");
        if (isVersion18()) {
            sql("ALTER PUBLICATION ibid_shop SET (publish_generated_columns = none)"); // as pg_upgrade leaves it
            sql("ALTER TABLE t ADD thrice int GENERATED ALWAYS AS (3 * n) VIRTUAL");
        }
        sql("UPDATE t SET shop = 'b' WHERE id = 1; DELETE FROM t WHERE id = 2; ALTER TABLE t ALTER id TYPE bigint");
        awaitEqual("_id.shop");
        sql("UPDATE t SET shop = 'c' WHERE id = 1; DELETE FROM t WHERE id = 3");
        awaitEqual("_id.shop");
    }

    @Test
    @Tag("long")
    void another_publication_keeps_the_identity_that_it_needs() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, n int); CREATE TABLE u (LIKE t INCLUDING ALL); ALTER TABLE u REPLICA IDENTITY FULL;
                CREATE PUBLICATION other FOR TABLE t (id), u WHERE (n > 0)""");
        connect("t", "u");
        sql(
                "INSERT INTO t VALUES (1, 1); INSERT INTO u VALUES (1, 1); UPDATE t SET n = 2; DELETE FROM u; DROP PUBLICATION other");
        awaitDocuments("SELECT n FROM t", "{'n':2}");
    }

    /** The table is read again several times, and has a new replica identity or new keys each time. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {TENANT, "{'id':'shop','omit':'id'}"})
    void documents_follow_rows_that_move_and_vanish_during_migrations(String options) throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, shop text UNIQUE, n int NOT NULL UNIQUE);
                INSERT INTO t SELECT n, 's' || n, n FROM generate_series(1, 1500) n""");
        connectWith(options);
        Random random = new Random(1);
        for (String migration : List.of(
                "REPLICA IDENTITY DEFAULT",
                "ALTER id TYPE bigint USING 2000 - id",
                "REPLICA IDENTITY USING INDEX t_n_key",
                "REPLICA IDENTITY DEFAULT")) {
            sql("ALTER TABLE t " + migration);
            for (int i = 0; i < 150; i++) {
                String change = List.of(
                                "DELETE FROM t",
                                "UPDATE t SET shop = shop || 'x'",
                                "UPDATE t SET shop = NULL",
                                "UPDATE t SET shop = 's' || n",
                                "UPDATE t SET id = (SELECT max(id) + 1 FROM t)")
                        .get(random.nextInt(5));
                sql(change + " WHERE n = " + random.nextInt(1500) + "; SELECT pg_sleep(0.005)");
            }
            awaitEqual(options.equals(TENANT) ? "_id.shop" : "_id");
        }
    }

    private boolean isVersion18() throws SQLException {
        return sql.getMetaData().getDatabaseMajorVersion() >= 18;
    }

    private void awaitEqual(String shopPath) throws SQLException {
        List<String> rows =
                sql("SELECT json_build_object('n', n, 'shop', shop) FROM t WHERE shop IS NOT NULL ORDER BY n");
        awaitDocuments("SELECT n, " + shopPath + " AS shop FROM t ORDER BY n", rows.toArray(String[]::new));
        awaitState(Connector.State.STREAMING);
    }

    private void connectWith(String options) throws Exception {
        Value.Struct request = json("{'name':'shop','tables':{'t':" + options + "}}");
        sql(LocalPostgres.asPlainOwner(
                SetupSql.of("shop", LocalPostgres.USER, TableChoice.parse(new Fields(request)))));
        connectors.create(
                request.with("postgres", Value.of(postgres.url(sql.getCatalog())))
                        .with("password", Value.of(postgres.password())),
                Role.ADMIN);
        awaitState(Connector.State.STREAMING);
    }
}
