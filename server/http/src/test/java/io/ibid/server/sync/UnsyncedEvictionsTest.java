package io.ibid.server.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A till evicts its completed orders while it is offline, through the public SDK and with a real server. */
class UnsyncedEvictionsTest {
    private static final String OPEN_ORDERS = "SELECT * FROM orders WHERE status != 'COMPLETE'";
    private static final String EVICT = "EVICT FROM orders WHERE status = 'COMPLETE'";
    private static final String RETAINED = "SELECT _id, documents FROM system:unsynced_evictions";

    @TempDir
    Path directory;

    private DittoConfig.Builder config() {
        return new DittoConfig.Builder("shop").persistenceDirectory(directory.resolve("till"));
    }

    private Ditto till(int port) {
        Ditto till = DittoFactory.create(
                config().serverConnect("http://127.0.0.1:" + port).build());
        till.getAuth()
                .setExpirationHandler((instance, left) -> instance.getAuth()
                        .login("token", DittoAuthenticationProvider.development())
                        .thenRun(() -> {}));
        return till;
    }

    private static String run(Ditto ditto, String statement) {
        try (DittoQueryResult result = ditto.store.execute(statement)) {
            return result.getItems().stream()
                    .map(item -> item.getJsonString())
                    .toList()
                    .toString();
        }
    }

    private static String run(OpenDatabase server, String statement) {
        try (Execution result = server.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return result.rest().stream()
                    .map(row -> Json.write(row.value()))
                    .toList()
                    .toString();
        }
    }

    @Test
    @Tag("slow")
    void an_evicted_change_is_delivered_after_a_restart() throws Exception {
        int port = FreePort.choose();
        try (OpenDatabase server = OpenDatabase.open(DatabaseOptions.server(directory.resolve("server"), "shop"));
                HttpServer http = HttpListener.find()
                        .start(server, new HttpOptions("127.0.0.1", port, "a key for these tests", "token"))) {
            server.sync().start(List.of(), List.of());
            run(server, "INSERT INTO orders DOCUMENTS ({'_id': 'a', 'status': 'OPEN'})");
            try (Ditto till = till(http.port())) {
                run(till, "CREATE INDEX by_status ON orders (status)");
                till.sync.registerSubscription(OPEN_ORDERS);
                till.sync.start();
                Wait.until(() -> run(till, OPEN_ORDERS).contains("OPEN"));
                till.sync.stop();

                run(till, "UPDATE orders SET status = 'COMPLETE'");
                run(till, EVICT);

                assertThat(run(till, "SELECT * FROM orders WHERE status = 'COMPLETE'"))
                        .isEqualTo("[]");
                assertThat(run(till, "SELECT COUNT(*) AS n FROM orders")).isEqualTo("[{\"n\":0}]");
            }
            try (Ditto till = till(http.port())) {
                assertThat(run(till, RETAINED)).isEqualTo("[{\"_id\":\"orders\",\"documents\":1}]");
                till.sync.registerSubscription(OPEN_ORDERS);
                till.sync.start();

                Wait.until(() -> run(till, RETAINED).equals("[]"));

                assertThat(run(server, "SELECT status FROM orders")).contains("COMPLETE");
                assertThat(run(till, "SELECT * FROM orders")).isEqualTo("[]");
            }
        }
    }

    @Test
    @Tag("slow")
    void the_retention_limit_refuses_a_whole_eviction_unless_it_is_zero() throws Exception {
        try (Ditto till = till(FreePort.choose())) {
            run(till, "ALTER SYSTEM SET evict_unsynced_documents_max = 1");
            run(till, "INSERT INTO orders DOCUMENTS ({'status': 'COMPLETE'}), ({'status': 'COMPLETE'})");

            assertThatThrownBy(() -> run(till, EVICT))
                    .isInstanceOf(DittoException.class)
                    .hasMessageContaining("evict_unsynced_documents_max");
            assertThat(run(till, "SELECT COUNT(*) AS n FROM orders")).isEqualTo("[{\"n\":2}]");

            run(till, "ALTER SYSTEM SET evict_unsynced_documents_max = 0");
            run(till, EVICT);
            assertThat(run(till, "SELECT * FROM orders")).isEqualTo("[]");
            assertThat(run(till, RETAINED)).isEqualTo("[]");
        }
    }

    @Test
    void a_store_retains_nothing_until_it_is_set_up_to_sync() throws Exception {
        String address = "127.0.0.1:" + FreePort.choose();
        try (Ditto till = DittoFactory.create(config().build())) {
            run(till, "INSERT INTO orders DOCUMENTS ({'status': 'COMPLETE'})");
            run(till, EVICT);
            assertThat(run(till, RETAINED)).isEqualTo("[]");

            till.updateTransportConfig(config -> config.connect().addTcpServers(address));
            run(till, "INSERT INTO orders DOCUMENTS ({'status': 'COMPLETE'})");
            run(till, EVICT);
            assertThat(run(till, RETAINED)).contains("\"documents\":1");
        }
    }
}
