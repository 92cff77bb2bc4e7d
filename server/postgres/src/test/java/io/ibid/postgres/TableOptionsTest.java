package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.change.Issuer;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.SetupSql;
import io.ibid.postgres.table.TableChoice;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.ResourceShare;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The options of a table, between a store and a real PostgreSQL. */
class TableOptionsTest extends ConnectorFixture {
    private static final String UUID = "00000000-0000-0000-0000-00000000000";

    @Test
    void a_guessed_key_reaches_no_row_of_another_tenant() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, shop text, note text);
                INSERT INTO t VALUES (1, 'a', 'mine'), (2, 'b', 'secret'), (3, NULL, 'secret')""");
        connectWith("{'id':['shop','id'],'collection':'notes'}");
        dql("INSERT INTO notes DOCUMENTS ({'_id':{'shop':'a','id':2},'note':'taken'}), ({'_id':{'shop':'a','id':3}})");
        dql("UPDATE notes SET note = 'changed' WHERE _id.shop = 'a'");
        dql("DELETE FROM notes WHERE _id.shop = 'a' AND _id.id = 3");
        awaitConfirmation();

        assertThat(rows()).containsExactly("(1,a,changed)", "(2,b,secret)", "(3,,secret)");
        awaitDocuments("SELECT _id.id AS id, note FROM notes WHERE _id.shop = 'a'", "{'id':1,'note':'changed'}");
        awaitDocuments(
                "SELECT DISTINCT sqlState FROM connector_rejections WHERE operation = 'insert'",
                "{'sqlState':'23505'}");
        assertThat(Json.write(new Value.Array(dql("SELECT * FROM connector_rejections"))))
                .doesNotContain("secret");

        sql("UPDATE t SET shop = CASE id WHEN 1 THEN 'b' WHEN 3 THEN 'c' END");
        awaitDocuments(
                "SELECT _id FROM notes ORDER BY _id.id", "{'_id':{'shop':'b','id':1}}", "{'_id':{'shop':'c','id':3}}");
    }

    @Test
    void a_reference_to_a_row_of_another_tenant_is_rejected_unless_its_table_is_shared() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, shop text, parent int REFERENCES t);
                INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, NULL)""");
        connectWith("{'id':['shop','id']}");
        dql("""
                INSERT INTO t DOCUMENTS ({'_id':{'shop':'a','id':4},'parent':2}), ({'_id':{'shop':'a','id':5},'parent':1}),
                  ({'_id':{'shop':'a','id':6},'parent':3})""");
        dql("UPDATE t SET parent = 2 WHERE _id.id = 1");
        awaitConfirmation();

        assertThat(rows()).containsExactly("(1,a,)", "(2,b,)", "(3,,)", "(5,a,1)", "(6,a,3)");
        awaitRejections("{'s':'IB009','v':{'parent':2}}", "{'s':'IB009','v':{'parent':2}}");

        connectors.update("shop", json("{'tables':{'t':{'id':['shop','id'],'shared':true}}}"), Role.ADMIN);
        dql("UPDATE t SET parent = 2 WHERE _id.id = 1");
        awaitConfirmation();
        assertThat(rows()).contains("(1,a,2)");
    }

    @Test
    @Tag("long")
    void a_field_cannot_name_a_row_of_another_tenant() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, shop text, loose int REFERENCES t, tight int, UNIQUE (shop, id),
                  FOREIGN KEY (shop, tight) REFERENCES t (shop, id));
                INSERT INTO t VALUES (1, 'a')""");
        connectWith("{'id':['shop','id']}");
        dql("UPDATE t SET shop = 'b'");
        dql(
                "INSERT INTO t DOCUMENTS ({'_id':{'shop':'a','id':2},'shop':'b'}), ({'_id':{'shop':'a','id':3},'shop':'a'})");

        awaitRejections("{'s':'25006','v':{'shop':'b'}}", "{'s':'25006','v':{'shop':'b'}}");
        awaitDocuments("SELECT _id.id AS id, shop FROM t ORDER BY _id", "{'id':1}", "{'id':3,'shop':'a'}");
        assertThat(rows()).containsExactly("(1,a,,)", "(3,a,,)");
        sql("CREATE TABLE line (id int PRIMARY KEY, loose int REFERENCES t)");
        assertThat(new PostgresConnectorType().warnings(new Fields(request("{'id':['shop','id']},'line':{}"))))
                .singleElement()
                .asString()
                .contains("line_loose_fkey of public.line lacks shop");
    }

    @Test
    void a_uuid_id_leaves_the_primary_key_to_postgres() throws Exception {
        sql("CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, uid uuid UNIQUE, n int)");
        connectWith("{'id':'uid'}");
        dql("INSERT INTO t DOCUMENTS ({'_id':'" + UUID + "1','n':1})");
        awaitDocuments("SELECT id, n FROM t", "{'id':1,'n':1}");
        dql("UPDATE t SET id = 7");
        dql("INSERT INTO t DOCUMENTS ({'_id':'" + UUID + "2','id':2})");
        awaitConfirmation();

        awaitDocuments("SELECT id, n FROM t", "{'id':1,'n':1}");
        awaitRejections("{'s':'25006','v':{'id':7}}", "{'s':'25006','v':{'id':2}}");
    }

    @Test
    void a_colliding_insert_is_rejected_with_the_writes_that_follow_it() throws Exception {
        sql("CREATE TABLE t (id serial PRIMARY KEY, name text, phone text)");
        connectWith("{}");
        connectors.close();
        dql("INSERT INTO t DOCUMENTS ({'_id':1,'name':'device'}), ({'_id':5,'name':'device'})");
        dql("UPDATE t SET name = 'renamed'");
        dql("DELETE FROM t WHERE _id = 1");
        sql("INSERT INTO t (name, phone) VALUES ('office', '123')");
        connectors = new Connectors(database, () -> allowed);
        awaitConfirmation();
        sql("INSERT INTO t (name) VALUES ('next')");

        assertThat(rows()).containsExactly("(1,office,123)", "(5,renamed,)", "(6,next,)");
        awaitDocuments("SELECT name FROM t ORDER BY _id", "{'name':'office'}", "{'name':'renamed'}", "{'name':'next'}");
        awaitDocuments(
                "SELECT sqlState, `values` AS v FROM connector_rejections WHERE operation = 'insert'",
                "{'sqlState':'23505','v':{'name':'device'}}");
    }

    @Test
    void a_sequence_skips_the_keys_of_devices_unless_they_would_exhaust_it() throws Exception {
        sql("CREATE TABLE t (id int GENERATED BY DEFAULT AS IDENTITY (MAXVALUE 1500000000) PRIMARY KEY)");
        connectWith("{}");
        // The last three keys lie before the sequence, in the second half of its range, and out of its reach.
        long[][] nextAfterKey = {
            {1, 2},
            {100_002, 100_003},
            {200_004, 200_005},
            {-1, 200_006},
            {900_000_000, 200_007},
            {1_400_000_000, 200_008}
        };
        for (long[] step : nextAfterKey) {
            dql("INSERT INTO t DOCUMENTS ({'_id':" + step[0] + "})");
            awaitConfirmation();
            assertThat(sql("INSERT INTO t DEFAULT VALUES RETURNING id")).containsExactly(Long.toString(step[1]));
        }
        awaitDocuments(
                "SELECT _id.id AS id, sqlState FROM connector_rejections", "{'id':900000000,'sqlState':'22003'}");
    }

    @Test
    void columns_are_left_out_or_read_only() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, name text, role text DEFAULT 'user', password text);
                INSERT INTO t VALUES (1, 'ann', 'user', 'secret')""");
        connectWith("{'omit':['password'],'readOnlyColumns':['role']}");
        dql("UPDATE t SET role = 'admin'");
        awaitConfirmation();
        dql("UPDATE t SET password = 'secret too'");
        awaitConfirmation();
        dql("INSERT INTO t DOCUMENTS ({'_id':2,'name':'bob'})");
        sql("UPDATE t SET name = 'Ann' WHERE id = 1");
        awaitConfirmation();

        awaitDocuments(
                "SELECT * FROM t ORDER BY _id",
                "{'_id':1,'name':'Ann','role':'user'}",
                "{'_id':2,'name':'bob','role':'user'}");
        assertThat(rows()).containsExactly("(1,Ann,user,secret)", "(2,bob,user,)");
        awaitRejections("{'s':'25006','v':{'role':'admin'}}", "{'s':'25006','v':{}}");
    }

    @Test
    void author_columns_name_the_true_last_writer() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, n int, who text, how text, received timestamptz, written timestamptz);
                INSERT INTO t VALUES (1, 1), (2, 2)""");
        assertThatThrownBy(() -> connectWith("{'authorColumns':{'user':'n'}}"))
                .hasMessageContaining("cannot hold user");
        assertThatThrownBy(() -> connectWith("{'authorColumns':{'usr':'who'}}"))
                .hasMessageContaining("must map some of user");
        connectWith(
                "{'authorColumns':{'user':'who','authorship':'how','receivedAt':'received','writtenAt':'written'}}");
        dqlAs("bob", "INSERT INTO t DOCUMENTS ({'_id':3,'n':3}), ({'_id':4,'n':4})");
        dqlAs("ann", "UPDATE t SET n = 0 WHERE _id IN (1, 4)");
        awaitConfirmation();
        dqlAs("ann", "UPDATE t SET who = 'cat' WHERE _id = 3");
        awaitConfirmation();

        awaitRejections("{'s':'25006','v':{'who':'cat'}}");
        awaitDocuments(
                "SELECT _id, who, how FROM t WHERE received IS NOT NULL AND received = written ORDER BY _id",
                "{'_id':1,'who':'ann','how':'proven'}",
                "{'_id':3,'who':'bob','how':'proven'}",
                "{'_id':4,'who':'ann','how':'proven'}");
        assertThat(rows()).contains("(2,2,,,,)").anyMatch(row -> row.startsWith("(3,3,bob,proven,"));
    }

    private void dqlAs(String user, String statement) {
        ExecuteOptions options = new ExecuteOptions(
                false,
                0,
                () -> false,
                Caller.SDK,
                Permissions.ALL,
                ResourceShare.ALL,
                newest -> {},
                new Issuer(user, null));
        database.execute(statement, Value.Struct.EMPTY, options).close();
    }

    @Test
    void a_filter_bounds_the_rows_in_both_directions() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, n int, hidden boolean DEFAULT false);
                INSERT INTO t VALUES (1, 1, false), (2, 2, true), (3, 30, false)""");
        connectWith("{'columns':['n'],'filter':'n < 10 AND NOT hidden'}");
        awaitDocuments("SELECT * FROM t", "{'_id':1,'n':1}");
        for (String write : List.of(
                "UPDATE t SET n = 10",
                "INSERT INTO t DOCUMENTS ({'_id':3,'n':3})",
                "INSERT INTO t DOCUMENTS ({'_id':4,'n':40}), ({'_id':5,'n':5})")) {
            dql(write);
            awaitConfirmation();
        }
        awaitRejections("{'s':'44000','v':{'n':10}}", "{'s':'23505','v':{'n':3}}", "{'s':'44000','v':{'n':40}}");

        connectors.close();
        dql("UPDATE t SET n = 9 WHERE _id = 1");
        dql("DELETE FROM t WHERE _id = 5");
        sql("UPDATE t SET hidden = NOT hidden");
        connectors = new Connectors(database, () -> allowed);
        awaitConfirmation();
        awaitDocuments("SELECT * FROM t", "{'_id':2,'n':2}");
        assertThat(rows()).containsExactly("(1,1,t)", "(2,2,f)", "(3,30,t)", "(5,5,t)");
    }

    @Test
    void a_table_published_with_a_column_list_syncs() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, n int, body text, password text);
                ALTER TABLE t ALTER body SET STORAGE EXTERNAL; INSERT INTO t VALUES (1, 1, repeat('x', 9000), 'secret')""");
        setUp();
        sql("""
                ALTER TABLE t REPLICA IDENTITY DEFAULT; ALTER PUBLICATION ibid_shop DROP TABLE t;
                ALTER PUBLICATION ibid_shop ADD TABLE t (id, n, body)""");
        createWith("{}");
        awaitState(Connector.State.STREAMING);
        dql("UPDATE t SET n = 2");
        awaitConfirmation();
        sql("UPDATE t SET id = 2");

        awaitDocuments("SELECT _id, n, char_length(body) AS size, password FROM t", "{'_id':2,'n':2,'size':9000}");
    }

    @Test
    @Tag("long")
    void options_that_do_not_fit_the_table_are_named() throws Exception {
        sql("CREATE TABLE t (id int PRIMARY KEY, n int)");
        setUp();
        for (String option : List.of(
                "'omit':'m'",
                "'columns':'m'",
                "'id':['id','m']",
                "'filter':'m = 1'",
                "'readOnlyColumns':'m'",
                "'decimals':{'m':'number'}")) {
            assertThatThrownBy(() -> createWith("{" + option + "}")).hasMessageContaining("has no column \"m\"");
        }
        assertThatThrownBy(() -> createWith("{'id':'n'}")).hasMessageContaining("ADD UNIQUE (\"n\")");
        assertThatThrownBy(() -> createWith("{'omit':'id'}")).hasMessageContaining("is left out");
    }

    private void connectWith(String options) throws Exception {
        Fields request = new Fields(json("{'tables':{'t':" + options + "}}"));
        sql(SetupSql.of("shop", LocalPostgres.USER, TableChoice.parse(request)));
        createWith(options);
        awaitState(Connector.State.STREAMING);
    }

    private void setUp() throws Exception {
        sql(SetupSql.of("shop", LocalPostgres.USER, List.of("t"), List.of()));
    }

    private void createWith(String options) throws Exception {
        connectors.create(request(options), Role.ADMIN);
    }

    private Value.Struct request(String options) throws Exception {
        return json("{'name':'shop','tables':{'t':" + options + "}}")
                .with("postgres", Value.of(postgres.url(sql.getCatalog())))
                .with("password", Value.of(postgres.password()));
    }

    private List<String> rows() throws Exception {
        return sql("SELECT t::text FROM t ORDER BY id");
    }

    private void awaitRejections(String... expected) {
        awaitDocuments("SELECT sqlState AS s, `values` AS v FROM connector_rejections ORDER BY _id.sequence", expected);
    }
}
