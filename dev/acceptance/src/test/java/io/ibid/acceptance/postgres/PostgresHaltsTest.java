package io.ibid.acceptance.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.acceptance.mesh.Fixture;
import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testbed.LocalPostgres;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test disturbs the connector, follows its remedy if it halts, and looks for what each side had written. */
@Tag("long")
class PostgresHaltsTest {
    private static LocalPostgres postgres;

    @TempDir
    private Path folder;

    private final Fixture servers = new Fixture();
    private Shop shop;
    private Member till;

    @BeforeAll
    static void startPostgres() {
        postgres = Shop.startPostgres();
    }

    @AfterAll
    static void stopPostgres() {
        if (postgres != null) {
            postgres.close();
        }
    }

    @BeforeEach
    void fillTables() {
        shop = new Shop(postgres, serve("original"));
        shop.sql("""
                INSERT INTO orders VALUES ('a', 'open', NULL), ('b', 'open', NULL), ('c', 'open', NULL);
                INSERT INTO stock VALUES ('tea', 10, NULL);
                INSERT INTO products VALUES ('tea', 'tea', 3);
                """);
    }

    @AfterEach
    void stop() throws Exception {
        servers.close();
        shop.close();
    }

    @Test
    void a_lost_slot_needs_no_operator() {
        connect();
        writeOnBothSidesOfACutLink();
        dropSlot();
        shop.link.reconnect();
        shop.settle();

        assertThat(shop.sql("SELECT id, state FROM orders WHERE id < 'd' ORDER BY id"))
                .containsExactly("a|paid", "b|open");
        assertKeptOrListed("orders", "b", "window");
        assertKeptOrListed("orders", "d", "new");
        assertBothWaysWork();
    }

    @Test
    void after_a_lost_slot_ibid_can_win() {
        connect();
        writeOnBothSidesOfACutLink();
        dropSlot();
        resyncAndReconnect("ibid");

        assertThat(shop.sql("TABLE orders ORDER BY id"))
                .containsExactly("a|open|", "b|open|window", "c|open|", "d|new|");
        assertKeptOrListed("orders", "a", "paid");
        assertBothWaysWork();
    }

    @Test
    void a_slot_that_postgres_has_given_up_in_a_long_outage_is_replaced() {
        connect();
        writeOnBothSidesOfACutLink();
        shop.sql("ALTER SYSTEM SET max_slot_wal_keep_size = '1MB'; SELECT pg_reload_conf(); CREATE TABLE filler ()");
        try {
            shop.waiting()
                    .untilValue(
                            () -> shop.sql(
                                    "INSERT INTO filler DEFAULT VALUES; SELECT pg_switch_wal(); CHECKPOINT;"
                                            + " SELECT wal_status FROM pg_replication_slots WHERE database = current_database()"),
                            rows -> rows.contains("lost"));
        } finally {
            shop.sql("ALTER SYSTEM RESET max_slot_wal_keep_size; SELECT pg_reload_conf()");
        }
        shop.link.reconnect();
        shop.settle();

        assertThat(shop.sql("SELECT state FROM orders WHERE id = 'a'")).containsExactly("paid");
        assertKeptOrListed("orders", "b", "window");
        assertBothWaysWork();
    }

    @Test
    void a_halt_for_exceeded_retention_keeps_the_writes_of_devices() {
        connect("--retention=1MiB");
        shop.link.cut();
        for (int order = 0; order < 300; order++) {
            till.execute(
                    "INSERT INTO orders DOCUMENTS ({'_id': 'o%d', 'note': '%s'})".formatted(order, "n".repeat(5_000)));
        }
        till.execute("UPDATE stock APPLY shelf INCREMENT BY -1");
        shop.awaitDelivery(till);
        shop.link.reconnect();
        resync("retention", "ibid");

        assertThat(shop.sql("SELECT count(*) FROM orders; SELECT shelf FROM stock"))
                .containsExactly("303", "9");
        assertBothWaysWork();
    }

    @Test
    void a_truncate_deletes_the_documents_without_a_halt() {
        connect();
        shop.sql("TRUNCATE orders");
        shop.settle();

        assertThat(till.execute("SELECT * FROM orders")).isEmpty();
        assertBothWaysWork();
    }

    @Test
    void a_truncate_during_an_outage_can_be_undone() {
        connect();
        cutLink();
        dropSlot();
        shop.sql("TRUNCATE orders, stock");
        resyncAndReconnect("ibid");

        assertThat(shop.sql("SELECT id FROM orders ORDER BY id; SELECT shelf FROM stock"))
                .containsExactly("a", "b", "c", "10");
        assertBothWaysWork();
    }

    @Test
    void a_changed_column_type_brings_the_new_values_without_a_halt() {
        connect();
        shop.sql("ALTER TABLE products ALTER price TYPE bigint USING price * 100; UPDATE products SET name = 'mint'");
        till.execute("UPDATE orders SET note = 'window' WHERE _id = 'b'");
        shop.settle();

        assertThat(shop.sql("TABLE products")).containsExactly("tea|MINT|300");
        assertThat(shop.sql("SELECT note FROM orders WHERE id = 'b'")).containsExactly("window");
        assertBothWaysWork();
    }

    @Test
    void a_commit_that_always_meets_a_deadlock_arrives_in_parts() {
        connect();
        shop.sql("""
                CREATE FUNCTION contend() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                  IF current_setting('test.has_lock', true) = 'yes' THEN RAISE deadlock_detected; END IF;
                  PERFORM set_config('test.has_lock', 'yes', true);
                  RETURN NEW;
                END $$;
                CREATE TRIGGER contend BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION contend();
                """);
        till.execute("UPDATE orders SET state = 'paid'");
        shop.settle();

        assertThat(shop.sql("SELECT state FROM orders")).containsExactly("paid", "paid", "paid");
    }

    @Test
    void an_added_column_syncs_once_it_is_allowed() {
        connect();
        shop.sql("ALTER TABLE orders ADD seat text");
        shop.administer("connectors", "update", shop.name, "--allow-column=orders.seat");
        till.execute("UPDATE orders SET seat = '12A' WHERE _id = 'b'");
        shop.settle();
        shop.sql("UPDATE orders SET seat = '3C' WHERE id = 'a'");
        shop.settle();

        assertThat(shop.sql("SELECT seat FROM orders WHERE id < 'c' ORDER BY id"))
                .containsExactly("3C", "12A");
    }

    @Test
    void a_restored_server_counts_no_increment_twice() throws Exception {
        connect();
        String backup = folder.resolve("monday.backup").toString();
        shop.administer("backup", backup);
        till.execute("UPDATE stock APPLY shelf INCREMENT BY -1");
        till.execute("UPDATE orders SET note = 'window' WHERE _id = 'b'");
        shop.sql("UPDATE stock SET shelf = shelf - 2; DELETE FROM orders WHERE id = 'c'");
        shop.settle();
        shop.goOffline(till);
        servers.close();
        shop.sql("UPDATE orders SET state = 'paid' WHERE id = 'a'");

        restore(backup);
        shop.goOnline(till);
        shop.waiting()
                .untilValue(() -> shop.administer("dql", "SELECT note FROM orders"), rows -> rows.contains("window"));
        shop.awaitDelivery(till);
        resync("restore", "postgres");

        assertThat(shop.sql("TABLE orders ORDER BY id; SELECT shelf FROM stock"))
                .containsExactly("a|paid|", "b|open|window", "7");
        assertBothWaysWork();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_device_brings_to_a_restored_server_only_what_postgres_lacks(boolean returnsBeforeResync) throws Exception {
        connect();
        till.execute("UPDATE stock APPLY shelf INCREMENT BY 10");
        shop.settle();
        String backup = folder.resolve("monday.backup").toString();
        shop.administer("backup", backup);
        till.execute("UPDATE stock APPLY shelf INCREMENT BY -1");
        till.execute("UPDATE orders SET state = 'held' WHERE _id = 'a'");
        till.execute("DELETE FROM orders WHERE _id = 'c'");
        till.execute("INSERT INTO orders DOCUMENTS ({'_id': 'd', 'state': 'new'})");
        shop.sql("""
                UPDATE stock SET shelf = shelf - 2 WHERE id = 'tea'; UPDATE orders SET state = 'paid' WHERE id = 'b';
                INSERT INTO stock VALUES ('chai', 50, NULL); INSERT INTO orders VALUES ('e', 'new', NULL)""");
        shop.settle();
        shop.goOffline(till);
        servers.close();
        shop.sql("""
                UPDATE orders SET state = 'open'; INSERT INTO orders VALUES ('c', 'open', NULL);
                DELETE FROM orders WHERE id > 'c'; UPDATE stock SET shelf = 40 WHERE id = 'chai'""");
        till.execute("UPDATE stock APPLY shelf INCREMENT BY 1");
        till.execute("UPDATE orders SET note = 'aisle' WHERE _id = 'a'");

        restore(backup);
        if (returnsBeforeResync) {
            shop.goOnline(till);
            shop.waiting()
                    .untilValue(
                            () -> shop.administer("dql", "SELECT note FROM orders"), rows -> rows.contains("aisle"));
        }
        resyncWithoutDevices();
        shop.settle();

        shop.waiting()
                .untilValue(
                        () -> shop.sql("TABLE orders ORDER BY id; SELECT id, shelf FROM stock ORDER BY id"),
                        List.of("a|open|aisle", "b|open|", "c|open|", "chai|41", "tea|18")::equals);
        shop.settle();
    }

    @Test
    void what_a_resync_has_delivered_is_not_applied_again_after_a_restore() throws Exception {
        shop.sql("INSERT INTO stock VALUES ('chai', 50, NULL), ('mint', 20, NULL)");
        connect();
        String backup = folder.resolve("monday.backup").toString();
        shop.administer("backup", backup);
        cutLink();
        dropSlot();
        till.execute("UPDATE stock APPLY shelf INCREMENT BY -1");
        till.execute("UPDATE orders SET state = 'held' WHERE _id = 'a'");
        till.execute("DELETE FROM orders WHERE _id = 'c'");
        till.execute("INSERT INTO orders DOCUMENTS ({'_id': 'd', 'state': 'new'})");
        shop.awaitDelivery(till);
        shop.sql("UPDATE stock SET shelf = 49 WHERE id = 'chai'"); // the resync finds no difference in this row
        resyncAndReconnect("ibid");
        shop.goOffline(till);
        servers.close();
        shop.sql(
                "UPDATE orders SET state = 'open'; INSERT INTO orders VALUES ('c'); DELETE FROM orders WHERE id = 'd'");
        till.execute("UPDATE stock APPLY shelf INCREMENT BY -5 WHERE _id = 'mint'");

        restore(backup);
        shop.goOnline(till);
        shop.waiting().untilValue(() -> shop.administer("dql", "SELECT shelf FROM stock"), rows -> rows.contains("14"));
        shop.awaitDelivery(till);
        resync("restore", "postgres");

        assertThat(shop.sql("SELECT id, state FROM orders ORDER BY id; SELECT id, shelf FROM stock ORDER BY id"))
                .containsExactly("a|open", "b|open", "c|", "chai|49", "mint|14", "tea|9");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_device_brings_back_the_unpushed_statements_of_a_lost_server(boolean returnsBeforeResync) throws Exception {
        connect();
        String backup = folder.resolve("monday.backup").toString();
        shop.administer("backup", backup);
        shop.administer("dql", "UPDATE stock APPLY shelf INCREMENT BY -1");
        shop.administer("dql", "UPDATE orders SET state = 'held' WHERE _id = 'a'");
        shop.sql("UPDATE stock SET shelf = shelf - 2; UPDATE orders SET state = 'paid' WHERE id = 'b'");
        shop.settle();
        shop.administer("dql", "UPDATE orders SET state = 'paid' WHERE _id = 'b'"); // changes nothing
        shop.settle();
        shop.link.cut();
        shop.administer("dql", "UPDATE stock APPLY shelf INCREMENT BY -4");
        shop.administer("dql", "DELETE FROM orders WHERE _id = 'c'");
        shop.administer("dql", "INSERT INTO orders DOCUMENTS ({'_id': 'd', 'state': 'new'})");
        shop.administer("dql", "UPDATE orders SET note = 'desk' WHERE _id = 'a'");
        shop.awaitDocument(till, "SELECT note FROM orders WHERE _id = 'a'", "{\"note\":\"desk\"}");
        shop.goOffline(till);
        servers.close();
        shop.link.reconnect();
        shop.sql("UPDATE orders SET state = 'open'");

        restore(backup);
        if (returnsBeforeResync) {
            shop.goOnline(till);
            shop.waiting()
                    .untilValue(() -> shop.administer("dql", "SELECT note FROM orders"), rows -> rows.contains("desk"));
        }
        resyncWithoutDevices();
        shop.settle();

        shop.waiting()
                .untilValue(
                        () -> shop.sql("TABLE orders ORDER BY id; SELECT shelf FROM stock"),
                        List.of("a|open|desk", "b|open|", "d|new|", "3")::equals);
        shop.settle();
    }

    @Test
    void an_offline_write_that_loses_to_a_resync_is_listed_unless_postgres_has_had_it() throws Exception {
        connect();
        String backup = folder.resolve("monday.backup").toString();
        shop.administer("backup", backup);
        till.execute("UPDATE orders SET note = 'pushed' WHERE _id = 'b'");
        shop.sql("UPDATE orders SET state = 'paid', note = 'office' WHERE id IN ('a', 'c')");
        shop.settle();
        shop.goOffline(till);
        servers.close();
        till.execute("UPDATE orders SET state = 'held' WHERE _id = 'a'");
        till.execute("UPDATE orders UNSET note WHERE _id = 'c'");
        till.execute("UPDATE orders SET state = 'held' WHERE _id = 'b'");
        shop.sql("UPDATE orders SET note = 'newer'");

        restore(backup);
        resyncWithoutDevices();
        shop.settle();

        assertThat(shop.sql("TABLE orders ORDER BY id"))
                .containsExactly("a|paid|newer", "b|held|newer", "c|paid|newer");
        String listed =
                "SELECT _id.id AS id, `values` AS lost FROM connector_rejections WHERE operation != 'resync' ORDER BY _id.id";
        shop.waiting()
                .untilValue(
                        () -> till.execute(listed).stream().map(Json::write).toList(),
                        List.of(
                                "{\"id\":\"a\",\"lost\":{\"state\":\"held\"}}",
                                "{\"id\":\"c\",\"lost\":{\"note\":null}}")::equals);
    }

    private void resyncWithoutDevices() {
        shop.administer("connectors", "resync", shop.name, "--keep", "postgres");
        shop.waiting().untilTrue(() -> shop.status().get("state").equals(Value.of("streaming")));
    }

    @Test
    void an_evicted_document_keeps_its_row_when_ibid_wins() {
        connect();
        till.execute("INSERT INTO orders DOCUMENTS ({'_id': 'd', 'state': 'new'})");
        shop.settle();
        shop.goOffline(till);
        shop.administer("dql", "EVICT FROM orders WHERE _id = 'd'");
        cutLink();
        dropSlot();
        resyncAndReconnect("ibid");

        assertThat(shop.sql("SELECT state FROM orders WHERE id = 'd'")).containsExactly("new");
    }

    @Test
    void an_increment_counts_once_although_its_evicted_document_returns_before_the_push() {
        connect();
        shop.link.cut();
        till.execute("UPDATE stock APPLY shelf INCREMENT BY -2 WHERE _id = 'tea'");
        shop.awaitDelivery(till);
        shop.administer("dql", "UPDATE stock APPLY shelf INCREMENT BY -1 WHERE _id = 'tea'");
        shop.awaitDocument(till, "SELECT shelf FROM stock WHERE _id = 'tea'", "{\"shelf\":7}");
        shop.administer("dql", "EVICT FROM stock WHERE _id = 'tea'");
        till.execute("UPDATE stock APPLY shelf INCREMENT BY -4 WHERE _id = 'tea'");
        shop.waiting()
                .untilValue(
                        () -> shop.administer("dql", "SELECT shelf * 1000 AS n FROM stock"),
                        rows -> rows.contains("3000"));
        shop.link.reconnect();
        shop.settle();

        assertThat(shop.sql("SELECT shelf FROM stock WHERE id = 'tea'")).containsExactly("3");
    }

    @Test
    void a_connector_without_a_ledger_keeps_working() {
        connect();
        shop.sql("DROP TABLE ibid.ledger");
        cutLink();
        dropSlot();
        resyncAndReconnect("postgres");

        assertBothWaysWork();
    }

    @Test
    void a_restored_copy_leaves_the_connector_of_the_original_alone() {
        connect();
        String backup = folder.resolve("monday.backup").toString();
        shop.administer("backup", backup);
        Shop.ibid(Stream.of("restore", backup, "--data=" + folder.resolve("copy")));
        String copy = serve("copy").getFirst();

        assertThat(administer(copy, "hold", "show")).contains("the connector " + shop.name, "postgres");
        administer(copy, "connectors", "resync", shop.name, "--keep=ibid");
        shop.waiting()
                .untilValue(
                        () -> administer(copy, "connectors", "show", shop.name),
                        shown -> shown.contains("ibid hold release"));
        assertThatThrownBy(() -> administer(copy, "connectors", "delete", shop.name))
                .hasMessageContaining("it is held since a restore");
        administer(copy, "connectors", "delete", shop.name, "--force");

        assertBothWaysWork();
    }

    private static String administer(String url, String... words) {
        return Shop.ibid(Stream.concat(Stream.of(words), Stream.of("--url=" + url, "--api-key=" + Fixture.KEY)));
    }

    private void restore(String backup) {
        Shop.ibid(Stream.of("restore", backup, "--data=" + folder.resolve("restored")));
        shop.useServers(serve("restored"));
        shop.administer("hold", "release");
        shop.awaitHalt();
    }

    @Test
    void deleting_the_connector_drops_only_its_slot() {
        connect();
        shop.administer("connectors", "delete", shop.name);

        assertThat(slots()).isEmpty();
        assertThat(shop.sql("TABLE orders")).hasSize(3);
        assertThat(till.execute("SELECT * FROM orders")).hasSize(3);
    }

    private List<String> serve(String data) {
        return List.of(servers.server(folder.resolve(data)).start().serve());
    }

    private void connect(String... options) {
        shop.connect(options);
        till = shop.addDevice();
        shop.settle();
    }

    private void cutLink() {
        shop.link.cut();
        shop.waiting().untilValue(this::slots, List.of("f")::equals);
    }

    private void writeOnBothSidesOfACutLink() {
        cutLink();
        shop.sql("UPDATE orders SET state = 'paid' WHERE id = 'a'; DELETE FROM orders WHERE id = 'c'");
        till.execute("UPDATE orders SET note = 'window' WHERE _id = 'b'");
        till.execute("INSERT INTO orders DOCUMENTS ({'_id': 'd', 'state': 'new'})");
        shop.awaitDelivery(till);
    }

    private void resyncAndReconnect(String keep) {
        shop.administer("connectors", "resync", shop.name, "--keep", keep);
        shop.link.reconnect();
        shop.settle();
    }

    private void dropSlot() {
        shop.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
                + " WHERE database = current_database()");
    }

    /** Returns for each slot whether it is in use. */
    private List<String> slots() {
        return shop.sql("SELECT active FROM pg_replication_slots WHERE database = current_database()");
    }

    private void resync(String cause, String keep) {
        assertThat(shop.awaitHalt()).contains(cause, "connectors resync " + shop.name + " --keep");
        shop.administer("connectors", "resync", shop.name, "--keep", keep);
        shop.settle();
    }

    /** The value must be in the row, or else in a rejection of its document. */
    private void assertKeptOrListed(String table, String id, String value) {
        shop.waiting()
                .untilValue(
                        () -> shop.sql("SELECT * FROM %s WHERE id = '%s'".formatted(table, id)) + " "
                                + Shop.rejections(till, table, id).stream()
                                        .map(Json::write)
                                        .toList(),
                        found -> found.contains(value));
    }

    private void assertBothWaysWork() {
        long before = Long.parseLong(shop.sql("SELECT shelf FROM stock").getFirst());
        till.execute("UPDATE stock APPLY shelf INCREMENT BY 100");
        shop.sql("UPDATE stock SET shelf = shelf + 1000");
        shop.settle();
        assertThat(shop.sql("SELECT shelf FROM stock")).containsExactly(String.valueOf(before + 1100));
        assertThat(slots()).containsExactly("t");
    }
}
