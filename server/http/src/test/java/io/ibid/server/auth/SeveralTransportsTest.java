package io.ibid.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.RealServer;
import io.ibid.server.tls.TlsChoice;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TCP, WebSockets between small peers, and a server, through the public SDK. */
@Tag("slow")
final class SeveralTransportsTest {
    private static final String KEY = SharedKey.generatePem();
    private static final String LOOPBACK = "127.0.0.1";

    @TempDir
    Path folder;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    private Ditto open(String name, DittoConfig.Builder config) {
        Ditto ditto = closing(DittoFactory.create(
                config.persistenceDirectory(folder.resolve(name)).build()));
        ditto.updateTransportConfig(transports -> transports.setAllPeerToPeerEnabled(false));
        ditto.sync.registerSubscription("SELECT * FROM orders");
        return ditto;
    }

    private Ditto peer(String name, @Nullable String key) {
        return open(name, new DittoConfig.Builder("demo").smallPeersOnlyConnect(key));
    }

    private static String listenForWebSockets(Ditto ditto) throws IOException {
        int port = FreePort.choose();
        ditto.updateTransportConfig(config -> config.listen()
                .http()
                .isEnabled(true)
                .interfaceIp(LOOPBACK)
                .port(port)
                .websocketSync(true));
        return "ws://" + LOOPBACK + ":" + port;
    }

    private static void dial(Ditto ditto, String url) {
        ditto.updateTransportConfig(config -> config.connect().addWebsocketUrls(url));
        ditto.sync.start();
    }

    private static int count(Ditto ditto, String query) {
        return ditto.store.execute(query).getItems().size();
    }

    private static void awaitPeer(Ditto ditto, String condition) throws InterruptedException {
        Wait.until(() -> count(ditto, "SELECT * FROM system:sync_peers WHERE " + condition) > 0);
    }

    @Test
    void a_pair_moves_between_a_secure_web_socket_and_tcp_without_a_new_download() throws Exception {
        Files.createDirectories(folder.resolve("ditto_auth"));
        CertificateAuthority authority = CertificateAuthority.open(folder, "web", DataCipher.NONE);
        var issued = authority.issueForHosts(
                List.of(LOOPBACK), Instant.EPOCH, Instant.now().plusSeconds(3_600));
        String pem = Files.writeString(
                        folder.resolve("tls.pem"), Pem.of(issued.chain().getFirst()) + Pem.of(issued.privateKey()))
                .toString();
        Path ca = Files.writeString(folder.resolve("web-ca.pem"), Pem.of(authority.certificate()));
        Ditto till = peer("till", KEY);
        String url = listenForWebSockets(till).replace("ws:", "wss:");
        till.updateTransportConfig(
                config -> config.listen().http().tlsKeyPath(pem).tlsCertificatePath(pem));
        Random random = new Random(1);
        for (int i = 0; i < 4; i++) {
            List<Long> noise =
                    IntStream.range(0, 10_000).mapToObj(n -> random.nextLong()).toList();
            till.store.execute("INSERT INTO orders DOCUMENTS ({'noise': :noise})", Map.of("noise", noise));
        }
        till.sync.start();
        int port = FreePort.choose();
        Ditto kitchen = open(
                "kitchen",
                new DittoConfig.Builder("demo").smallPeersOnlyConnect(KEY).serverCaFile(ca));
        kitchen.updateTransportConfig(config -> config.connect().addTcpServers(LOOPBACK + ":" + port));
        dial(kitchen, url);
        Wait.until(() -> count(kitchen, "SELECT * FROM orders") == 4);
        awaitPeer(kitchen, "transport = 'websocket' AND received > 320000");

        int orders = 4;
        for (boolean hasTcp : new boolean[] {true, false}) {
            till.updateTransportConfig(config -> config.listen()
                    .tcp()
                    .isEnabled(hasTcp)
                    .interfaceIp(LOOPBACK)
                    .port(port));
            if (!hasTcp) {
                kitchen.updateTransportConfig(config -> config.connect().setTcpServers(List.of()));
            }
            String link = "status = 'Connected' AND transport = '" + (hasTcp ? "tls" : "websocket") + "'";
            awaitPeer(kitchen, link);
            till.store.execute("INSERT INTO orders DOCUMENTS ({'text': 'tea'})");
            int expected = ++orders;
            Wait.until(() -> count(kitchen, "SELECT * FROM orders") == expected);
            awaitPeer(kitchen, link + " AND received > 320000 AND received < 420000");
        }
    }

    /** A peer without a key logs in as every peer of release 0.1.0 does. */
    @Test
    void web_sockets_on_loopback_sync_whatever_the_keys_are() throws Exception {
        Ditto till = peer("till", KEY);
        till.store.execute("INSERT INTO orders DOCUMENTS ({'text': 'tea'})");
        String url = listenForWebSockets(till);
        Ditto keylessListener = peer("listener", null);
        String keylessUrl = listenForWebSockets(keylessListener);
        keylessListener.sync.start();
        dial(till, keylessUrl);
        Ditto otherKey = peer("other", SharedKey.generatePem());
        Ditto keyless = peer("keyless", null);
        dial(otherKey, url);
        dial(keyless, url);

        for (Ditto peer : List.of(keylessListener, otherKey, keyless)) {
            Wait.until(() -> count(peer, "SELECT * FROM orders") == 1);
        }
        assertThat(count(keylessListener, "SELECT * FROM system:sync_diagnosis"))
                .isZero();
    }

    @Test
    void a_listener_on_loopback_refuses_a_guessed_token() throws Exception {
        Ditto till = peer("till", null);
        ServerAddress listener = ServerAddress.parse(listenForWebSockets(till));
        till.sync.start();
        OpenDatabase stranger = closing(OpenDatabase.open(DatabaseOptions.peer(null, "demo")));

        assertThatThrownBy(() -> stranger.sync().logins().login(listener, Logins.DEVELOPMENT, "development"))
                .hasMessageContaining("does not match");
    }

    /** A listener beyond loopback rejects the login in the same way as this one, which demands another token. */
    @Test
    void where_the_login_is_refused_a_web_socket_admits_only_the_shared_key() throws Exception {
        OpenDatabase till = closing(OpenDatabase.open(
                DatabaseOptions.peer(folder.resolve("till"), "demo").sharing(SharedKey.parse(KEY))));
        till.execute("INSERT INTO orders DOCUMENTS ({'text': 'tea'})", Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                .close();
        int port = FreePort.choose();
        closing(HttpListener.find()
                .start(till, new HttpOptions(LOOPBACK, port, "a key for these tests", "another token")));
        till.sync().start(List.of(), List.of());
        Ditto sameKey = peer("same", KEY);
        Ditto otherKey = peer("other", SharedKey.generatePem());
        Ditto keyless = peer("keyless", null);
        List.of(sameKey, otherKey, keyless).forEach(peer -> dial(peer, "ws://" + LOOPBACK + ":" + port));

        Wait.until(() -> count(sameKey, "SELECT * FROM orders") == 1);
        awaitPeer(otherKey, "last_error LIKE '%shared key%'");
        awaitPeer(keyless, "last_error LIKE '%token%'");
        assertThat(List.of(otherKey, keyless)).allMatch(peer -> count(peer, "SELECT * FROM orders") == 0);
    }

    @Test
    void a_carrier_relays_only_what_its_permissions_cover() throws Exception {
        FakeProvider service = closing(new FakeProvider());
        RealServer server = closing(new RealServer(
                folder.resolve("server"),
                options -> options.tls(new TlsChoice.LoopbackOnly())
                        .providers(List.of(service.webhook(FakeProvider.TIMEOUT)))));
        // The others log in through a port forwarder that then closes, so they have no internet afterwards.
        Accessor accessor = closing(new Accessor(server.http.port()));
        Ditto carrier = device("carrier", "north", server.http.port(), service);
        Ditto till = device("till", "north", accessor.port(), service);
        Ditto visitor = device("visitor", "south", accessor.port(), service);
        accessor.close();

        byte[] receipt = new byte[200_000];
        new Random(1).nextBytes(receipt);
        DittoAttachment attachment = till.store.newAttachment(new ByteArrayInputStream(receipt));
        till.store.execute(
                "INSERT INTO COLLECTION orders (receipt ATTACHMENT) DOCUMENTS (:order)",
                Map.of("order", Map.of("_id", Map.of("shop", "north"), "receipt", attachment)));
        visitor.store.execute("INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'south'}})");
        String url = listenForWebSockets(carrier);
        carrier.sync.start();
        dial(till, url);
        dial(visitor, url);

        awaitPeer(visitor, "status = 'Connected' AND transport = 'websocket'");
        Ditto stranger = peer("stranger", null);
        dial(stranger, url);
        awaitPeer(stranger, "last_error LIKE '%only peers with a certificate%'");
        Wait.until(() -> server.execute("SELECT * FROM orders").body().contains("north"));
        Ditto office = device("office", "north", server.http.port(), service);
        office.sync.start();
        Wait.until(() -> count(office, "SELECT * FROM orders") == 1);
        assertThat(office.getStore()
                        .fetchAttachment(attachment.getToken())
                        .toCompletableFuture()
                        .get()
                        .asCompleted()
                        .getAttachment()
                        .getData())
                .isEqualTo(receipt);

        office.store.execute("UPDATE orders SET paid = true");
        Wait.until(() -> count(till, "SELECT * FROM orders WHERE paid = true") == 1);
        assertThat(count(carrier, "SELECT * FROM orders")).isEqualTo(1);
        assertThat(count(visitor, "SELECT * FROM orders")).isEqualTo(1);
        assertThat(server.execute("SELECT * FROM orders").body()).doesNotContain("south");
    }

    private Ditto device(String name, String shop, int port, FakeProvider service) {
        service.script = request -> FakeProvider.accept(name, shop);
        Ditto ditto = open(name, new DittoConfig.Builder("demo").serverConnect("http://" + LOOPBACK + ":" + port));
        ditto.getAuth().setExpirationHandler((it, left) -> CompletableFuture.completedFuture(null));
        assertThat(ditto.getAuth()
                        .login("token", DittoAuthenticationProvider.custom("shops"))
                        .toCompletableFuture()
                        .join()
                        .exception())
                .isNull();
        return ditto;
    }

    /** Forwards a loopback port until it is closed. */
    private static final class Accessor implements AutoCloseable {
        private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        private final List<Socket> sockets = new CopyOnWriteArrayList<>();

        Accessor(int target) throws IOException {
            run(() -> {
                while (true) {
                    Socket near = server.accept();
                    Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
                    sockets.addAll(List.of(near, far));
                    run(() -> near.getInputStream().transferTo(far.getOutputStream()));
                    run(() -> far.getInputStream().transferTo(near.getOutputStream()));
                }
            });
        }

        /** Runs a task, which ends with an exception when the forwarder closes. */
        private static void run(Callable<Long> task) {
            Thread.ofVirtual().start(new FutureTask<>(task));
        }

        int port() {
            return server.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            server.close();
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void the_routing_hint_is_sent_in_a_header() throws Exception {
        for (String key :
                new String[] {KEY, null}) { // with a key the first request is an upgrade, and without one a login
            // Each has its own port, because the previous peer may have left a connection behind.
            ServerSocket balancer = closing(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            Ditto till = peer(key == null ? "keyless" : "till", key);
            long hint = key == null ? 7 : 42;
            till.updateTransportConfig(config -> config.global().routingHint(hint));
            dial(till, "ws://" + LOOPBACK + ":" + balancer.getLocalPort());
            try (Socket request = balancer.accept()) {
                assertThat(new BufferedReader(new InputStreamReader(request.getInputStream(), StandardCharsets.UTF_8))
                                .lines()
                                .takeWhile(line -> !line.isEmpty())
                                .toList())
                        .contains("X-DITTO-ROUTING-HINT: " + hint);
                till.close();
            }
        }
    }
}
