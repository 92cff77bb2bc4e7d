package io.ibid.server.auth;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Writes the folders of a till and its server for {@link StoredShopTest}. The till holds a login of 68 years, a refused
 * UPDATE, a refused DELETE, a retained copy, two photos that the server lacks, and the first part of a progressive
 * backfill. To add the fixture of a release, run this class with that release's test class path:
 *
 * <pre>
 * java io.ibid.server.auth.ShopFixture DIR
 * cd DIR; zip -r RELEASE.zip . -x '*LOG*' '*ditto_logs*'
 * </pre>
 */
final class ShopFixture {
    static final String TILL = "till";
    static final String SERVER = "server";

    /** The file with the server's URL, by which the till has stored its login. */
    static final String URL = "url.txt";

    static final int PRODUCTS = 600;

    private ShopFixture() {}

    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        try (FakeProvider provider = provider("orders");
                RealServer server = server(folder, provider);
                Ditto till = till(folder, url(server))) {
            Files.writeString(folder.resolve(URL), url(server));
            logIn(till);
            interruptBackfillAfterRefusals(till, server);
            insertOrder(till, "evicted");
            insertOrder(till, "visible");
            rows(till, "EVICT FROM orders WHERE _id = 'evicted'");
            System.out.println(rows(till, "SELECT COUNT(*) AS products FROM products"));
        }
    }

    private static void interruptBackfillAfterRefusals(Ditto till, RealServer server) {
        rows(server, "INSERT INTO menu DOCUMENTS ({'_id': 'pie', 'price': 4}), ({'_id': 'tea', 'price': 2})");
        for (int i = 0; i < PRODUCTS; i++) {
            rows(server, "INSERT INTO products DOCUMENTS ({'_id': %d, 'text': '%s'})".formatted(i, "x".repeat(4_000)));
        }
        till.sync.registerSubscription("SELECT * FROM menu");
        till.sync.start();
        Wait.until(() -> rows(till, "SELECT * FROM menu").size() == 2);
        rows(till, "ALTER SYSTEM SET forbidden_writes = 'WARN'");
        rows(till, "UPDATE menu SET price = 1 WHERE _id = 'tea'");
        rows(till, "DELETE FROM menu WHERE _id = 'pie'");
        Wait.until(() -> rows(till, "SELECT * FROM system:sync_degradations").size() == 2);
        rows(till, "ALTER SYSTEM SET initial_sync = 'PROGRESSIVE'");
        till.sync.registerSubscription("SELECT * FROM products");
        Wait.until(() -> !rows(till, "SELECT _id FROM products LIMIT 1").isEmpty());
        till.sync.stop();
        if (rows(till, "SELECT _id FROM products").size() == PRODUCTS) {
            throw new AssertionError("the backfill has ended before it could be interrupted; run this again");
        }
    }

    private static void insertOrder(Ditto till, String id) throws IOException {
        DittoAttachment photo = till.store.newAttachment(new ByteArrayInputStream(photoOf(id)));
        till.store
                .execute(
                        "INSERT INTO COLLECTION orders (photo ATTACHMENT) DOCUMENTS (:order)",
                        Map.of("order", Map.of("_id", id, "photo", photo)))
                .close();
    }

    static byte[] photoOf(String order) {
        return ("the " + order + " order ").repeat(6_000).getBytes(StandardCharsets.US_ASCII);
    }

    /** Lets Ann read everything, and write these collections. */
    static FakeProvider provider(String... writable) throws IOException {
        FakeProvider provider = new FakeProvider();
        provider.replies(200, grant(writable));
        return provider;
    }

    static String grant(String... writable) {
        String rules = "'" + String.join("':['true'],'", writable) + "':['true']";
        return "{'authenticated':true,'userID':'ann','expirationSeconds':2147483647,'permissions':{"
                + "'read':{'everything':true,'queriesByCollection':{}},"
                + "'write':{'everything':false,'queriesByCollection':{" + rules + "}}}}";
    }

    static RealServer server(Path folder, FakeProvider provider) {
        return new RealServer(
                folder.resolve(SERVER), options -> options.providers(List.of(provider.webhook(FakeProvider.TIMEOUT))));
    }

    static String url(RealServer server) {
        return "http://127.0.0.1:" + server.http.port();
    }

    /** The till logs in only when {@link #logIn} is called. */
    static Ditto till(Path folder, String url) {
        Ditto till = DittoFactory.create(new DittoConfig.Builder("demo")
                .serverConnect(url)
                .persistenceDirectory(folder.resolve(TILL))
                .build());
        till.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false));
        till.getAuth().setExpirationHandler((unused, left) -> CompletableFuture.completedStage(null));
        return till;
    }

    /** Edits the saved logins of the closed till, and deletes their copy, which would overrule the edit. */
    static void editLogins(Path folder, UnaryOperator<String> edit) throws IOException {
        Path logins = folder.resolve(TILL).resolve("ditto_auth/logins");
        Files.writeString(logins, edit.apply(Files.readString(logins)));
        Files.deleteIfExists(logins.resolveSibling("logins.copy"));
    }

    static void logIn(Ditto till) {
        var result =
                till.getAuth().login("token", "shops").toCompletableFuture().join();
        if (result.exception() != null) {
            throw new AssertionError(result.exception());
        }
    }

    static List<String> rows(Ditto till, String statement) {
        try (DittoQueryResult result = till.store.execute(statement)) {
            return result.getItems().stream()
                    .map(DittoQueryResultItem::getJsonString)
                    .toList();
        }
    }

    static List<String> rows(RealServer server, String statement) {
        try (Execution result = server.database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return result.rest().stream().map(row -> Json.write(row.value())).toList();
        }
    }
}
