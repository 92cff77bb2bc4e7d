package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.ibid.cli.client.ApiClient;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code backup} and {@code restore}, with a real server and real devices in this process. */
@Tag("slow")
class BackupCommandsTest {
    private static final String KEY = "0123456789abcdef";
    private static final int ACCOUNTS = 20;

    private record Ended(int code, String out, String err) {}

    @TempDir
    private Path folder;

    /** The port of the first server, at which devices find its successors. */
    private int port;

    private final class Served implements AutoCloseable {
        final OpenDatabase database;
        final Server server;

        Served(String data) {
            database = OpenDatabase.open(
                    DatabaseOptions.server(folder.resolve(data).resolve("demo"), "demo"));
            server = Server.start(database, new ServerOptions("127.0.0.1", port).operatorKey(KEY));
            port = server.port();
            database.sync().start(List.of(), List.of());
        }

        @Override
        public void close() {
            server.close();
            database.close();
        }
    }

    private String url() {
        return "http://127.0.0.1:" + port;
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }

    private static Ended ibid(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
        return new Ended(code, out.toString(), err.toString());
    }

    private Ended remote(String key, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--url", url(), "--api-key", key));
        return ibid(all.toArray(String[]::new));
    }

    private static String succeeded(Ended ended) {
        assertThat(ended.code()).as(ended.err()).isZero();
        return ended.out().strip();
    }

    @Test
    void restored_files_get_the_owner_of_the_data_folder() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
        try (Served served = new Served("server")) {
            run(served.database, "INSERT INTO cars DOCUMENTS ({'_id': 1})");
            succeeded(remote(KEY, "backup", path("one.backup")));
        }
        Path data = Files.createDirectory(folder.resolve("restored"));
        UserPrincipal service =
                data.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
        Files.setOwner(data, service);

        restore("one.backup", "restored");

        try (Stream<Path> files = Files.walk(data)) {
            assertThat(files)
                    .contains(data.resolve("demo/ditto_auth/device_key"))
                    .allSatisfy(file -> assertThat(Files.getOwner(file)).isEqualTo(service));
        }
    }

    private void restore(String file, String data) {
        succeeded(ibid("restore", path(file), "--data", path(data)));
    }

    private static String run(OpenDatabase database, String statement) {
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return execution.rest().stream().map(row -> Json.write(row.value())).collect(Collectors.joining());
        }
    }

    private OpenDatabase device() {
        OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
        device.sync().logins().use(ServerAddress.parse(url()), Logins.DEVELOPMENT, "any");
        device.sync().setRetryIntervalMs(50);
        device.subscribe("SELECT * FROM accounts", Value.Struct.EMPTY);
        device.sync().start(List.of(), List.of(url()));
        return device;
    }

    private static void transfer(OpenDatabase database, Random random) {
        int amount = 1 + random.nextInt(50);
        database.transaction(scope -> {
            for (int change : new int[] {amount, -amount}) {
                scope.execute(
                        "UPDATE accounts APPLY balance INCREMENT BY " + change + " WHERE _id = "
                                + random.nextInt(ACCOUNTS),
                        Value.Struct.EMPTY,
                        ExecuteOptions.STANDARD);
            }
            return amount;
        });
    }

    private static String balances(OpenDatabase database) {
        return run(database, "SELECT * FROM accounts ORDER BY _id");
    }

    private static void assertBalanced(OpenDatabase database) {
        assertThat(run(database, "SELECT SUM(balance) AS total FROM accounts"))
                .isEqualTo("{\"total\":" + 100 * ACCOUNTS + "}");
    }

    private static AttachmentId attach(OpenDatabase database, int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        try (HeldBlob held = database.attachments().add(new ByteArrayInputStream(bytes))) {
            Value token = AttachmentToken.of(held.id(), length, Value.Struct.EMPTY);
            database.execute(
                            "INSERT INTO COLLECTION receipts (scan ATTACHMENT) DOCUMENTS ({'scan': :scan})",
                            Value.Struct.builder().put("scan", token).build(),
                            ExecuteOptions.STANDARD)
                    .close();
            return held.id();
        }
    }

    private static boolean has(OpenDatabase database, AttachmentId id) {
        try (HeldBlob held = database.attachments().find(id).orElse(null)) {
            return held != null;
        }
    }

    @Test
    void a_backup_under_load_restores_a_consistent_state() throws Exception {
        Served first = new Served("data");
        for (int account = 0; account < ACCOUNTS; account++) {
            run(first.database, "INSERT INTO accounts DOCUMENTS ({'_id': " + account + "})");
        }
        run(first.database, "UPDATE accounts APPLY balance INCREMENT BY 100 WHERE true");
        try (OpenDatabase one = device();
                OpenDatabase two = device()) {
            Wait.until(() -> inSync(first.database, one, two));
            AttachmentId early = attach(one, 300_000);
            Wait.until(() -> has(first.database, early));
            backUpDuringTransfers(List.of(first.database, one, two));
            AttachmentId late = attach(two, 300_001);
            run(one, "INSERT INTO accounts DOCUMENTS ({'_id': 'late'})");
            Wait.until(() -> inSync(first.database, one, two) && has(first.database, late));
            revoke("userID == 'mallory'");
            Wait.until(() -> hasRevocation(one));
            first.close();

            for (int round = 1; round <= 2; round++) {
                Files.move(folder.resolve("data"), folder.resolve("lost-" + round));
                restore("1.backup", "data");
                writeBeforeDevicesReturn(round, early, late);
                try (Served restored = new Served("data")) {
                    succeeded(remote(KEY, "hold", "release"));
                    Wait.until(() -> inSync(restored.database, one, two) && has(restored.database, late));
                    Wait.until(() -> hasRevocation(restored.database));
                    assertBalanced(restored.database);
                    // The two restored servers are different actors, or their increments would count as one.
                    assertThat(run(one, "SELECT restores FROM accounts WHERE _id = 0"))
                            .isEqualTo("{\"restores\":" + round + "}");
                    assertThat(balances(restored.database)).contains("late");
                }
            }
        }
    }

    private void revoke(String filter) {
        try (ApiClient api = new ApiClient(url(), null, KEY)) {
            api.call(
                    "POST",
                    "auth/revocations",
                    Value.Struct.builder().put("filter", Value.of(filter)).build());
        }
    }

    private static boolean hasRevocation(OpenDatabase database) {
        return !database.localState().list("revocations").isEmpty();
    }

    private static boolean inSync(OpenDatabase server, OpenDatabase one, OpenDatabase two) {
        String expected = balances(server);
        return balances(one).equals(expected) && balances(two).equals(expected);
    }

    private void backUpDuringTransfers(List<OpenDatabase> writers) {
        AtomicBoolean stop = new AtomicBoolean();
        List<CompletableFuture<Void>> load = writers.stream()
                .map(writer -> CompletableFuture.runAsync(
                        () -> {
                            Random random = new Random(writers.indexOf(writer));
                            do {
                                transfer(writer, random);
                            } while (!stop.get());
                            transfer(writer, random);
                        },
                        task -> Thread.ofPlatform().start(task)))
                .toList();
        try {
            for (int number = 0; number < 3; number++) {
                succeeded(remote(KEY, "backup", path(number + ".backup")));
            }
        } finally {
            stop.set(true);
            load.forEach(CompletableFuture::join);
        }
        for (int number : new int[] {0, 2}) {
            restore(number + ".backup", "copy-" + number);
            try (OpenDatabase copy =
                    OpenDatabase.open(DatabaseOptions.server(folder.resolve("copy-" + number + "/demo"), "demo"))) {
                assertBalanced(copy);
            }
        }
    }

    private void writeBeforeDevicesReturn(int round, AttachmentId early, AttachmentId late) {
        try (OpenDatabase alone = OpenDatabase.open(DatabaseOptions.server(folder.resolve("data/demo"), "demo"))) {
            assertBalanced(alone);
            assertThat(has(alone, early)).isTrue();
            assertThat(has(alone, late)).isFalse();
            assertThat(hasRevocation(alone)).isFalse();
            run(alone, "UPDATE accounts APPLY restores INCREMENT BY 1 WHERE _id = 0");
            Random random = new Random(round);
            for (int transfer = 0; transfer < 20; transfer++) {
                transfer(alone, random);
            }
        }
    }

    @Test
    void a_main_database_restored_alone_can_drop_the_others() {
        try (Served served = new Served("data")) {
            succeeded(remote(KEY, "databases", "create", "shop"));
            assertThat(succeeded(ibid("backup", path("shop"), "--url", url() + "/shop", "--api-key", KEY)))
                    .contains("shop at")
                    .doesNotContain("demo at");
            assertThat(succeeded(ibid("backup", path("main"), "--url", url() + "/demo/", "--api-key", KEY)))
                    .contains("demo at")
                    .doesNotContain("shop at");
        }
        restore("main", "alone");
        try (Served served = new Served("alone")) {
            assertThat(succeeded(remote(KEY, "databases", "list", "--format", "json")))
                    .contains("or drop the database");
            succeeded(remote(KEY, "databases", "drop", "shop"));
        }
        try (Served served = new Served("alone")) {
            assertThat(succeeded(remote(KEY, "databases", "list"))).doesNotContain("shop");
            succeeded(remote(KEY, "backup", path("all")));
        }
    }

    @Test
    void a_backup_holds_the_databases_that_its_key_administers() throws IOException {
        String admin;
        try (Served served = new Served("data")) {
            succeeded(remote(KEY, "databases", "create", "shop"));
            admin = succeeded(remote(KEY, "keys", "create", "--name", "a", "--role", "admin", "--database", "shop"));
            String writer = succeeded(remote(KEY, "keys", "create", "--name", "w", "--role", "write"));
            succeeded(remote(admin, "dql", "ALTER SYSTEM SET tombstone_ttl_hours = 77", "--database", "shop"));

            assertThat(succeeded(remote(KEY, "backup", path("all")))).contains("demo at commit", "shop at commit");
            assertThat(succeeded(remote(admin, "backup", path("own"), "--database", "shop")))
                    .doesNotContain("demo at");
            assertThat(succeeded(remote(KEY, "backup", path("main"), "--database", "demo")))
                    .doesNotContain("shop at");
            assertThat(remote(writer, "backup", path("refused")).err()).contains("role admin");
            assertThat(ibid("backup", path("refused"), "--data", path("data")).err())
                    .contains("in use");
        }
        assertThat(succeeded(ibid("backup", path("stopped"), "--data", path("data"))))
                .contains("demo at", "shop at");
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("data", "all", "own", "main", "stopped");
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            assertThat(Files.getPosixFilePermissions(folder.resolve("all")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }

        for (String file : List.of("all", "stopped")) {
            restore(file, "from-" + file);
            try (Served restored = new Served("from-" + file)) {
                succeeded(remote(KEY, "hold", "release"));
                assertThat(succeeded(remote(admin, "dql", "SHOW tombstone_ttl_hours", "--database", "shop")))
                        .contains("77");
            }
        }
    }

    @Test
    void a_failed_backup_leaves_the_existing_file_alone() throws IOException {
        Path file = folder.resolve("out/nightly");
        Files.createDirectory(file.getParent());
        byte[] good;
        try (Served served = new Served("data")) {
            AttachmentId id = attach(served.database, 300_000);
            succeeded(remote(KEY, "backup", file.toString()));
            good = Files.readAllBytes(file);
            assertThat(remote(KEY, "backup", file.toString()).err()).contains("exists; add --force");
            assertThat(remote(KEY, "backup", path("missing/nightly")).err()).contains("no such file or folder");

            Files.delete(served.database.directory().resolve("ditto_attachments/" + id));
            assertThat(remote(KEY, "backup", file.toString(), "--force").err()).contains(id + " is missing");
        }
        assertThat(backUpFromProxy(file, Arrays.copyOf(good, 1_000), good.length))
                .contains("incomplete", "broke");
        assertThat(backUpFromProxy(file, Arrays.copyOf(good, 1_000), 1_000)).contains("truncated");
        assertThat(backUpFromProxy(file, new byte[100], 100)).contains("not a backup");

        assertThat(file).hasBinaryContent(good);
        assertThat(file.getParent().toFile().list()).containsExactly("nightly");
    }

    /** Returns the error of a backup from a server that responds with these bytes. */
    private String backUpFromProxy(Path file, byte[] body, long announcedLength) throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, announcedLength);
            exchange.getResponseBody().write(body);
            exchange.getResponseBody().flush();
            exchange.getResponseBody().close();
        });
        proxy.start();
        try {
            port = proxy.getAddress().getPort();
            Ended ended = remote(KEY, "backup", file.toString(), "--force");
            assertThat(ended.code()).isEqualTo(1);
            return ended.err();
        } finally {
            proxy.stop(0);
        }
    }
}
