package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.postgres.store.ConnectorThreshold;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Offline writes that meet a migration. {@code ConnectorModelTest} mixes the two at random. */
class MigratedBacklogTest extends BacklogFixture {
    @Test
    void writes_under_an_old_name_are_judged_apart() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1, 10, 'a')");
        connectTables("{'stock':{'counters':['shelf']}}");
        sql("ALTER TABLE stock RENAME note TO remark");
        offline(
                "INSERT INTO stock DOCUMENTS ({'_id': 2, 'shelf': 1})",
                "UPDATE stock SET note = 'much too long' WHERE _id = 2",
                "UPDATE stock SET note = 'b' WHERE _id = 1",
                "UPDATE stock APPLY shelf INCREMENT BY -11 WHERE _id = 1");
        awaitDocuments("SELECT remark FROM stock", "{'remark':'a'}");
        sync();

        assertThat(rows("stock")).containsExactly("(1,10,b)", "(2,1,)");
        awaitListed("{'id':1,'s':'23514','v':{'shelf':-1}}", "{'id':2,'s':'22001','v':{'remark':'much too long'}}");
    }

    @Test
    @Tag("long")
    void one_merge_may_write_a_column_under_both_its_names() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1, 10, 'a')");
        connectTables("{'stock':{'counters':['shelf']}}");
        sql("ALTER TABLE stock RENAME note TO remark; ALTER TABLE stock RENAME shelf TO n");
        awaitDocuments("SELECT remark, n FROM stock", "{'remark':'a','n':10}");
        sync();
        offline(
                "UPDATE stock APPLY n INCREMENT BY -1",
                "UPDATE stock APPLY shelf INCREMENT BY -2",
                "UPDATE stock SET remark = 'earlier'",
                "UPDATE stock SET note = 'later'");
        sync();

        assertThat(rows("stock")).containsExactly("(1,7,later)");
        awaitListed();
    }

    @ParameterizedTest(name = "in batches of {0} bytes")
    @ValueSource(ints = {1, 1 << 20})
    void only_the_write_to_a_rewritten_column_is_stale(int batchBytes) throws Exception {
        sql("CREATE TABLE t (id int PRIMARY KEY, n int, note text); INSERT INTO t VALUES (1, 5, 'a')");
        connectTables("{'t':{}}");
        connectors.close();
        sql("ALTER TABLE t ALTER n TYPE int USING n * 100");
        offline("UPDATE t SET note = 'kept'", "UPDATE t SET n = n + 1", "INSERT INTO t DOCUMENTS ({'_id': 2})");
        deliver();
        try (Tuning.Scope scope = Tuning.production()
                .with(ConnectorThreshold.CONNECTOR_PUSH_BYTES, batchBytes)
                .install()) {
            connectors = new Connectors(database, () -> allowed);

            awaitListed("{'id':1,'s':'40001','v':{'n':6}}");
            awaitState(Connector.State.STREAMING);
        }
        assertThat(rows("t")).containsExactly("(1,500,kept)", "(2,,)");
    }
}
