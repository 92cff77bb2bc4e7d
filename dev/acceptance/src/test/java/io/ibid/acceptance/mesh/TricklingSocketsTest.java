package io.ibid.acceptance.mesh;

import static io.ibid.core.threshold.SyncThreshold.KEEPALIVE_INTERVAL_MS;
import static io.ibid.core.threshold.SyncThreshold.KEEPALIVE_TIMEOUT_MS;
import static io.ibid.core.threshold.TransportThreshold.LINK_PIECE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.bench.links.Shape;
import io.ibid.bench.links.ShapingRelay;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.tls.TlsChoice;
import io.ibid.testkit.Wait;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoLinkProfile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * On every transport, a frame may take longer than the keepalive timeout. So may a TLS record of 16 KiB. The transports
 * run side by side.
 */
@Tag("slow")
@Tag("alone")
class TricklingSocketsTest {
    private static final String KEY = SharedKey.generatePem();
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Shape FAST = Shape.steady(10_000_000);
    private static final int MESSAGE_BYTES = 20_000;
    private static final Tuning IMPATIENT =
            Tuning.production().with(KEEPALIVE_INTERVAL_MS, 500).with(KEEPALIVE_TIMEOUT_MS, 3_000);

    @TempDir
    private Path folder;

    private final List<AutoCloseable> opened = new ArrayList<>();

    /** @param far runs a statement at the other end of the relay */
    private record Pair(String transport, Ditto near, ShapingRelay relay, Consumer<String> far) {
        int count(String query) {
            try (DittoQueryResult result = near.store.execute(query)) {
                return result.getItems().size();
            }
        }

        boolean isConnected() {
            return count("SELECT * FROM system:sync_peers WHERE status = 'Connected'") == 1;
        }
    }

    private interface Pairs {
        List<Pair> open() throws IOException;
    }

    @Test
    @Tag("long")
    void a_link_lives_only_while_bytes_arrive() throws Exception {
        assertTrickleThenSilence(IMPATIENT, 4_000, this::everyTransport);
    }

    @Test
    @Tag("long")
    void a_server_sees_the_bytes_of_a_device_that_does_not_fragment_its_messages() throws Exception {
        assertTrickleThenSilence(IMPATIENT.with(LINK_PIECE_BYTES, 1 << 20), 4_000, () -> List.of(server(false)));
    }

    @Test
    @Tag("long")
    void the_standard_timeouts_hold_at_500_bytes_a_second() throws Exception {
        assertTrickleThenSilence(Tuning.production(), 500, this::everyTransport);
    }

    /** A subscription cannot be split, so it crosses in one frame. The document that it selects comes back. */
    private void assertTrickleThenSilence(Tuning tuning, long bytesPerSecond, Pairs transports) throws Exception {
        try (Tuning.Scope scope = tuning.install();
                AutoCloseable all = this::closeAll) {
            List<Pair> pairs = transports.open();
            for (Pair pair : pairs) {
                pair.far().accept("INSERT INTO notes DOCUMENTS ({'_id': 'first'})");
                pair.near().sync.registerSubscription("SELECT * FROM notes");
                pair.near().sync.start();
            }
            awaitAll(pairs, pair -> pair.count("SELECT * FROM notes") == 1);

            for (Pair pair : pairs) {
                pair.relay().reshape(Shape.steady(bytesPerSecond));
                pair.far().accept("INSERT INTO notes DOCUMENTS ({'text': '" + noise(1) + "'})");
                pair.far().accept("INSERT INTO late DOCUMENTS ({'text': 'short'})");
                pair.near().sync.registerSubscription("SELECT * FROM late WHERE text != '" + noise(2) + "'");
            }
            awaitAll(pairs, pair -> {
                assertThat(pair.isConnected()).as(pair.transport()).isTrue();
                return pair.count("SELECT * FROM notes") == 2 && pair.count("SELECT * FROM late") == 1;
            });

            long silentSinceNs = System.nanoTime();
            pairs.forEach(pair -> pair.relay().fallSilent());
            awaitAll(pairs, pair -> !pair.isConnected());
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - silentSinceNs))
                    .isLessThan(KEEPALIVE_TIMEOUT_MS.value() + 2_000);
        }
    }

    private List<Pair> everyTransport() throws IOException {
        return List.of(tcp(false), tcp(true), webSocketToPeer(), stream(), server(false), server(true));
    }

    private Pair tcp(boolean hasKey) throws IOException {
        int port = freePort();
        ShapingRelay relay = keep(new ShapingRelay(port, FAST));
        Ditto far = peer(hasKey);
        far.updateTransportConfig(config ->
                config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port));
        Ditto near = peer(hasKey);
        near.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + relay.port()));
        return pairOfPeers(hasKey ? "tls" : "tcp", near, relay, far);
    }

    private Pair webSocketToPeer() throws IOException {
        int port = freePort();
        ShapingRelay relay = keep(new ShapingRelay(port, FAST));
        Ditto far = peer(true);
        far.updateTransportConfig(config -> config.listen()
                .http()
                .isEnabled(true)
                .interfaceIp("127.0.0.1")
                .port(port)
                .websocketSync(true));
        Ditto near = peer(true);
        near.updateTransportConfig(config -> config.connect().addWebsocketUrls("ws://127.0.0.1:" + relay.port()));
        return pairOfPeers("TLS in a WebSocket", near, relay, far);
    }

    private Pair stream() throws IOException {
        ServerSocket radio = keep(new ServerSocket(0, 1, LOOPBACK));
        ShapingRelay relay = keep(new ShapingRelay(radio.getLocalPort(), FAST));
        Ditto far = peer(true);
        far.sync.addTransport("radio", DittoLinkProfile.LAN, () -> streamOf(radio.accept()));
        Ditto near = peer(true);
        near.sync.addTransport("radio", DittoLinkProfile.LAN, () -> streamOf(new Socket(LOOPBACK, relay.port())));
        return pairOfPeers("stream", near, relay, far);
    }

    private Pair server(boolean hasTls) throws IOException {
        OpenDatabase database = keep(OpenDatabase.open(DatabaseOptions.server(newFolder(), "slow")));
        ServerOptions options = new ServerOptions("127.0.0.1", 0).developmentToken("token");
        Server http =
                keep(Server.start(database, hasTls ? options.tls(new TlsChoice.FromOwnAuthority(List.of())) : options));
        database.sync().start(List.of(), List.of());
        ShapingRelay relay = keep(new ShapingRelay(http.port(), FAST));
        Path ca = Files.writeString(
                newFolder().resolve("ca.pem"),
                Pem.of(CertificateAuthority.open(database.directory(), "slow", DataCipher.NONE)
                        .certificate()));
        Ditto near = open(new DittoConfig.Builder("slow")
                .serverConnect((hasTls ? "https" : "http") + "://127.0.0.1:" + relay.port())
                .serverCaFile(ca));
        near.getAuth()
                .setExpirationHandler((it, left) -> it.getAuth()
                        .login("token", DittoAuthenticationProvider.development())
                        .thenRun(() -> {}));
        return new Pair(
                hasTls ? "wss" : "ws",
                near,
                relay,
                statement -> database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                        .close());
    }

    private static Pair pairOfPeers(String transport, Ditto near, ShapingRelay relay, Ditto far) {
        far.sync.start();
        return new Pair(
                transport,
                near,
                relay,
                statement -> far.store.execute(statement).close());
    }

    private Ditto peer(boolean hasKey) throws IOException {
        return open(new DittoConfig.Builder("slow").smallPeersOnlyConnect(hasKey ? KEY : null));
    }

    private Ditto open(DittoConfig.Builder builder) throws IOException {
        Ditto ditto = keep(
                DittoFactory.create(builder.persistenceDirectory(newFolder()).build()));
        ditto.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false));
        return ditto;
    }

    private static DittoByteStream streamOf(Socket socket) throws IOException {
        return new DittoByteStream(socket.getInputStream(), socket.getOutputStream());
    }

    private static String noise(int seed) {
        byte[] noise = new byte[MESSAGE_BYTES * 3 / 4];
        new Random(seed).nextBytes(noise);
        return Base64.getEncoder().encodeToString(noise);
    }

    private static void awaitAll(List<Pair> pairs, Predicate<Pair> condition) throws InterruptedException {
        Wait.until(() -> pairs.stream().filter(condition).count() >= pairs.size());
    }

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, LOOPBACK)) {
            return free.getLocalPort();
        }
    }

    private Path newFolder() throws IOException {
        return Files.createTempDirectory(folder, "peer");
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.add(resource);
        return resource;
    }

    private void closeAll() throws Exception {
        for (AutoCloseable resource : opened.reversed()) {
            resource.close();
        }
    }
}
