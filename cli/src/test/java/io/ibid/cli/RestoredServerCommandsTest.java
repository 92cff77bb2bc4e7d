package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A till finishes and evicts orders after its server's backup, and the server is restored from that backup. */
@Tag("slow")
final class RestoredServerCommandsTest {
    private static final String API_KEY = "0123456789abcdef";
    private static final byte[] PHOTO = "receipt ".repeat(40_000).getBytes(StandardCharsets.US_ASCII);
    private static final String LOSSES = "SELECT document_id, reason FROM system:losses ORDER BY document_id";

    private final int port = FreePort.choose();
    private final String url = "http://127.0.0.1:" + port;

    @TempDir
    private Path root;

    RestoredServerCommandsTest() throws IOException {}

    @Test
    void the_till_delivers_them_again_with_their_photo_after_its_own_restart() throws IOException {
        AttachmentId photo;
        try (Ditto till = till()) {
            photo = finishOrdersAndRestore(till);
        }
        try (Served server = new Served("restored");
                Ditto till = till()) {
            till.sync.start();
            Wait.until(() -> dql("SELECT _id FROM orders WHERE done").lines().count() == 2);
            try (HeldBlob content = Wait.until(
                            () -> server.database.attachments().find(photo), Optional::isPresent)
                    .orElseThrow()) {
                assertThat(content.read(0, PHOTO.length)).isEqualTo(PHOTO);
            }
            Wait.until(() -> rows(till, "SELECT * FROM system:undelivered").isEmpty());
            assertThat(rows(till, "SELECT * FROM orders")).isEmpty();
            assertThat(rows(till, LOSSES)).isEmpty();
            assertThat(dql(LOSSES)).doesNotContain("serverRollback");
        }
    }

    @Test
    void without_copies_the_till_and_the_server_list_them() throws IOException {
        try (Ditto till = till()) {
            rows(till, "ALTER SYSTEM SET evict_keep_delivered_hours = 0");
            finishOrdersAndRestore(till);
        }
        try (Served server = new Served("restored");
                Ditto till = till()) {
            till.sync.start();
            List<String> listed = List.of(
                    "{\"document_id\":1,\"reason\":\"serverRollback\"}",
                    "{\"document_id\":2,\"reason\":\"serverRollback\"}");
            Wait.until(() -> rows(till, LOSSES), listed::equals);
            assertThat(dql(LOSSES).lines()).containsExactlyElementsOf(listed);
            String diagnosis = "SELECT * FROM system:sync_diagnosis";
            assertThat(List.of(rows(till, diagnosis).toString(), dql(diagnosis)))
                    .allSatisfy(findings -> assertThat(findings).contains("data_lost", "serverRollback"));
        }
    }

    /** Returns the photo of order 2. */
    private AttachmentId finishOrdersAndRestore(Ditto till) throws IOException {
        String backup = root.resolve("backup").toString();
        try (Served server = new Served("data");
                DittoAttachment photo = till.store.newAttachment(new ByteArrayInputStream(PHOTO))) {
            dql("INSERT INTO orders DOCUMENTS ({'_id': 1, 'done': false})");
            till.sync.start();
            Wait.until(() -> rows(till, "SELECT * FROM orders").size() == 1);
            ibid("backup", backup, "--url", url, "--api-key", API_KEY);

            rows(till, "UPDATE orders SET done = true");
            till.store
                    .execute(
                            "INSERT INTO orders DOCUMENTS (:order)",
                            Map.of("order", Map.of("_id", 2, "done", true, "photo", photo)))
                    .close();
            Wait.until(() -> rows(till, "SELECT * FROM system:undelivered").isEmpty());
            rows(till, "EVICT FROM orders WHERE done");
            ibid("restore", backup, "--data", root.resolve("restored").toString());
            return AttachmentId.parse(photo.getId());
        }
    }

    private final class Served implements AutoCloseable {
        final OpenDatabase database;
        final Server server;

        Served(String data) {
            database =
                    OpenDatabase.open(DatabaseOptions.server(root.resolve(data).resolve("demo"), "demo"));
            server = Server.start(
                    database,
                    new ServerOptions("127.0.0.1", port).operatorKey(API_KEY).developmentToken("token"));
            database.sync().start(List.of(), List.of());
            ibid("hold", "release", "--url", url, "--api-key", API_KEY);
        }

        @Override
        public void close() {
            server.close();
            database.close();
        }
    }

    private Ditto till() {
        Ditto till = DittoFactory.create(new DittoConfig.Builder("demo")
                .serverConnect(url)
                .persistenceDirectory(root.resolve("till"))
                .build());
        till.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false));
        till.getAuth()
                .setExpirationHandler((it, left) -> it.getAuth()
                        .login("token", DittoAuthenticationProvider.development())
                        .thenRun(() -> {}));
        till.sync.registerSubscription("SELECT * FROM orders WHERE done = false");
        return till;
    }

    private static List<String> rows(Ditto till, String statement) {
        try (DittoQueryResult result = till.store.execute(statement)) {
            return result.getItems().stream()
                    .map(DittoQueryResultItem::getJsonString)
                    .toList();
        }
    }

    private String dql(String statement) {
        return ibid("dql", "--format", "json", "--url", url, "--api-key", API_KEY, statement);
    }

    private static String ibid(String... words) {
        StringWriter out = new StringWriter();
        StringWriter errors = new StringWriter();
        assertThat(Main.run(new PrintWriter(out), new PrintWriter(errors), words))
                .as(errors::toString)
                .isZero();
        return out.toString();
    }
}
