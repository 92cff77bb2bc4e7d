package io.ibid.postgres;

import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_HEARTBEAT_MS;
import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PATIENCE_MS;
import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PULL_MEMORY_BYTES;
import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PULL_ROWS;
import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PUSH_BYTES;
import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_RETAINED_WAL_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.FeedStep;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.table.SetupSql;
import io.ibid.postgres.table.Sql;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.feed.FeedHosts;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Wait;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a connector between a store and a real PostgreSQL. The acceptance tests add devices, kills and failovers. */
class ConnectorTest extends ConnectorFixture {
    @Test
    void counters_stay_exact_when_both_sides_write_during_a_stop() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1, 10)");
        connect("stock");
        connectors.close();
        for (int i = 0; i < 40; i++) {
            dql("UPDATE stock APPLY shelf INCREMENT BY 1");
        }
        dql("UPDATE stock APPLY shelf INCREMENT BY -100");
        dql("UPDATE stock SET note = 'window'");
        sql("UPDATE stock SET shelf = shelf - 2");
        connectors = new Connectors(database, () -> allowed);

        awaitDocuments("SELECT * FROM stock", "{'_id':1,'shelf':48,'note':'window'}");
        awaitConfirmation();
        assertThat(sql("SELECT shelf || note FROM stock")).containsExactly("48window");
        awaitDocuments(
                "SELECT _id.sequence AS n, sqlState, `constraint` AS c FROM connector_rejections",
                "{'n':41,'sqlState':'23514','c':'stock_shelf_check'}");
    }

    @Test
    void each_kind_of_rejected_change_is_undone() throws Exception {
        sql(STOCK + """
                CREATE TABLE prices (id int PRIMARY KEY, cents int);
                CREATE TABLE holds (id int PRIMARY KEY, item int REFERENCES stock);
                INSERT INTO stock VALUES (1, 1), (2, 2); INSERT INTO holds VALUES (1, 2); INSERT INTO prices VALUES (1, 5)""");
        connect("stock", "prices");
        dql("UPDATE stock SET extra = 'kept' WHERE _id = 2");
        dql("UPDATE stock SET note = 'much too long' WHERE _id = 1");
        dql("DELETE FROM stock WHERE _id = 2");
        dql("INSERT INTO stock DOCUMENTS ({'_id': '1', 'shelf': 7}), ({'_id': 3, 'note': 'new'})");
        dql("UPDATE prices SET cents = 4");
        awaitConfirmation();

        awaitDocuments(
                "SELECT * FROM stock ORDER BY _id",
                "{'_id':1,'shelf':1,'note':null}",
                "{'_id':2,'shelf':2,'note':null,'extra':'kept'}",
                "{'_id':3,'shelf':0,'note':'new'}");
        awaitDocuments("SELECT * FROM prices", "{'_id':1,'cents':5}");
        awaitDocuments(
                "SELECT _id.id AS id, operation FROM connector_rejections ORDER BY _id.sequence",
                "{'id':1,'operation':'update'}",
                "{'id':2,'operation':'delete'}",
                "{'id':'1','operation':'insert'}",
                "{'id':1,'operation':'update'}");
        assertThat(progress().rejections()).isEqualTo(4);
    }

    @Test
    void a_string_that_its_type_cannot_parse_is_rejected_whatever_the_sqlstate() throws Exception {
        sql("""
                CREATE DOMAIN search AS tsquery NOT NULL DEFAULT 'a';
                CREATE TABLE things (id int PRIMARY KEY, n int, words search, paths jsonpath[], kind regtype)""");
        connect("things");
        dql("INSERT INTO things DOCUMENTS ({'_id': 1, 'words': 'b'}), ({'_id': 2, 'n': 1, 'words': 'b & &'})");
        dql("UPDATE things SET n = 1, paths = ['$.a', '$ $'] WHERE _id = 1");
        dql("INSERT INTO things DOCUMENTS ({'_id': 3, 'kind': 'unheard_of'}), ({'_id': 4, 'kind': 'text'})");
        awaitConfirmation();

        assertThat(sql("SELECT id FROM things WHERE n IS NULL ORDER BY id")).containsExactly("1", "4");
        awaitDocuments(
                "SELECT _id.id AS id, sqlState FROM connector_rejections ORDER BY _id.id",
                "{'id':1,'sqlState':'22P02'}",
                "{'id':2,'sqlState':'22P02'}",
                "{'id':3,'sqlState':'22P02'}");
    }

    @Test
    void a_syntax_error_in_a_trigger_rejects_nothing() throws Exception {
        sql("CREATE TABLE things (id int PRIMARY KEY, words tsquery);" + trigger("things", "EXECUTE 'SELEC 1'"));
        connect("things");
        dql("INSERT INTO things DOCUMENTS ({'_id': 1, 'words': 'b'})");
        awaitDocuments("SELECT state, sqlState FROM connector_rejections", "{'state':'waiting','sqlState':'42601'}");

        sql("DROP FUNCTION obstacle CASCADE");
        awaitDocuments("SELECT * FROM connector_rejections");
        assertThat(sql("SELECT id FROM things")).containsExactly("1");
    }

    @Test
    void a_rejection_is_listed_even_if_the_encoding_of_the_database_cannot_hold_it() throws Exception {
        sql("CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0");
        sql.close();
        sql = DriverManager.getConnection(postgres.jdbcUrl("latin"), LocalPostgres.USER, postgres.password());
        sql("CREATE TABLE notes (id text PRIMARY KEY, n int CONSTRAINT größe CHECK (n > 0))");
        connect("notes");
        dql(
                "INSERT INTO notes DOCUMENTS ({'_id': '日本'}), ({'_id': 'a\\u0000'}), ({'_id': 'ä', 'n': 0}), ({'_id': 'ö'})");
        awaitConfirmation();

        awaitDocuments("SELECT _id FROM notes", "{'_id':'ö'}");
        awaitDocuments(
                "SELECT _id.id AS id, sqlState FROM connector_rejections ORDER BY _id.id",
                "{'id':'a\\u0000','sqlState':'22021'}",
                "{'id':'ä','sqlState':'23514'}",
                "{'id':'日本','sqlState':'22P05'}");
        assertThat(sql("SELECT id FROM ibid.rejections WHERE sql_state <> 'backup'"))
                .containsExactlyInAnyOrder("\"a\\u0000\"", "\"ä\"", "\"\\u65e5\\u672c\"");
        assertThat(sql("SELECT message FROM ibid.rejections")).anyMatch(message -> message.contains("größe"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void an_undone_deletion_restores_the_fields_without_a_column_although_the_row_has_changed(int memoryBytes)
            throws Exception {
        try (Tuning.Scope scope = Tuning.production()
                .with(CONNECTOR_PULL_MEMORY_BYTES, memoryBytes)
                .install()) {
            sql(STOCK + """
                    CREATE TABLE holds (id int PRIMARY KEY, item int REFERENCES stock);
                    INSERT INTO stock VALUES (1, 1), (2, 2); INSERT INTO holds VALUES (1, 1)""");
            connect("stock");
            connectors.close();
            dql("UPDATE stock SET note = 'window', extra = 'kept'");
            dql("DELETE FROM stock");
            connectors = new Connectors(database, () -> allowed);
            awaitConfirmation();

            assertThat(dql("SELECT * FROM stock"))
                    .containsExactly(json("{'_id':1,'shelf':1,'note':'window','extra':'kept'}"));
        }
    }

    @Test
    void references_hold_within_a_commit_in_any_order() throws Exception {
        sql("""
                CREATE TABLE staff (id int PRIMARY KEY, boss int REFERENCES staff);
                CREATE TABLE pairs (id int PRIMARY KEY, other int REFERENCES pairs DEFERRABLE INITIALLY DEFERRED)""");
        connect("staff", "pairs");
        dql("INSERT INTO staff DOCUMENTS ({'_id': 1, 'boss': 2}), ({'_id': 2, 'boss': 3}), ({'_id': 3})");
        dql("INSERT INTO pairs DOCUMENTS ({'_id': 1, 'other': 2}), ({'_id': 2, 'other': 1})");
        dql("INSERT INTO pairs DOCUMENTS ({'_id': 3, 'other': 9})");
        awaitConfirmation();

        assertThat(sql("SELECT id FROM staff ORDER BY id")).containsExactly("1", "2", "3");
        assertThat(sql("SELECT id FROM pairs ORDER BY id")).containsExactly("1", "2");
        awaitDocuments("SELECT _id.id AS id, sqlState FROM connector_rejections", "{'id':3,'sqlState':'23503'}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_cascade_spares_a_row_that_its_commit_moves_away(boolean isParentNew) throws Exception {
        sql("""
                CREATE TABLE nodes (id int PRIMARY KEY, parent int REFERENCES nodes ON DELETE CASCADE, code text UNIQUE);
                INSERT INTO nodes VALUES (1, NULL, 'a'), (2, 1, 'b'), (3, NULL, 'c')""");
        connect("nodes");
        int parent = isParentNew ? 4 : 3;
        database.transaction(scope -> {
            for (String statement : List.of(
                    "DELETE FROM nodes WHERE _id = 1",
                    "UPDATE nodes SET parent = " + parent + " WHERE _id = 2",
                    "INSERT INTO nodes DOCUMENTS ({'_id': 4})",
                    "INSERT INTO nodes DOCUMENTS ({'_id': 5, 'code': '%s'})".formatted(isParentNew ? "a" : "e"))) {
                scope.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                        .close();
            }
            return true;
        });
        awaitConfirmation();

        assertThat(sql("SELECT id FROM nodes ORDER BY id")).containsExactly("2", "3", "4", "5");
        assertThat(sql("SELECT parent FROM nodes WHERE id = 2")).containsExactly(String.valueOf(parent));
        assertThat(dql("SELECT * FROM connector_rejections")).isEmpty();
    }

    @Test
    void a_parent_with_a_composite_key_precedes_the_child_that_completes_it() throws Exception {
        sql("""
                CREATE TABLE orders (flight text, id int, total int, PRIMARY KEY (flight, id));
                CREATE TABLE lines (flight text, id int, ord int, price int, PRIMARY KEY (flight, id),
                    FOREIGN KEY (flight, ord) REFERENCES orders);
                CREATE FUNCTION matches() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                    IF NEW.total IS DISTINCT FROM (SELECT sum(price) FROM lines WHERE (flight, ord) = (NEW.flight, NEW.id))
                    THEN RAISE 'the total does not match the lines'; END IF;
                    RETURN NULL;
                END $$;
                CREATE CONSTRAINT TRIGGER matches AFTER INSERT ON orders INITIALLY DEFERRED
                    FOR EACH ROW EXECUTE FUNCTION matches()""");
        connect("orders", "lines");
        connectors.close();
        dql("INSERT INTO lines DOCUMENTS ({'_id': {'flight': 'f', 'id': 7}, 'ord': 1, 'price': 5})");
        dql("INSERT INTO orders DOCUMENTS ({'_id': {'flight': 'f', 'id': 1}, 'total': 5})");
        connectors = new Connectors(database, () -> allowed);
        awaitConfirmation();

        assertThat(dql("SELECT * FROM connector_rejections")).isEmpty();
        assertThat(sql("SELECT total FROM orders")).containsExactly("5");
    }

    @Test
    void a_field_reaches_a_column_that_was_allowed_just_before() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1)");
        connect("stock");
        dql("UPDATE stock SET extra = 1");
        awaitConfirmation();
        sql("ALTER TABLE stock ADD tax int");
        allow("stock.tax");
        dql("UPDATE stock SET extra = 2, tax = 7");
        awaitConfirmation();

        assertThat(sql("SELECT tax FROM stock")).containsExactly("7");
    }

    @Test
    void names_and_values_are_never_read_as_sql() throws Exception {
        sql("CREATE TABLE things (id int PRIMARY KEY, \"a\"\"; DROP --?\" text, raw bytea, doc jsonb);"
                + "INSERT INTO things VALUES (1, '', '\\x00ff', '{\"a\": {\"b\": 1, \"c\": 2}, \"d\": 1}')");
        connect("things");
        dql("UPDATE things SET `a\"; DROP --?` = \"'); --\"");
        awaitConfirmation();
        assertThat(sql("SELECT \"a\"\"; DROP --?\" || raw::text FROM things")).containsExactly("'); --\\x00ff");

        for (String json : List.of("{'a':{'c':3}}", "{'a':{}}", "[1]", "{'a':{'e':null}}", "{'a':1}", "{}")) {
            sql("UPDATE things SET doc = '" + json.replace('\'', '"') + "'");
            awaitDocuments("SELECT doc FROM things", "{'doc':" + json + "}");
        }
    }

    @Test
    void a_row_that_no_document_can_hold_is_rejected_alone() throws Exception {
        sql("CREATE TABLE notes (id text PRIMARY KEY, body text)");
        connect("notes");
        sql("INSERT INTO notes VALUES ('large', repeat('x', 6000000)), (repeat('k', 20000), ''), ('small', '')");

        awaitDocuments("SELECT _id FROM notes", "{'_id':'small'}");
        awaitDocuments("SELECT operation FROM connector_rejections", "{'operation':'pull'}", "{'operation':'pull'}");
    }

    @Test
    void documents_fill_an_empty_table_but_never_meet_existing_rows() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1)");
        dql("INSERT INTO stock DOCUMENTS ({'_id': 2, 'shelf': 3})");
        assertThatThrownBy(() -> connect("stock")).hasMessageContaining("one of them must start empty");

        sql("DELETE FROM stock");
        connect("stock");
        awaitConfirmation();
        assertThat(sql("SELECT id || ':' || shelf FROM stock")).containsExactly("2:3");
    }

    @Test
    void the_password_goes_only_to_an_approved_address() throws Exception {
        sql(STOCK);
        connect("stock");
        assertThatThrownBy(() ->
                        connectors.update("shop", json("{'postgres':'postgresql://a@127.0.0.1:1/b'}"), Role.ADMIN))
                .hasMessageContaining("needs the \"password\" again");
        assertThat(connectors.show("shop").toString()).doesNotContain(postgres.password());

        allowed = new FeedHosts(List.of());
        dql("INSERT INTO stock DOCUMENTS ({'_id': 1})");
        awaitState(Connector.State.FAILING);
        assertThat(sql("SELECT id FROM stock")).isEmpty();

        allowed = new FeedHosts(List.of("*"));
        awaitConfirmation();
        assertThat(sql("SELECT id FROM stock")).containsExactly("1");
    }

    @Test
    void both_sides_of_every_threshold_give_the_right_result() throws Exception {
        ThresholdCoverage coverage = new ThresholdCoverage();
        Tuning tiny = Tuning.production()
                .recordingTo(coverage)
                .with(CONNECTOR_PULL_ROWS, 3)
                .with(CONNECTOR_PULL_MEMORY_BYTES, 200)
                .with(CONNECTOR_PUSH_BYTES, 500)
                .with(CONNECTOR_HEARTBEAT_MS, 20)
                .with(CONNECTOR_PATIENCE_MS, 600)
                .with(CONNECTOR_RETAINED_WAL_BYTES, 100_000);
        try (Tuning.Scope scope = tiny.install();
                Connection other = session();
                Statement lock = other.createStatement()) {
            sql(STOCK + "CREATE TABLE unrelated (n int)");
            connect("stock");
            sql("INSERT INTO stock SELECT n, n FROM generate_series(1, 20) n; UPDATE stock SET shelf = 1");
            awaitDocuments("SELECT sum(shelf) AS n FROM stock", "{'n':20}");

            lock.execute("BEGIN; SELECT FROM stock FOR UPDATE");
            dql("UPDATE stock APPLY shelf INCREMENT BY 2");
            awaitDocuments("SELECT DISTINCT sqlState FROM connector_rejections", "{'sqlState':'55P03'}");
            lock.execute("COMMIT");
            awaitArrival();
            assertThat(sql("SELECT sum(shelf) FROM stock")).containsExactly("60");

            String writeLog = "INSERT INTO unrelated SELECT generate_series(1, 5000); SELECT pg_current_wal_lsn()";
            String written = sql(writeLog).getFirst();
            Wait.until(() -> !sql("SELECT 1 FROM pg_replication_slots WHERE confirmed_flush_lsn > '" + written + "'")
                    .isEmpty());

            sql("TRUNCATE ibid.positions, stock");
            awaitState(Connector.State.HALTED);
            sql(writeLog);
            Wait.until(() -> progress().retainedWalBytes() > 100_000);
            connectors.resync("shop", Connector.Keep.IBID);
            awaitState(Connector.State.STREAMING);
            awaitConfirmation();
            assertThat(sql("SELECT sum(shelf) FROM stock")).containsExactly("60");
        }
        assertThat(coverage.gaps(CONNECTOR_PULL_ROWS, CONNECTOR_PULL_MEMORY_BYTES, CONNECTOR_PUSH_BYTES))
                .isEmpty();
    }

    @Test
    void a_list_merges_with_edits_of_its_map_in_postgres() throws Exception {
        sql("CREATE TABLE things (id int PRIMARY KEY, items jsonb); INSERT INTO things VALUES (1, NULL)");
        connect("things");
        dql("ALTER SYSTEM SET schema = 'COLLECTION things (items LIST (ok BOOLEAN, n COUNTER))'");
        dql("UPDATE things SET items = array_append(items, {'_id': 'a'}, {'_id': 'b'}, {'_id': 'c', 'n': 1})");
        awaitConfirmation();
        connectors.close();
        dql("UPDATE things SET items = array_update(array_move(items, 'c', 'a'), 'b', {'ok': true})");
        dql("UPDATE things SET items = array_append(items, {'_id': 'd'})");
        sql("""
                UPDATE things SET items = jsonb_set(items - 'b', '{c,value,n}', '5')
                  || '{"z": {"at": [9000], "value": {"_id": "z"}}}'""");
        connectors = new Connectors(database, () -> allowed);
        awaitConfirmation();

        awaitDocuments("SELECT items FROM things", "{'items':[{'_id':'c','n':5},{'_id':'a'},{'_id':'d'},{'_id':'z'}]}");
        assertThat(sql("""
                SELECT key FROM things, jsonb_each(items) AS e (key, entry) WHERE entry -> 'at' IS NOT NULL
                ORDER BY translate(coalesce(entry ->> 'moved', entry ->> 'at'), '[]', '{}')::bigint[], key COLLATE "C"
                """)).containsExactly("c", "a", "d", "z");
        dql("UPDATE things SET items = []");
        awaitConfirmation();
        assertThat(sql("SELECT items FROM things")).containsExactly("{}");
        awaitDocuments("SELECT items FROM things", "{'items':[]}");
    }

    @Test
    void a_push_keeps_the_members_of_json_that_postgres_has_changed_meanwhile() throws Exception {
        sql("""
                CREATE TABLE things (id int PRIMARY KEY, doc jsonb, raw json);
                INSERT INTO things SELECT n, '{"a": {"x": 1, "y": 1}, "gone": 1, "old": 1}', NULL FROM generate_series(1, 3) n""");
        connect("things");
        connectors.close();
        dql("UPDATE things SET doc.a.x = 2, raw = {'device': 1}");
        dql("UPDATE things UNSET doc.gone WHERE _id = 1");
        dql("UPDATE things SET doc.b = null WHERE _id = 1");
        sql("""
                UPDATE things SET doc = jsonb_set(doc - 'old', '{a,y}', '3'), raw = '{"office": 1}' WHERE id = 1;
                UPDATE things SET doc = '[]' WHERE id = 2; DELETE FROM things WHERE id = 3""");
        connectors = new Connectors(database, () -> allowed);
        awaitConfirmation();

        String[] expected = {
            "{'_id':1,'doc':{'a':{'x':2,'y':3},'b':null},'raw':{'device':1,'office':1}}",
            "{'_id':2,'doc':{'a':{'x':2,'y':1},'gone':1,'old':1},'raw':{'device':1}}"
        };
        awaitDocuments("SELECT * FROM things ORDER BY _id", expected);
        assertThat(sql("SELECT json_build_object('_id', id, 'doc', doc, 'raw', raw) FROM things ORDER BY id"))
                .map(ConnectorTest::json)
                .containsExactly(json(expected[0]), json(expected[1]));
        awaitDocuments("SELECT _id.id AS id, sqlState FROM connector_rejections", "{'id':3,'sqlState':'02000'}");
    }

    @Test
    @Tag("long")
    void large_rows_are_patched_and_read_afresh_in_several_queries() throws Exception {
        sql("""
                CREATE TABLE things (id int PRIMARY KEY, n int CHECK (n > 0), doc jsonb);
                INSERT INTO things SELECT n, 1, jsonb_build_object('text', repeat('x', 200000)) FROM generate_series(30, 1, -1) n""");
        connect("things");
        dql("UPDATE things SET doc.seen = true");
        awaitConfirmation();
        dql("UPDATE things SET n = 0");
        awaitConfirmation();

        assertThat(sql("SELECT count(*) FROM things WHERE doc ?& ARRAY['text', 'seen']"))
                .containsExactly("30");
        assertThat(dql("SELECT sum(n) AS n FROM things")).containsExactly(json("{'n':30}"));
        assertThat(progress().rejections()).isEqualTo(30);
    }

    @Test
    @Tag("long")
    void an_added_default_and_an_attached_partition_reach_the_documents() throws Exception {
        try (Tuning.Scope scope =
                Tuning.production().with(CONNECTOR_HEARTBEAT_MS, 50).install()) {
            sql("""
                    CREATE TABLE lines (n int, "it's?" text, v int, PRIMARY KEY ("it's?", n)) PARTITION BY LIST ("it's?");
                    CREATE TABLE north PARTITION OF lines FOR VALUES IN ('north');
                    INSERT INTO lines SELECT n, 'north', 1 FROM generate_series(1, 100) n""");
            connect("lines");
            sql("""
                    CREATE TABLE south (LIKE lines); ALTER TABLE south REPLICA IDENTITY FULL;
                    INSERT INTO south SELECT n, 'o''s\\?', 1 FROM generate_series(1, 100) n;
                    ALTER TABLE lines ATTACH PARTITION south FOR VALUES IN ('o''s\\?')""");
            awaitDocuments("SELECT sum(v) AS v FROM lines", "{'v':200}");

            dql("UPDATE lines SET tax = 1000 WHERE _id.n = 100");
            awaitConfirmation();
            sql("ALTER TABLE lines ADD tax int DEFAULT 7");
            allow("lines.tax");
            for (int n = 1; n <= 50; n++) {
                sql("UPDATE lines SET tax = 8, v = 2 WHERE n = " + n);
            }
            awaitDocuments("SELECT sum(v) AS v, sum(tax) AS tax FROM lines", "{'v':300,'tax':1500}");
            awaitDocuments(
                    "SELECT `values` FROM connector_rejections", "{'values':{'tax':1000}}", "{'values':{'tax':1000}}");

            assertThat(connectors.unapplied("shop").retry(null).retried()).isEqualTo(2);
            waiting().untilValue(() -> sql("SELECT sum(tax) FROM lines"), List.of("3486")::equals);

            sql("TRUNCATE south");
            awaitDocuments("SELECT count(*) AS n FROM lines", "{'n':100}");
        }
    }

    @Test
    @Tag("long")
    void a_reference_to_a_later_part_of_a_large_commit_holds() throws Exception {
        try (Tuning.Scope scope =
                Tuning.production().with(CONNECTOR_PUSH_BYTES, 500).install()) {
            sql("CREATE TABLE staff (id int PRIMARY KEY, boss int REFERENCES staff)");
            connect("staff");
            connectors.close();
            dql("INSERT INTO staff DOCUMENTS ({'_id': 1000})");
            dql(IntStream.range(1, 400)
                    .mapToObj(id -> "({'_id': %d, 'boss': %d})".formatted(id, id + 1))
                    .collect(Collectors.joining(
                            ", ", "INSERT INTO staff DOCUMENTS ", ", ({'_id': 400}), ({'_id': 401, 'boss': 999})")));
            connectors = new Connectors(database, () -> allowed);
            awaitConfirmation();

            assertThat(sql("SELECT count(*) FROM staff")).containsExactly("401");
            awaitDocuments("SELECT count(*) AS n FROM staff", "{'n':402}");
            awaitDocuments(
                    "SELECT _id.id AS id, sqlState, state FROM connector_rejections",
                    "{'id':401,'sqlState':'23503','state':'waiting'}");
        }
    }

    @Test
    @Tag("long")
    void a_commit_that_cannot_be_divided_passes_rows_that_are_always_locked() throws Exception {
        sql("""
                CREATE TABLE staff (id int PRIMARY KEY, boss int REFERENCES staff);
                INSERT INTO staff SELECT generate_series(1, 12)""");
        connect("staff");
        whileLocking("staff", IntStream.rangeClosed(1, 12), () -> {
            dql(IntStream.rangeClosed(1, 12)
                    .mapToObj("({'_id': %d, 'boss': 100})"::formatted)
                    .collect(Collectors.joining(
                            ", ", "INSERT INTO staff DOCUMENTS ", ", ({'_id': 100}) ON ID CONFLICT DO UPDATE")));
            awaitArrival();
        });

        assertThat(sql("SELECT count(*) FROM staff WHERE boss = 100")).containsExactly("12");
        assertThat(progress().rejections()).isZero();
    }

    @Test
    @Tag("long")
    void a_commit_that_cannot_be_divided_passes_the_busy_table_of_a_trigger() throws Exception {
        sql("""
                CREATE TABLE staff (id int PRIMARY KEY, boss int REFERENCES staff);
                CREATE TABLE totals (id int PRIMARY KEY, n int); INSERT INTO totals VALUES (1, 0);
                """ + trigger("staff", "UPDATE public.totals SET n = n + 1"));
        connect("staff");
        whileLocking("totals", IntStream.of(1, 1, 1), () -> {
            dql("INSERT INTO staff DOCUMENTS ({'_id': 1, 'boss': 3}), ({'_id': 2, 'boss': 3}), ({'_id': 3})");
            awaitArrival();
        });

        assertThat(sql("SELECT count(*) FROM staff; SELECT n FROM totals")).containsExactly("3", "3");
        assertThat(progress().rejections()).isZero();
    }

    @Test
    @Tag("long")
    void a_change_keeps_its_place_in_the_queue_of_a_row() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1, 5)");
        connect("stock");
        whileLocking("stock", IntStream.of(1, 1, 1, 1), () -> {
            dql("UPDATE stock APPLY shelf INCREMENT BY 1");
            awaitArrival();
        });

        assertThat(sql("SELECT shelf FROM stock")).containsExactly("6");
    }

    @Test
    @Tag("long")
    void a_forgotten_transaction_delays_only_its_locked_row() throws Exception {
        try (Tuning.Scope scope =
                        Tuning.production().with(CONNECTOR_PATIENCE_MS, 3_000).install();
                Connection other = session();
                Statement forgotten = other.createStatement()) {
            sql(
                    "CREATE TABLE staff (id int PRIMARY KEY, boss int REFERENCES staff); INSERT INTO staff VALUES (1), (2)");
            connect("staff");
            forgotten.execute("BEGIN; SELECT FROM staff WHERE id = 2 FOR UPDATE");
            dql("INSERT INTO staff DOCUMENTS ({'_id': 1, 'boss': 3}), ({'_id': 2, 'boss': 3}), ({'_id': 3})"
                    + " ON ID CONFLICT DO UPDATE");
            waiting().untilTrue(() -> {
                assertThat(sql("SELECT pid FROM pg_locks WHERE relation = 'staff'::regclass"
                                + " AND locktype = 'relation' AND mode = 'ExclusiveLock'"))
                        .isEmpty();
                return !dql("SELECT * FROM connector_rejections WHERE sqlState = '55P03'")
                        .isEmpty();
            });
            assertThat(sql("SELECT id FROM staff WHERE boss = 3")).containsExactly("1");
            forgotten.execute("COMMIT");
            awaitArrival();

            assertThat(sql("SELECT id FROM staff WHERE boss = 3 ORDER BY id")).containsExactly("1", "2");
        }
    }

    /** Waits until no write is pending or waiting. */
    private void awaitArrival() {
        awaitConfirmation();
        awaitDocuments("SELECT * FROM connector_rejections");
    }

    /** Runs an action while a session for each id locks that row again and again, for longer than the lock timeout. */
    private void whileLocking(String table, IntStream ids, Runnable action) throws Exception {
        AtomicBoolean isDone = new AtomicBoolean();
        List<Future<?>> sessions = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            try {
                for (int id : ids.toArray()) {
                    String hold = "SELECT FROM %s WHERE id = %d FOR UPDATE; SELECT pg_sleep(0.6 + random() / 2)"
                            .formatted(table, id);
                    sessions.add(threads.submit(() -> {
                        try (Connection other = session()) {
                            while (!isDone.get()) {
                                Sql.execute(other, hold);
                            }
                        }
                        return null;
                    }));
                }
                Wait.until(() -> sql("SELECT pid FROM pg_locks WHERE mode = 'RowShareLock' AND relation = '" + table
                                        + "'::regclass")
                                .size()
                        >= sessions.size());
                action.run();
            } finally {
                isDone.set(true);
            }
            for (Future<?> session : sessions) {
                session.get();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void keeping_ibid_can_replace_a_referenced_unique_row(int pushBytes) throws Exception {
        try (Tuning.Scope scope =
                Tuning.production().with(CONNECTOR_PUSH_BYTES, pushBytes).install()) {
            sql("""
                    CREATE TABLE orders (id int PRIMARY KEY, code text UNIQUE);
                    CREATE TABLE lines (id int PRIMARY KEY, parent int REFERENCES orders);
                    INSERT INTO orders VALUES (1, 'a'); INSERT INTO lines VALUES (1, 1), (2, 1)""");
            connect("orders", "lines");
            allowed = new FeedHosts(List.of());
            dql("DELETE FROM lines");
            dql("DELETE FROM orders");
            dql("INSERT INTO orders DOCUMENTS ({'_id': 2, 'code': 'a'})");
            connectors.resync("shop", Connector.Keep.IBID);
            allowed = new FeedHosts(List.of("*"));
            awaitState(Connector.State.STREAMING);
            awaitConfirmation();

            assertThat(sql("SELECT id FROM orders; SELECT id FROM lines")).containsExactly("2");
            assertThat(dql("SELECT _id FROM orders")).containsExactly(json("{'_id':2}"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    @Tag("long")
    void writes_between_the_events_of_a_resync_keep_their_order(int pushBytes) throws Exception {
        try (Tuning.Scope scope =
                Tuning.production().with(CONNECTOR_PUSH_BYTES, pushBytes).install()) {
            sql("""
                    CREATE TABLE orders (id int PRIMARY KEY, code text UNIQUE, note text);
                    CREATE TABLE lines (id int PRIMARY KEY, parent int REFERENCES orders, note text);
                    INSERT INTO orders VALUES (1, 'a'); INSERT INTO lines VALUES (1, 1), (2, 1)""");
            connect("orders", "lines");
            connectors.close();
            dql("DELETE FROM lines");
            dql("DELETE FROM orders");
            dql("INSERT INTO orders DOCUMENTS ({'_id': 2, 'code': 'a', 'note': 'first'})");
            keepIbidWhileWriting(2, () -> {
                dql("UPDATE orders SET note = 'second'");
                dql("INSERT INTO lines DOCUMENTS ({'_id': 3, 'parent': 2})");
                dql("UPDATE lines SET parent = 9");
                dql("UPDATE lines SET note = 'last'");
            });

            assertThat(sql("SELECT orders::text FROM orders; SELECT lines::text FROM lines"))
                    .containsExactly("(2,a,second)", "(3,2,)");
            assertThat(dql("SELECT `values` AS lost FROM connector_rejections WHERE operation != 'resync'"))
                    .containsExactly(json("{'lost':{'parent':9}}"));

            // The note waits behind the move, which waits for its parent.
            sql("INSERT INTO orders VALUES (9)");
            waiting().untilValue(() -> sql("SELECT lines::text FROM lines"), List.of("(3,9,last)")::equals);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void a_cascade_during_a_resync_spares_a_row_whose_move_is_delayed(boolean movesDuringCopy) throws Exception {
        sql("""
                CREATE TABLE orders (id int PRIMARY KEY);
                CREATE TABLE lines (id int PRIMARY KEY, parent int REFERENCES orders ON DELETE CASCADE, code text UNIQUE);
                CREATE TABLE notes (id int PRIMARY KEY, line int REFERENCES lines); INSERT INTO orders VALUES (1), (2);
                INSERT INTO lines VALUES (1, 1, 'a'), (2, 2, 'b'); INSERT INTO notes VALUES (1)""");
        connect("orders", "lines", "notes");
        connectors.close();
        dql("UPDATE lines SET code = 'b', parent = %d WHERE _id = 1".formatted(movesDuringCopy ? 1 : 2));
        keepIbidWhileWriting(1, () -> {
            if (movesDuringCopy) {
                dql("UPDATE lines SET parent = 2 WHERE _id = 1");
            }
            dql("DELETE FROM orders WHERE _id = 1");
            dql("UPDATE lines SET code = 'c' WHERE _id = 2");
        });

        assertThat(sql("TABLE orders; SELECT lines::text FROM lines ORDER BY id"))
                .containsExactly("2", "(1,2,b)", "(2,2,c)");
        assertThat(dql("SELECT * FROM lines")).hasSize(2);
    }

    @Test
    @Tag("long")
    void keeping_ibid_moves_a_row_before_the_deletion_of_its_parent_cascades() throws Exception {
        sql("""
                CREATE TABLE orders (id int PRIMARY KEY);
                CREATE TABLE lines (id int PRIMARY KEY, parent int REFERENCES orders ON DELETE CASCADE);
                INSERT INTO orders VALUES (1), (2); INSERT INTO lines VALUES (1, 1)""");
        connect("orders", "lines");
        connectors.close();
        dql("UPDATE lines SET parent = 2");
        dql("DELETE FROM orders WHERE _id = 1");
        keepIbidWhileWriting(1, () -> {});

        assertThat(sql("TABLE orders; SELECT lines::text FROM lines")).containsExactly("2", "(1,2)");
    }

    @Test
    @Tag("long")
    void an_update_is_not_rejected_if_a_resync_inserts_its_row_afterwards() throws Exception {
        sql("""
                CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1);
                CREATE TABLE lines (id int PRIMARY KEY, parent int REFERENCES orders, note text)""");
        connect("orders", "lines");
        connectors.close();
        dql("INSERT INTO orders DOCUMENTS ({'_id': 2})");
        dql("INSERT INTO lines DOCUMENTS ({'_id': 1})");
        keepIbidWhileWriting(1, () -> dql("UPDATE lines SET note = 'late'"));

        assertThat(sql("SELECT note FROM lines")).containsExactly("late");
        assertThat(dql("SELECT * FROM connector_rejections")).isEmpty();
    }

    @Test
    @Tag("long")
    void a_repeated_merge_during_a_resync_counts_once() throws Exception {
        sql(STOCK + """
                ALTER TABLE stock ADD UNIQUE (note); INSERT INTO stock VALUES (1, 10, 'a'), (2, 10, 'b');
                CREATE TABLE holds (id int PRIMARY KEY, item int REFERENCES stock); INSERT INTO holds VALUES (1)""");
        connect("stock", "holds");
        connectors.close();
        dql("UPDATE stock SET note = 'b' WHERE _id = 1");
        FieldWrite increment = new FieldWrite(
                io.ibid.core.value.Path.of("shelf"),
                new Dot(5, new Actor(1, 1)),
                new FieldWrite.CounterShare(0, 0, 0, -1));
        FeedEvent merge = new ConnectorEvent(
                        1_000,
                        new DocumentKey("stock", DocumentId.of(Value.of(1))),
                        json("{'shelf':10}"),
                        json("{'shelf':9}"),
                        false,
                        ConnectorEvent.Origin.MERGE,
                        List.of(increment))
                .encode(System.currentTimeMillis());
        int feed = database.feeds().feeds().definitions().firstKey();
        keepIbidWhileWriting(1, () -> {
            assertThatCode(() -> database.feeds()
                            .write(head -> new Change.Feeds(
                                    HybridClock.at(merge.timeMs()),
                                    new FeedStep.Backfill(feed, List.of(merge, merge), null))))
                    .doesNotThrowAnyException();
            dql("UPDATE stock SET note = 'c' WHERE _id = 2");
        });

        assertThat(sql("SELECT stock::text FROM stock ORDER BY id")).containsExactly("(1,9,b)", "(2,10,c)");
    }

    private long lastSequence() {
        return database.feeds()
                .feeds()
                .outboxes()
                .firstEntry()
                .getValue()
                .next()
                .sequence();
    }

    /** Resyncs the stopped connector, and writes between two batches, when the copy has added this many events. */
    private void keepIbidWhileWriting(int events, Runnable writes) throws Exception {
        FeedHosts none = new FeedHosts(List.of());
        allowed = none;
        long start = lastSequence();
        AtomicBoolean hasWritten = new AtomicBoolean();
        // The copy checks the host before each batch.
        connectors = new Connectors(database, () -> {
            if (!allowed.equals(none) && lastSequence() == start + events && !hasWritten.getAndSet(true)) {
                writes.run();
            }
            return allowed;
        });
        connectors.resync("shop", Connector.Keep.IBID);
        allowed = new FeedHosts(List.of("*"));
        awaitState(Connector.State.STREAMING);
        awaitConfirmation();
        assertThat(hasWritten).isTrue();
    }

    @Test
    void keeping_ibid_deletes_only_the_rows_of_deleted_documents() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1, 5), (2, 6)");
        connect("stock");
        connectors.close();
        dql("EVICT FROM stock WHERE _id = 1");
        dql("DELETE FROM stock WHERE _id = 2");
        sql("TRUNCATE ibid.positions, stock; INSERT INTO stock VALUES (1, 5), (2, 6), (3, 7)");
        connectors = new Connectors(database, () -> allowed);
        awaitState(Connector.State.HALTED);
        connectors.resync("shop", Connector.Keep.IBID);
        awaitState(Connector.State.STREAMING);
        awaitConfirmation();

        assertThat(sql("SELECT id FROM stock ORDER BY id")).containsExactly("1", "3");
        awaitDocuments("SELECT _id, shelf FROM stock ORDER BY _id", "{'_id':1,'shelf':5}", "{'_id':3,'shelf':7}");
    }

    @Test
    @Tag("long")
    void the_second_attempt_of_a_first_copy_writes_only_what_differs() throws Exception {
        sql(STOCK + "INSERT INTO stock SELECT n, 1 FROM generate_series(1, 2500) n");
        connectors.close();
        FeedHosts none = new FeedHosts(List.of());
        AtomicBoolean stopsAfterOneBatch = new AtomicBoolean(true);
        connectors = new Connectors(
                database,
                () -> stopsAfterOneBatch.get() && ConnectedDocuments.hasDocuments(database, "stock") ? none : allowed);
        sql(SetupSql.of("shop", LocalPostgres.USER, List.of("stock"), List.of()));
        String request = "{'name':'shop','postgres':'%s','password':'%s','tables':['stock'],'counters':['stock.shelf']}"
                .formatted(postgres.url("postgres"), postgres.password());
        connectors.create(json(request), Role.ADMIN);
        awaitState(Connector.State.FAILING);
        awaitDocuments("SELECT count(*) AS n FROM stock", "{'n':2000}");
        long copiedAt = commitOfStock(4);

        sql("DELETE FROM stock WHERE id = 1; UPDATE stock SET shelf = 11 WHERE id = 2");
        dql("UPDATE stock APPLY shelf INCREMENT BY 100 WHERE _id = 3");
        stopsAfterOneBatch.set(false);
        awaitState(Connector.State.STREAMING);
        awaitConfirmation();

        awaitDocuments("SELECT count(*) AS n, sum(shelf) AS total FROM stock", "{'n':2499,'total':2609}");
        assertThat(sql("SELECT sum(shelf) FROM stock")).containsExactly("2609");
        assertThat(commitOfStock(4)).isEqualTo(copiedAt);
    }

    @Test
    @Tag("long")
    void an_interrupted_first_copy_resumes_after_its_last_row() throws Exception {
        interruptFirstCopy();
        sql("""
                UPDATE stock SET shelf = shelf + 10 WHERE n IN (1, 2500); DELETE FROM stock WHERE n IN (2, 2499);
                INSERT INTO stock VALUES (0, 'it''s', 100), (2501, 'it''s', 100);
                UPDATE stock SET n = 3000 WHERE n = 3; UPDATE stock SET n = -1 WHERE n = 2498; INSERT INTO staff VALUES (0)""");
        dql("UPDATE stock APPLY shelf INCREMENT BY 1000 WHERE _id.n = 1");
        finishFirstCopy();

        assertThat(sql("SELECT sum(shelf) FROM stock")).containsExactly("3718");
        assertThat(progress().copiedRows()).isEqualTo(500);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots; UPDATE stock SET shelf = 2",
                "ALTER TABLE stock ALTER shelf TYPE bigint USING 2"
            })
    @Tag("long")
    void an_interrupted_first_copy_starts_over_if_its_slot_lacks_changes(String change) throws Exception {
        interruptFirstCopy();
        sql(change);
        finishFirstCopy();

        assertThat(dql("SELECT DISTINCT shelf FROM stock")).containsExactly(json("{'shelf':2}"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER TABLE stock DROP CONSTRAINT stock_pkey, ADD PRIMARY KEY (n, shop)",
                "ALTER TABLE stock ALTER shop TYPE text COLLATE \"POSIX\"",
                "REINDEX TABLE stock"
            })
    @Tag("long")
    void an_interrupted_first_copy_reads_a_table_again_whose_order_may_have_changed(String change) throws Exception {
        interruptFirstCopy();
        sql("INSERT INTO stock VALUES (0, 'till', 1);" + change);
        finishFirstCopy();

        assertThat(progress().copiedRows()).isEqualTo(2_501);
    }

    @Test
    @Tag("long")
    void a_checkpoint_without_the_state_of_its_copy_starts_that_copy_over() throws Exception {
        interruptFirstCopy();
        int feed = database.feeds().feeds().definitions().firstKey();
        Value.Struct earlier = json("""
                {'generation':'g','lsn':0,'sequence':0,'offset':0,'rejections':0,
                 'copy':{'kind':'FIRST','uploads':[],'startedMs':1}}""");
        database.feeds()
                .write(head -> head.localState(List.of(new SidePut(FeedKeys.checkpoint(feed), Cbor.encode(earlier)))));
        finishFirstCopy();

        assertThat(progress().copiedRows()).isEqualTo(2_501);
    }

    /** Stops the connector when it has copied {@code staff}, and 2,000 of the 2,500 rows of {@code stock}. */
    private void interruptFirstCopy() throws Exception {
        sql("""
                CREATE TABLE staff (id int PRIMARY KEY); INSERT INTO staff VALUES (1);
                CREATE TABLE stock (n int, shop text, shelf int, boss int REFERENCES staff, PRIMARY KEY (shop, n));
                INSERT INTO stock SELECT n, 'it''s', 1 FROM generate_series(1, 2500) n ORDER BY md5(n::text)""");
        connectors.close();
        FeedHosts none = new FeedHosts(List.of());
        connectors =
                new Connectors(database, () -> ConnectedDocuments.hasDocuments(database, "stock") ? none : allowed);
        create("stock", "staff");
        awaitState(Connector.State.FAILING);
        connectors.close();
        assertThat(dql("SELECT count(*) AS n FROM stock")).containsExactly(json("{'n':2000}"));
    }

    private void finishFirstCopy() {
        connectors = new Connectors(database, () -> allowed);
        awaitState(Connector.State.STREAMING);
        awaitConfirmation();
        Wait.untilAsserted(() -> {
            assertThat(dql("SELECT _id.n AS n, shelf FROM stock ORDER BY _id.n"))
                    .isEqualTo(sql("SELECT json_build_object('n', n, 'shelf', shelf) FROM stock ORDER BY n").stream()
                            .map(ConnectorTest::json)
                            .toList());
            assertThat(dql("SELECT * FROM staff")).hasSameSizeAs(sql("TABLE staff"));
        });
    }

    private long commitOfStock(int id) {
        DocumentKey key = new DocumentKey("stock", DocumentId.of(Value.of(id)));
        return database.feeds()
                .readPublished(published ->
                        Objects.requireNonNull(published.image().record(key)).commit());
    }

    @Test
    void a_copy_that_exceeds_the_retention_survives_the_next_write() throws Exception {
        sql(STOCK);
        dql(IntStream.rangeClosed(1, 100)
                .mapToObj("({'_id': %d})"::formatted)
                .collect(Collectors.joining(", ", "INSERT INTO stock DOCUMENTS ", "")));
        sql(SetupSql.of("shop", LocalPostgres.USER, List.of("stock"), List.of()));
        sql("""
                CREATE FUNCTION obstacle() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE object_in_use; END';
                CREATE TRIGGER obstacle BEFORE UPDATE ON ibid.positions
                FOR EACH ROW WHEN (NEW.sequence > OLD.sequence) EXECUTE FUNCTION obstacle()""");
        String request = "{'name':'shop','postgres':'%s','password':'%s','tables':['stock'],'retentionBytes':1024}"
                .formatted(postgres.url("postgres"), postgres.password());
        connectors.create(json(request), Role.ADMIN);
        awaitState(Connector.State.FAILING);
        assertThat(connectors.show("shop").pendingBytes()).isGreaterThan(1024);

        dql("INSERT INTO stock DOCUMENTS ({'_id': 101})");
        assertThat(connectors.show("shop").pendingEvents()).isEqualTo(101);
        sql("DROP FUNCTION obstacle CASCADE");
        awaitConfirmation();

        assertThat(sql("SELECT count(*) FROM stock")).containsExactly("101");
        waiting().untilValue(() -> connectors.show("shop").settings().get("retentionBytes"), Value.of(1024)::equals);
    }

    @Test
    @Tag("long")
    void the_ledgers_entry_for_a_whole_author_covers_no_future_statement() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1)");
        connect("stock");
        connectors.close();
        DocumentKey key = new DocumentKey("stock", DocumentId.of(Value.of(1)));
        Actor actor = database.feeds()
                .readPublished(
                        published -> Objects.requireNonNull(published.image().record(key))
                                .vv()
                                .actor(0));
        byte[] ofStatements = new Author(actor).connector().name().bytes();
        UUID author = UUID.nameUUIDFromBytes(Arrays.copyOf(ofStatements, 12));
        sql("INSERT INTO ibid.ledger SELECT slot_name, '%s', %d, 0, 0 FROM pg_replication_slots"
                .formatted(author, Long.MAX_VALUE));
        long beforeMs = System.currentTimeMillis();
        connectors = new Connectors(database, () -> allowed);

        String query = "SELECT hlc FROM ibid.ledger WHERE key = '" + author + "'";
        long hlc = Wait.until(() -> Long.parseLong(sql(query).getFirst()), found -> found != Long.MAX_VALUE);
        assertThat(HybridClock.milliseconds(hlc) - 5 * 60_000).isBetween(beforeMs, System.currentTimeMillis());
    }

    @Test
    @Tag("long")
    void the_author_of_a_pulled_value_is_listed_as_local() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1, 1, 'a')");
        connect("stock");
        Value.Struct sibling = (Value.Struct)
                dql("SELECT siblings(note)[0].author AS id FROM stock").getFirst();

        assertThat(dql("SELECT _id AS id FROM system:authors WHERE isLocal"))
                .hasSize(2)
                .contains(sibling);
    }

    @Test
    void a_dropped_database_leaves_no_slot() throws Exception {
        sql(STOCK);
        connect("stock");
        assertThat(sql("SELECT slot_name FROM pg_replication_slots")).hasSize(1);

        connectors.closeDropped();
        Wait.until(() -> sql("SELECT slot_name FROM pg_replication_slots").isEmpty());
    }

    @Test
    @Tag("long")
    void a_transaction_of_100000_rows_passes_in_each_direction() throws Exception {
        sql(STOCK);
        connect("stock");
        long before = database.publishedCommit();
        sql("INSERT INTO stock SELECT n, 1, 'note' FROM generate_series(1, 100000) n");
        Wait.until(() -> progress().pulledRows() == 100_000);
        assertThat(database.publishedCommit()).isEqualTo(before + 1);

        dql("UPDATE stock APPLY shelf INCREMENT BY 1");
        awaitConfirmation();
        assertThat(sql("SELECT sum(shelf) FROM stock")).containsExactly("200000");
        awaitDocuments("SELECT sum(shelf) AS n FROM stock", "{'n':200000}");
    }

    @Test
    @Tag("long")
    void a_backlog_on_few_documents_arrives_although_a_trigger_changes_each_echo() throws Exception {
        int rounds = Integer.getInteger("ibid.events", 10_000) / 20;
        sql(STOCK + """
                INSERT INTO stock SELECT generate_series(1, 20);
                CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.note = NEW.shelf; RETURN NEW; END';
                CREATE TRIGGER stamp BEFORE UPDATE ON stock FOR EACH ROW EXECUTE FUNCTION stamp()""");
        connect("stock");
        connectors.close();
        for (int i = 0; i < rounds; i++) {
            dql("UPDATE stock APPLY shelf INCREMENT BY 1");
        }
        long startNs = System.nanoTime();
        connectors = new Connectors(database, () -> allowed);
        waiting().untilTrue(() -> {
            assertThat(dql("SELECT DISTINCT shelf FROM stock")).containsExactly(json("{'shelf':" + rounds + "}"));
            return connectors.show("shop").pendingEvents() == 0;
        });
        System.out.println("Drained after " + (System.nanoTime() - startNs) / 1_000_000 + " ms");

        assertThat(sql("SELECT DISTINCT note FROM stock")).containsExactly(String.valueOf(rounds));
    }
}
