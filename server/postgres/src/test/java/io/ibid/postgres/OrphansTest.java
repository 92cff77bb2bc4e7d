package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.store.ConnectorThreshold;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A reference never outlives the insert that it meant. The device's invoice is Ann's, and the backend's is Bob's. */
class OrphansTest extends BacklogFixture {
    private static final String SCHEMA = """
            CREATE TABLE invoices (id serial PRIMARY KEY, name text CONSTRAINT named CHECK (name <> 'bad'), n int);
            CREATE TABLE items (id text PRIMARY KEY, invoice int REFERENCES invoices ON DELETE CASCADE, note text);
            CREATE TABLE extras (id text PRIMARY KEY, item text REFERENCES items);
            INSERT INTO invoices (name) VALUES ('old'); INSERT INTO items VALUES ('old', 1);""";
    private static final String TABLES = "{'invoices':{'counters':['n']},'items':{},'extras':{}}";
    private static final String ANN = "INSERT INTO invoices DOCUMENTS ({'_id':2,'name':'Ann'})";
    private static final String BAD = ANN.replace("Ann", "bad");
    private static final String BOB = "INSERT INTO invoices VALUES (2, 'Bob', 5)";
    private static final String EXTRA = "INSERT INTO extras DOCUMENTS ({'_id':'x','item':'a'})";
    private static final String OLD = "(old,1,)";

    private static String item(String id) {
        return "INSERT INTO items DOCUMENTS ({'_id':'" + id + "','invoice':2})";
    }

    private void connectInvoices() throws Exception {
        sql(SCHEMA);
        connectTables(TABLES);
    }

    private void pullBob() throws Exception {
        sql(BOB);
        awaitDocuments("SELECT name FROM invoices WHERE _id = 2", "{'name':'Bob'}");
    }

    /** Delivers the device's writes, and takes it offline before the connector pushes them. */
    private void deliverBlindly(String meanwhile) throws Exception {
        connectors.close();
        sql(meanwhile);
        deliver();
        disconnect();
        connectors = new Connectors(database, () -> allowed);
        awaitConfirmation();
    }

    /** @param expected the collection and the SQLSTATE of each rejection */
    private void awaitRejected(String... expected) {
        awaitDocuments(
                "SELECT _id.collection || ' ' || sqlState AS r FROM connector_rejections WHERE state = 'rejected' ORDER BY _id.collection, sqlState",
                Arrays.stream(expected).map(each -> "{'r':'" + each + "'}").toArray(String[]::new));
    }

    private long retryAll() throws Exception {
        long retried = connectors.unapplied("shop").retry(null).retried();
        awaitConfirmation();
        return retried;
    }

    @Test
    void only_children_of_the_rejected_parent_are_rejected_with_it() throws Exception {
        connectInvoices();
        pullBob();
        offline(
                ANN,
                item("a"),
                EXTRA,
                "UPDATE items SET invoice = 2 WHERE _id = 'old'",
                "UPDATE items SET note = 'kept' WHERE _id = 'old'");
        sync();
        awaitRejected("extras IB007", "invoices 23505", "items IB007", "items IB007");
        assertThat(retryAll()).isZero();
        assertThat(progress().keyWarnings()).singleElement().asString().contains("key 2", "invoices_id_seq");

        offline(item("bob"));
        sync();
        assertThat(rows("items")).containsExactly("(bob,2,)", "(old,1,kept)");
    }

    private void connectLines() throws Exception {
        sql(
                SCHEMA
                        + "CREATE TABLE lines (invoice int REFERENCES invoices, n int, sku text, note text, PRIMARY KEY (invoice, n))");
        connectTables("{'invoices':{},'lines':{}}");
    }

    private static String line(int number) {
        return "INSERT INTO lines DOCUMENTS ({'_id':{'invoice':2,'n':" + number + "},'sku':'tea'})";
    }

    @Test
    void a_child_whose_id_has_the_parents_key_is_rejected_alone() throws Exception {
        connectLines();
        offline(ANN, line(1));
        sql(BOB + "; INSERT INTO lines VALUES (2, 1, 'cake'), (2, 2, 'cake'), (2, 3, 'tea')");
        awaitDocuments("SELECT COUNT(*) AS n FROM lines", "{'n':3}");
        offline(line(2), line(3), "UPDATE lines SET note = 'hot' WHERE _id.n = 2");
        sync();
        assertThat(sql("SELECT lines::text FROM lines ORDER BY 1"))
                .containsExactly("(2,1,cake,)", "(2,2,cake,)", "(2,3,tea,)");
        awaitRejected("invoices 23505", "lines IB007", "lines IB007", "lines IB007");
        awaitDocuments(
                "SELECT COUNT(*) AS n FROM connector_rejections WHERE operation = 'insert' AND `values`.sku = 'tea'",
                "{'n':3}");
        awaitDocuments("SELECT sku, note FROM lines WHERE _id.n = 2", "{'sku':'cake','note':null}");
        assertThat(retryAll()).isZero();

        offline("UPDATE lines SET note = 'seen' WHERE _id.n = 1", "DELETE FROM lines WHERE _id.n = 3");
        sync();
        assertThat(sql("SELECT lines::text FROM lines ORDER BY 1")).containsExactly("(2,1,cake,seen)", "(2,2,cake,)");
    }

    @Test
    @Tag("long")
    void later_writes_of_such_a_child_leave_the_other_child_alone() throws Exception {
        connectLines();
        offline(ANN, line(1), line(2));
        deliverBlindly(BOB + "; INSERT INTO lines VALUES (2, 1, 'cake'), (2, 2, 'cake')");
        awaitRejected("invoices 23505", "lines IB007", "lines IB007");
        offline("UPDATE lines SET sku = 'milk' WHERE _id.n = 1", "DELETE FROM lines WHERE _id.n = 2");
        sync();
        assertThat(retryAll()).isZero();
        assertThat(sql("SELECT lines::text FROM lines ORDER BY 1")).containsExactly("(2,1,cake,)", "(2,2,cake,)");
        awaitDocuments("SELECT sku FROM lines", "{'sku':'cake'}", "{'sku':'cake'}");
    }

    @Test
    void so_is_a_child_that_an_offline_device_writes_after_the_rejection() throws Exception {
        connectInvoices();
        offline(ANN);
        deliverBlindly(BOB);
        awaitRejected("invoices 23505");
        dql("DELETE FROM connector_rejections");
        dql(item("bob"));
        awaitConfirmation();
        connectors.close();
        database.close();
        start(folder);

        offline(item("a"), EXTRA, "UPDATE invoices APPLY n INCREMENT BY 1 WHERE _id = 2");
        sync();
        awaitRejected("extras IB007", "invoices IB007", "items IB007");
        assertThat(retryAll()).isZero();
        assertThat(rows("items")).containsExactly("(bob,2,)", OLD);
        assertThat(rows("invoices")).contains("(2,Bob,5)");
    }

    @Test
    @Tag("long")
    void a_device_that_stays_online_may_reference_the_real_row_at_once() throws Exception {
        connectInvoices();
        pullBob();
        offline(ANN);
        deliver();
        awaitRejected("invoices 23505");
        awaitOn(device, "SELECT * FROM invoices WHERE name = 'Bob'");
        offline(item("bob"));
        waiting().untilTrue(() -> rows("items").size() == 2);
    }

    @Test
    @Tag("long")
    void a_family_is_retried_together_however_often_its_parent_is_rejected() throws Exception {
        connectInvoices();
        offline(EXTRA + ";" + item("a") + ";" + BAD);
        sync();
        assertThat(retryAll()).isEqualTo(3);
        awaitRejected("extras IB007", "invoices 23514", "items IB007");
        sql("ALTER TABLE invoices DROP CONSTRAINT named");
        assertThatThrownBy(() -> retry("items")).hasMessageContaining("retry that first");
        retry("invoices");
        assertThat(retryAll()).isEqualTo(2);
        awaitRejected();
        assertThat(rows("extras")).containsExactly("(x,a)");
    }

    @Test
    @Tag("long")
    void a_key_that_the_device_uses_again_gets_only_the_later_children() throws Exception {
        connectInvoices();
        sql("ALTER TABLE invoices ADD CONSTRAINT known CHECK (name <> 'Ann')");
        offline(BAD, item("first"));
        sync();
        offline(ANN, item("second"));
        sync();
        sql("ALTER TABLE invoices DROP CONSTRAINT known");
        dql("DELETE FROM connector_rejections WHERE `constraint` = 'named'");

        assertThat(retryAll()).isEqualTo(2);
        offline(item("third"));
        sync();
        assertThat(rows("items")).containsExactly(OLD, "(second,2,)", "(third,2,)");
    }

    @Test
    @Tag("long")
    void a_relay_that_has_the_rejection_does_not_vouch_for_the_inserter() throws Exception {
        connectInvoices();
        offline(ANN);
        deliverBlindly(BOB);
        try (OpenDatabase relay = openOther()) {
            relay.subscribe("SELECT * FROM items", Value.Struct.EMPTY);
            relay.sync().start(List.of("127.0.0.1:0"), database.sync().listening());
            awaitOn(relay, "SELECT * FROM items");
            offline(item("a"));
            device.sync().start(List.of(), relay.sync().listening());
            awaitRejected("invoices 23505", "items IB007");
        }
    }

    @Test
    @Tag("long")
    void a_writer_that_has_both_inserts_means_the_one_that_the_document_shows() throws Exception {
        connectInvoices();
        pullBob();
        connectors.close();
        dql(item("bob"));
        offline(ANN);
        deliver();
        disconnect();
        awaitDocuments("SELECT name FROM invoices WHERE _id = 2", "{'name':'Ann'}");
        dql(item("a"));
        deliverBlindly("SELECT 1");
        awaitRejected("invoices 23505", "items IB007");
        assertThat(rows("items")).containsExactly("(bob,2,)", OLD);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void a_child_is_rejected_although_a_restore_has_lost_the_rejection_of_its_parent(
            int pushBytes, @TempDir Path backup) throws Exception {
        try (Tuning.Scope scope = Tuning.production()
                .with(ConnectorThreshold.CONNECTOR_PUSH_BYTES, pushBytes)
                .install()) {
            connectInvoices();
            connectors.close();
            database.close();
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.skip(1).toList()) {
                    Files.copy(file, backup.resolve(folder.relativize(file)));
                }
            }
            start(folder);
            offline(ANN);
            deliverBlindly(BOB);
            connectors.close();
            database.close();
            start(backup);
            awaitState(Connector.State.HALTED);
            connectors.resync("shop", Connector.Keep.POSTGRES);
            awaitDocuments("SELECT name FROM invoices WHERE _id = 2", "{'name':'Bob'}");

            offline(item("a"));
            sync();
            assertThat(rows("items")).containsExactly(OLD);
            awaitDocuments("SELECT sqlState FROM connector_rejections WHERE _id.id = 'a'", "{'sqlState':'IB007'}");
        }
    }

    private void start(Path data) {
        database = OpenDatabase.open(DatabaseOptions.server(data, "demo"));
        database.sync().start(List.of("127.0.0.1:0"), List.of());
        connectors = new Connectors(database, () -> allowed);
    }

    @Test
    @Tag("long")
    void an_insert_collides_with_a_document_that_was_inserted_anew() throws Exception {
        connectInvoices();
        dql(BAD);
        awaitRejected("invoices 23514");
        pullBob();
        offline(ANN, item("a"));
        sync();
        awaitRejected("invoices 23505", "invoices 23514", "items IB007");
        assertThat(rows("invoices")).contains("(2,Bob,5)");
    }

    private void retry(String collection) throws Exception {
        Value listed = dql("SELECT _id FROM connector_rejections WHERE _id.collection = '" + collection + "'")
                .getFirst();
        connectors.unapplied("shop").retry(((Value.Struct) listed).get("_id"));
    }

    @Test
    @Tag("long")
    void the_backend_takes_the_key_of_a_parent_that_a_check_has_rejected() throws Exception {
        connectInvoices();
        offline(BAD, item("a"));
        deliverBlindly("SELECT 1");
        pullBob();
        offline(item("b"), "UPDATE invoices SET name = 'Ann' WHERE _id = 2");
        sync();
        awaitRejected("invoices 23514", "invoices IB007", "items IB007", "items IB007");
        assertThat(retryAll()).isZero();
        assertThat(rows("items")).containsExactly(OLD);
        assertThat(rows("invoices")).contains("(2,Bob,5)");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void children_share_the_outcome_of_a_parent_that_waits(boolean isTaken) throws Exception {
        sql(
                SCHEMA
                        + "CREATE TABLE names (name text PRIMARY KEY); INSERT INTO names VALUES ('old'), ('Bob'); ALTER TABLE invoices ADD FOREIGN KEY (name) REFERENCES names");
        connectTables(TABLES);
        offline(ANN, item("a"), EXTRA);
        sync();
        offline(item("b"));
        deliverBlindly(isTaken ? BOB : "INSERT INTO names VALUES ('Ann')");
        waiting().untilTrue(() -> connectors.show("shop").waiting().writes() == 0);
        assertThat(rows("items")).hasSize(isTaken ? 1 : 3);
        assertThat(dql("SELECT * FROM connector_rejections")).hasSize(isTaken ? 4 : 0);
    }

    @Test
    @Tag("long")
    void the_old_parent_of_a_rejected_move_is_not_deleted() throws Exception {
        connectInvoices();
        pullBob();
        offline(ANN, "UPDATE items SET invoice = 2", "DELETE FROM invoices WHERE _id = 1");
        sync();
        awaitRejected("invoices 23001", "invoices 23505", "items IB007");
        assertThat(rows("items")).containsExactly(OLD);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            id serial PRIMARY KEY, shop text           | 2, 's'  | {'id':['shop','id']} | '_id':{'shop':'n','id':2} | (r) REFERENCES p             | {}
            id int PRIMARY KEY, shop text              | 2, 's'  | {'id':['shop','id']} | '_id':{'shop':'n','id':2} | (r) REFERENCES p             | {}
            id serial, shop text, PRIMARY KEY (shop, id) | 2, 'n' | {}                  | '_id':{'shop':'n','id':2} | (r, s) REFERENCES p (id, shop) | {}
            id text PRIMARY KEY, code int UNIQUE       | 'b', 2  | {}                   | '_id':'a','code':2        | (r) REFERENCES p (code)      | {}
            id serial PRIMARY KEY, name text           | 2, 'b'  | {}                   | '_id':2,'name':'a'        | (id) REFERENCES p            | {}
            id serial PRIMARY KEY, name text           | 2, 'b'  | {}                   | '_id':2,'name':'a'        | (r) REFERENCES p             | {'log':true}
            id serial PRIMARY KEY, name text           | 2, 'b'  | {'filter':'name > id'} | '_id':2,'name':'a'      | (r) REFERENCES p DEFERRABLE  | {}
            """)
    void any_kind_of_key_is_followed(
            String columns, String row, String options, String insert, String key, String childOptions)
            throws Exception {
        sql("CREATE TABLE p (" + columns + "); CREATE TABLE c (id int PRIMARY KEY, r int, s text, FOREIGN KEY " + key
                + ")");
        connectTables("{'p':" + options + ",'c':" + childOptions + "}");
        sql("INSERT INTO p VALUES (" + row + ")");
        offline("INSERT INTO p DOCUMENTS ({" + insert + "})", "INSERT INTO c DOCUMENTS ({'_id':2,'r':2.0,'s':'n'})");
        sync();
        awaitRejected("c IB007", "p 23505");
        retryAll();
        awaitRejected("c IB007", "p 23505");
        assertThat(rows("c")).isEmpty();
    }

    @Test
    @Tag("long")
    void a_rejected_insert_of_a_natural_key_leaves_the_references_to_its_row_alone() throws Exception {
        sql(SCHEMA.replace("serial", "int DEFAULT 1"));
        connectTables(TABLES);
        offline(BAD, item("a"));
        deliverBlindly(BOB);
        awaitRejected("invoices 23514");
        assertThat(rows("items")).containsExactly("(a,2,)", OLD);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_chain_is_rejected_through_all_parts_of_a_large_commit(boolean isOfDevice) throws Exception {
        try (Tuning.Scope scope = Tuning.production()
                .with(ConnectorThreshold.CONNECTOR_PUSH_BYTES, 1_000)
                .install()) {
            sql("CREATE TABLE t (id serial PRIMARY KEY, parent int REFERENCES t)");
            connectTables("{'t':{}}");
            // The first part alone would pass.
            String insert = IntStream.range(1, 60)
                    .mapToObj(id -> "({'_id':" + id + ",'parent':" + (id < 30 ? 60 : id - 1) + "})")
                    .collect(Collectors.joining(",", "INSERT INTO t DOCUMENTS ", ", ({'_id':60})"));
            connectors.close();
            if (isOfDevice) {
                offline(insert);
            } else {
                dql(insert);
            }
            deliverBlindly("INSERT INTO t VALUES (60)");
            assertThat(rows("t")).containsExactly("(60,)");
            awaitDocuments("SELECT count(*) AS n FROM connector_rejections WHERE state = 'rejected'", "{'n':60}");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void of_two_devices_that_have_chosen_one_key_only_the_winner_keeps_its_children(boolean meetFirst)
            throws Exception {
        connectInvoices();
        try (OpenDatabase other = openOther()) {
            run(other, ANN.replace("Ann", "Cid"), item("cid"));
            offline(ANN, item("a"));
            connectors.close();
            other.sync()
                    .start(
                            List.of("127.0.0.1:0"),
                            meetFirst ? List.of() : database.sync().listening());
            if (meetFirst) {
                device.sync().start(List.of(), other.sync().listening());
            }
            awaitOn(meetFirst ? device : database, "SELECT * FROM items WHERE _id = 'cid'");
            disconnect();
        }
        deliverBlindly("SELECT 1");
        awaitRejected("invoices 23505", "items IB007");
        assertThat(sql("SELECT name || items.id FROM items JOIN invoices i ON i.id = invoice AND i.id = 2"))
                .containsExactly(meetFirst ? "Anna" : "Cidcid");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void another_device_means_the_invoice_that_it_has_received(boolean hasBob) throws Exception {
        connectInvoices();
        pullBob();
        offline(ANN);
        try (OpenDatabase other = openOther()) {
            other.subscribe("SELECT * FROM invoices", Value.Struct.EMPTY);
            device.sync().start(List.of("127.0.0.1:0"), List.of());
            other.sync().start(List.of(), (hasBob ? database : device).sync().listening());
            awaitOn(other, "SELECT * FROM invoices WHERE _id = 2");
            other.sync().stop();
            disconnect();
            sync();
            run(other, item("b"));
            other.sync().start(List.of(), database.sync().listening());
            waiting().untilTrue(() -> rows("items").size() + progress().rejections() == 3);
        }
        assertThat(rows("items")).hasSize(hasBob ? 2 : 1);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"bigserial, 4503599627370496, 9007199254740991", "serial, 1000000000, 2147483647"})
    void random_keys_leave_a_sequence_without_a_limit_alone(String type, long low, long high) throws Exception {
        sql("CREATE TABLE t (id " + type + " PRIMARY KEY)");
        connectTables("{'t':{}}");
        for (int i = 1; i <= 3; i++) {
            dql("INSERT INTO t DOCUMENTS ({'_id':" + (low + 3 - i) + "}), ({'_id':" + (high - i) + "})");
            awaitConfirmation();
            assertThat(sql("INSERT INTO t DEFAULT VALUES RETURNING id")).containsExactly("" + i);
        }
        assertThat(rows("t")).hasSize(9);
        assertThat(progress().keyWarnings()).isEmpty();
    }

    @Test
    void the_guide_begins_with_an_order_whose_key_cannot_collide() throws Exception {
        List<String> blocks = Pattern.compile("```\\w+\n(.*?)\n```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../../docs/guide/postgres-writes.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        sql(blocks.get(0));
        connectTables("{'orders':{},'order_lines':{}}");
        long key = (1L << 53) - 1;
        offline(blocks.get(2).replace(":key", "" + key));
        sync();
        assertThat(sql("INSERT INTO orders (customer) VALUES ('Bob') RETURNING id"))
                .containsExactly("1");
        assertThat(sql("SELECT o.id || customer || sku FROM orders o JOIN order_lines ON order_id = o.id ORDER BY sku"))
                .containsExactly(key + "Anncake", key + "Anntea");
        assertThat(progress().keyWarnings()).isEmpty();
    }

    private OpenDatabase openOther() {
        return OpenDatabase.open(DatabaseOptions.peer(folder.resolve("other"), "demo"));
    }

    private static void run(OpenDatabase peer, String... statements) {
        for (String statement : statements) {
            peer.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD).close();
        }
    }

    private static void awaitOn(OpenDatabase peer, String query) {
        Wait.until(() -> {
            try (Execution found = peer.execute(query, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
                return !found.rest().isEmpty();
            }
        });
    }
}
