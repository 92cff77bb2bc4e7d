package io.ibid.acceptance.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.mesh.Fixture;
import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.acceptance.releases.ReleasedBuild;
import io.ibid.core.value.Value;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Release 0.6.0 prints the setup and creates a connector, which this build continues. */
@Tag("long")
class PostgresUpgradeTest {
    private static final String SCHEMA = """
            CREATE TABLE accounts (id serial PRIMARY KEY, balance numeric(19, 4));
            CREATE TABLE visits (id integer PRIMARY KEY, account integer REFERENCES accounts, note text) PARTITION BY RANGE (id);
            CREATE TABLE early_visits PARTITION OF visits FOR VALUES FROM (0) TO (100);
            CREATE TABLE late_visits PARTITION OF visits FOR VALUES FROM (100) TO (200);
            INSERT INTO accounts (balance) VALUES (12.5);
            INSERT INTO visits VALUES (1, 1, 'first'), (101, 1, 'second');
            INSERT INTO stock VALUES ('tea', 10, NULL);
            INSERT INTO products VALUES ('tea', 'tea', 3);
            """;
    private static final Object[] TABLES = {
        "--table=orders", "--table=stock", "--table=products", "--table=receipts", "--table=accounts", "--table=visits"
    };

    private final String address = "127.0.0.1:" + FreePort.choose();

    @TempDir
    private Path folder;

    private String classPath;

    PostgresUpgradeTest() throws Exception {}

    @Test
    void a_connector_of_0_6_0_continues_without_a_resync_or_a_new_setup() throws Exception {
        classPath = ReleasedBuild.V0_6_0.classPath();
        Path data = folder.resolve("server");
        try (LocalPostgres postgres = Shop.startPostgres();
                Fixture servers = new Fixture();
                Shop shop = new Shop(postgres, List.of("http://" + address))) {
            shop.sql(SCHEMA);
            runReleaseUntilWritesArePending(shop, data);
            shop.sql("""
                    UPDATE stock SET shelf = shelf - 2;
                    INSERT INTO accounts (balance) VALUES (7.25);
                    UPDATE visits SET note = 'office' WHERE id = 101;
                    """);
            shop.link.reconnect();

            shop.useServers(List.of(servers.server(data).start().serve()));
            Member till = shop.addDevice();
            till.subscribe("SELECT * FROM accounts");
            till.subscribe("SELECT * FROM visits");
            shop.settle();

            assertThat(shop.sql("SELECT shelf FROM stock; TABLE accounts ORDER BY id; TABLE visits ORDER BY id"))
                    .containsExactly("6", "1|13.7500", "2|7.2500", "3|1.0000", "1|1|pending", "101|1|office");
            shop.awaitDocument(till, "SELECT note FROM visits WHERE _id = 101", "{\"note\":\"office\"}");
            shop.awaitDocument(till, "SELECT balance FROM accounts WHERE _id = 1", "{\"balance\":13.75}");
            shop.awaitDocument(till, "SELECT balance FROM accounts WHERE _id = 2", "{\"balance\":7.25}");
            assertThat(till.execute("SELECT * FROM " + Shop.REJECTIONS)).isEmpty();

            assertRejectsAWrite(shop, till);
            assertAWriteWaitsForItsParent(shop, till);
            assertThat(shop.status().get("state")).isEqualTo(Value.of("streaming"));
            assertThat(shop.status().get("copiedRows")).isEqualTo(Value.of(0));
        }
    }

    @Test
    void a_connector_of_0_6_0_syncs_only_its_earlier_columns() throws Exception {
        classPath = ReleasedBuild.V0_6_0.classPath();
        Path data = folder.resolve("server");
        try (LocalPostgres postgres = Shop.startPostgres();
                Fixture servers = new Fixture();
                Shop shop = new Shop(postgres, List.of("http://" + address))) {
            shop.sql(SCHEMA + "ALTER TABLE visits ADD token text DEFAULT 'known';");
            runReleaseUntilWritesArePending(shop, data);
            shop.sql(
                    "ALTER TABLE visits ADD remark text DEFAULT 'later'; UPDATE visits SET note = 'office' WHERE id = 101");
            shop.link.reconnect();

            shop.useServers(List.of(servers.server(data).start().serve()));
            Member till = shop.addDevice();
            till.subscribe("SELECT * FROM visits");
            shop.settle();

            assertThat(shop.sql("SELECT shelf FROM stock; SELECT note FROM visits WHERE id = 1"))
                    .containsExactly("8", "pending");
            shop.awaitDocument(
                    till,
                    "SELECT note, token, remark FROM visits WHERE _id = 101",
                    "{\"note\":\"office\",\"token\":\"known\"}");
            assertThat(shop.administer("connectors", "show", shop.name))
                    .contains("visits.token syncs", "visits.remark is held back");
            assertThat(shop.status().get("copiedRows")).isEqualTo(Value.of(0));
        }
    }

    private void runReleaseUntilWritesArePending(Shop shop, Path data) throws Exception {
        Path log = Files.createFile(folder.resolve("release.log"));
        Process server = release("serve", "--data=" + data, "--database=demo", "--peer=127.0.0.1:0")
                .arguments("--http=" + address, "--api-key=" + Fixture.KEY)
                .outputTo(log)
                .start();
        try {
            shop.sql(release("connectors", "setup", shop.name).arguments(TABLES).output());
            Wait.until(() -> Files.readString(log), text -> text.contains("ready "));
            release("connectors", "create", shop.name, "--counter=stock.shelf")
                    .arguments(TABLES)
                    .arguments("--postgres=postgresql://ibid@" + shop.link.address() + "/" + shop.name)
                    .arguments("--password-file=" + shop.postgres.passwordFile())
                    .arguments("--url=http://" + address, "--api-key=" + Fixture.KEY)
                    .output();
            shop.waiting().untilTrue(() -> shop.status().get("state").equals(Value.of("streaming")));
            shop.administer("dql", "UPDATE stock APPLY shelf INCREMENT BY -1");
            shop.waiting().untilValue(() -> shop.sql("SELECT shelf FROM stock"), List.of("9")::equals);

            shop.link.cut();
            shop.administer("dql", "UPDATE stock APPLY shelf INCREMENT BY -1");
            shop.administer("dql", "UPDATE accounts SET balance = '13.7500'");
            shop.administer("dql", "INSERT INTO accounts DOCUMENTS ({'_id': 3, 'balance': '1.0000'})");
            shop.administer("dql", "UPDATE visits SET note = 'pending' WHERE _id = 1");
        } finally {
            server.destroy();
            server.waitFor();
        }
        assertThat(shop.sql("SELECT shelf FROM stock")).containsExactly("9");
    }

    private static void assertRejectsAWrite(Shop shop, Member till) {
        till.execute("UPDATE products SET price = -1");
        shop.awaitDocument(till, rejectionIn("products"), "{\"state\":\"rejected\",\"sqlState\":\"23514\"}");
        shop.awaitDocument(till, "SELECT price FROM products", "{\"price\":3}");
    }

    private static void assertAWriteWaitsForItsParent(Shop shop, Member till) {
        till.execute("INSERT INTO visits DOCUMENTS ({'_id': 102, 'account': 50})");
        shop.awaitDocument(till, rejectionIn("visits"), "{\"state\":\"waiting\",\"sqlState\":\"23503\"}");
        shop.sql("INSERT INTO accounts VALUES (50, 0)");
        shop.waiting().untilValue(() -> shop.sql("SELECT account FROM visits WHERE id = 102"), List.of("50")::equals);
        shop.waiting().untilValue(() -> till.execute(rejectionIn("visits")), List::isEmpty);
    }

    private static String rejectionIn(String collection) {
        return "SELECT state, sqlState FROM %s WHERE _id.collection = '%s'".formatted(Shop.REJECTIONS, collection);
    }

    private Command release(Object... words) {
        return Command.of(Command.JDK.resolve("bin/java"), "-XX:TieredStopAtLevel=1", "-cp", classPath)
                .arguments("io.ibid.cli.Main")
                .arguments(words);
    }
}
