package io.ibid.acceptance.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.mesh.Fixture;
import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.testbed.LocalPostgres;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An offline device and the backend take the same key of a sequence, and the backend's row reaches the server first. */
@Tag("long")
class PostgresKeysTest {
    @Test
    void the_two_rows_are_never_merged_whichever_was_written_later(@TempDir Path folder) throws Exception {
        try (LocalPostgres postgres = Shop.startPostgres();
                Fixture servers = new Fixture();
                Shop shop = new Shop(
                        postgres, List.of(servers.server(folder).start().serve()))) {
            shop.sql("CREATE TABLE customers (id serial PRIMARY KEY, name text, phone text, visits int)");
            shop.sql(Shop.ibid(Stream.of("connectors", "setup", shop.name, "--table=customers")));
            shop.connect("--table=customers", "--counter=customers.visits");
            Member till = shop.addDevice();
            Member witness = shop.addDevice();
            till.subscribe("SELECT * FROM customers");
            witness.subscribe("SELECT * FROM customers");

            shop.goOffline(till);
            till.execute("INSERT INTO customers DOCUMENTS ({'_id': 1, 'name': 'earlier'})");
            till.execute("UPDATE customers APPLY visits INCREMENT BY 2");
            shop.sql("INSERT INTO customers (name, phone, visits) VALUES ('a', '1', 5), ('b', '2', 5)");
            shop.awaitDocument(witness, "SELECT count(*) AS n FROM customers", "{\"n\": 2}");
            till.execute("INSERT INTO customers DOCUMENTS ({'_id': 2, 'name': 'later'}), ({'_id': 3, 'name': 'c'})");
            shop.settle();
            shop.sql("INSERT INTO customers (name) VALUES ('d')");

            assertThat(shop.sql("SELECT * FROM customers ORDER BY id"))
                    .containsExactly("1|a|1|5", "2|b|2|5", "3|c||", "4|d||");
            shop.awaitDocument(
                    till, "SELECT name, visits FROM customers WHERE _id = 1", "{\"name\":\"a\",\"visits\":5}");
            shop.awaitDocument(
                    till, "SELECT name, phone FROM customers WHERE _id = 2", "{\"name\":\"b\",\"phone\":\"2\"}");
            String rejected =
                    "SELECT `values` AS v FROM connector_rejections WHERE operation = 'insert' AND sqlState = '23505' AND _id.id = ";
            shop.awaitDocument(till, rejected + 1, "{\"v\":{\"name\":\"earlier\",\"visits\":2}}");
            shop.awaitDocument(till, rejected + 2, "{\"v\":{\"name\":\"later\"}}");

            till.execute("INSERT INTO customers DOCUMENTS ({'_id': 1, 'name': 'known'}) ON ID CONFLICT DO UPDATE");
            shop.settle();
            assertThat(shop.sql("SELECT name, phone FROM customers WHERE id = 1"))
                    .containsExactly("known|1");
        }
    }
}
