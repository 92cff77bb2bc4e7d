package io.ibid.server.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResultItem;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.RealServer;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The folders of a server and of its till, which has synced and then taken orders and photos offline. Each trial starts
 * from copies of them.
 */
final class SweptShop {
    enum Store {
        ROCKSDB,
        SORTED_FILES,
        ENCRYPTED
    }

    private static final String ORDERS = "SELECT * FROM orders";

    private final Path root;
    private final Store store;
    private final int port;

    /** The orders by id, as the server has them and as the till has them. */
    private Map<String, Value> delivered = Map.of();

    private Map<String, Value> written = Map.of();

    SweptShop(Path root, Store store, boolean isKilled) throws IOException {
        this.root = root;
        this.store = store;
        this.port = FreePort.choose();
        if (store != Store.ENCRYPTED) {
            StoreKind kind = store == Store.ROCKSDB ? StoreKind.ROCKSDB : StoreKind.SORTED_FILES;
            DatabaseDirectory.lock(kind.chosenIn(DatabaseOptions.peer(till(), "demo")))
                    .close();
        }
        workOnline(isKilled);
        try (Ditto ditto = open()) {
            order(ditto, "offline-", 1);
        }
        try (Ditto ditto = open()) {
            order(ditto, "last-", 2);
            ditto.store.execute("UPDATE orders APPLY tips PN_INCREMENT BY 100 WHERE _id = 'first-1'");
            written = orders(ditto);
            copy(till(), root.resolve("killed")); // the copy of an idle folder is what a kill leaves
        }
        Files.move(isKilled ? root.resolve("killed") : till(), intact());
        Files.move(root.resolve("server"), root.resolve("intact server"));
    }

    private void workOnline(boolean isKilled) throws IOException {
        try (RealServer server = serve()) {
            try (Ditto ditto = open()) {
                order(ditto, "first-", 3);
                ditto.store.execute("UPDATE orders APPLY tips PN_INCREMENT BY 1 WHERE _id = 'first-1'");
                server.execute("INSERT INTO orders DOCUMENTS ({'_id': 'by phone'})");
                sync(ditto, server);
                ditto.getSync().stop();
                if (isKilled) {
                    copy(till(), older());
                }
            }
            if (!isKilled) {
                copy(till(), older());
            }
            try (Ditto ditto = open()) {
                order(ditto, "second-", 4);
                ditto.store.execute("UPDATE orders SET state = 'paid' WHERE _id LIKE 'first-%'");
                ditto.store.execute("UPDATE orders APPLY tips PN_INCREMENT BY 10 WHERE _id = 'first-1'");
                sync(ditto, server);
                delivered = orders(server);
            }
        }
    }

    /** Ten orders, of which the first has a photo. */
    private static void order(Ditto ditto, String prefix, int photoSeed) {
        try (DittoAttachment photo = ditto.store.newAttachment(new ByteArrayInputStream(photo(photoSeed)))) {
            ditto.store.execute(
                    "INSERT INTO orders DOCUMENTS (:order)",
                    Map.of("order", Map.of("_id", prefix + 0, "photo", photo, "seed", photoSeed)));
        }
        for (int number = 1; number < 10; number++) {
            ditto.store.execute(
                    "INSERT INTO orders DOCUMENTS (:order)",
                    Map.of("order", Map.of("_id", prefix + number, "state", "open", "text", "x".repeat(400))));
        }
    }

    private static byte[] photo(int seed) {
        byte[] content = new byte[100_000];
        new Random(seed).nextBytes(content);
        return content;
    }

    Path till() {
        return root.resolve("till");
    }

    Path intact() {
        return root.resolve("intact");
    }

    /** The till's folder after its first day. */
    Path older() {
        return root.resolve("older");
    }

    void reset() throws IOException {
        FileTree.delete(till());
        FileTree.delete(root.resolve("server"));
        copy(intact(), till());
        copy(root.resolve("intact server"), root.resolve("server"));
    }

    /** The location marker is linked, so that the store does not know that it is a copy. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (file.getFileName().toString().startsWith("place-")) {
                    Files.createLink(target, file);
                } else {
                    Files.copy(file, target);
                }
            }
        }
    }

    private RealServer serve() {
        return new RealServer(root.resolve("server"), port, options -> options.developmentToken("token"));
    }

    private Ditto open() {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("demo")
                .serverConnect("http://127.0.0.1:" + port)
                .persistenceDirectory(till())
                .encryptionKey(store == Store.ENCRYPTED ? DittoEncryptionKey.raw(new byte[32]) : null)
                .build());
        ditto.getAuth()
                .setExpirationHandler((instance, left) -> instance.getAuth()
                        .login("token", DittoAuthenticationProvider.development())
                        .thenRun(() -> {}));
        return ditto;
    }

    private static List<Value.Struct> rows(Ditto ditto, String query) {
        return ditto.store.execute(query).getItems().stream()
                .map(item -> (Value.Struct) Json.parse(item.jsonString()))
                .toList();
    }

    private static List<Value.Struct> rows(RealServer server, String query) {
        try (Execution result = server.database.execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return result.rest().stream()
                    .map(row -> (Value.Struct) Json.parse(Json.write(row.value())))
                    .toList();
        }
    }

    private static Map<String, Value> orders(Ditto ditto) {
        return byId(rows(ditto, ORDERS));
    }

    private static Map<String, Value> orders(RealServer server) {
        return byId(rows(server, ORDERS));
    }

    private static Map<String, Value> byId(List<Value.Struct> rows) {
        Map<String, Value> orders = new TreeMap<>();
        rows.forEach(row -> orders.put(((Value.Text) row.get("_id")).value(), row));
        return orders;
    }

    /** Returns once the two have the same orders, and the server has each photo that is not listed as lost. */
    private static void sync(Ditto ditto, RealServer server) {
        ditto.getSync().registerSubscription(ORDERS);
        ditto.getSync().start();
        Wait.untilAsserted(() -> {
            assertThat(orders(ditto)).isEqualTo(orders(server));
            List<Value> lost = rows(ditto, "SELECT * FROM system:losses").stream()
                    .map(row -> row.get("attachment_id"))
                    .toList();
            assertThat(rows(server, "SELECT * FROM system:missing_attachments"))
                    .as(
                            "photos that the server lacks, beside the losses %s",
                            rows(ditto, "SELECT * FROM system:losses"))
                    .allMatch(missing -> lost.contains(missing.get("_id")));
        });
    }

    /**
     * Opens the till, and checks that it writes, ends equal to its server, and lists what it has lost. Returns whether
     * it has lost work.
     */
    boolean verify() {
        boolean hasLogin = Files.exists(till().resolve("ditto_auth"));
        String insert = "INSERT INTO orders DOCUMENTS ({'_id': 'afterwards'})";
        try (RealServer server = serve();
                Ditto ditto = open()) {
            if (!hasLogin) {
                // The till cannot know who is using it, as after a logout.
                assertThatThrownBy(() -> ditto.store.execute(insert)).hasMessageContaining("Log in first");
                ditto.getAuth()
                        .login("token", DittoAuthenticationProvider.development())
                        .toCompletableFuture()
                        .join();
            }
            ditto.store.execute(insert);
            sync(ditto, server);
            Map<String, Value> found = orders(server);
            assertThat(found).containsKey("afterwards");
            boolean hasLost = false;
            for (String id : written.keySet()) {
                if (!written.get(id).equals(found.get(id))) {
                    hasLost = true;
                    assertThat(found.get(id)).as("the order %s", id).isEqualTo(delivered.get(id));
                    assertThat(rows(ditto, "SELECT * FROM system:losses"))
                            .as("the losses, which must cover the order %s", id)
                            .anyMatch(loss -> covers(loss, id));
                }
            }
            for (DittoQueryResultItem order :
                    ditto.store.execute("SELECT * FROM orders WHERE seed > 0").getItems()) {
                hasLost |= !hasPhoto(ditto, server, order);
            }
            return hasLost;
        }
    }

    /** A row without a document and an attachment stands for work that the till can no longer name. */
    private static boolean covers(Value.Struct loss, String id) {
        boolean isUnnamed = loss.get("document_id").equals(Value.NULL)
                && loss.get("attachment_id").equals(Value.NULL);
        return !loss.get("was_undelivered").equals(Value.of(false))
                && (isUnnamed || loss.get("document_id").equals(Value.of(id)));
    }

    private boolean hasPhoto(Ditto ditto, RealServer server, DittoQueryResultItem order) {
        var token = order.getValue().get("photo").asAttachmentToken();
        Value.Struct fields = (Value.Struct) Json.parse(order.jsonString());
        if (!rows(server, "SELECT * FROM system:missing_attachments WHERE _id = '" + token.getId() + "'")
                .isEmpty()) {
            assertThat(delivered).doesNotContainKey(((Value.Text) fields.get("_id")).value());
            return false;
        }
        var fetch = ditto.getStore().fetchAttachment(token).toCompletableFuture();
        Wait.until(fetch::isDone);
        try (DittoAttachment photo = fetch.join().asCompleted().getAttachment()) {
            assertThat(photo.getData()).isEqualTo(photo((int) ((Value.Int) fields.get("seed")).value()));
        }
        return true;
    }
}
