package io.ibid.peer.transport;

import static io.ibid.core.threshold.TransportThreshold.CERTIFICATE_CLOCK_SKEW_MS;
import static io.ibid.core.threshold.TransportThreshold.CONNECTION_APPROVAL_MS;
import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;
import static io.ibid.core.threshold.TransportThreshold.HANDSHAKE_EXTENSION_MS;
import static io.ibid.core.threshold.TransportThreshold.LINK_FLUSH_MS;
import static io.ibid.core.threshold.TransportThreshold.LINK_FRAME_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LINK_LINGER_MS;
import static io.ibid.core.threshold.TransportThreshold.LINK_PIECE_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LINK_SEND_QUEUE_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LOGIN_HANDLER_MS;
import static io.ibid.core.threshold.TransportThreshold.LOGIN_RENEWAL_BACKOFF_MS;
import static io.ibid.core.threshold.TransportThreshold.LOGIN_RESPONSE_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LOGIN_RESPONSE_MS;
import static io.ibid.core.threshold.TransportThreshold.LOGIN_WAIT_MS;
import static io.ibid.core.threshold.TransportThreshold.PENDING_HANDSHAKES;
import static io.ibid.core.threshold.TransportThreshold.REMEMBERED_REJECTIONS;
import static io.ibid.core.threshold.TransportThreshold.TLS_HANDSHAKE_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Link;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.Links;
import io.ibid.core.env.PeerKey;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.link.Rejections;
import io.ibid.peer.transport.login.ExpirationThread;
import io.ibid.peer.transport.stream.CustomTransport;
import io.ibid.peer.transport.stream.InflowMeter;
import io.ibid.peer.transport.stream.MessagePipe;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.peer.transport.stream.PipeSocket;
import io.ibid.peer.transport.stream.StreamLine;
import io.ibid.peer.transport.tls.Identity;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.peer.transport.tls.Proof;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.ExpirationHandler;
import io.ibid.runtime.login.ExpirationHandlers;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.radio.ByteStream;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Crosses every threshold of the transport, over loopback sockets. */
@Tag("slow")
class TransportThresholdTest {
    private static final SharedKey KEY = SharedKey.parse(TestKeys.shared(TestKeys.device()));

    @TempDir
    Path directory;

    private final ThresholdCoverage coverage = new ThresholdCoverage();
    private final Tuning production = Tuning.production().recordingTo(coverage);

    /** One end of a connection. */
    private static final class End implements Link.Handler, Links.Dialler {
        final BlockingQueue<Link> links = new LinkedBlockingQueue<>();
        final BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
        final BlockingQueue<String> reasons = new LinkedBlockingQueue<>();

        @Override
        public Link.Handler connected(Link link) {
            links.add(link);
            return this;
        }

        @Override
        public void failed(ConnectionFailure failure) {
            reasons.add(failure.text());
        }

        @Override
        public void received(byte[] frame) {
            frames.add(frame);
        }

        @Override
        public void drained() {}

        @Override
        public void closed(String reason) {
            reasons.add(reason);
        }
    }

    /** A listening transport under a tuning, which can dial itself. */
    private static final class Network implements AutoCloseable {
        final ExecutorService loop = Executors.newSingleThreadExecutor();
        final End near = new End();
        final End far = new End();
        final Tuning.Scope scope;
        final Transport transport;
        final PeerAddress address;

        Network(Tuning tuning, @Nullable SharedKey key) {
            this(tuning, key, "{}");
        }

        Network(Tuning tuning, @Nullable SharedKey key, String keptLogins) {
            scope = tuning.install();
            transport = new Transport(loop, loop, TestKeys::device, "pk", key);
            TestLogins.attach(transport, loop, keptLogins, login -> {});
            transport.whenHandshakeFails((from, failure) -> far.failed(failure));
            address = transport
                    .listen(PeerAddress.parse("127.0.0.1:0"), far::connected)
                    .address();
        }

        Link connect() throws InterruptedException {
            transport.dial(address.toString(), near);
            return near.links.take();
        }

        Socket rawClient() throws IOException {
            return new Socket(InetAddress.getLoopbackAddress(), address.port());
        }

        /** Adds an expiration handler for the server, and lets the logins treat that server as dialled. */
        void askToLogIn(ServerAddress server, String name, Callable<CompletionStage<Void>> application) {
            ExpirationHandler handler = new ExpirationHandler() {
                @Override
                public Runnable call(Duration left, Runnable done) {
                    return new ExpirationThread(application, () -> loop.execute(done)).start();
                }

                @Override
                public String name() {
                    return name;
                }

                @Override
                public String resultName() {
                    return "stage";
                }
            };
            transport.logins().post(logins -> {
                logins.handlers(server).add(handler);
                logins.setDialled(List.of(server.toString()));
            });
        }

        String failureOfDialling(String url) throws InterruptedException {
            transport.logins().use(ServerAddress.parse(url), Logins.DEVELOPMENT, "token");
            transport.dial(url, near);
            return near.reasons.take();
        }

        @Override
        public void close() {
            transport.close();
            loop.shutdownNow();
            scope.close();
        }
    }

    @Test
    void both_sides_of_every_threshold_give_the_right_result() throws Exception {
        for (long seed = 1; seed <= 12; seed++) {
            framesArriveWholeAndInOrder(seed);
        }
        framesAndQueuesAreBounded();
        aLinkClosesAlthoughTheRemotePeerDoesNot();
        handshakesAreBounded();
        noAmountOfBytesExcusesSilence();
        longMessagesAreSplit();
        aStreamMakesItsWriterWait();
        loginsAreBounded();
        renewalsBackOffUpToABound();
        anExpirationHandlerThatHangsIsGivenUp();
        aCertificateMayBeALittleAhead();
        aSlowApprovalDelaysAPeerAndAMissingOneDeniesIt();
        rejectionsAreRememberedUpToABound();

        assertThat(coverage.gaps(ThresholdGroup.TRANSPORT.members())).isEmpty();
    }

    private static byte[] frame(int length, Random random) {
        byte[] frame = new byte[length];
        random.nextBytes(frame);
        Arrays.fill(frame, 0, random.nextBoolean() ? length : 2, (byte) 0);
        return frame;
    }

    private void framesArriveWholeAndInOrder(long seed) throws Exception {
        Random random = new Random(seed);
        List<byte[]> frames = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            frames.add(frame(2 + random.nextInt(1 << random.nextInt(17)), random));
        }
        try (Network network = new Network(Tuning.tiny(seed).recordingTo(coverage), seed % 3 == 0 ? KEY : null)) {
            Link link = network.connect();
            // Half of the frames one by one, the rest in a burst.
            for (byte[] frame : frames.subList(0, 50)) {
                network.loop.execute(() -> link.send(frame, true));
                assertThat(network.far.frames.take()).as("seed " + seed).isEqualTo(frame);
            }
            network.loop.execute(() -> frames.subList(50, 100).forEach(frame -> link.send(frame, true)));
            for (byte[] frame : frames.subList(50, 100)) {
                assertThat(network.far.frames.take()).as("seed " + seed).isEqualTo(frame);
            }
            network.loop.execute(() -> link.close("done"));
            assertThat(network.far.reasons.take()).isEqualTo(NetworkErrors.CLOSED_BY_REMOTE);
            assertThat(network.near.reasons.take()).isEqualTo("done");
        }
    }

    private void aStreamMakesItsWriterWait() throws Exception {
        Pipe rightward = Pipe.open();
        Pipe leftward = Pipe.open();
        StreamLine left = line(leftward, rightward);
        StreamLine right = line(rightward, leftward);
        try (Tuning.Scope scope = production
                        .with(TransportThreshold.STREAM_QUEUE_PACKETS, 2)
                        .install();
                ExecutorService writer = Executors.newSingleThreadExecutor()) {
            byte[] message = frame(100_000, new Random(1));
            var written = writer.submit(() -> {
                MessagePipe pipe = left.connect();
                long bytes = pipe.write(List.of(message));
                pipe.finish();
                return bytes;
            });
            assertThat(new PipeSocket(right.connect(), null).getInputStream().readAllBytes())
                    .isEqualTo(message);
            assertThat(written.get()).isEqualTo(message.length);
        } finally {
            left.close("done");
            right.close("done");
        }
    }

    private static StreamLine line(Pipe in, Pipe out) {
        return StreamLine.open(new CustomTransport(
                "line",
                LinkProfile.BLUETOOTH_LE,
                () -> new ByteStream(Channels.newInputStream(in.source()), Channels.newOutputStream(out.sink()))));
    }

    private void framesAndQueuesAreBounded() throws Exception {
        for (boolean compresses : new boolean[] {false, true}) {
            try (Network network = new Network(production.with(LINK_FRAME_BYTES, 1_000), null)) {
                Link link = network.connect();
                network.loop.execute(() -> {
                    link.send(new byte[1_000], compresses);
                    link.send(new byte[1_001], compresses);
                });
                assertThat(network.far.reasons.take()).contains("are allowed");
                assertThat(network.far.frames).singleElement().isEqualTo(new byte[1_000]);
            }
        }
        try (Network network = new Network(production.with(LINK_SEND_QUEUE_BYTES, 1_000), null)) {
            Link link = network.connect();
            network.loop.execute(() -> link.send(new byte[1_001], false));
            assertThat(network.near.reasons.take()).contains("is not reading");
        }
    }

    /** Over TLS, whose socket would wait for a blocked writer. */
    private void aLinkClosesAlthoughTheRemotePeerDoesNot() throws Exception {
        for (int megabytes : new int[] {0, 15}) {
            try (Network network = new Network(
                    production
                            .with(LINK_FLUSH_MS, megabytes == 0 ? Wait.LIMIT_MS : 500)
                            .with(LINK_LINGER_MS, 20),
                    KEY)) {
                Link link = network.connect();
                network.far.links.take().pauseReading();
                network.loop.execute(() -> {
                    link.send(new byte[2], false);
                    for (int i = 0; i < megabytes; i++) {
                        link.send(new byte[1 << 20], false);
                    }
                    link.close("done");
                });
                assertThat(network.near.reasons.take()).isEqualTo("done");
                assertThat(network.far.frames).hasSizeLessThan(2);
            }
        }
    }

    private void handshakesAreBounded() throws Exception {
        try (Network network = new Network(production.with(PENDING_HANDSHAKES, 1), KEY);
                Socket pending = network.rawClient();
                Socket excess = network.rawClient()) {
            assertThat(excess.getInputStream().read()).isEqualTo(-1);
        }
        try (Network network = new Network(production.with(TLS_HANDSHAKE_MS, 100), KEY);
                Socket trickling = network.rawClient()) {
            // A TLS record of 16 KiB, one byte at a time: no single read takes long.
            trickling.getOutputStream().write(new byte[] {0x16, 3, 3, 0x40, 0});
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 2_000; i++) {
                            trickling.getOutputStream().write(0);
                            Thread.sleep(10);
                        }
                    })
                    .isInstanceOf(IOException.class);
            assertThat(network.far.reasons.take()).contains("did not finish within 100 ms");
        }
    }

    private void noAmountOfBytesExcusesSilence() throws InterruptedException {
        try (Tuning.Scope scope = production.with(TLS_HANDSHAKE_MS, 1).install()) {
            for (int bytes : new int[] {1, Integer.MAX_VALUE}) {
                InflowMeter meter = new InflowMeter();
                meter.count(bytes);
                assertThat(meter.awaitInTime(new CompletableFuture<>(), TLS_HANDSHAKE_MS))
                        .isFalse();
            }
        }
    }

    /** The handshake gets 2,000 bytes a second, which is ten times what it needs to continue. */
    @Test
    @Tag("long") // the writer must never pause for 500 ms
    void bytes_extend_a_handshake_up_to_a_bound() throws Exception {
        Tuning impatient = production.with(TLS_HANDSHAKE_MS, 500).with(HANDSHAKE_EXTENSION_MS, 1_000);
        try (Network network = new Network(impatient, KEY)) {
            long startNs = System.nanoTime();
            try (Socket slow = network.rawClient()) {
                slow.getOutputStream().write(new byte[] {0x16, 3, 3, 0x40, 0});
                assertThatThrownBy(() -> {
                            for (int i = 0; i < 800; i++) {
                                slow.getOutputStream().write(new byte[20]);
                                Thread.sleep(10);
                            }
                        })
                        .isInstanceOf(IOException.class);
            }
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs))
                    .isGreaterThanOrEqualTo(1_500);
            assertThat(network.far.reasons.take()).contains("did not finish within 500 ms");
        }
    }

    private void longMessagesAreSplit() {
        try (Tuning.Scope scope = production.with(LINK_PIECE_BYTES, 2).install()) {
            assertThat(MessagePipe.pieces(new byte[] {1, 2})).containsExactly(new byte[] {1, 2});
            assertThat(MessagePipe.pieces(new byte[] {1, 2, 3})).containsExactly(new byte[] {1, 2}, new byte[] {3});
        }
    }

    private void loginsAreBounded() throws Exception {
        try (MockServer server = new MockServer(path -> "HTTP/1.1 200 OK\r\nContent-Length: 300\r\n\r\n{\"chall")) {
            try (Network network = new Network(production.with(LOGIN_RESPONSE_MS, 200), null)) {
                assertThat(network.failureOfDialling(server.url()))
                        .contains("did not respond to the login within 200 ms");
            }
            try (Network network = new Network(production.with(LOGIN_RESPONSE_BYTES, 6), null)) {
                assertThat(network.failureOfDialling(server.url())).contains("longer than 6 bytes");
            }
            server.responses = MockServer.afterLogin("");
            try (Network network = new Network(production.with(CONNECT_TIMEOUT_MS, 200), null)) {
                assertThat(network.failureOfDialling(server.url())).isEqualTo("the connection timed out");
            }
            try (Network network = new Network(production.with(LOGIN_WAIT_MS, 10), null)) {
                network.transport.dial(server.url(), network.near);
                assertThat(network.near.reasons.take()).isEqualTo("not logged in to this server");
            }
            server.responses = MockServer.afterLogin(MockServer.response("403 Forbidden", ""));
            try (Network network = new Network(production, null)) {
                assertThat(network.failureOfDialling(server.url())).contains("HTTP status 403");
            }
        }
    }

    private void renewalsBackOffUpToABound() throws InterruptedException {
        ServerAddress server = ServerAddress.parse("http://127.0.0.1:1");
        String halfOver = """
                {"%s": {"credential": "j", "userId": "u", "lifeMs": 3600000, "expiresAtMs": %d}}
                """.formatted(server, System.currentTimeMillis() + 1_000_000);
        for (int backoffMs : List.of(60_000, 10)) {
            try (Network network = new Network(production.with(LOGIN_RENEWAL_BACKOFF_MS, backoffMs), null, halfOver)) {
                Semaphore requests = new Semaphore(0);
                network.askToLogIn(server, "Idle", () -> {
                    requests.release();
                    return CompletableFuture.completedStage(null);
                });
                requests.acquire(backoffMs == 10 ? 10 : 1);
                if (backoffMs > 10) {
                    assertThat(requests.tryAcquire(200, TimeUnit.MILLISECONDS)).isFalse();
                }
            }
        }
    }

    private void anExpirationHandlerThatHangsIsGivenUp() throws InterruptedException {
        try (Network network = new Network(production.with(LOGIN_HANDLER_MS, 300), null);
                LogLines log = new LogLines(ExpirationHandlers.class.getName())) {
            network.askToLogIn(ServerAddress.parse("http://127.0.0.1:1"), "Silent", CompletableFuture::new);
            log.await("The expiration handler Silent has not completed within 300 ms", 1);

            CountDownLatch interrupted = new CountDownLatch(1);
            network.askToLogIn(ServerAddress.parse("http://127.0.0.1:2"), "Blocking", () -> {
                try {
                    return new LinkedBlockingQueue<CompletionStage<Void>>().take();
                } finally {
                    interrupted.countDown();
                }
            });
            log.await("The expiration handler Blocking has not completed within 300 ms", 1);
            interrupted.await();
        }
    }

    private void aCertificateMayBeALittleAhead() throws IOException {
        try (Tuning.Scope scope = production.install();
                MockIdentityService service = new MockIdentityService(directory)) {
            PeerKey peer = PeerKey.of(TestKeys.point(TestKeys.device()));
            LongFunction<Grant> authenticate = aheadMs -> {
                PeerCredential issued = service.authority.issue(
                        peer, MockIdentityService.grant(Permissions.ALL, System.currentTimeMillis() + aheadMs));
                return new Proof.ByCertificate(
                                issued.certificate(), issued, new Identity(Identity.Mode.CERTIFIED, issued, true))
                        .authenticate(peer.bytes(), false, issued.grant().encode());
            };
            assertThat(authenticate.apply(CERTIFICATE_CLOCK_SKEW_MS.value()).userId())
                    .isEqualTo("anna");
            assertThatThrownBy(() -> authenticate.apply(2 * CERTIFICATE_CLOCK_SKEW_MS.value()))
                    .hasMessageContaining("not yet valid");
        }
    }

    private void aSlowApprovalDelaysAPeerAndAMissingOneDeniesIt() throws Exception {
        BlockingQueue<Consumer<Boolean>> requests = new LinkedBlockingQueue<>();
        try (Tuning.Scope scope =
                        production.with(CONNECTION_APPROVAL_MS, Wait.LIMIT_MS).install();
                OpenDatabase asking = OpenDatabase.open(DatabaseOptions.peer(null, "t"));
                OpenDatabase busy = OpenDatabase.open(DatabaseOptions.peer(null, "t"))) {
            asking.sync().askBeforeConnecting((peer, transport, metadata, answer) -> requests.add(answer));
            asking.sync().start(List.of("127.0.0.1:0"), List.of());
            busy.sync().start(List.of(), asking.sync().listening());
            Consumer<Boolean> request = requests.take();
            Wait.until(() -> busy.sync().remotePeers().toString().contains(asking.peerKey()));
            for (int i = 0; i < 80; i++) { // a frame for each, while the other side has not decided
                busy.subscribe("SELECT * FROM c" + i, Value.Struct.EMPTY);
                Thread.sleep(2);
            }
            asking.execute("INSERT INTO c79 DOCUMENTS ({'n': 1})", Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                    .close();
            request.accept(true);
            Wait.until(() -> asking.sync().remotePeers().stream()
                    .anyMatch(row -> !row.get("last_commit_acked").equals(Value.of(0))));
            assertThat(requests).as("a second connection").isEmpty();
            try (Tuning.Scope impatient =
                            production.with(CONNECTION_APPROVAL_MS, 10).install();
                    LogLines log = new LogLines("io.ibid.core.sync.connection.Dialer")) {
                busy.sync().stop();
                busy.sync().start(List.of(), asking.sync().listening());
                log.await("the connection ended during the handshake", 1);
            }
        }
    }

    private void rejectionsAreRememberedUpToABound() {
        try (Tuning.Scope scope = production.with(REMEMBERED_REJECTIONS, 2).install()) {
            Rejections rejections = new Rejections();
            assertThat(Stream.of("a", "a", "b", "c", "b", "a").map(client -> rejections.isNew(client, "cause")))
                    .containsExactly(true, false, true, true, false, true);
            rejections.reset("c");
            assertThat(rejections.isNew("c", "cause")).isTrue();
        }
    }
}
