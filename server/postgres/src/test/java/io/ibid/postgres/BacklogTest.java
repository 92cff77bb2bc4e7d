package io.ibid.postgres;

import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PUSH_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.server.feed.Connectors;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How PostgreSQL judges the final states of a device's offline writes. */
class BacklogTest extends BacklogFixture {
    private static final String LISTS = """
            CREATE TABLE lists (id int PRIMARY KEY, name text NOT NULL UNIQUE CHECK (name <> 'bad'));
            CREATE TABLE items (id int PRIMARY KEY, list int REFERENCES lists ON DELETE %s, n int CHECK (n > 0));
            INSERT INTO lists VALUES (1, 'todo'); INSERT INTO items VALUES (1, 1, 1), (2, 1, 1)""";

    @Test
    void an_offline_correction_beats_only_the_undo_of_its_rejected_write() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, price int CHECK (price > 0));
                INSERT INTO t VALUES (1, 5), (2, 5), (3, 5), (4, NULL)""");
        connectTables("{'t':{}}");
        pushAfterNextWrite("UPDATE t SET price = -1", "UPDATE t SET price = CASE WHEN _id = 3 THEN -2 ELSE 6 END");
        sql("UPDATE t SET price = 9 WHERE id = 2");
        awaitDocuments("SELECT price FROM t WHERE _id = 2", "{'price':9}");

        // The correction's own echo must not beat the next one either.
        pushAfterNextWrite("UPDATE t SET tick = 1", "UPDATE t SET price = 7 WHERE _id = 1");
        assertThat(rows("t")).containsExactly("(1,6)", "(2,9)", "(3,5)", "(4,6)");
        sync();

        assertThat(rows("t")).containsExactly("(1,7)", "(2,9)", "(3,5)", "(4,6)");
        awaitDocuments("SELECT _id.id AS id FROM connector_rejections WHERE `values`.price = -2", "{'id':3}");
    }

    @Test
    @Tag("long")
    void a_correction_of_an_evicted_document_is_listed_if_the_backend_has_written_its_field_since() throws Exception {
        sql("CREATE TABLE t (id int PRIMARY KEY, price int CHECK (price > 0)); INSERT INTO t VALUES (1, 5)");
        connectTables("{'t':{}}");
        pushAfterNextWrite("UPDATE t SET price = -1", "UPDATE t SET price = 6");
        sql("UPDATE t SET price = 7");
        awaitDocuments("SELECT price FROM t", "{'price':7}");
        dql("EVICT FROM t WHERE _id = 1");
        sync();

        assertThat(rows("t")).containsExactly("(1,7)");
        awaitListed("{'id':1,'s':'23514','v':{'price':-1}}", "{'id':1,'s':'40001','v':{'price':6}}");
    }

    @Test
    void a_correction_arrives_after_the_server_has_evicted_its_undone_document() throws Exception {
        sql(
                "CREATE TABLE t (id int PRIMARY KEY, price int CHECK (price > 0), note text); INSERT INTO t VALUES (1, 5, 'a')");
        connectTables("{'t':{}}");
        pushAfterNextWrite("UPDATE t SET price = -1", "UPDATE t SET price = 6");
        sql("UPDATE t SET note = 'b'");
        awaitDocuments("SELECT price, note FROM t", "{'price':5,'note':'b'}");
        dql("EVICT FROM t WHERE _id = 1");
        sync();

        assertThat(rows("t")).containsExactly("(1,6,b)");
        awaitDocuments("SELECT price, note FROM t", "{'price':6,'note':'b'}");
    }

    @Test
    @Tag("long")
    void a_write_that_loses_to_a_reread_row_is_listed() throws Exception {
        sql("CREATE TABLE t (id int PRIMARY KEY, price int, note text); INSERT INTO t VALUES (1, 5, 'a'), (2, 5, 'a')");
        connectTables("{'t':{}}");
        offline("UPDATE t SET price = 6");
        dql("EVICT FROM t WHERE _id = 1");
        sql("UPDATE t SET note = 'b'");
        awaitDocuments("SELECT note FROM t", "{'note':'b'}", "{'note':'b'}");
        sync();

        assertThat(rows("t")).containsExactly("(1,5,b)", "(2,6,b)");
        awaitListed("{'id':1,'s':'40001','v':{'price':6}}");
    }

    @Test
    @Tag("long")
    void an_update_without_a_row_is_listed_unless_a_later_write_deletes_its_document() throws Exception {
        sql("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1), (2, 1)");
        connectTables("{'t':{}}");
        connectors.close();
        sql("DELETE FROM t");
        dql("UPDATE t SET n = 2");
        dql("DELETE FROM t WHERE _id = 1");
        connectors = new Connectors(database, () -> allowed);
        awaitConfirmation();

        awaitListed("{'id':2,'s':'02000','v':{'n':2}}");
        awaitDocuments("SELECT * FROM t");
    }

    /** The server gets the first write, and pushes it only after the device has made the second one offline. */
    private void pushAfterNextWrite(String delivered, String next) {
        connectors.close();
        offline(delivered);
        deliver();
        disconnect();
        offline(next);
        connectors = new Connectors(database, () -> allowed);
        awaitConfirmation();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void only_the_refused_write_of_a_document_is_undone(int pushBytes) throws Exception {
        try (Tuning.Scope scope = pushing(pushBytes)) {
            sql("""
                    CREATE TABLE t (id int PRIMARY KEY, note text, price int DEFAULT 1 CHECK (price > 0), n int UNIQUE);
                    INSERT INTO t VALUES (1, NULL, 5, 0), (3, NULL, 5, 7)""");
            connectTables("{'t':{'counters':['n']}}");
            offline(
                    "UPDATE t SET note = 'kept' WHERE _id = 1",
                    "UPDATE t APPLY n INCREMENT BY 2 WHERE _id = 1",
                    "UPDATE t SET price = -1 WHERE _id = 1",
                    "INSERT INTO t DOCUMENTS ({'_id': 2, 'note': 'new', 'price': 3})",
                    "UPDATE t SET price = 'text' WHERE _id = 2",
                    "UPDATE t SET price = 6 WHERE _id = 3",
                    "UPDATE t APPLY n INCREMENT BY -5 WHERE _id = 3");
            sync();

            assertThat(rows("t")).containsExactly("(1,kept,5,2)", "(2,new,1,)", "(3,,6,7)");
            awaitListed(
                    "{'id':1,'s':'23514','v':{'price':-1}}",
                    "{'id':2,'s':'22P02','v':{'price':'text'}}",
                    "{'id':3,'s':'23505','v':{'n':2}}");
            awaitDocuments("SELECT price FROM t ORDER BY _id", "{'price':5}", "{'price':1}", "{'price':6}");
        }
    }

    @Test
    void fields_that_are_valid_only_together_stay_beside_a_refused_one() throws Exception {
        sql("CREATE TABLE t (id int PRIMARY KEY, a int, b int, c int CHECK (c > 0), CHECK (a = b));"
                + "INSERT INTO t VALUES (1, 1, 1, 1)");
        connectTables("{'t':{}}");
        offline("UPDATE t SET a = 2", "UPDATE t SET c = 0", "UPDATE t SET b = 2");
        sync();

        assertThat(rows("t")).containsExactly("(1,2,2,1)");
        awaitListed("{'id':1,'s':'23514','v':{'c':0}}");
    }

    @Test
    void lines_reach_an_order_that_was_paid_after_them() throws Exception {
        sql(
                """
                CREATE TABLE orders (id int PRIMARY KEY, state text NOT NULL DEFAULT 'open', total int NOT NULL);
                CREATE TABLE lines (id int PRIMARY KEY, parent int REFERENCES orders);
                INSERT INTO orders VALUES (1, 'open', 0);
                """
                        + trigger(
                                "lines",
                                "IF NOT EXISTS (SELECT FROM orders WHERE id = NEW.parent AND state = 'open') THEN RAISE 'closed'; END IF"));
        connectTables("{'orders':{},'lines':{}}");
        offline(
                "INSERT INTO orders DOCUMENTS ({'_id': 2, 'state': 'open', 'total': 0})",
                "INSERT INTO lines DOCUMENTS ({'_id': 11, 'parent': 1})",
                "INSERT INTO lines DOCUMENTS ({'_id': 21, 'parent': 2})",
                "INSERT INTO lines DOCUMENTS ({'_id': 22, 'parent': 2})",
                "UPDATE orders SET state = 'paid', total = 9",
                "INSERT INTO lines DOCUMENTS ({'_id': 10, 'parent': 1})");
        sync();

        assertThat(rows("orders")).containsExactly("(1,paid,9)", "(2,paid,9)");
        assertThat(rows("lines")).containsExactly("(11,1)", "(21,2)", "(22,2)");
        awaitListed("{'id':10,'s':'P0001','v':{'parent':1}}");
    }

    /** One sale of 11 leaves the same state, and a part of that sale is a write that nobody has made. */
    @Test
    @Tag("long")
    void the_share_of_a_counter_is_never_divided() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1, 10)");
        connectTables("{'stock':{'counters':['shelf']}}");
        offline("UPDATE stock SET note = 'kept'");
        offline(Collections.nCopies(11, "UPDATE stock APPLY shelf INCREMENT BY -1")
                .toArray(String[]::new));
        sync();

        assertThat(rows("stock")).containsExactly("(1,10,kept)");
        awaitDocuments("SELECT increments FROM connector_rejections", "{'increments':{'shelf':-11}}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            text UNIQUE                                        | 'a'   | 'b'   | 'c'
            int NOT NULL UNIQUE CHECK (v > 0)                  | 1     | 2     | 3
            varchar(3) NOT NULL UNIQUE CHECK (v ~ '^[A-Z]-.$') | 'K-1' | 'K-2' | 'K-3'
            int UNIQUE DEFERRABLE INITIALLY DEFERRED           | 1     | 2     | 3
            """)
    void a_swap_passes_beside_bad_writes(String column, String a, String b, String c) throws Exception {
        sql(
                "CREATE TABLE t (id int PRIMARY KEY, v %s, n int CHECK (n > 0)); INSERT INTO t VALUES (1, %s), (2, %s), (3, %s), (4, %s)"
                        .formatted(column, a, b, c, c.replace('3', '4').replace('c', 'd')));
        connectTables("{'t':{}}");
        offline(
                "UPDATE t SET v = " + b + " WHERE _id = 1",
                "UPDATE t SET n = 0 WHERE _id = 3",
                "UPDATE t SET v = " + c + " WHERE _id = 4",
                "UPDATE t SET v = " + a + " WHERE _id = 2");
        sync();

        assertThat(sql("SELECT id FROM t ORDER BY v")).containsExactly("2", "1", "3", "4");
        assertThat(sql("SELECT count(*) FROM t WHERE v IN (" + a + ", " + b + ")"))
                .containsExactly("2");
        awaitDocuments("SELECT _id.id AS id FROM connector_rejections ORDER BY _id.id", "{'id':3}", "{'id':4}");
    }

    @Test
    @Tag("long")
    void no_spare_value_stays_if_a_swap_is_refused() throws Exception {
        sql("CREATE TABLE t (id int PRIMARY KEY, v int UNIQUE); INSERT INTO t VALUES (1, 1), (2, 2), (3, 3), (4, 4);"
                + "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''no''; END';"
                + "CREATE TRIGGER f AFTER UPDATE ON t FOR EACH ROW WHEN (NEW.v = 2) EXECUTE FUNCTION f()");
        connectTables("{'t':{}}");
        offline("UPDATE t SET v = 3 - v WHERE _id <= 2", "UPDATE t SET v = 7 - v WHERE _id > 2");
        sync();

        assertThat(rows("t")).containsExactly("(1,1)", "(2,2)", "(3,4)", "(4,3)");
        awaitDocuments("SELECT count(*) AS n FROM connector_rejections", "{'n':2}");
    }

    @Test
    void entries_that_balance_stay_beside_one_that_does_not() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, n int);
                CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS
                  $$ BEGIN IF (SELECT sum(n) FROM t) <> 0 THEN RAISE 'unbalanced'; END IF; RETURN NULL; END $$;
                CREATE CONSTRAINT TRIGGER f AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION f()""");
        connectTables("{'t':{}}");
        offline(
                "INSERT INTO t DOCUMENTS ({'_id': 1, 'n': 5}), ({'_id': 8, 'n': -2}), ({'_id': 9, 'n': -3})",
                "INSERT INTO t DOCUMENTS ({'_id': 2, 'n': 7})",
                "INSERT INTO t DOCUMENTS ({'_id': 3, 'n': 100})",
                "INSERT INTO t DOCUMENTS ({'_id': 4, 'n': -7})");
        sync();

        assertThat(sql("SELECT id FROM t ORDER BY id")).containsExactly("1", "2", "4", "8", "9");
        awaitListed("{'id':3,'s':'P0001','v':{'n':100}}");
    }

    @ParameterizedTest
    @CsvSource({"CASCADE, 1048576", "CASCADE, 2000", "SET NULL, 1048576", "RESTRICT, 1048576"})
    void a_new_list_takes_the_items_and_the_name_of_a_deleted_one(String action, int pushBytes) throws Exception {
        try (Tuning.Scope scope = pushing(pushBytes)) {
            sql(LISTS.formatted(action));
            sql("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t SELECT generate_series(1, 50)");
            connectTables("{'lists':{},'items':{},'t':{}}");
            offline(
                    "INSERT INTO lists DOCUMENTS ({'_id': 2, 'name': 'new'})",
                    "UPDATE t SET n = 1",
                    "UPDATE items SET list = 2",
                    "DELETE FROM lists WHERE _id = 1",
                    "UPDATE lists SET name = 'todo'");
            sync();

            assertThat(rows("lists")).containsExactly("(2,todo)");
            assertThat(rows("items")).containsExactly("(1,2,1)", "(2,2,1)");
            awaitListed();
        }
    }

    @ParameterizedTest
    @CsvSource({"CASCADE, 1", "CASCADE, 1048576", "SET NULL, 1048576"})
    void a_deletion_is_refused_if_it_would_reach_a_row_whose_move_is_refused(String action, int pushBytes)
            throws Exception {
        try (Tuning.Scope scope = pushing(pushBytes)) {
            sql(LISTS.formatted(action)
                    + "; INSERT INTO lists VALUES (2, 'b'), (3, 'c'); INSERT INTO items VALUES (3, 3)");
            connectTables("{'lists':{},'items':{}}");
            offline(
                    "DELETE FROM lists WHERE _id IN (1, 3)",
                    "UPDATE items SET list = 2 WHERE _id = 1",
                    "UPDATE items SET list = 2, n = 0 WHERE _id = 2");
            sync();

            assertThat(rows("lists")).containsExactly("(1,todo)", "(2,b)");
            assertThat(rows("items")).startsWith("(1,2,1)", "(2,1,1)").doesNotContain("(3,3,)");
            awaitListed("{'id':2,'s':'23514','v':{'list':2,'n':0}}", "{'id':1,'s':'23001','v':{}}");
        }
    }

    @Test
    @Tag("long")
    void a_deletion_waits_for_a_move_that_waits_for_its_parent() throws Exception {
        sql(LISTS.formatted("CASCADE"));
        connectTables("{'lists':{},'items':{}}");
        offline("UPDATE items SET list = 2");
        sync();
        offline("DELETE FROM lists");
        sync();
        assertThat(rows("items")).containsExactly("(1,1,1)", "(2,1,1)");

        sql("INSERT INTO lists VALUES (2, 'late')");
        awaitListed();
        assertThat(rows("lists")).containsExactly("(2,late)");
        assertThat(rows("items")).containsExactly("(1,2,1)", "(2,2,1)");
    }

    @Test
    @Tag("long")
    void a_deletion_right_after_a_refused_move_spares_its_row() throws Exception {
        sql(LISTS.formatted("CASCADE") + "; INSERT INTO lists VALUES (2, 'b')");
        connectTables("{'lists':{},'items':{}}");
        offline("DELETE FROM lists WHERE _id = 1");
        dql("UPDATE items SET list = 2, n = 0");
        awaitConfirmation();
        sync();

        assertThat(rows("items")).containsExactly("(1,1,1)", "(2,1,1)");
    }

    @Test
    @Tag("long")
    void chains_and_cycles_among_bad_writes_take_a_linear_number_of_statements() throws Exception {
        int size = 1_000;
        sql("""
                CREATE SEQUENCE statements;
                CREATE TABLE t (id int PRIMARY KEY, v int NOT NULL UNIQUE, boss int REFERENCES t, n int CHECK (n > 0));
                INSERT INTO t SELECT n, n FROM generate_series(0, %d) n;
                CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM nextval('statements'); RETURN NEW; END $$;
                CREATE TRIGGER f BEFORE INSERT OR UPDATE ON t FOR EACH ROW EXECUTE FUNCTION f()""".formatted(size - 1));
        connectTables("{'t':{}}");
        List<Integer> ids = new ArrayList<>(IntStream.range(0, size).boxed().toList());
        Collections.shuffle(ids, new Random(1));
        for (int id : ids) {
            offline(
                    "UPDATE t SET v = %d WHERE _id = %d".formatted((id + 1) % size, id),
                    "INSERT INTO t DOCUMENTS ({'_id': %d, 'v': %1$d, 'boss': %d})".formatted(size + id, size + id - 1));
            if (id % 10 == 0) {
                offline("INSERT INTO t DOCUMENTS ({'_id': %d, 'v': %1$d, 'n': 0})".formatted(2 * size + id));
            }
        }
        sync();

        assertThat(sql("SELECT count(*) FROM t WHERE v = (id + 1) % " + size + " OR boss = id - 1"))
                .containsExactly(String.valueOf(2 * size));
        awaitDocuments("SELECT count(*) AS n FROM connector_rejections", "{'n':" + size / 10 + "}");
        assertThat(Long.parseLong(sql("SELECT last_value FROM statements").getFirst()))
                .isLessThan(40L * size);
    }

    @Test
    @Tag("long")
    void bulk_inserts_have_the_effect_of_single_inserts() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, n int CHECK (n > 0)); CREATE TABLE u (LIKE t INCLUDING ALL);
                CREATE TABLE seen (id bigint);
                CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO seen SELECT count(*) FROM u; RETURN NULL; END';
                CREATE TRIGGER f AFTER INSERT ON u FOR EACH ROW EXECUTE FUNCTION f()""");
        connectTables("{'t':{},'u':{}}");
        String documents = IntStream.range(0, 200)
                .mapToObj("({'_id': %1$d, 'n': %1$d})"::formatted)
                .collect(Collectors.joining(", ", " DOCUMENTS ", ""));
        for (String statement : List.of(
                "INSERT INTO t" + documents,
                "DELETE FROM t",
                "INSERT INTO t" + documents,
                "INSERT INTO u" + documents)) {
            dql(statement);
            awaitConfirmation();
        }

        assertThat(sql("SELECT count(*) FROM t WHERE n = id; SELECT count(DISTINCT id) FROM seen"))
                .containsExactly("199", "199");
    }

    private static Tuning.Scope pushing(int bytes) {
        return Tuning.production().with(CONNECTOR_PUSH_BYTES, bytes).install();
    }
}
