package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.SetupSql;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of tables and of the connector's choice of them, under a running connector. */
class MigrationTest extends ConnectorFixture {
    private static final String TABLES = """
            CREATE TYPE mood AS ENUM ('sad', 'glad');
            CREATE TABLE t (id int PRIMARY KEY, n int, note varchar(8), m mood);
            INSERT INTO t VALUES (1, 5, 'a', 'sad'), (2, 6, 'b', 'glad');
            CREATE TABLE other (id int PRIMARY KEY);""";

    private static final String PARTITIONED = """
            CREATE TABLE p (id int PRIMARY KEY, n int) PARTITION BY RANGE (id);
            CREATE TABLE middle PARTITION OF p FOR VALUES FROM (0) TO (10) PARTITION BY RANGE (id);
            CREATE TABLE leaf PARTITION OF middle FOR VALUES FROM (0) TO (10);""";

    private void restart() {
        connectors = new Connectors(database, () -> allowed);
    }

    private void awaitRows(String query, String... expected) {
        waiting().untilValue(() -> sql(query), List.of(expected)::equals);
    }

    private void awaitMissing(String table) {
        waiting().untilValue(() -> progress().missingTables(), List.of("\"public\".\"" + table + "\"")::equals);
    }

    private void setUp(String... tables) throws SQLException {
        sql(SetupSql.of("shop", LocalPostgres.USER, List.of(tables), List.of()));
    }

    private void update(String request) throws InterruptedException {
        connectors.update("shop", json(request), Role.ADMIN);
        awaitState(Connector.State.STREAMING);
    }

    @Test
    void a_harmless_change_reads_nothing() throws Exception {
        sql(TABLES);
        connect("t");
        sql(
                "UPDATE t SET n = 7; ALTER TABLE t ALTER note TYPE varchar(20), ALTER n SET NOT NULL; CREATE INDEX ON t (n)");
        dql("UPDATE t SET n = 8");
        awaitRows("SELECT DISTINCT n FROM t", "8");
        sql("VACUUM FULL t");
        setUp("t");
        sql("ALTER TYPE mood ADD VALUE 'calm'");
        dql("UPDATE t SET note = 'longer than eight', m = 'calm' WHERE _id = 1");

        awaitRows("SELECT note FROM t WHERE m = 'calm'", "longer than eight");
        awaitConfirmation();
        assertThat(progress().state()).isEqualTo(Connector.State.STREAMING);
        assertThat(progress().copiedRows()).isEqualTo(2);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ALTER TABLE t ALTER n TYPE bigint; UPDATE t SET n = 1             | sum(n)   | 2
            ALTER TABLE t ALTER n TYPE bigint USING n * 100                   | sum(n)   | 1100
            UPDATE t SET n = 10; ALTER TABLE t ALTER n TYPE text              | max(n)   | '10'
            ALTER TYPE mood RENAME VALUE 'sad' TO 'zen'                       | max(m)   | 'zen'
            ALTER TABLE t DROP n, ADD n int DEFAULT 1                         | sum(n)   | 2
            TRUNCATE t; INSERT INTO t VALUES (2, 1), (3, 2)                   | sum(n)   | 3
            ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (n)         | sum(_id) | 11
            ALTER TABLE t RENAME TO u; UPDATE u SET n = 1; ALTER TABLE u RENAME TO t | sum(n) | 2
            ALTER TABLE t RENAME n TO k; UPDATE t SET k = 1; ALTER TABLE t RENAME k TO n | sum(n) | 2
            """)
    void any_other_change_reaches_the_documents(String change, String aggregate, String value) throws Exception {
        sql(TABLES);
        connect("t");
        sql(change);
        awaitDocuments("SELECT " + aggregate + " AS v FROM t", "{'v':" + value + "}");
        awaitState(Connector.State.STREAMING);
        assertThat(progress().rejections()).isZero();
    }

    @Test
    void a_value_that_is_computed_from_a_stale_document_is_listed() throws Exception {
        sql(TABLES);
        connect("t");
        sql("ALTER TABLE t ALTER n TYPE int USING n * 100");
        dql("UPDATE t SET n = 6 WHERE _id = 1 AND n = 5");
        dql("UPDATE t SET note = 'kept' WHERE _id = 2");
        awaitDocuments("SELECT n FROM t ORDER BY _id", "{'n':500}", "{'n':600}");
        awaitRows("SELECT n || note FROM t ORDER BY id", "500a", "600kept");

        connectors.close();
        sql("ALTER TABLE t ALTER n TYPE int USING n * 2");
        dql("UPDATE t SET n = n + 1 WHERE _id = 2");
        dql("UPDATE t SET n = n + 1 WHERE _id = 2");
        restart();
        awaitDocuments(
                "SELECT `values`.n AS n FROM connector_rejections WHERE _id.id = 2 ORDER BY _id.sequence",
                "{'n':601}",
                "{'n':602}");
        awaitDocuments("SELECT n FROM t ORDER BY _id", "{'n':1000}", "{'n':1200}");
        awaitState(Connector.State.STREAMING);
        dql("UPDATE t SET n = n + 1 WHERE _id = 2");
        awaitRows("SELECT n FROM t ORDER BY id", "1000", "1201");
    }

    @Test
    void writes_under_the_old_name_of_a_column_arrive() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1, 10, 'a')");
        connect("stock");
        connectors.close();
        dql("UPDATE stock APPLY shelf INCREMENT BY -1");
        dql("UPDATE stock SET note = 'b'");
        dql("INSERT INTO stock DOCUMENTS ({'_id': 2, 'note': 'new'})");
        sql("ALTER TABLE stock RENAME note TO remark; ALTER TABLE stock RENAME shelf TO n; UPDATE stock SET n = n - 2");
        restart();
        awaitRows("SELECT n || remark FROM stock ORDER BY id", "7b", "0new");
        awaitState(Connector.State.STREAMING);

        sql("UPDATE stock SET remark = 'c' WHERE id = 1");
        awaitDocuments(
                "SELECT note, remark, shelf, n FROM stock WHERE _id = 1", "{'note':'c','remark':'c','shelf':7,'n':7}");
        dql("UPDATE stock SET note = 'd' WHERE _id = 1");
        dql("UPDATE stock APPLY n INCREMENT BY 1 WHERE _id = 1");
        awaitDocuments(
                "SELECT note, remark, shelf, n FROM stock WHERE _id = 1", "{'note':'d','remark':'d','shelf':8,'n':8}");
        awaitRows("SELECT n || remark FROM stock WHERE id = 1", "8d");
        assertThat(progress().rejections()).isZero();
    }

    @Test
    void a_table_pauses_alone_while_it_cannot_be_followed() throws Exception {
        sql(TABLES);
        connect("t", "other");
        sql("ALTER PUBLICATION ibid_shop DROP TABLE t; UPDATE t SET n = 0");
        awaitState(Connector.State.PAUSED);
        assertThat(progress().problem().error()).contains("lacks the table");
        dql("UPDATE t SET note = 'waited' WHERE _id = 1");
        dql("INSERT INTO other DOCUMENTS ({'_id': 1})");
        awaitRows("SELECT id FROM other", "1");

        assertThat(progress().state()).isEqualTo(Connector.State.PAUSED);
        sql("ALTER PUBLICATION ibid_shop ADD TABLE t");
        awaitRows("SELECT note FROM t WHERE id = 1", "waited");
        awaitDocuments("SELECT sum(n) AS n FROM t", "{'n':0}");
        awaitState(Connector.State.STREAMING);
    }

    @Test
    void the_writes_that_a_restored_table_lacks_are_listed() throws Exception {
        restoreAfterWrites();

        awaitDocuments("SELECT _id, note FROM t ORDER BY _id", "{'_id':1,'note':'a'}", "{'_id':2,'note':'b'}");
        assertThat(dql("SELECT _id.id AS id, `values` FROM connector_rejections ORDER BY _id.id"))
                .containsExactly(
                        json("{'id':1,'values':{'note':'till'}}"),
                        json("{'id':2,'values':{}}"),
                        json("{'id':3,'values':{'n':7}}"));
    }

    @Test
    @Tag("long")
    void a_retry_repeats_the_writes_that_a_restored_table_lacks() throws Exception {
        restoreAfterWrites();

        assertThat(connectors.unapplied("shop").retry(null).retried()).isEqualTo(3);
        awaitRows("SELECT concat(id, n, note) FROM t ORDER BY id", "15till", "37");
    }

    @Test
    @Tag("long")
    void a_row_of_a_restored_table_lists_a_write_also_if_the_stream_brings_it() throws Exception {
        sql(TABLES + "CREATE TABLE dump AS TABLE t");
        connect("t");
        dql("UPDATE t SET note = 'till' WHERE _id = 1");
        awaitConfirmation();
        sql("""
                DROP TABLE t; CREATE TABLE t (LIKE dump, PRIMARY KEY (id)); ALTER PUBLICATION ibid_shop ADD TABLE t;
                INSERT INTO t TABLE dump""");

        awaitDocuments("SELECT `values` FROM connector_rejections", "{'values':{'note':'till'}}");
    }

    private void restoreAfterWrites() throws Exception {
        sql(TABLES + "CREATE TABLE dump AS TABLE t");
        connect("t");
        dql("UPDATE t SET note = 'till' WHERE _id = 1");
        dql("DELETE FROM t WHERE _id = 2");
        dql("INSERT INTO t DOCUMENTS ({'_id': 3, 'n': 7})");
        awaitConfirmation();
        sql("DROP TABLE t; ALTER TABLE dump RENAME TO t; ALTER TABLE t ADD PRIMARY KEY (id)");
        awaitDocuments("SELECT count(*) AS n FROM connector_rejections", "{'n':3}");
        awaitState(Connector.State.STREAMING);
    }

    @Test
    void the_replacement_of_a_dropped_table_is_followed() throws Exception {
        sql(TABLES);
        connect("t", "other");
        sql("CREATE TABLE copy AS TABLE t; DROP TABLE t");
        awaitMissing("t");
        assertThat(progress().state()).isEqualTo(Connector.State.STREAMING);
        dql("UPDATE t SET note = 'waited' WHERE _id = 1");
        awaitDocuments("SELECT state, sqlState FROM connector_rejections", "{'state':'waiting','sqlState':'IB006'}");
        assertThat(dql("SELECT * FROM t")).hasSize(2);

        sql("ALTER TABLE copy RENAME TO t");
        awaitState(Connector.State.PAUSED);
        sql("UPDATE t SET n = 0"); // PostgreSQL would reject this if the table were published without a key
        sql("ALTER TABLE t ADD PRIMARY KEY (id)");
        awaitRows("SELECT note FROM t WHERE id = 1", "waited");
        awaitDocuments("SELECT sum(n) AS n FROM t", "{'n':0}");
        awaitState(Connector.State.STREAMING);
        assertThat(progress().missingTables()).isEmpty();
    }

    @Test
    @Tag("long")
    void the_writes_to_a_table_that_stays_away_are_rejected_with_their_values() throws Exception {
        sql(TABLES);
        connect("t");
        update("{'waitSeconds':1}");
        sql("ALTER TABLE t RENAME TO away");
        awaitMissing("t");
        dql("UPDATE t SET note = 'first' WHERE _id = 1");
        dql("UPDATE t SET n = 9 WHERE _id = 1");

        awaitDocuments(
                "SELECT sqlState, `values` FROM connector_rejections WHERE state = 'rejected' ORDER BY _id.sequence",
                "{'sqlState':'IB006','values':{'note':'first'}}",
                "{'sqlState':'IB006','values':{'n':9}}");
        assertThat(progress().state()).isEqualTo(Connector.State.STREAMING);
    }

    @Test
    @Tag("long")
    void a_replacement_is_not_published_with_a_column_that_the_publication_had_left_out() throws Exception {
        sql(TABLES);
        setUp("other");
        sql("CREATE TABLE users (id int PRIMARY KEY, password text); ALTER PUBLICATION ibid_shop ADD TABLE users (id)");
        connect("users", "other");
        sql("DROP TABLE users, other; CREATE TABLE users (id int PRIMARY KEY, password text)");
        awaitState(Connector.State.PAUSED);
        sql("CREATE TABLE other (id int PRIMARY KEY); INSERT INTO other VALUES (1)");

        awaitDocuments("SELECT * FROM other", "{'_id':1}");
        assertThat(sql("SELECT pubname FROM pg_publication_tables WHERE tablename = 'users'"))
                .isEmpty();
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            DROP PUBLICATION ibid_shop                             | true
            DROP PUBLICATION ibid_shop                             | false
            ALTER PUBLICATION ibid_shop SET (publish = 'insert')   | true
            ALTER PUBLICATION ibid_shop SET (publish = 'insert')   | false
            """)
    void the_setup_ends_an_outage_of_the_publication(String outage, boolean isRunning) throws Exception {
        sql(TABLES);
        connect("t");
        if (!isRunning) {
            connectors.close();
        }
        sql(outage);
        sql("UPDATE t SET n = 1");
        if (isRunning) {
            awaitState(Connector.State.FAILING);
            assertThat(progress().problem().remedy()).contains("ibid connectors setup shop");
        }
        dql("UPDATE t SET note = 'waited' WHERE _id = 1");
        setUp("t");
        if (!isRunning) {
            restart();
        }

        awaitRows("SELECT note FROM t WHERE id = 1", "waited");
        awaitDocuments("SELECT sum(n) AS n FROM t", "{'n':2}");
        awaitState(Connector.State.STREAMING);
        assertThat(progress().rejections()).isZero();
    }

    @Test
    void a_large_value_stays_if_it_is_gone_before_the_pull_reads_it() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, n int, body text); ALTER TABLE t ALTER body SET STORAGE EXTERNAL;
                INSERT INTO t VALUES (1, 1, repeat('x', 9000)), (2, 1, repeat('x', 9000))""");
        connect("t");
        connectors.close();
        sql("UPDATE t SET body = repeat('y', 8000) WHERE id = 2; UPDATE t SET n = 2");
        sql("ALTER TABLE t DROP body");
        restart();

        awaitDocuments(
                "SELECT n, char_length(body) AS size FROM t ORDER BY _id",
                "{'n':2,'size':9000}",
                "{'n':2,'size':8000}");
    }

    @Test
    @Tag("long")
    void documents_follow_changes_of_partitions() throws Exception {
        sql("""
                CREATE TABLE p (id int PRIMARY KEY, n int, body text) PARTITION BY LIST (id);
                CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1); CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2);
                INSERT INTO p VALUES (1, 1)""");
        connect("p");
        sql(
                "DROP TABLE p2; CREATE TABLE p3 PARTITION OF p FOR VALUES IN (3); ALTER TABLE p3 ALTER body SET STORAGE EXTERNAL");
        sql("INSERT INTO p VALUES (3, 1, repeat('x', 10000))");
        sql("UPDATE p SET n = 2; ALTER TABLE p DETACH PARTITION p1");
        awaitDocuments("SELECT n, char_length(body) AS size FROM p", "{'n':2,'size':10000}");
        awaitState(Connector.State.STREAMING);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"p, middle", "middle, leaf"})
    void a_partition_that_was_changed_while_briefly_detached_is_read(String parent, String child) throws Exception {
        sql(PARTITIONED + "INSERT INTO p VALUES (1, 1), (2, 2)");
        connect("p");
        sql("""
                ALTER TABLE %1$s DETACH PARTITION %2$s;
                UPDATE leaf SET n = 7; DELETE FROM leaf WHERE id = 2; INSERT INTO leaf VALUES (3, 3);
                ALTER TABLE %1$s ATTACH PARTITION %2$s FOR VALUES FROM (0) TO (10)""".formatted(parent, child));

        awaitDocuments("SELECT * FROM p ORDER BY _id", "{'_id':1,'n':7}", "{'_id':3,'n':3}");
    }

    @Test
    @Tag("long")
    void an_unlogged_partition_pauses_its_table() throws Exception {
        sql(PARTITIONED);
        connect("p");
        sql("CREATE UNLOGGED TABLE fast PARTITION OF p DEFAULT; INSERT INTO p VALUES (11, 1)");
        awaitState(Connector.State.PAUSED);
        assertThat(progress().problem().remedy()).contains("ALTER TABLE public.fast SET LOGGED");

        sql("ALTER TABLE public.fast SET LOGGED");
        awaitDocuments("SELECT * FROM p", "{'_id':11,'n':1}");
        awaitState(Connector.State.STREAMING);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            whole     | (1,2)   | ALTER TYPE pair DROP ATTRIBUTE b        | '(1)'
            pair[]    | {NULL,(1\\,2)} | ALTER TYPE pair DROP ATTRIBUTE b | [null,'(1)']
            moods     | [sad,)  | ALTER TYPE mood RENAME VALUE 'sad' TO 'zen' | '[zen,)'
            """)
    void a_change_within_a_nested_type_reaches_the_documents(String type, String value, String change, String expected)
            throws Exception {
        sql(TABLES + """
                CREATE TYPE pair AS (a int, b int); CREATE DOMAIN whole AS pair; CREATE TYPE moods AS RANGE (subtype = mood);
                CREATE TABLE nested (id int PRIMARY KEY, v %s); INSERT INTO nested VALUES (1, '%s')""".formatted(type, value));
        connect("nested");
        sql(change);

        awaitDocuments("SELECT v FROM nested", "{'v':" + expected + "}");
    }

    @Test
    @Tag("long")
    void a_locked_table_with_an_unsent_large_value_holds_up_no_other() throws Exception {
        sql(TABLES + """
                CREATE TABLE large (id int PRIMARY KEY, body text); ALTER TABLE large ALTER body SET STORAGE EXTERNAL;
                INSERT INTO large VALUES (1, repeat('x', 9000))""");
        connect("large", "other");
        connectors.close();
        sql("ALTER TABLE large REPLICA IDENTITY DEFAULT; UPDATE large SET id = 2");
        sql("INSERT INTO other VALUES (1)");
        try (Connection migration = session();
                Statement statement = migration.createStatement()) {
            statement.execute("BEGIN; LOCK TABLE large");
            restart();
            awaitDocuments("SELECT * FROM other", "{'_id':1}");
            assertThat(progress().state()).isEqualTo(Connector.State.COPYING);
        }

        awaitDocuments("SELECT _id, char_length(body) AS size FROM large", "{'_id':2,'size':9000}");
        awaitState(Connector.State.STREAMING);
    }

    @Test
    @Tag("long")
    void generated_columns_never_make_the_backend_fail() throws Exception {
        boolean hasVirtual = sql.getMetaData().getDatabaseMajorVersion() >= 18;
        sql(TABLES + "ALTER TABLE t ADD twice int GENERATED ALWAYS AS (2 * n) STORED, REPLICA IDENTITY FULL");
        connect("t");
        assertThat(sql("SELECT relreplident FROM pg_class WHERE relname = 't'")).containsExactly("d");
        if (hasVirtual) {
            sql("ALTER PUBLICATION ibid_shop SET (publish_generated_columns = none)"); // as pg_upgrade leaves it
            sql("ALTER TABLE t ADD thrice int GENERATED ALWAYS AS (3 * n) VIRTUAL");
        }
        sql("UPDATE t SET n = 1; DELETE FROM t WHERE id = 2");
        awaitDocuments("SELECT n FROM t", "{'n':1}");
        if (hasVirtual) {
            sql("ALTER TABLE t REPLICA IDENTITY FULL");
            awaitState(Connector.State.PAUSED);
            assertThat(progress().problem().error()).contains("rejects every UPDATE");
            setUp("t");
            sql("UPDATE t SET n = 4");
            awaitDocuments("SELECT twice FROM t", "{'twice':8}");
        }
    }

    @Test
    void an_update_reconfigures_the_connected_tables() throws Exception {
        sql(TABLES + STOCK + "INSERT INTO stock VALUES (1, 10); INSERT INTO other VALUES (1)");
        connect("t", "other");
        sql("DROP TABLE other");
        awaitMissing("other");
        dql("INSERT INTO other DOCUMENTS ({'_id': 2})");
        dql("INSERT INTO stock DOCUMENTS ({'_id': 2, 'shelf': 1})");
        setUp("t", "stock");

        assertThatThrownBy(() -> update("{'tables':['t','stock']}")).hasMessageContaining("--keep postgres");
        update("{'tables':['t','stock'],'keep':'ibid'}");
        awaitRows("SELECT shelf FROM stock ORDER BY id", "10", "1");
        awaitDocuments("SELECT _id.id AS id FROM connector_rejections WHERE _id.collection = 'other'", "{'id':2}");
        assertThat(progress().copiedRows()).isLessThanOrEqualTo(5);

        update("{'tables':{'t':{'omit':['note']},'stock':{'counters':['shelf']}}}");
        assertThat(dql("SELECT note FROM t")).containsOnly(Value.Struct.EMPTY);
        dql("UPDATE stock APPLY shelf INCREMENT BY -1 WHERE _id = 1");
        awaitRows("SELECT shelf FROM stock WHERE id = 1", "9");
    }

    @Test
    void a_resync_that_keeps_postgres_lists_an_older_write() throws Exception {
        sql(TABLES);
        connect("t");
        sql("TRUNCATE ibid.positions");
        awaitState(Connector.State.HALTED);
        dql("UPDATE t SET note = 'packed'");
        sql("UPDATE t SET note = 'void' WHERE id = 1");
        connectors.resync("shop", Connector.Keep.POSTGRES);

        awaitDocuments(
                "SELECT _id.id AS id, `values`.note AS note FROM connector_rejections", "{'id':1,'note':'packed'}");
        awaitDocuments("SELECT note FROM t ORDER BY _id", "{'note':'void'}", "{'note':'packed'}");
        assertThat(sql("SELECT note FROM t ORDER BY id")).containsExactly("void", "packed");
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"postgres, 11", "ibid, 10"})
    void a_creation_keeps_one_of_two_full_sides(String side, String sum) throws Exception {
        sql(TABLES);
        setUp("t");
        dql("INSERT INTO t DOCUMENTS ({'_id': 1, 'n': 1}), ({'_id': 3, 'n': 3})");
        Value.Struct request = json("{'name':'shop','tables':['t'],'keep':'" + side + "'}")
                .with("postgres", Value.of(postgres.url(sql.getCatalog())))
                .with("password", Value.of(postgres.password()));
        connectors.create(request, Role.ADMIN);

        awaitDocuments("SELECT sum(n) AS n FROM t", "{'n':" + sum + "}");
        awaitRows("SELECT sum(n) FROM t", sum);
        assertThat(progress().rejections()).isPositive();
    }
}
