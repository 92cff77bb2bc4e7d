package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A till with a login salvages itself through the SDK. It has sorted files, whose older tables stay until there are
 * four.
 */
@Tag("slow")
final class DamagedTillTest {
    private static final String ORDERS = "SELECT _id, state FROM orders ORDER BY _id";

    @TempDir
    Path folder;

    private FakeProvider provider;
    private RealServer server;
    private Ditto till;

    @BeforeEach
    void start() throws IOException {
        provider = ShopFixture.provider("orders");
        server = ShopFixture.server(folder, provider);
        rows(server, "INSERT INTO menu DOCUMENTS ({'_id': 'pie', 'price': 4})");
        Path store = folder.resolve(ShopFixture.TILL);
        OpenDatabase.open(StoreKind.SORTED_FILES.chosenIn(DatabaseOptions.peer(store, "demo")))
                .close();
        open();
        ShopFixture.logIn(till);
    }

    @AfterEach
    void stop() {
        till.close();
        server.close();
        provider.close();
    }

    private void open() {
        till = ShopFixture.till(folder, ShopFixture.url(server));
        till.sync.registerSubscription("SELECT * FROM menu");
        till.sync.registerSubscription("SELECT * FROM orders");
    }

    private void order(int from, int to) {
        for (int id = from; id < to; id++) {
            rows(
                    till,
                    "INSERT INTO orders DOCUMENTS ({'_id': %d, 'state': 'open', 'text': '%s'})"
                            .formatted(id, "x".repeat(400)));
        }
    }

    private void sync() {
        till.sync.start();
        Wait.untilAsserted(() -> {
            assertThat(rows(till, "SELECT * FROM system:undelivered")).isEmpty();
            assertThat(rows(till, "SELECT * FROM menu")).hasSize(1);
            assertThat(rows(till, ORDERS)).isEqualTo(rows(server, ORDERS));
        });
    }

    /** Damages the block with this string in each table. */
    private void spoil(String text) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve(ShopFixture.TILL).resolve("ditto_store"))) {
            for (Path table :
                    files.filter(file -> file.toString().endsWith(".table")).toList()) {
                String content = Files.readString(table, StandardCharsets.ISO_8859_1);
                Files.writeString(table, content.replace(text, "?".repeat(text.length())), StandardCharsets.ISO_8859_1);
            }
        }
    }

    @Test
    void an_older_version_surfaces_only_in_place_of_undelivered_work() throws IOException {
        order(0, 30);
        till.close();
        open();
        // This order fills a block, which separates the acknowledgements from the damage.
        rows(
                till,
                "INSERT INTO orders DOCUMENTS ({'_id': -1, 'state': 'open', 'text': '%s'})"
                        .formatted("x".repeat(5_000)));
        rows(till, "DELETE FROM orders WHERE _id = 10");
        rows(till, "UPDATE orders SET state = 'DELIVERED' WHERE _id = 11");
        sync();
        till.sync.stop();
        long paid = till.store
                .execute("UPDATE orders SET state = 'paid' WHERE _id = 13")
                .getCommitId();
        order(30, 50);
        till.close();
        spoil("DELIVERED");
        try (Tuning.Scope scope =
                Tuning.production().with(DiskThreshold.VERIFIED_STORE_BYTES, 0).install()) {
            open();
            assertThat(rows(till, "SELECT _id, state FROM orders WHERE _id IN (10, 11, 13)"))
                    .as("the statement meets the damage, and waits for the salvage")
                    .containsExactly("{\"_id\":13,\"state\":\"open\"}");
        }
        assertThat(
                        rows(
                                till,
                                "SELECT document_id, was_undelivered, user_id FROM system:losses WHERE document_id < 30 ORDER BY document_id"))
                .containsExactly(
                        "{\"document_id\":10,\"user_id\":\"ann\",\"was_undelivered\":false}",
                        "{\"document_id\":11,\"user_id\":\"ann\",\"was_undelivered\":false}",
                        "{\"document_id\":13,\"user_id\":\"ann\",\"was_undelivered\":true}");
        assertThat(rows(till, "SELECT fields.state FROM system:undelivered WHERE document_id = 49"))
                .containsExactly("{\"state\":\"open\"}");
        sync();
        assertThat(rows(till, "SELECT _id FROM orders WHERE state != 'open' OR _id = 10"))
                .containsExactly("{\"_id\":11}");
        assertThatThrownBy(till.getSync().whenSyncedToServer(paid).toCompletableFuture()::join)
                .hasMessageContaining("damage may have destroyed undelivered work, such as document");
    }

    @Test
    void the_user_and_the_evicted_work_outlive_the_block_of_the_metadata() throws IOException {
        sync();
        till.sync.stop();
        rows(
                till,
                "INSERT INTO orders DOCUMENTS ({'_id': -1, 'state': 'evicted', 'text': '%s'})"
                        .formatted("x".repeat(5_000)));
        rows(till, "EVICT FROM orders WHERE _id = -1");
        order(0, 30);
        till.close();
        spoil("loggedOutAt");
        open();
        assertThat(rows(till, "SELECT DISTINCT user_id FROM system:undelivered"))
                .isEqualTo(List.of("{\"user_id\":\"ann\"}"));
        assertThat(rows(till, "SELECT * FROM system:losses WHERE collection IS NOT NULL"))
                .isEmpty();
        sync();
        assertThat(rows(server, ORDERS)).hasSize(31);
    }
}
