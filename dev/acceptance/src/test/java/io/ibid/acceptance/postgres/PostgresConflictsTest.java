package io.ibid.acceptance.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.mesh.Fixture;
import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A device and PostgreSQL change one row concurrently. Each test has a row of its own. */
@Tag("slow")
class PostgresConflictsTest {
    @TempDir
    private static Path folder;

    private static LocalPostgres postgres;
    private static Fixture servers;
    private static Shop shop;
    private static Member till;
    private static Member witness;

    private final String id = UUID.randomUUID().toString();

    /** What keeps the two changes apart, and so where they meet. */
    enum Outage {
        /** They meet in the server's merge. */
        OF_THE_DEVICE,
        /** They meet in PostgreSQL. */
        OF_THE_CONNECTOR
    }

    @BeforeAll
    static void start() {
        postgres = Shop.startPostgres();
        servers = new Fixture();
        shop = new Shop(postgres, List.of(servers.server(folder).start().serve()));
        shop.connect();
        till = shop.addDevice();
        witness = shop.addDevice();
    }

    @AfterAll
    static void stop() throws Exception {
        try (LocalPostgres last = postgres;
                Fixture second = servers;
                Shop first = shop) {}
    }

    @ParameterizedTest
    @EnumSource
    void changes_of_different_fields_both_stay(Outage outage) {
        insert("orders", "'open', NULL");
        concurrently(outage, "UPDATE orders SET note = 'window'", "UPDATE orders SET state = 'paid'");
        assertThat(row("state, note FROM orders")).containsExactly("paid|window");
    }

    @Test
    void an_earlier_offline_write_becomes_a_losing_sibling() {
        insert("products", "'TEA', 3");
        shop.goOffline(till);
        onTill("UPDATE products SET price = 4");
        awaitNextMillisecond();
        inPostgres("UPDATE products SET price = 5");
        shop.awaitDocument(witness, where("SELECT price FROM products"), "{\"price\": 5}");
        shop.settle();

        assertThat(row("price FROM products")).containsExactly("5");
        Value.Array siblings = (Value.Array) onTill("SELECT siblings(price) AS prices FROM products")
                .getFirst()
                .get("prices");
        assertThat(siblings.elements())
                .map(sibling -> ((Value.Struct) sibling).get("value"))
                .containsExactly(Value.of(5), Value.of(4));
        assertThat(Shop.rejections(till, "products", id)).isEmpty();
    }

    @Test
    void a_later_offline_write_wins() {
        insert("products", "'TEA', 3");
        shop.goOffline(till);
        inPostgres("UPDATE products SET price = 5");
        shop.awaitDocument(witness, where("SELECT price FROM products"), "{\"price\": 5}");
        awaitNextMillisecond();
        onTill("UPDATE products SET price = 4");
        shop.settle();

        assertThat(row("price FROM products")).containsExactly("4");
    }

    @ParameterizedTest
    @EnumSource
    void increments_of_a_counter_add_up(Outage outage) {
        insert("stock", "10, NULL");
        concurrently(outage, "UPDATE stock APPLY shelf INCREMENT BY -1", "UPDATE stock SET shelf = shelf - 2");
        assertThat(row("shelf FROM stock")).containsExactly("7");
    }

    @Test
    void a_write_that_breaks_a_constraint_is_rejected() {
        insert("products", "'TEA', 3");
        onTill("UPDATE products SET price = -1");
        shop.settle();

        assertThat(row("price FROM products")).containsExactly("3");
        assertThat(awaitRejection("products")).contains("\"price\":-1", "23514", "no_refund");
    }

    @ParameterizedTest
    @EnumSource
    void an_update_of_a_deleted_row_is_rejected(Outage outage) {
        insert("orders", "'open', NULL");
        concurrently(outage, "UPDATE orders SET note = 'window'", "DELETE FROM orders");

        assertThat(row("* FROM orders")).isEmpty();
        assertThat(awaitRejection("orders")).contains("window");
    }

    @Test
    void the_work_of_a_trigger_comes_back() {
        insert("products", "'COFFEE', 3");
        onTill("UPDATE products SET name = 'tea'");
        shop.settle();
        assertThat(row("name FROM products")).containsExactly("TEA");

        // Now the trigger leaves the row as it was.
        onTill("UPDATE products SET name = 'Tea'");
        shop.settle();
        assertThat(row("name FROM products")).containsExactly("TEA");
        assertThat(Shop.rejections(till, "products", id)).isEmpty();
    }

    private void insert(String table, String values) {
        shop.sql("INSERT INTO %s VALUES ('%s', %s)".formatted(table, id, values));
        for (Member device : List.of(till, witness)) {
            shop.awaitDocument(device, where("SELECT _id FROM " + table), "{\"_id\": \"" + id + "\"}");
        }
    }

    private void concurrently(Outage outage, String dql, String sql) {
        if (outage == Outage.OF_THE_DEVICE) {
            shop.goOffline(till);
            onTill(dql);
            // The receipt shows when the server has the transaction.
            shop.sql("BEGIN; %s WHERE id = '%s'; INSERT INTO receipts VALUES ('%2$s'); COMMIT".formatted(sql, id));
            shop.awaitDocument(witness, where("SELECT _id FROM receipts"), "{\"_id\": \"" + id + "\"}");
        } else {
            shop.link.cut();
            onTill(dql);
            shop.awaitDelivery(till);
            inPostgres(sql);
            shop.link.reconnect();
        }
        shop.settle();
    }

    private String awaitRejection(String collection) {
        List<Value.Struct> rejections =
                shop.waiting().untilValue(() -> Shop.rejections(till, collection, id), found -> !found.isEmpty());
        assertThat(rejections).hasSize(1);
        return Json.write(rejections.getFirst());
    }

    private List<Value.Struct> onTill(String dql) {
        return till.execute(where(dql));
    }

    private String where(String dql) {
        return dql + " WHERE _id = '" + id + "'";
    }

    private List<String> inPostgres(String sql) {
        return shop.sql(sql + " WHERE id = '" + id + "'");
    }

    private List<String> row(String selection) {
        return inPostgres("SELECT " + selection);
    }

    /** Two writes of one millisecond have no order in time. */
    private static void awaitNextMillisecond() {
        long nowMs = System.currentTimeMillis();
        Wait.until(() -> System.currentTimeMillis() > nowMs + 1);
    }
}
