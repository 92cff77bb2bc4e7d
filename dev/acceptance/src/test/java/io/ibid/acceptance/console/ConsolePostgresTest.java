package io.ibid.acceptance.console;

import static io.ibid.acceptance.console.Site.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.postgres.table.SetupSql;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Programs;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@InBrowser
@Tag("long")
class ConsolePostgresTest {
    private static final String DATABASE = "postgres";

    @Test
    void an_admin_repairs_a_failing_connector(ConsoleBrowser browser, Site site) {
        Programs.require("postgres", LocalPostgres.find());
        browser.open(site, "/admin/connectors");
        browser.awaitText("No connectors yet");
        try (LocalPostgres postgres = LocalPostgres.create("fsync=off")) {
            postgres.sql(DATABASE, """
                CREATE TABLE clients (id integer PRIMARY KEY);
                CREATE TABLE orders (id text PRIMARY KEY, note text, price integer CHECK (price >= 0), client integer REFERENCES clients);
                INSERT INTO orders VALUES ('o1', '', 4);
                """);
            postgres.sql(DATABASE, SetupSql.of("shop", LocalPostgres.USER, List.of("orders"), List.of()));
            site.call(
                    "POST",
                    "api/v5/connectors",
                    "{\"name\":\"shop\",\"tables\":[\"orders\"],\"postgres\":%s,\"password\":%s}"
                            .formatted(json(postgres.url(DATABASE)), json(postgres.password())));
            browser.awaitText("Streaming");
            browser.awaitText("No rejections");

            site.execute("UPDATE orders SET price = -1, note = '<b>bold</b>'");
            browser.awaitText("orders_price_check");
            assertThat(browser.find("tbody").getText()).contains("orders \"o1\"", "<b>bold</b>", "23514");
            assertThat(browser.text()).doesNotContain(postgres.password());

            postgres.sql(DATABASE, "ALTER TABLE orders ADD api_key text");
            browser.awaitText("--omit-column orders.api_key");

            site.execute("UPDATE orders SET client = 7");
            browser.awaitText("1 write set aside");
            browser.awaitText("Waiting");
            browser.assertAccessible();
            browser.screenshot("postgres-waiting");
            browser.press("Give up all");
            browser.press("End the wait");
            browser.awaitNoText("Waiting");
            postgres.sql(DATABASE, "INSERT INTO clients VALUES (7)");
            browser.press("Retry");
            browser.press("Write again");
            browser.awaitNoText("orders_client_fkey");
            assertThat(site.execute("SELECT * FROM orders WHERE client = 7")).hasSize(1);

            postgres.sql(DATABASE, "TRUNCATE ibid.positions; DELETE FROM orders");
            browser.awaitText("The connector has halted");
            browser.assertAccessible();
            browser.screenshot("postgres");
            browser.press("Resync");
            browser.press("Keep Ibid");
            browser.press("Start resync");
            browser.awaitText("Streaming");
            assertThat(site.execute("SELECT * FROM orders")).hasSize(1);

            browser.press("Delete shop");
            browser.press("Delete connector");
            browser.awaitText("No connectors yet");
        }
    }
}
