package io.ibid.acceptance.examples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.acceptance.Launched;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.tls.TrustedCertificates;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The shop chain from end to end: the webhook and the server as the example's page starts them, and devices on the SDK.
 * Secrets are random, so compression leaves them readable, and each search for one also finds a secret that belongs
 * there.
 */
@Tag("slow")
final class ShopsTest {
    private static final Path SHOPS =
            Path.of("../../examples/shops").toAbsolutePath().normalize();
    private static final String OPERATOR_KEY = "key-of-the-operator";

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Random random = new Random(1);
    private final String webhookSecret = secret();
    private final int webhookPort = FreePort.choose();
    private final int serverPort = FreePort.choose();
    private final String serverUrl = "https://127.0.0.1:" + serverPort;

    @TempDir
    Path folder;

    private Path staff;
    private Path ca;
    private Example server;
    private int orders;

    ShopsTest() throws IOException {}

    @AfterEach
    void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    @Test
    @Tag("long")
    void each_shop_gets_only_its_own_orders() throws Exception {
        startWebhookAndServer();
        TlsTap south = opened(new TlsTap(serverPort, ca));
        Ditto ann = device("ann", serverUrl);
        Ditto sam = device("sam", south.url());
        Ditto max = device("max", serverUrl);

        String northOrder = order(ann, "north");
        String northPhoto = secret();
        Map<String, ?> token = orderWithPhoto(ann, "north", northPhoto);
        String southOrder = order(max, "south");
        String southPhoto = secret();
        Map<String, ?> southToken = orderWithPhoto(max, "south", southPhoto);
        await(max, northOrder);
        await(max, (String) token.get("id"));
        assertThat(fetch(max, token).get()).isEqualTo(northPhoto);
        await(sam, (String) southToken.get("id"));
        assertThat(fetch(sam, southToken).get()).isEqualTo(southPhoto);

        // Sam names the north's photo in an order of his own, and asks the server for it.
        insert(sam, "south", "photo", token);
        CompletableFuture<String> byId = fetch(sam, token);
        await(max, order(sam, "south"));
        String jwt = jwt(south, "sam");
        assertThat(request(jwt, "attachments/" + southToken.get("id"), null)).isEqualTo("200 " + southPhoto);
        assertThat(request(jwt, "attachments/" + token.get("id"), null)).startsWith("404 ");
        assertThat(request(jwt, "store/execute", "{\"statement\":\"SELECT * FROM orders\"}"))
                .contains(southOrder)
                .doesNotContain(northOrder);
        assertThat(south.received()).contains(southOrder, southPhoto).doesNotContain(northOrder, northPhoto);

        // Sam loses the server, and syncs with Max, who has the orders of both shops.
        south.close();
        dial(sam, listen(max));
        String relayed = order(ann, "north");
        await(max, relayed);
        await(sam, order(max, "south"));

        // Max's rights are narrowed to the south.
        Map<String, ?> formerToken = orderWithPhoto(ann, "north", secret());
        await(max, (String) formerToken.get("id"));
        fetch(max, formerToken).get();
        Files.writeString(staff, Files.readString(staff).replace("[\"north\", \"south\"]", "[\"south\"]"));
        assertThat(max.getAuth()
                        .login("token-of-max", "staff")
                        .toCompletableFuture()
                        .get()
                        .exception())
                .isNull();
        Wait.until(() -> !query(max, "orders").contains(northOrder));
        Wait.until(() -> !query(max, "orders").contains((String) formerToken.get("id")));
        String afterNarrowing = order(ann, "north");
        Wait.until(() -> operatorView().contains(afterNarrowing));
        String last = order(sam, "south");
        Wait.until(() -> operatorView().contains(last));
        CompletableFuture<String> formerPhoto = fetch(max, formerToken);

        devicesSyncAndRevokeWithoutTheServer(ann);
        aTokenOpensNoOtherDatabase();

        assertThat(byId.exceptionally(failure -> "").getNow("")).isEmpty();
        assertThat(formerPhoto.exceptionally(failure -> "").getNow("")).isEmpty();
        sam.close();
        max.close();
        ann.close();
        assertThat(search("sam", southOrder, southPhoto, northOrder, northPhoto, relayed, afterNarrowing))
                .containsOnlyKeys(southOrder, southPhoto);
        assertThat(search("ann", northOrder, southOrder, southPhoto, last)).containsOnlyKeys(northOrder);
        String[] credentials = {"token-of-", OPERATOR_KEY, webhookSecret, jwt, "PRIVATE KEY"};
        assertThat(server.output()).contains("rejected the token").doesNotContain(credentials);
        assertThat(search("chain-server/chain/ditto_logs", "revocation.create")).isNotEmpty();
        assertThat(search("chain-server/chain/ditto_logs", credentials)).isEmpty();
        assertThat(search("sam/ditto_logs", credentials)).isEmpty();
        // Documents that Max had before may stay in his files until they are compacted.
        assertThat(search("max", last, afterNarrowing)).containsOnlyKeys(last);
    }

    /** Ben and Cat log in and lose the server. Only Ann still reaches it, and she never meets Ben. */
    private void devicesSyncAndRevokeWithoutTheServer(Ditto ann) throws Exception {
        TlsTap uplink = opened(new TlsTap(serverPort, ca));
        Ditto ben = device("ben", uplink.url());
        Ditto cat = device("cat", uplink.url());
        String online = order(ann, "north");
        await(ben, online);
        await(cat, online);
        uplink.close();
        int catPort = listen(cat);
        dial(ben, catPort);
        dial(ann, catPort);
        await(cat, order(ben, "north"));
        await(ben, order(ann, "north"));

        Files.writeString(staff, Files.readString(staff).replace("token-of-ben", "unused"));
        assertThat(ibid(command("./ibid revocations create ").replace("--user ann", "--user ben"))
                        .ended())
                .isZero();
        Wait.until(() -> query(cat, "system:revocations").contains("stolen"));
        String afterRevocation = order(ann, "north");
        await(cat, afterRevocation);
        await(ann, order(cat, "north"));
        assertThat(query(ben, "orders")).doesNotContain(afterRevocation);
        assertThat(ann.getAuth()
                        .login("token-of-ben", "staff")
                        .toCompletableFuture()
                        .get()
                        .exception())
                .hasMessageContaining("rejected the token");
    }

    private void aTokenOpensNoOtherDatabase() throws Exception {
        assertThat(request(OPERATOR_KEY, "databases", "{\"id\": \"other\"}")).startsWith("201 ");
        Ditto device = opened(DittoFactory.create(new DittoConfig.Builder("other")
                .serverConnect(serverUrl)
                .serverCaFile(ca)
                .persistenceDirectory(folder.resolve("other"))
                .build()));
        assertThat(device.getAuth()
                        .login("token-of-ann", "staff")
                        .toCompletableFuture()
                        .get()
                        .exception())
                .hasMessageContaining("does not serve the database other");
    }

    private void startWebhookAndServer() throws Exception {
        staff = Files.createDirectories(folder.resolve("examples/shops")).resolve("staff.json");
        Files.copy(SHOPS.resolve("staff.json"), staff);
        Files.writeString(folder.resolve("webhook.secret"), webhookSecret + "\n");
        ca = folder.resolve("chain-server/ca.pem");
        Example webhook = opened(Example.start(SHOPS.getParent(), command("./ibid example "), folder));
        server = ibid(command("./ibid serve ") + " --log-level debug");
        webhook.says("listening");
        server.says("ready http=" + serverUrl);
    }

    /** A command of the example's page, with free ports. */
    private String command(String start) throws IOException {
        return Files.readAllLines(SHOPS.resolve("README.md")).stream()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow()
                .replace("\"$(cat operator.key)\"", OPERATOR_KEY)
                .replaceAll("\\b4090\\b", String.valueOf(webhookPort))
                .replaceAll("\\b4080\\b", String.valueOf(serverPort));
    }

    private Ditto device(String user, String url) {
        Ditto device = opened(DittoFactory.create(new DittoConfig.Builder("chain")
                .serverConnect(url)
                .serverCaFile(ca)
                .persistenceDirectory(folder.resolve(user))
                .build()));
        device.getAuth()
                .setExpirationHandler((ditto, left) ->
                        ditto.getAuth().login("token-of-" + user, "staff").thenRun(() -> {}));
        device.sync.registerSubscription("SELECT * FROM orders");
        device.sync.start();
        return device;
    }

    private static int listen(Ditto device) throws IOException {
        int port = FreePort.choose();
        device.updateTransportConfig(config ->
                config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port));
        return port;
    }

    private static void dial(Ditto device, int port) {
        device.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + port));
    }

    /** Writes an order, and returns the secret in it. */
    private String order(Ditto device, String shop) {
        String secret = secret();
        insert(device, shop, "note", secret);
        return secret;
    }

    private Map<String, ?> orderWithPhoto(Ditto device, String shop, String photo) throws Exception {
        try (DittoAttachment attachment = device.getStore()
                .newAttachment(new ByteArrayInputStream(photo.getBytes(ISO_8859_1)))
                .toCompletableFuture()
                .get()) {
            insert(device, shop, "photo", attachment);
            return Map.of("id", attachment.getId(), "len", photo.length(), "metadata", Map.of());
        }
    }

    private void insert(Ditto device, String shop, String field, Object value) {
        Map<String, ?> order = Map.of("_id", Map.of("shop", shop, "number", ++orders), field, value);
        device.store
                .execute("INSERT INTO COLLECTION orders (photo ATTACHMENT) DOCUMENTS (:order)", Map.of("order", order))
                .close();
    }

    private static CompletableFuture<String> fetch(Ditto device, Map<String, ?> token) {
        return device.getStore().fetchAttachment(token).toCompletableFuture().thenApply(result -> {
            try (DittoAttachment attachment = result.asCompleted().getAttachment()) {
                return new String(attachment.getData(), ISO_8859_1);
            }
        });
    }

    private static String query(Ditto device, String collection) {
        try (DittoQueryResult result = device.store.execute("SELECT * FROM " + collection)) {
            return result.getItems().stream()
                    .map(item -> item.jsonString())
                    .toList()
                    .toString();
        }
    }

    private static String jwt(TlsTap tap, String user) throws IOException {
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "chain"))) {
            return device.sync()
                    .logins()
                    .login(ServerAddress.parse(tap.url()), "staff", "token-of-" + user)
                    .credential();
        }
    }

    /** The status and the body of a POST, or without a body of a GET. */
    private String request(String credential, String path, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(serverUrl + "/api/v5/" + path))
                .header("Authorization", "Bearer " + credential)
                .header("Content-Type", "application/json");
        if (body != null) {
            request.POST(HttpRequest.BodyPublishers.ofString(body));
        }
        try (HttpClient client = HttpClient.newBuilder()
                .sslContext(TrustedCertificates.read(ca).context())
                .build()) {
            HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }

    private String operatorView() throws Exception {
        return request(OPERATOR_KEY, "store/execute", "{\"statement\":\"SELECT * FROM orders\"}");
    }

    /** Runs a command of the example's page. */
    private Example ibid(String command) throws IOException {
        List<String> java = Launched.ibid("-Xmx256m", "-XX:+UseSerialGC");
        java.addAll(List.of(command.substring("./ibid ".length()).split(" ")));
        return opened(Example.start(java, folder));
    }

    /** Returns those of the strings that occur below a folder, each with a file that contains it. */
    private Map<String, Path> search(String path, String... texts) throws IOException {
        Map<String, Path> found = new HashMap<>();
        try (Stream<Path> files = Files.walk(folder.resolve(path))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String content = Files.readString(file, ISO_8859_1);
                Stream.of(texts).filter(content::contains).forEach(text -> found.put(text, file));
            }
        }
        return found;
    }

    private static void await(Ditto device, String text) throws Exception {
        Wait.until(() -> query(device, "orders").contains(text));
    }

    private String secret() {
        byte[] bytes = new byte[24];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private <T extends AutoCloseable> T opened(T resource) {
        open.push(resource);
        return resource;
    }
}
