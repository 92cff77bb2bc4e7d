package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.table.Sql;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.feed.Connectors;
import io.ibid.testkit.Wait;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two rows get the same key of a sequence. One of them stays as its author has made it, and the other is listed. */
class CollisionTest extends BacklogFixture {
    private static final String OFFICE = "INSERT INTO t (name, phone) VALUES ('office', '123')";

    private void connectTable(String key) throws Exception {
        sql("CREATE TABLE t (id " + key + " PRIMARY KEY, name text, phone text, visits int)");
        connectTables("{'t':{'counters':['visits']}}");
    }

    @Test
    void a_device_that_has_not_seen_the_other_row_does_not_change_it() throws Exception {
        collideAndThen("UPDATE t SET name = 'blind'", false);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"UPDATE t SET phone = 'blind'", "DELETE FROM t WHERE _id = 1"})
    void nor_by_another_write(String write) throws Exception {
        collideAndThen(write, false);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"UPDATE t SET name = 'blind'", "DELETE FROM t WHERE _id = 1"})
    void nor_if_that_row_has_reached_the_server_first(String write) throws Exception {
        collideAndThen(write, true);
    }

    @Test
    void a_row_keeps_its_count_when_a_device_inserts_its_natural_key_with_a_start_value() throws Exception {
        connectTable("int");
        sql("INSERT INTO t (id, visits) VALUES (1, 80), (2, 80)");
        awaitDocuments("SELECT SUM(visits) AS n FROM t", "{'n':160}");
        device.execute(
                        "ALTER SYSTEM SET schema = 'COLLECTION t (name STRING, phone STRING, visits COUNTER)'",
                        Value.Struct.EMPTY,
                        ExecuteOptions.STANDARD)
                .close();
        offline("INSERT INTO t DOCUMENTS ({'_id':1,'visits':100}), ({'_id':2,'visits':100}), ({'_id':3,'visits':100})");
        offline("UPDATE t SET visits = visits - 3 WHERE _id != 2");
        sync();
        assertThat(rows("t")).containsExactly("(1,,,77)", "(2,,,80)", "(3,,,97)");
        awaitDocuments("SELECT visits FROM t ORDER BY _id", "{'visits':77}", "{'visits':80}", "{'visits':97}");
    }

    @Test
    void a_plain_number_of_a_device_is_a_start_value_too() throws Exception {
        connectTable("int");
        sql("INSERT INTO t (id, visits) VALUES (1, 80), (2, 80)");
        awaitDocuments("SELECT SUM(visits) AS n FROM t", "{'n':160}");
        offline("INSERT INTO t DOCUMENTS ({'_id':1,'visits':100}), ({'_id':2,'visits':100}), ({'_id':3,'visits':100})");
        offline("INSERT INTO t DOCUMENTS ({'_id':4,'visits':100}), ({'_id':5,'visits':100})");
        offline("UPDATE t APPLY visits INCREMENT BY -3 WHERE _id IN (1, 3)");
        sync();
        device.sync().stop();
        sql("UPDATE t SET visits = visits - 10 WHERE id = 4");
        awaitDocuments("SELECT visits FROM t WHERE _id = 4", "{'visits':90}");
        offline("UPDATE t APPLY visits INCREMENT BY -1 WHERE _id >= 4");
        sync();
        assertThat(rows("t")).containsExactly("(1,,,77)", "(2,,,80)", "(3,,,97)", "(4,,,89)", "(5,,,99)");
        awaitDocuments("SELECT SUM(visits) AS n FROM t", "{'n':442}");
    }

    private void collideAndThen(String write, boolean isRowFirst) throws Exception {
        connectTable("serial");
        if (isRowFirst) {
            sql(OFFICE);
            awaitDocuments("SELECT name FROM t", "{'name':'office'}");
        }
        connectors.close();
        if (!isRowFirst) {
            sql(OFFICE);
        }
        offline("INSERT INTO t DOCUMENTS ({'_id':1,'name':'device'})");
        deliver();
        device.sync().stop();
        connectors = new Connectors(database, () -> allowed);
        awaitListed("{'id':1,'s':'23505','v':{'name':'device'}}");
        connectors.close();
        connectors = new Connectors(database, () -> allowed);

        offline(write);
        sync();
        assertThat(rows("t")).containsExactly("(1,office,123,)");
        awaitDocuments("SELECT name, phone FROM t", "{'name':'office','phone':'123'}");

        offline("UPDATE t SET name = 'known', phone = '456'");
        sync();
        assertThat(rows("t")).containsExactly("(1,known,456,)");
        offline("DELETE FROM t WHERE _id = 1");
        sync();
        assertThat(rows("t")).isEmpty();
    }

    @Test
    @Tag("long")
    void a_row_that_commits_during_the_push_is_left_alone() throws Exception {
        connectTable("serial");
        connectors.close();
        dql("INSERT INTO t DOCUMENTS ({'_id':1,'name':'device'})");
        dql("UPDATE t SET name = 'renamed'");
        try (Connection office = session()) {
            Sql.execute(office, "BEGIN; " + OFFICE);
            connectors = new Connectors(database, () -> allowed);
            Sql.execute(office, """
                    DO $$ BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP PERFORM pg_sleep(0.005); END LOOP; END $$;
                    COMMIT""");
        }
        awaitDocuments("SELECT count(*) AS n FROM connector_rejections WHERE state = 'rejected'", "{'n':2}");
        assertThat(rows("t")).containsExactly("(1,office,123,)");
    }

    @Test
    void of_two_devices_that_sync_with_each_other_first_one_gets_the_row() throws Exception {
        insertOnTwoDevices("serial");
        assertThat(rows("t")).containsExactly("(1,later,,3)");
        awaitListed("{'id':1,'s':'23505','v':{'name':'earlier','phone':'1','visits':2}}");
        awaitDocuments(
                "SELECT name, visits FROM t WHERE phone IS NULL OR phone IS MISSING", "{'name':'later','visits':3}");
    }

    @Test
    @Tag("long")
    void inserts_of_any_other_key_merge() throws Exception {
        insertOnTwoDevices("int");
        assertThat(rows("t")).containsExactly("(1,later,1,5)");
        awaitListed();
    }

    private void insertOnTwoDevices(String key) throws Exception {
        connectTable(key);
        try (OpenDatabase other = OpenDatabase.open(DatabaseOptions.peer(folder.resolve("other"), "demo"))) {
            for (String write : List.of(
                    "INSERT INTO t DOCUMENTS ({'_id':1,'name':'earlier','phone':'1'})",
                    "UPDATE t APPLY visits INCREMENT BY 2")) {
                other.execute(write, Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                        .close();
            }
            other.sync().start(List.of("127.0.0.1:0"), List.of());
            offline("INSERT INTO t DOCUMENTS ({'_id':1,'name':'later'})", "UPDATE t APPLY visits INCREMENT BY 3");
            device.sync().start(List.of(), other.sync().listening());
            Wait.until(() -> {
                try (Execution met = device.execute(
                        "SELECT * FROM t WHERE visits = 5", Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
                    return !met.rest().isEmpty();
                }
            });
            device.sync().stop();
        }
        sync();
    }
}
